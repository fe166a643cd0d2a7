package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

import io.belay.client.BelayClient;
import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A program that does not close its client. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class UnclosedClientTest
{
    @TempDir
    private Path directory;

    static final class Forgetful
    {
        private Forgetful()
        {
        }

        /**
         * @param args directory of the driver.
         */
        public static void main(final String[] args)
        {
            final BelayClient client = BelayClient.connect(
                new BelayClient.Context().aeronDirectoryName(args[0]).connectTimeoutNs(TimeUnit.SECONDS.toNanos(20)));
            System.out.println(client.nodeName());
        }
    }

    @Test
    void shouldExitJvmWithoutClosingClient() throws Exception
    {
        try (Cluster cluster = Cluster.withDriver(directory))
        {
            cluster.start(ALPHA);
            final Path output = directory.resolve("output");
            final Process program = Child.java(Forgetful.class.getName(), cluster.aeronDirectory())
                .redirectErrorStream(true).redirectOutput(output.toFile()).start();
            try
            {
                assertTrue(program.waitFor(30, TimeUnit.SECONDS), "the program did not exit");
                assertEquals(0, program.exitValue(), Files.readString(output));
                assertTrue(Files.readAllLines(output).contains(ALPHA), Files.readString(output));
            }
            finally
            {
                program.destroyForcibly();
            }
        }
    }
}
