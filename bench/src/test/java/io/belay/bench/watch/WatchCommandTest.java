package io.belay.bench.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.belay.bench.result.BenchJson;
import io.belay.bench.result.Goal;
import io.belay.cli.Belay;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real pairs of nodes and what watches them, as real processes. */
@Timeout(value = 600, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class WatchCommandTest
{
    private final StringWriter said = new StringWriter();

    @TempDir
    private Path directory;

    @Test
    void shouldRefuseWrongOptionsBeforeAnythingIsStarted()
    {
        for (final String options : List.of("--only page", "--rounds 0", "--markets 0", "--duration 0s"))
        {
            assertEquals(2, bench(options), said::toString);
        }

        assertTrue(Files.notExists(directory.resolve("run")));
    }

    /** Which goals are met says nothing at these sizes, and beside other tests. */
    @Test
    void shouldMeasureEveryGoal() throws IOException
    {
        final int code = bench("--rounds 1 --markets 3 --warmup 100ms --duration 300ms");

        assertTrue(code <= 1, said::toString);
        assertFalse(said.toString().contains("not measured"), said::toString);
        final List<Goal> goals = BenchJson.readBench(directory.resolve("watch.json")).goals();
        assertEquals(List.of("x", "x", "ms", "MB", "s"), goals.stream().map(Goal::unit).toList());
        assertTrue(goals.stream().allMatch((goal) -> goal.value() > 0), said::toString);
    }

    private int bench(final String options)
    {
        final List<String> words = new ArrayList<>(List.of(("bench watch " + options).split(" ", -1)));
        words.addAll(List.of("--dir", directory.resolve("run").toString(), "--json", directory.resolve("watch.json").toString()));

        return Belay.commandLine().setOut(new PrintWriter(said)).setErr(new PrintWriter(said))
            .execute(words.toArray(String[]::new));
    }
}
