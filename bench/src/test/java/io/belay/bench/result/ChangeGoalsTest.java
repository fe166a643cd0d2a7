package io.belay.bench.result;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;

import io.belay.bench.result.BenchFile.Figure;
import org.junit.jupiter.api.Test;

class ChangeGoalsTest
{
    @Test
    void shouldMarkEachRowAsNotMeasured()
    {
        assertTrue(rows().stream().allMatch((row) -> "unknown".equals(row.met()) && null != row.note()));
    }

    @Test
    void shouldMissZeroToleranceGoalOnOneOccurrence()
    {
        assertEquals("missed", row("missing on a disk", figure(ChangeGoals.LOST, 1)).met());
        assertEquals("aim", row("missing on a disk", figure(ChangeGoals.LOST, 0)).met());
        assertEquals("missed", row("nobody caused", figure(ChangeGoals.FALSE_FAILOVERS, 1)).met());
    }

    @Test
    void shouldCompareFailoverWithAeronClusterWhenBothWereMeasured()
    {
        final Figure own = figure(ChangeGoals.FAILOVER + ChangeGoals.P50, 600);

        assertEquals("Aeron Cluster was not measured", row("against Aeron Cluster", own).note());
        final Goal row = row("against Aeron Cluster", own, figure(ChangeGoals.CLUSTER + ChangeGoals.P50, 1_200));
        assertEquals(0.5, row.value());
        assertEquals("must", row.met());
    }

    private static Figure figure(final String name, final double value)
    {
        return new Figure(name, 1, value, "", "");
    }

    private static List<Goal> rows(final Figure... figures)
    {
        return ChangeGoals.rows(new Results(List.of(), Arrays.asList(figures), false));
    }

    private static Goal row(final String words, final Figure... figures)
    {
        return rows(figures).stream().filter((row) -> row.name().contains(words)).findFirst().orElseThrow();
    }
}
