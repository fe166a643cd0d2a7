package io.belay.bench.result;

/**
 * The thresholds of one goal.
 *
 * @param must          the target, which has to be reached.
 * @param aim           the stretch goal.
 * @param lowerIsBetter whether both are upper bounds.
 */
record Bounds(double must, double aim, boolean lowerIsBetter)
{
    static final Bounds ZERO = atMost(0, 0);

    static Bounds atMost(final double must, final double aim)
    {
        return new Bounds(must, aim, true);
    }

    static Bounds atLeast(final double must, final double aim)
    {
        return new Bounds(must, aim, false);
    }

    String met(final double value)
    {
        return isWithin(value, aim) ? Goal.AIM : isWithin(value, must) ? Goal.MUST : Goal.MISSED;
    }

    private boolean isWithin(final double value, final double bound)
    {
        return lowerIsBetter ? value <= bound : value >= bound;
    }
}
