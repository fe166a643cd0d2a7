package io.belay.bench.result;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;

import io.belay.bench.result.BenchFile.Figure;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GoalsTest
{
    private static final Load ONE = new Load("closed", 1, 0, 1, 256, 1, "1 in flight");
    private static final Load MANY = new Load("closed", 256, 0, 1, 256, 1, "256 in flight");
    private static final Load OPEN = new Load("open", 0, 5000, 1, 256, 1, "5,000/s");

    private final List<Measurement> measurements = new ArrayList<>();
    private final List<Figure> figures = new ArrayList<>();
    private boolean isQuick;

    @Test
    void shouldReportEveryRowUnknownWithoutMeasurements()
    {
        for (final Goal row : goals().rows())
        {
            assertAll(row.name(),
                () -> assertEquals("unknown", row.met()),
                () -> assertEquals(0, row.rounds()),
                () -> assertEquals(0, row.value()),
                () -> assertTrue(row.note().length() > 10, row.note()));
        }
    }

    @Test
    void shouldNotCompareSystemsWithoutCommonRound()
    {
        times("belay", ONE, 1, 100, 200);
        times("nio-pair", ONE, 2, 100, 200);

        assertEquals("unknown", goal("p50, 1 in flight").met());
        assertTrue(goal("p50, 1 in flight").note().contains("same round"), goal("p50, 1 in flight").note());
    }

    @Test
    void shouldLeaveOutInvalidMeasurements()
    {
        times("nio-pair", ONE, 1, 100, 200);
        add("belay", ONE, 1, 900, 900, 1, false, false);

        assertEquals("unknown", goal("p50, 1 in flight").met());
    }

    @Test
    void shouldLeaveOutOtherSizesAndManyMarketsAndOtherLoads()
    {
        times("nio-pair", ONE, 1, 100, 200);
        times("belay", ONE, 1, 120, 260);
        times("belay", new Load("closed", 1, 0, 1, 1024, 1, ""), 1, 500, 500);
        times("belay", new Load("closed", 1, 0, 1, 256, 1000, ""), 1, 500, 500);
        times("belay", new Load("open-bursts", 0, 5000, 10, 256, 1, ""), 1, 500, 500);
        times("nio-pair", new Load("closed", 1, 0, 1, 1024, 1, ""), 1, 10, 10);

        assertEquals(1.2, goal("p50, 1 in flight").value(), 1e-9);
        assertEquals("unknown", goal("open loop").met());
    }

    @Test
    void shouldTakeTheMedianOfTheRoundsOwnRatiosWhenTheMachineChangesItsSpeed()
    {
        // The ratio of the medians would be 240 / 100.
        ratio(1, 120, 100);
        ratio(2, 240, 200);
        ratio(3, 1300, 1000);
        ratio(4, 110, 100);
        ratio(5, 330, 50);

        final Goal goal = goal("p50, 1 in flight");

        assertEquals(1.2, goal.value(), 1e-9);
        assertEquals((6.6 - 1.1) / 1.2, goal.spread(), 1e-9);
        assertEquals(5, goal.rounds());
    }

    @Test
    void shouldAverageMiddleTwoValuesForEvenRoundCount()
    {
        ratio(1, 100, 100);
        ratio(2, 120, 100);
        ratio(3, 140, 100);
        ratio(4, 400, 100);

        assertEquals(1.3, goal("p50, 1 in flight").value(), 1e-9);
    }

    @Test
    void shouldAverageBaselineMeasuredBeforeAndAfterRound()
    {
        times("nio-pair", ONE, 1, 80, 80);
        times("belay", ONE, 1, 150, 150);
        times("nio-pair", ONE, 1, 120, 120);

        assertEquals(1.5, goal("p50, 1 in flight").value(), 1e-9);
    }

    @Test
    void shouldTreatRequiredAndAspirationalBoundsAsInclusive()
    {
        assertEquals("aim", metAt(105));
        assertEquals("must", metAt(106));
        assertEquals("must", metAt(130));
        assertEquals("missed", metAt(131));
    }

    @Test
    void shouldPreferHighRatesAndLowLatencies()
    {
        rate("belay", MANY, 1, 360_000);
        rate("aeron-cluster-1", MANY, 1, 100_000);
        rate(Goals.KEEPING_PAIR, MANY, 1, 500_000);
        rate("aeron-cluster-0", MANY, 1, 144_000);

        assertEquals("must", goal("level 1").met());
        assertEquals(3.6, goal("level 1").value(), 1e-9);
        assertEquals("missed", goal("256 in flight, against the pair that keeps").met());
        assertEquals("aim", goal("level 0").met());
    }

    @ParameterizedTest
    @CsvSource({"aeron-cluster-1, aeron-cluster-1-one-thread", "aeron-cluster-1-one-thread, aeron-cluster-1"})
    void shouldCompareWithTheLayoutThatIsFasterUnderTheLoad(final String faster, final String slower)
    {
        for (int round = 1; round <= 3; round++)
        {
            rate(Goals.BELAY, MANY, round, 290);
            rate(faster, MANY, round, 100);
            rate(slower, MANY, round, 1 == round ? 900 : 50);
            rate(slower, ONE, round, 9000);
        }

        assertEquals(2.9, goal("level 1").value(), 1e-9);
        assertEquals("missed", goal("level 1").met());
        assertEquals("the fastest layout is " + faster, goal("level 1").note());

        measurements.removeIf((each) -> faster.equals(each.system()));
        assertEquals("the only layout measured is " + slower, goal("level 1").note());
    }

    @Test
    void shouldCompareDefaultsOnlyWithTheDefaultsOfTheirRelease()
    {
        rate(Goals.BELAY, MANY, 1, 1000);
        rate(Goals.BASELINE, MANY, 1, 500);
        rate(Goals.DEFAULTS, MANY, 1, 130);
        rate(Goals.BASELINE_DEFAULTS, MANY, 1, 100);
        figures.add(SpeedUps.otherBaseline(1));

        assertEquals(1.3, goal("defaults").value(), 1e-9);
        assertFalse(goal("released client").isApplicable(), "a system that was left out for this baseline fails no run");

        figures.add(SpeedUps.otherDefaultsBaseline(1));
        assertEquals("unknown", goal("defaults").met());
        assertFalse(goal("defaults").isApplicable());
    }

    @Test
    void shouldCountDisturbedRounds()
    {
        openRound(1, 200, 100, false);
        openRound(2, 900, 100, true);

        assertEquals(5.5, goal("open loop").value(), 1e-9);
        assertEquals(2, goal("open loop").rounds());
        assertEquals(2, goal("p50, 1 in flight").rounds());
    }

    @Test
    void shouldMissTheOpenLoopGoalWhenTheRateWasMissedInOneRound()
    {
        openRound(1, 110, 100, false);
        openRound(2, 110, 100, false);
        add("belay", OPEN, 3, 100, 100, 4000, false, false);

        final Goal goal = goal("open loop");

        assertEquals("missed", goal.met());
        assertEquals("the rate was missed in 1 of 3 rounds", goal.note());
    }

    @Test
    void shouldCompareTheReleasedClientAndManyMarketsWithTheirOwnBaselines()
    {
        final Load markets = new Load("closed", 256, 0, 1, 256, 1000, "");
        rate(Goals.BELAY, MANY, 1, 900);
        rate(Goals.KEEPING_PAIR, MANY, 1, 1000);
        rate(Goals.RELEASED_CLIENT, MANY, 1, 300);
        rate(Goals.BASELINE, MANY, 1, 200);
        rate(Goals.BELAY_MARKETS, markets, 1, 140);
        rate(Goals.BASELINE_MARKETS, markets, 1, 100);

        assertEquals(0.9, goal("256 in flight, against the pair that keeps").value(), 1e-9);
        assertEquals(1.5, goal("released client").value(), 1e-9);
        assertEquals(1.4, goal("markets, against the baseline").value(), 1e-9);
    }

    @Test
    void shouldEvaluateSpeedUpsOnlyInRoundsWithTheirRelease()
    {
        figures.add(SpeedUps.otherBaseline(1));
        for (final Goal row : speedUpsAfterRound(1, 100))
        {
            assertEquals("unknown", row.met(), row::toString);
            assertTrue(row.note().contains("scripts/baseline 0.2.0-2"), row::toString);
        }

        for (final Goal row : speedUpsAfterRound(2, 1.3))
        {
            assertEquals("missed", row.met(), row::toString);
            assertEquals(1.3, row.value(), 1e-9, row::toString);
        }
    }

    private List<Goal> speedUpsAfterRound(final int round, final double factor)
    {
        rate(Goals.RELEASED_CLIENT, MANY, round, 100 * factor);
        rate(Goals.BASELINE, MANY, round, 100);
        rate(Goals.BELAY_MARKETS, MANY, round, 100 * factor);
        rate(Goals.BASELINE_MARKETS, MANY, round, 100);
        figures.add(new Figure(FileGoals.ADD, round, 100 * factor, "files/s", ""));
        figures.add(new Figure(FileGoals.ADD_BASELINE, round, 100, "files/s", ""));

        return List.of(goal("released client"), goal("markets, against the baseline"),
            FileGoals.add(new Results(measurements, figures, false), 1));
    }

    @Test
    void shouldEvaluateThreadThatAllocatesMost()
    {
        figure("allocated.client", 1, 0);
        figure("allocated.owner", 1, 24);
        figure("allocated.journal", 1, 0);
        figure("belay-1000-markets.allocated.owner", 1, 60);

        assertEquals(60, goal("per append with 1,000").value());
        assertEquals(24, goal("the worst of").value());
        assertEquals("missed", goal("the worst of").met());
    }

    @Test
    void shouldReportIdleNodeMemoryInMegabytes()
    {
        figure(Goals.IDLE_MEMORY, 1, 110e6);

        assertEquals(110, goal("memory").value(), 1e-9);
        assertEquals("aim", goal("memory").met());
    }

    @Test
    void shouldGiveValuesButEvaluateNothingInAQuickRun()
    {
        isQuick = true;
        ratio(1, 900, 100);
        add("belay", OPEN, 1, 100, 100, 4000, false, false);
        figure("allocated.owner", 1, 24);
        figure(Goals.ALLOCATION_MEAN, 1, 30);

        assertEquals(List.of("unknown"), goals().rows().stream().map(Goal::met).distinct().toList());
        assertEquals(9, goal("p50, 1 in flight").value());
        assertEquals("not evaluated in a quick run", goal("p50, 1 in flight").note());
        assertEquals("not evaluated in a quick run; mean with new files 30.00 B", goal("the worst of").note());
        assertEquals("the rate was missed in 1 of 1 rounds", goal("open loop").note());
    }

    private String metAt(final long ns)
    {
        measurements.clear();
        ratio(1, ns, 100);

        return goal("p50, 1 in flight").met();
    }

    private Goals goals()
    {
        return new Goals(new Results(measurements, figures, isQuick));
    }

    private Goal goal(final String words)
    {
        final List<Goal> rows = goals().rows().stream().filter((row) -> row.name().contains(words)).toList();
        assertEquals(1, rows.size(), words);

        return rows.get(0);
    }

    private void ratio(final int round, final long ns, final long floorNs)
    {
        times("belay", ONE, round, ns, ns);
        times("nio-pair", ONE, round, floorNs, floorNs);
    }

    private void openRound(final int round, final long p99Ns, final long floorNs, final boolean isFloorDisturbed)
    {
        add("floor-sum", ONE, round, floorNs, floorNs, 1, true, isFloorDisturbed);
        times("nio-pair", ONE, round, floorNs, floorNs);
        times("nio-pair", OPEN, round, floorNs, floorNs);
        times("belay", ONE, round, p99Ns, p99Ns);
        times("belay", OPEN, round, p99Ns, p99Ns);
    }

    private void times(final String system, final Load load, final int round, final long p50Ns, final long p99Ns)
    {
        add(system, load, round, p50Ns, p99Ns, 1, true, false);
    }

    private void rate(final String system, final Load load, final int round, final double rate)
    {
        add(system, load, round, 1, 1, rate, true, false);
    }

    private void figure(final String name, final int round, final double value)
    {
        figures.add(new Figure(name, round, value, "", name));
    }

    private void add(
        final String system,
        final Load load,
        final int round,
        final long p50Ns,
        final long p99Ns,
        final double rate,
        final boolean isValid,
        final boolean isDisturbed)
    {
        measurements.add(new Measurement(system, load, round, null, 1_000_000_000, 1, 0, rate, isValid,
            isValid ? null : "missed", isDisturbed, 0, 0, 0, p50Ns, p99Ns, p99Ns, p99Ns, p99Ns, null, List.of(), List.of(),
            null));
    }
}
