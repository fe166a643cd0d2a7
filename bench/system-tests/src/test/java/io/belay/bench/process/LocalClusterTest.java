package io.belay.bench.process;

import static io.belay.bench.process.LocalCluster.OWNER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.belay.node.cli.ExitCodes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class LocalClusterTest
{
    @TempDir
    private Path directory;

    @Test
    void shouldFailAWaitOnlyForAnExitThatWasNotAskedFor() throws Exception
    {
        final LocalCluster cluster = new LocalCluster(directory, false);
        try (cluster)
        {
            cluster.prepare("frugal", List.of("M"), List.of());
            cluster.killAll();
            assertEquals(ExitCodes.NOT_DURABLE,
                assertThrows(RunException.class, () -> cluster.await("nothing", 1, 0, () -> false)).exitCode());

            cluster.launch("driver", List.of("driver", "--no-such-option"));
            final RunException ex = assertThrows(RunException.class, () -> cluster.holds(10, Long.MAX_VALUE, () -> false));
            assertEquals(ExitCodes.USAGE, ex.exitCode());
            assertTrue(ex.getMessage().contains("driver-again.log"), ex.getMessage());
        }

        assertFalse(Files.exists(cluster.directories().aeron(OWNER)));
    }
}
