package io.belay.bench.result;

import java.util.Map;
import java.util.TreeMap;

import io.belay.bench.result.BenchFile.Figure;

/**
 * Evaluates the targets that require a speed-up over the baseline. They refer to one release, so rounds with another baseline do
 * not count. A metric marks those rounds, because merging runs recomputes the goals.
 */
public final class SpeedUps
{
    private static final String RELEASE = "4599dc31";
    private static final String OTHER_BASELINE = "baseline.other";

    /** The note of a target that was measured only against another baseline. */
    static final String NOT_APPLICABLE = "applies only to --baseline \"$(scripts/baseline " + RELEASE + ")\"";

    private SpeedUps()
    {
    }

    /** Returns the metric that marks a round with another baseline. */
    public static Figure otherBaseline(final int round)
    {
        return new Figure(OTHER_BASELINE, round, 1, "", "the baseline is not release " + RELEASE);
    }

    static Goal goal(final Results results, final String name, final Bounds bounds, final PerRound ratios, final String missing)
    {
        final Map<Integer, Double> counted = new TreeMap<>(ratios.values());
        final boolean hasOther = counted.keySet().removeAll(results.figure(OTHER_BASELINE).values().keySet());

        return results.goal(name, "x", bounds, new PerRound(counted), hasOther ? NOT_APPLICABLE : missing);
    }
}
