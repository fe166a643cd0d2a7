package io.belay.bench.result;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;

import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class FileGoalsTest
{
    @Test
    void shouldMissTheGoalOfAcksIfOneRoundIsSlowAlthoughTheMedianIsNot()
    {
        final List<Goal> goals = FileGoals.acks(new Results(List.of(
            p99(Goals.BELAY, 1, 100), p99(FileGoals.BUSY, 1, 100),
            p99(Goals.BELAY, 2, 100), p99(FileGoals.BUSY, 2, 900),
            p99(Goals.BELAY, 3, 100), p99(FileGoals.BUSY, 3, 120)), List.of(), false));

        assertEquals(List.of(1.2, 9.0), goals.stream().map(Goal::value).toList());
        assertEquals(List.of("must", "missed"), goals.stream().map(Goal::met).toList());
    }

    private static Measurement p99(final String system, final int round, final long ns)
    {
        final Histogram times = HistogramText.empty();
        times.recordValue(ns);

        return Measurement.of(system, new Load("open", 0, 5000, 1, 256, 1, ""), 1, "", 1, times).inRound(round);
    }
}
