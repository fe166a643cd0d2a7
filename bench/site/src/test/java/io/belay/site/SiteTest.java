package io.belay.site;

import io.belay.support.child.ChildProcess;
import io.belay.support.child.Jvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Runs {@code belay bench site} for five minutes, or for an hour and with followers in a soak run. */
@Tag("slow")
class SiteTest
{
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private String run(final int status, final String options) throws IOException, InterruptedException
    {
        final List<String> command = new ArrayList<>(List.of(Jvm.JAVA, "-jar",
            "../target/belay/belay.jar", "bench", "site", "--dir=" + directory));
        command.addAll(List.of(options.split(" ", -1)));
        final Queue<String> lines = new ConcurrentLinkedQueue<>();
        try (ChildProcess test = ChildProcess.start("site", command, ChildProcess.END, null, lines::add))
        {
            assertTrue(test.awaitExit(TimeUnit.MINUTES.toMillis(isSoak() ? 90 : 25)), () -> String.join("\n", lines));
            final String output = String.join("\n", lines);
            assertEquals(status, test.exitCode(), output);

            return output;
        }
    }

    private static boolean isSoak()
    {
        return Boolean.getBoolean("belay.test.soak");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        --duration 10s        | --duration must be from 1m to 8h
        --nodes 4             | --nodes must be 2 or 3
        --nodes 3 --followers | omit --nodes
        --only flood          | choose from restart-service,
        """)
    void shouldRejectAnInvalidOption(final String options, final String message) throws IOException, InterruptedException
    {
        assertTrue(run(2, options).contains(message));
    }

    @Test
    void shouldNotOverwriteAnEarlierRun() throws IOException, InterruptedException
    {
        final Path log = Files.writeString(directory.resolve("site.log"), "earlier");

        assertTrue(run(6, "--seed 2").contains("is not empty"));
        assertEquals("earlier", Files.readString(log));
    }

    @Test
    @Timeout(value = 100, unit = TimeUnit.MINUTES)
    void shouldSurviveASequenceOfEventsAndTheLossOfTheSite() throws IOException, InterruptedException
    {
        final String reason = SiteMain.unsupportedReason();
        assumeTrue(null == reason, reason);

        final String duration = isSoak() ? "1h --followers" : "5m";
        System.out.println(run(0, "--duration " + duration + " --seed " + Long.getLong("belay.test.seed", 1)));

        assertTrue(Files.readString(directory.resolve("report.html")).contains("\"hasPassed\":true"));
    }
}
