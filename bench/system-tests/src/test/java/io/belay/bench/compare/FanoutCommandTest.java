package io.belay.bench.compare;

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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Readers of a real pair of nodes, as real processes. */
@Timeout(value = 600, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class FanoutCommandTest
{
    @TempDir
    private Path directory;
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(final String... arguments)
    {
        return Belay.commandLine().setOut(new PrintWriter(out)).setErr(new PrintWriter(err)).execute(arguments);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--rounds 0", "--warmup 0s", "--duration 0ms", "--duration 5", "--profile nope"})
    void shouldRejectInvalidOptions(final String option)
    {
        assertEquals(2, run(("bench fanout " + option).split(" ", -1)), err::toString);
        assertTrue(err.toString().contains(option.split(" ", -1)[0]), err::toString);
    }

    @Test
    void shouldRejectNonEmptyDirectory() throws Exception
    {
        Files.writeString(directory.resolve("note"), "mine");

        assertEquals(6, run("bench", "fanout", "--dir", directory.toString()));
        assertTrue(err.toString().contains("is not empty"), err::toString);
    }

    @Test
    @WholeBenchmark
    void shouldMeasureEveryGoalAndLeaveNoJournal() throws Exception
    {
        final Path json = directory.resolve("fanout.json");
        final Path page = directory.resolve("page.html");
        final Path run = directory.resolve("run");

        assertEquals(0, run("bench", "fanout", "--quick", "--warmup", "400ms", "--duration", "500ms",
            "--dir", run.toString(), "--json", json.toString(), "--html", page.toString()), () -> out + "\n" + err);

        final BenchFile found = BenchJson.readBench(json);
        assertEquals(8, found.goals().size());
        assertEquals(List.of(), found.goals().stream().filter((goal) -> 0 == goal.rounds()).toList(), out::toString);
        assertTrue(found.goals().stream().filter((goal) -> "x".equals(goal.unit())).mapToDouble(Goal::value)
            .allMatch((value) -> value > 0), out::toString);
        assertTrue(Files.readString(page).contains("commit to reader"));
        assertFalse(Files.exists(run.resolve("round-1").resolve("belay")));
    }
}
