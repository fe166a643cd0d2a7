package io.belay.bench.result;

import java.util.List;
import java.util.Locale;

import static io.belay.bench.result.Bounds.atLeast;
import static io.belay.bench.result.Bounds.atMost;

/**
 * The goals for file distribution and the cold tier.
 */
public final class FileGoals
{
    /** System name: a pair of nodes while files are packed, downloaded and uploaded on the same host. */
    public static final String BUSY = "belay-files";
    /** Metric name: seconds to download a file. */
    public static final String PULL = "pull.time";
    /** Metric name: seconds for cp, sync and sha256sum of the same file. */
    public static final String PULL_FLOOR = "pull.floor";
    /** Metric name: the number of published files that are missing or different at the other node. */
    public static final String MISSING = "many.missing";
    /** Metric name: seconds for a rebuild. */
    public static final String REBUILD = "rebuild.time";
    /** Metric name: seconds to copy the rebuild's objects and to verify its journal. */
    public static final String REBUILD_FLOOR = "rebuild.floor";
    /** Metric name: files per second of {@code files add}. */
    public static final String ADD = "add.rate";
    /** Metric name: files per second of the baseline's {@code files add}. */
    public static final String ADD_BASELINE = "add.baseline";
    /** Metric name: seconds for {@code files check} of the large cold tier. */
    public static final String CHECK = "check.time";
    /** Metric name: seconds for {@code files check} of the small cold tier. */
    public static final String CHECK_SMALL = "check.time.small";
    /** Metric name: the minimum heap, in MiB, for checking the large cold tier. */
    public static final String CHECK_HEAP = "check.heap";
    /** Metric name: the minimum heap, in MiB, for checking the small cold tier. */
    public static final String CHECK_HEAP_SMALL = "check.heap.small";

    private FileGoals()
    {
    }

    /** Returns the row for downloading a file of the given size. */
    public static Goal pull(final Results results, final int mebibytes)
    {
        return results.ratio(
            String.format(Locale.ROOT, "bytes/s of a pull of %,d MiB, against cp, sync and sha256sum", mebibytes),
            atLeast(0.4, 0.8), PULL_FLOOR, PULL);
    }

    /** Returns the rows for acknowledgement latency in the median round and in the worst round. */
    public static List<Goal> acks(final Results results)
    {
        final PerRound ratios = results.latencyRatio(BUSY, Goals.BELAY, Measurement::p99Ns);

        return List.of(
            results.ratio("p99 of acks at 5,000/s while packing, pulling and uploading", atMost(1.5, 1.1), ratios),
            results.ratio("the same, in the worst round", atMost(2, 1.1), ratios.largestOnly()));
    }

    /** Returns the row for distributing the given number of files. */
    public static Goal many(final Results results, final int count, final int heapMebibytes)
    {
        return results.none(
            String.format(Locale.ROOT, "missing of %,d announced files, in a heap of %d MiB", count, heapMebibytes),
            "", MISSING, Results.NOT_MEASURED);
    }

    /** Returns the row for adding the given number of small files. */
    public static Goal add(final Results results, final int count)
    {
        return SpeedUps.goal(results,
            String.format(Locale.ROOT, "files/s of files add, %,d small files, against the baseline", count),
            atLeast(3, 10), results.figure(ADD).dividedBy(results.figure(ADD_BASELINE)), Results.NOT_MEASURED);
    }

    /**
     * Returns the rows that compare checking {@code count} objects with a cold tier that is smaller by {@code factor}. The time
     * may grow at most linearly.
     */
    public static List<Goal> check(final Results results, final int count, final int factor)
    {
        final String what = String.format(Locale.ROOT, " of files check, %,d objects against %,d", count, count / factor);

        return List.of(
            results.ratio("time" + what, atMost(factor, factor), CHECK, CHECK_SMALL),
            results.ratio("heap" + what, atMost(2, 2), CHECK_HEAP, CHECK_HEAP_SMALL));
    }

    /** Returns the row for a rebuild from the given kind of object store. */
    public static Goal rebuild(final Results results, final int frames, final String kind)
    {
        return results.ratio(String.format(Locale.ROOT, "rebuild of %,d frames from %s, against copy + verify", frames, kind),
            atMost(2, 1.2), REBUILD, REBUILD_FLOOR);
    }
}
