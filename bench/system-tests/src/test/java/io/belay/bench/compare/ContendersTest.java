package io.belay.bench.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.belay.bench.floor.FloorMain;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.load.WholeBenchmark;
import io.belay.bench.result.HistogramText;
import io.belay.bench.result.Measurement;
import io.belay.bench.run.BenchScreen;
import io.belay.bench.run.Findings;
import io.belay.bench.run.QuickOption;
import io.belay.bench.system.BelaySettings;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the floor benchmarks as child processes, as a comparison does. */
@Timeout(300)
@Tag("slow")
class ContendersTest
{
    private static final long WINDOW_NS = 1_000_000_000; // Long enough for a loaded machine.

    @TempDir
    private Path directory;

    private final List<Contender> all = new Contenders(new BelaySettings("dev", "wait", 1, List.of()),
        new Loads(List.of(256), List.of(1), List.of(5000), WINDOW_NS), false).all(List.of());

    @Test
    void shouldCountEachRecordThatWasDueAtEitherOfTwoWriters() throws Exception
    {
        final List<Measurement> found = measure(FloorMain.DISK, List.of(LoadPlan.open(500, 256, 0, WINDOW_NS)), 1);

        assertEquals(2 * 500, found.get(0).count(), "however slow the disk is");
        assertEquals("two processes, open loop, 500/s, 256 bytes each", found.get(0).load().text());
    }

    @ParameterizedTest
    @ValueSource(strings = {FloorMain.DISK, FloorMain.NIO_PAIR, FloorMain.UDP, FloorMain.IPC, FloorMain.ECHO})
    @WholeBenchmark
    void shouldReturnResultForEachLoadOfEachRound(final String name) throws Exception
    {
        final List<Measurement> found = measure(name, List.of(LoadPlan.closed(1, 256, 100_000_000, WINDOW_NS)), 2);

        assertEquals(List.of(1, 2), found.stream().map(Measurement::round).toList());
        for (final Measurement each : found)
        {
            assertTrue(each.valid(), each::invalidReason);
            assertEquals(name, each.system());
            assertEquals(each.count(), HistogramText.parse(each.histogram()).getTotalCount());
            assertTrue(each.p50Ns() > 0 && each.p50Ns() <= each.p99Ns() && each.rate() > 0);
        }
    }

    private List<Measurement> measure(final String name, final List<LoadPlan> plans, final int rounds) throws Exception
    {
        final Findings found = new Findings(
            "compare", directory, new BenchScreen(new PrintWriter(Writer.nullWriter()), false), new QuickOption());
        final Contender real = all.stream().filter((each) -> name.equals(each.name())).findFirst().orElseThrow();
        final Comparison comparison = new Comparison(found);

        comparison.run(List.of(new Contender(name, plans, real.starter())), 1, rounds);

        assertEquals(List.of(), found.failures());
        assertFalse(Files.exists(comparison.directory(name, 1)), "nothing is left behind");

        return found.measurements();
    }
}
