package io.belay.bench.result;

import java.util.List;
import java.util.Objects;

import org.HdrHistogram.Histogram;

/**
 * The result of one system under one load in one measurement window. Times are in nanoseconds, and latency is measured from a
 * request's scheduled send time.
 *
 * @param system        the measured system.
 * @param load          the load applied.
 * @param round         the round number, starting at 1.
 * @param startedAt     the start of the window, in ISO 8601.
 * @param windowNs      the duration of the window.
 * @param count         the number of completed requests that were scheduled in the window.
 * @param failed        the number of failed requests.
 * @param rate          responses per second within the window.
 * @param valid         false if the results must not be used.
 * @param invalidReason a human-readable reason; null if valid.
 * @param disturbed     whether other processes used too much CPU time, or the round's floor was unusually slow.
 * @param foreignCpu    the share of all cores used by others, from 0 to 1; negative if unknown.
 * @param cpu           the average number of cores used by the system and its load generator; 0 if unknown.
 * @param loadCpu       the part of {@code cpu} used by the load generator.
 * @param p50Ns         the median latency.
 * @param p90Ns         the 90th percentile latency.
 * @param p99Ns         the 99th percentile latency.
 * @param p999Ns        the 99.9th percentile latency.
 * @param maxNs         the maximum latency.
 * @param histogram     all latencies; see {@link HistogramText}.
 * @param intervals     the latencies by interval of the window.
 * @param stages        the latencies by stage; empty if the system does not report stages.
 * @param hiccups       the platform's scheduling jitter; null if it was not measured.
 */
public record Measurement(
    String system,
    Load load,
    int round,
    String startedAt,
    long windowNs,
    long count,
    long failed,
    double rate,
    boolean valid,
    String invalidReason,
    boolean disturbed,
    double foreignCpu,
    double cpu,
    double loadCpu,
    long p50Ns,
    long p90Ns,
    long p99Ns,
    long p999Ns,
    long maxNs,
    String histogram,
    List<IntervalFigures> intervals,
    List<StageFigures> stages,
    HiccupFigures hiccups)
{
    /** Supplies defaults for a file that omits the lists. */
    public Measurement
    {
        intervals = Objects.requireNonNullElse(intervals, List.of());
        stages = Objects.requireNonNullElse(stages, List.of());
    }

    /**
     * Returns this measurement with the given value of {@code disturbed}.
     */
    public Measurement markedDisturbed(final boolean isDisturbed)
    {
        return as(system, round, isDisturbed);
    }

    /** Returns this measurement with a different round number. */
    public Measurement inRound(final int number)
    {
        return as(system, number, disturbed);
    }

    /** Returns this measurement with a different system name. */
    public Measurement ofSystem(final String name)
    {
        return as(name, round, disturbed);
    }

    private Measurement as(final String name, final int number, final boolean isDisturbed)
    {
        return new Measurement(name, load, number, startedAt, windowNs, count, failed, rate, valid, invalidReason,
            isDisturbed, foreignCpu, cpu, loadCpu, p50Ns, p90Ns, p99Ns, p999Ns, maxNs, histogram, intervals, stages,
            hiccups);
    }

    /**
     * Returns a valid measurement derived only from a histogram, for latencies that do not come from a single load run. The other
     * parameters are as for the record's components.
     */
    public static Measurement of(
        final String system,
        final Load load,
        final int round,
        final String startedAt,
        final long windowNs,
        final Histogram times)
    {
        final long count = times.getTotalCount();

        return new Measurement(system, load, round, startedAt, windowNs, count, 0, count * 1e9 / windowNs, true, null,
            false, -1, 0, 0, times.getValueAtPercentile(50), times.getValueAtPercentile(90), times.getValueAtPercentile(99),
            times.getValueAtPercentile(99.9), times.getMaxValue(), HistogramText.of(times), List.of(), List.of(), null);
    }
}
