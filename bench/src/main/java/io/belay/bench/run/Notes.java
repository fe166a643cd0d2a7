package io.belay.bench.run;

import java.util.List;

/**
 * Where a part puts what it finds.
 *
 * @param found    figures and measurements.
 * @param failures what could not be measured, in words.
 */
public record Notes(Findings found, List<String> failures)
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
