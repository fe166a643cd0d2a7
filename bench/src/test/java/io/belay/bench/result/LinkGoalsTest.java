package io.belay.bench.result;

import java.util.List;

import io.belay.bench.result.BenchFile.Figure;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class LinkGoalsTest
{
    @Test
    void shouldNotEvaluateFloodThatWasTooWeak()
    {
        assertEquals("unknown", floodGoal(30_000).met());
        assertEquals("only 30,000 datagrams/s were sent", floodGoal(30_000).note());
    }

    @Test
    void shouldCompareWithTheFloodOfAnUnrelatedSocket()
    {
        assertEquals(1.5, floodGoal(49_000).value());
    }

    private static Goal floodGoal(final double sent)
    {
        return LinkGoals.rows(new Results(
            List.of(p99(LinkGoals.ENCRYPTED, 100), p99(LinkGoals.UNRELATED_FLOOD, 600), p99(LinkGoals.FLOODED, 900)),
            List.of(new Figure(LinkGoals.FLOODED + LinkGoals.FLOOD_RATE, 1, sent, "/s", "")), false)).get(4);
    }

    private static Measurement p99(final String system, final long ns)
    {
        final Histogram times = HistogramText.empty();
        times.recordValue(ns);

        return Measurement.of(system, new Load("open", 0, 5000, 1, 256, 1, ""), 1, "", 1, times);
    }
}
