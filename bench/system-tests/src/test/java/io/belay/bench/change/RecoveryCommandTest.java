package io.belay.bench.change;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.belay.bench.load.WholeBenchmark;
import io.belay.bench.result.BenchFile;
import io.belay.bench.result.BenchJson;
import io.belay.bench.result.Goal;
import io.belay.cli.Belay;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Restarts the processes of a standby and of owners. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class RecoveryCommandTest
{
    @TempDir
    private Path directory;
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(final String... arguments)
    {
        return Belay.commandLine().setOut(new PrintWriter(out)).setErr(new PrintWriter(err)).execute(arguments);
    }

    @Test
    void shouldRejectInvalidRateBeforeStarting()
    {
        for (final String command : List.of("recovery", "changes"))
        {
            assertEquals(2, run("bench", command, "--rate", "0", "--dir", directory.resolve("run").toString()));
        }

        assertTrue(err.toString().contains("--rate must be at least 1 append per second, but is 0"), err::toString);
        assertFalse(Files.exists(directory.resolve("run")));
    }

    @Test
    void shouldRejectNonEmptyDirectory() throws Exception
    {
        Files.writeString(directory.resolve("note"), "mine");

        assertEquals(6, run("bench", "recovery", "--dir", directory.toString()));
        assertTrue(err.toString().contains("is not empty"), err::toString);
    }

    @Test
    @WholeBenchmark
    void shouldMeasureEveryGoalAndLeaveNoJournal() throws Exception
    {
        final Path json = directory.resolve("recovery.json");
        final Path run = directory.resolve("run");

        assertEquals(0, run("bench", "recovery", "--quick", "--frames", "30000", "--rate", "1000", "--restarts", "1",
            "--dir", run.toString(), "--json", json.toString(), "--html", directory.resolve("page.html").toString()),
            () -> out + "\n" + err);

        final BenchFile found = BenchJson.readBench(json);
        assertEquals(List.of(), found.goals().stream().filter((goal) -> 0 == goal.rounds()).toList());
        assertTrue(found.goals().stream().mapToDouble(Goal::value).allMatch((value) -> value > 0), out::toString);
        assertEquals(2, found.measurements().size());
        assertTrue(out.toString().contains("catch-up rate during live appends"), out::toString);
        assertFalse(Files.exists(run.resolve("alpha")));
    }
}
