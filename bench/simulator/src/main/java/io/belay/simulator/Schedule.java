package io.belay.simulator;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The complete input of one simulation run. Each step has its own seed, so any step can be removed.
 *
 * @param seed  seed of the run.
 * @param mix   mix of topology and faults.
 * @param steps the steps, in order.
 */
record Schedule(long seed, Mix mix, List<Step> steps)
{
    private static final int STEP_COUNT = 500;
    private static final int FAULT_INTENSITY_MAX = 4;
    /** Fewer steps, because each takes about a millisecond rather than microseconds. */
    private static final int FILES_STEP_COUNT = 100;

    /** One act and the seed for its random numbers. */
    record Step(Act act, long seed)
    {
    }

    static Schedule of(final long seed, final Mix mix)
    {
        final SimRandom random = new SimRandom(SimRandom.mix(seed));
        final Act[] acts = Stream.of(Act.values()).filter((act) -> act.isKnownIn(mix)).toArray(Act[]::new);
        final int[] weights = new int[acts.length];
        final int faultIntensity = 1 + random.nextInt(FAULT_INTENSITY_MAX);
        int sum = 0;
        for (int i = 0; i < acts.length; i++)
        {
            weights[i] = acts[i].weight(mix, random, faultIntensity);
            sum += weights[i];
        }

        final int count = Mix.FILES == mix ? FILES_STEP_COUNT : STEP_COUNT;
        final List<Step> steps = new ArrayList<>(count);
        for (int i = 0; i < count; i++)
        {
            int left = random.nextInt(sum);
            int next = 0;
            while (left >= weights[next])
            {
                left -= weights[next++];
            }

            steps.add(new Step(acts[next], random.nextLong()));
        }

        return new Schedule(seed, mix, steps);
    }

    /** Returns a copy without {@code count} consecutive steps. */
    Schedule without(final int from, final int count)
    {
        final List<Step> rest = new ArrayList<>(steps.subList(0, from));
        rest.addAll(steps.subList(Math.min(steps.size(), from + count), steps.size()));

        return new Schedule(seed, mix, rest);
    }
}
