package io.belay.bench.result;

import java.util.Map;
import java.util.TreeMap;

import io.belay.bench.result.BenchFile.Figure;

/**
 * Evaluates the targets that require a speed-up over the baseline. Each refers to one release, so rounds with another baseline do
 * not count. A metric marks those rounds, because merging runs recomputes the goals.
 */
public final class SpeedUps
{
    private static final String RELEASE = "0.2.0-2";
    private static final String OTHER_BASELINE = "baseline.other";
    private static final String DEFAULTS_RELEASE = "0.3.0";
    private static final String OTHER_DEFAULTS_BASELINE = "baseline.other.defaults";

    /** The start of the note of a target that does not refer to the run's baseline. */
    static final String NOT_APPLICABLE = "applies only to --baseline ";

    private SpeedUps()
    {
    }

    /** Returns the metric that marks a round with another baseline. */
    public static Figure otherBaseline(final int round)
    {
        return new Figure(OTHER_BASELINE, round, 1, "", "the baseline is not release " + RELEASE);
    }

    /** Returns the metric that marks a round whose baseline is not 0.3.0. */
    public static Figure otherDefaultsBaseline(final int round)
    {
        return new Figure(OTHER_DEFAULTS_BASELINE, round, 1, "", "the baseline is not release " + DEFAULTS_RELEASE);
    }

    /** Returns a row that refers to release 0.2.0-2. */
    static Goal goal(final Results results, final String name, final Bounds bounds, final PerRound ratios, final String missing)
    {
        final PerRound others = results.figure(OTHER_BASELINE);

        return results.goal(name, "x", bounds, without(ratios, others), others.isEmpty() ? missing : appliesTo(RELEASE));
    }

    /** Returns a row that refers to release 0.3.0. */
    static Goal defaultsGoal(
        final Results results, final String name, final Bounds bounds, final PerRound ratios, final String missing)
    {
        final PerRound others = results.figure(OTHER_DEFAULTS_BASELINE);

        return results.goal(name, "x", bounds, without(ratios, others), others.isEmpty() ? missing : appliesTo(DEFAULTS_RELEASE));
    }

    private static PerRound without(final PerRound ratios, final PerRound rounds)
    {
        final Map<Integer, Double> counted = new TreeMap<>(ratios.values());
        counted.keySet().removeAll(rounds.values().keySet());

        return new PerRound(counted);
    }

    private static String appliesTo(final String release)
    {
        return NOT_APPLICABLE + "\"$(scripts/baseline " + release + ")\"";
    }
}
