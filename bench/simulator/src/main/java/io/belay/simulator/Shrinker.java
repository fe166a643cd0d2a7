package io.belay.simulator;

import java.util.function.Predicate;

/**
 * Minimises a failing schedule by removing the steps that the failure does not need.
 */
final class Shrinker
{
    private final Predicate<Schedule> isFailing;
    private Schedule smallest;

    private Shrinker(final Schedule failing, final Predicate<Schedule> isFailing)
    {
        smallest = failing;
        this.isFailing = isFailing;
    }

    /** Returns the smallest schedule found that violates the same property. */
    static Schedule shrink(final Schedule failing, final Property broken)
    {
        return shrink(failing, (schedule) ->
        {
            final Violation violation = SimRun.of(schedule, false).violation();

            return null != violation && broken == violation.property;
        });
    }

    static Schedule shrink(final Schedule failing, final Predicate<Schedule> isFailing)
    {
        final Shrinker shrinker = new Shrinker(failing, isFailing);
        int before;
        do
        {
            before = shrinker.smallest.steps().size();
            for (int count = before; count > 0; count /= 2)
            {
                shrinker.cut(count);
            }
        }
        while (shrinker.smallest.steps().size() < before);

        return shrinker.smallest;
    }

    /** Tries to remove each block of {@code count} steps, starting at the end so that the steps after the failure go first. */
    private void cut(final int count)
    {
        for (int end = smallest.steps().size(); end > 0; end -= count)
        {
            final int from = Math.max(0, end - count);
            final Schedule shorter = smallest.without(from, end - from);
            if (isFailing.test(shorter))
            {
                smallest = shorter;
            }
        }
    }
}
