package io.belay.site;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/** Finds resources that do not level off. */
final class GrowthCheck
{
    private static final int PARTS = 3;
    private static final int FINE_PARTS = 12;
    /** For some minutes after a restart, a process still opens streams and fills its heap. */
    private static final int SHORT_PERIOD_SECONDS = 180;
    private static final int SHORT_PERIOD_FACTOR = 4;

    private record Amount(double time, long value)
    {
    }

    private GrowthCheck()
    {
    }

    /**
     * Divides a period into thirds. A resource grows if the median of its healthy samples rises by more than its tolerance from
     * the first third to the last, with at least a quarter of that rise in each step. A warm-up or a single step does not count.
     * Nor does a rise within the range in which the resource also falls: a store has more descriptors with more shards.
     *
     * @param hasEvents whether markets and clients may have moved between the machines.
     */
    static List<String> growingResources(final List<Usage> period, final boolean hasEvents)
    {
        final List<Usage> healthy = period.stream().filter(Usage::isHealthy).toList();
        if (healthy.size() < PARTS || (hasEvents && !coversMiddleThird(healthy)))
        {
            return List.of("the site was healthy too rarely to judge its resources");
        }

        final double seconds = period.get(period.size() - 1).time() - period.get(0).time();
        final int factor = seconds < SHORT_PERIOD_SECONDS ? SHORT_PERIOD_FACTOR : 1;
        final List<String> failures = new ArrayList<>();
        healthy.get(healthy.size() - 1).values().forEach((resource, last) -> last.keySet().forEach((name) ->
        {
            final List<Amount> amounts = amounts(
                healthy.stream().filter((usage) -> usage.values().getOrDefault(resource, Map.of()).containsKey(name)).toList(),
                (usage) -> usage.values().get(resource).get(name));
            final long tolerance = (long)factor * resource.tolerance;
            final long[] medians = medians(amounts);
            final long rise = medians[2] - medians[0];
            if (rise > tolerance + largestFall(amounts) + (hasEvents ? releasedElsewhere(healthy, resource, name) : 0) &&
                4 * Math.min(medians[1] - medians[0], medians[2] - medians[1]) >= rise)
            {
                failures.add(name + " keeps using more " + resource.text + ": " + Arrays.toString(medians));
            }
        }));

        return List.copyOf(failures);
    }

    /** Events can keep the site unhealthy for that long, and a leak would then look like a single step. */
    private static boolean coversMiddleThird(final List<Usage> usages)
    {
        final double first = usages.get(0).time();
        final double third = (usages.get(usages.size() - 1).time() - first) / PARTS;

        return usages.stream().anyMatch((usage) -> usage.time() >= first + third && usage.time() < first + 2 * third);
    }

    /** Returns by how much a service's descriptors have fallen on the other machines. They move with its markets and clients. */
    private static long releasedElsewhere(final List<Usage> healthy, final Usage.Resource resource, final String name)
    {
        if (Usage.Resource.DESCRIPTORS != resource)
        {
            return 0;
        }

        final String service = " " + name.substring(name.indexOf(' ') + 1);
        final long[] medians = medians(amounts(healthy, (usage) -> usage.values().getOrDefault(resource, Map.of()).entrySet()
            .stream().filter((each) -> each.getKey().endsWith(service) && !name.equals(each.getKey()))
            .mapToLong(Map.Entry::getValue).sum()));

        return Math.max(0, medians[0] - medians[2]);
    }

    private static List<Amount> amounts(final List<Usage> usages, final ToLongFunction<Usage> value)
    {
        return usages.stream().map((usage) -> new Amount(usage.time(), value.applyAsLong(usage))).toList();
    }

    private static long[] medians(final List<Amount> amounts)
    {
        return IntStream.range(0, PARTS).mapToLong((part) -> median(amounts, part, PARTS)).toArray();
    }

    private static long largestFall(final List<Amount> amounts)
    {
        long highest = 0;
        long fall = 0;
        for (int part = 0; part < FINE_PARTS; part++)
        {
            final long median = median(amounts, part, FINE_PARTS);
            highest = Math.max(highest, median);
            fall = Math.max(fall, highest - median);
        }

        return fall;
    }

    /**
     * The parts are equal in time, because the number of healthy samples depends on the events. A part without a sample takes the
     * next one.
     */
    private static long median(final List<Amount> amounts, final int part, final int partCount)
    {
        final double first = amounts.get(0).time();
        final double seconds = (amounts.get(amounts.size() - 1).time() - first) / partCount;
        final int start = countBefore(amounts, first + part * seconds);
        final int length = Math.max(1, countBefore(amounts, first + (part + 1) * seconds) - start);

        return amounts.subList(start, start + length).stream().map(Amount::value).sorted().toList().get(length / 2);
    }

    private static int countBefore(final List<Amount> amounts, final double time)
    {
        return (int)amounts.stream().filter((amount) -> amount.time() < time).count();
    }
}
