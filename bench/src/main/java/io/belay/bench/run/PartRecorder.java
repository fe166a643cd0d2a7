package io.belay.bench.run;

import java.util.List;

/**
 * Collects the results of one {@link Part}.
 *
 * @param found    receives metrics and measurements.
 * @param failures receives descriptions of what could not be measured.
 */
public record PartRecorder(Findings found, List<String> failures)
{
    public static double secondsSince(final long startNs)
    {
        return (System.nanoTime() - startNs) / 1e9;
    }

    public void figure(final String name, final int round, final double value, final String unit, final String label)
    {
        found.figure(name, round, value, unit, label);
    }
}
