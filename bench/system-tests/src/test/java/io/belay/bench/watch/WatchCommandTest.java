package io.belay.bench.watch;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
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

import io.belay.bench.load.WholeBenchmark;
import io.belay.bench.result.BenchFile;
import io.belay.bench.result.BenchJson;
import io.belay.bench.result.Goal;
import io.belay.bench.result.Goals;
import io.belay.bench.result.Measurement;
import io.belay.bench.result.WatchGoals;
import io.belay.cli.Belay;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs pairs of nodes and their monitoring commands as processes. */
@Timeout(value = 600, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class WatchCommandTest
{
    private final StringWriter output = new StringWriter();

    @TempDir
    private Path directory;

    @Test
    void shouldRefuseWrongOptionsBeforeAnythingIsStarted()
    {
        for (final String options : List.of("--only page", "--rounds 0", "--markets 0", "--duration 0s"))
        {
            assertEquals(2, bench(options), output::toString);
        }

        assertTrue(Files.notExists(directory.resolve("run")));
    }

    /** Whether the goals are met says nothing at these sizes, so the test checks what they are computed from. */
    @Test
    @WholeBenchmark
    void shouldMeasureEveryGoal() throws IOException
    {
        final int code = bench("--quick --markets 3 --warmup 100ms --duration 300ms");

        assertEquals(0, code, output::toString);
        assertFalse(output.toString().contains("not measured"), output::toString);
        final BenchFile found = BenchJson.readBench(directory.resolve("watch.json"));
        assertTrue(found.quick());
        assertTrue(output.toString().contains("This was a quick run"), output::toString);

        assertEquals(
            List.of(Goals.BELAY, WatchGoals.SCRAPED),
            found.measurements().stream().map(Measurement::system).sorted().toList());
        for (final Measurement each : found.measurements())
        {
            assertEquals(3, each.load().markets(), each::toString);
            assertEquals(0, each.failed(), each::toString);
            assertEquals(5000 * 0.3, (double)each.count(), 1, "appends that were due in the window");
        }

        final Measurement plain = measurement(found, Goals.BELAY);
        final Measurement scraped = measurement(found, WatchGoals.SCRAPED);
        assertEquals(List.of("x", "x", "ms", "MB", "s"), found.goals().stream().map(Goal::unit).toList());
        assertArrayEquals(
            new double[]{
                (double)scraped.p50Ns() / plain.p50Ns(),
                (double)scraped.p99Ns() / plain.p99Ns(),
                figure(found, WatchGoals.SCRAPE, 0.05, 60_000),
                figure(found, WatchGoals.MEMORY, 20, 1_000), // Any JVM needs that much, so a wrong unit falls outside.
                figure(found, WatchGoals.ROW, 0.01, 120)},
            found.goals().stream().mapToDouble(Goal::value).toArray(), 1e-6, output::toString);
    }

    private static Measurement measurement(final BenchFile found, final String system)
    {
        return found.measurements().stream().filter((each) -> system.equals(each.system())).findAny().orElseThrow();
    }

    /** Returns the only figure with this name, which must be in the given range. */
    private static double figure(final BenchFile found, final String name, final double min, final double max)
    {
        final List<BenchFile.Figure> figures = found.figures().stream().filter((each) -> name.equals(each.name())).toList();
        assertEquals(1, figures.size(), name);
        final double value = figures.get(0).value();
        assertTrue(value > min && value < max, figures::toString);

        return value;
    }

    private int bench(final String options)
    {
        final List<String> words = new ArrayList<>(List.of(("bench watch " + options).split(" ", -1)));
        words.addAll(List.of("--dir", directory.resolve("run").toString(), "--json", directory.resolve("watch.json").toString()));

        return Belay.commandLine().setOut(new PrintWriter(output)).setErr(new PrintWriter(output))
            .execute(words.toArray(String[]::new));
    }
}
