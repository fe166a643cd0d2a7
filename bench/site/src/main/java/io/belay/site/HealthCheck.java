package io.belay.site;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Compares the reported health with what the workloads have experienced. */
final class HealthCheck
{
    /** A workload that completes nothing for this many seconds has an outage. */
    static final int OUTAGE_SECONDS = 20;

    /** A pause of the real machine can delay a response or cause an election, which the status rightly shows for a moment. */
    private static final int BRIEF_SAMPLES_MAX = 5;

    private HealthCheck()
    {
    }

    /** Returns the workloads of the last sample that have completed nothing since the first one that has them. */
    static Set<String> stalledWorkloads(final List<Sample> samples)
    {
        if (samples.isEmpty())
        {
            return Set.of(Sample.UNKNOWN);
        }

        final Map<String, Long> counts = new TreeMap<>(samples.get(samples.size() - 1).counts());
        final Map<String, Long> firstCounts = new HashMap<>();
        samples.forEach((sample) -> sample.counts().forEach(firstCounts::putIfAbsent));
        counts.entrySet().removeIf((each) -> each.getValue() > firstCounts.get(each.getKey()));

        return counts.keySet();
    }

    /** Returns each workload's longest time without progress, in seconds, counting only the samples that meet a condition. */
    static Map<String, Double> longestPauses(final List<Sample> samples, final Predicate<Sample> condition)
    {
        final Map<String, Double> pauses = new TreeMap<>();
        final Map<String, Sample> starts = new HashMap<>();
        for (final Sample sample : samples)
        {
            starts.keySet().retainAll(sample.counts().keySet());
            sample.counts().forEach((name, count) ->
            {
                final Sample start = starts.merge(name, sample,
                    (old, current) -> condition.test(current) && count.equals(old.counts().get(name)) ? old : current);
                pauses.merge(name, sample.time() - start.time(), Math::max);
            });
        }

        return pauses;
    }

    /** Describes the outages that the status or the alerts have not shown. */
    static List<String> hiddenOutages(final List<Sample> samples)
    {
        return Stream.concat(
            outages(samples, (sample) -> !sample.showsProblem(), "'cluster status' showed no problem"),
            outages(samples, (sample) -> !sample.hasCurrentAlert() || sample.alerts().contains(Sample.UNKNOWN), "no alert fired"))
            .toList();
    }

    private static Stream<String> outages(final List<Sample> samples, final Predicate<Sample> isHidden, final String text)
    {
        return longestPauses(samples, isHidden).entrySet().stream().filter((pause) -> pause.getValue() >= OUTAGE_SECONDS)
            .map((pause) -> "the workload " + pause.getKey() + " stalled for " + pause.getValue().intValue() + " s, and " + text);
    }

    /** Describes the problems that were reported in a period without events. */
    static List<String> falseAlarms(final List<Sample> samples)
    {
        return IntStream.range(0, samples.size())
            .filter((i) -> (samples.get(i).hasAlert() && !samples.get(i).alerts().contains(Sample.UNKNOWN)) ||
                (i >= BRIEF_SAMPLES_MAX && samples.subList(i - BRIEF_SAMPLES_MAX, i + 1).stream()
                    .allMatch((sample) -> !sample.isWell() || sample.hasAlert())))
            .limit(1).mapToObj(samples::get)
            .map((sample) -> "without an event, " + sample.healthText() + " at " + Timeline.clockText(sample.time())).toList();
    }
}
