package io.belay.bench.report;

/**
 * One metric in two runs.
 *
 * @param what          the metric's name.
 * @param unit          the unit of both values; "x floor" is a ratio to the floor of the same run.
 * @param base          the value in the base run.
 * @param now           the value in the new run.
 * @param lowerIsBetter whether an increase is a regression.
 * @param negligible    the absolute difference that counts as noise, however small the base value is.
 */
record MetricChange(String what, String unit, double base, double now, boolean lowerIsBetter, double negligible)
{
    MetricChange(final String what, final String unit, final double base, final double now, final boolean lowerIsBetter)
    {
        this(what, unit, base, now, lowerIsBetter, 0);
    }

    /** Returns whether the metric got worse by more than the given fraction of the base value. */
    boolean isRegression(final double tolerance)
    {
        final double worsening = lowerIsBetter ? now - base : base - now;

        return worsening > negligible && worsening > tolerance * base;
    }
}
