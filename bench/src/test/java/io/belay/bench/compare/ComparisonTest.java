package io.belay.bench.compare;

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
import java.util.Map;

import io.belay.bench.load.ChildResult;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.process.LoadedSystem;
import io.belay.bench.process.RunException;
import io.belay.bench.result.HistogramText;
import io.belay.bench.result.Load;
import io.belay.bench.result.Measurement;
import io.belay.bench.run.BenchScreen;
import io.belay.bench.run.Findings;
import io.belay.bench.run.QuickOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ComparisonTest
{
    private static final List<LoadPlan> PLANS = List.of(
        LoadPlan.closed(64, 256, 10_000_000_000L, 0), LoadPlan.closed(1, 256, 500_000_000, 1_000_000_000),
        LoadPlan.openWarmup(256, 3_000_000_000L), LoadPlan.open(5000, 256, 500_000_000, 1_000_000_000));

    @TempDir(factory = Memory.class)
    private Path directory;
    private final StringWriter screen = new StringWriter();
    private final List<String> order = new ArrayList<>();
    private String failing = "";
    private Findings found;

    /** Uses /dev/shm, because a run waits for an idle disk, and other tests keep the real disk busy. */
    static final class Memory implements TempDirFactory
    {
        private static final Path PLACE = Path.of("/dev/shm");

        @Override
        public Path createTempDirectory(final AnnotatedElementContext element, final ExtensionContext extension)
            throws IOException
        {
            return Files.isDirectory(PLACE) ? Files.createTempDirectory(PLACE, "belay-") : Files.createTempDirectory("belay-");
        }
    }

    /** Runs the systems a, b and c. System b has only one of the loads, spread over many markets. */
    private Comparison run(final int rounds) throws Exception
    {
        found = new Findings("compare", directory, new BenchScreen(new PrintWriter(screen), false), new QuickOption());
        final Comparison comparison = new Comparison(found);
        comparison.run(List.of(fake("a", PLANS), fake("b", List.of(PLANS.get(1).over(1000))), fake("c", PLANS)), 1, rounds);

        return comparison;
    }

    private Contender fake(final String name, final List<LoadPlan> plans)
    {
        return new Contender(name, plans, (site, round) ->
        {
            note("start " + name);

            return new Fake(name);
        });
    }

    private void note(final String step) throws RunException
    {
        order.add(step);
        if (failing.equals(step))
        {
            throw new RunException(6, step + ": the disk is full");
        }
    }

    private final class Fake implements LoadedSystem
    {
        private final String name;

        Fake(final String name)
        {
            this.name = name;
        }

        @Override
        public Measurement run(final LoadPlan plan) throws RunException
        {
            note((0 == plan.windowNs() ? "warm" : plan.kind()) + " " + name);

            return 0 == plan.windowNs() ? null : Measurement.of(
                name, new Load("closed", 1, 0, 1, 256, plan.markets(), ""), 1, "", 1_000_000_000, HistogramText.empty());
        }

        @Override
        public ChildResult end() throws RunException
        {
            note("end " + name);

            return new ChildResult(Map.of("colour", name), List.of());
        }
    }

    @ParameterizedTest
    @CsvSource({"start c, 1, 6", "warm c, 1, 6", "OPEN c, 1, 7", "end c, 2, 10"})
    void shouldContinueWithOtherSystemsWhenOneFailsAndKeepItsLogs(final String step, final int round, final int count)
        throws Exception
    {
        failing = step;

        final Comparison comparison = run(2);

        assertEquals(List.of("round " + round + ": " + step + ": the disk is full"), found.failures());
        assertEquals(count, found.measurements().size());
        assertTrue(screen.toString().contains("the disk is full"), screen.toString());
        assertTrue(Files.exists(comparison.directory("c", 1)));
        assertFalse(Files.exists(comparison.directory("a", 1)));
    }

    @Test
    void shouldRunEachLoadOnAllSystemsAndReverseOrderEachRound() throws Exception
    {
        run(2);

        assertEquals("start a, warm a, warm a, start b, start c, warm c, warm c, " +
            "CLOSED a, CLOSED b, CLOSED c, OPEN a, OPEN c, " +
            "CLOSED c, CLOSED b, CLOSED a, OPEN c, OPEN a, end a, end b, end c", String.join(", ", order));
        assertEquals(List.of(1, 1, 1, 1, 1, 2, 2, 2, 2, 2), found.measurements().stream().map(Measurement::round).toList());
        assertEquals(1000, found.measurements().get(1).load().markets());
    }

    @Test
    void shouldNameTheWarmUpAmongTheSettings() throws Exception
    {
        run(1);

        assertEquals(
            Map.of("colour", "c", "warm-up", "10s of 64 in flight, 256 bytes; 3s of open loop, 50,000/s, 256 bytes; " +
                "500ms of each load that counts"),
            found.file("dev", 1, List.of()).settings().get("c"));
    }
}
