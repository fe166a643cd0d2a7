package io.belay.bench.change;

import java.util.Locale;

import io.belay.bench.result.BenchFile.Figure;
import io.belay.bench.result.ChangeGoals;
import io.belay.bench.run.Findings;
import org.HdrHistogram.Histogram;

/**
 * Prints the measurements of owner changes as they are made, and adds them to the results.
 */
final class ChangeMetrics
{
    private static final double NS_PER_MS = 1e6;
    private static final long TIME_NS_MAX = 600_000_000_000L;

    private final Findings findings;

    ChangeMetrics(final Findings findings)
    {
        this.findings = findings;
    }

    static Histogram newTimes()
    {
        return new Histogram(TIME_NS_MAX, 3);
    }

    void times(final String name, final String label, final Histogram times)
    {
        final double p50 = times.getValueAtPercentile(50) / NS_PER_MS;
        final double p99 = times.getValueAtPercentile(99) / NS_PER_MS;
        final double max = times.getMaxValue() / NS_PER_MS;
        findings.add(new Figure(name + ChangeGoals.P50, 1, p50, "ms", label + ", p50"));
        findings.add(new Figure(name + ChangeGoals.P99, 1, p99, "ms", label + ", p99"));
        findings.add(new Figure(name + ChangeGoals.MAX, 1, max, "ms", label + ", longest"));
        line(String.format(Locale.ROOT, "%-80s n=%d p50 %.2f ms, p99 %.2f ms, max %.2f ms", label,
            times.getTotalCount(), p50, p99, max));
    }

    void count(final String name, final String label, final long count)
    {
        findings.add(new Figure(name, 1, count, "", label));
        line(String.format(Locale.ROOT, "%-80s %,d", label, count));
    }

    void line(final String text)
    {
        findings.screen().line(text);
    }
}
