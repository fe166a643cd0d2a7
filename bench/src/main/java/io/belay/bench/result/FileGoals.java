package io.belay.bench.result;

import java.util.List;
import java.util.Locale;

import static io.belay.bench.result.Bounds.atLeast;
import static io.belay.bench.result.Bounds.atMost;

/**
 * The table of goals for files and the cold tier.
 */
public final class FileGoals
{
    /** Name of the pair while files are packed, pulled and uploaded beside it. */
    public static final String BUSY = "belay-files";
    /** Figure: seconds of a pull. */
    public static final String PULL = "pull.time";
    /** Figure: seconds of the system's tools for the same file. */
    public static final String PULL_FLOOR = "pull.floor";
    /** Figure: announced files that the other machine lacks, or has with other bytes. */
    public static final String MISSING = "many.missing";
    /** Figure: seconds of a rebuild. */
    public static final String REBUILD = "rebuild.time";
    /** Figure: seconds of a copy of its objects, and of a verification of its journal. */
    public static final String REBUILD_FLOOR = "rebuild.floor";
    /** Figure: files per second of {@code files add}. */
    public static final String ADD = "add.rate";
    /** Figure: the same for the baseline. */
    public static final String ADD_BASELINE = "add.baseline";
    /** Figure: seconds of {@code files check} of the large cold tier. */
    public static final String CHECK = "check.time";
    /** Figure: the same for the small one. */
    public static final String CHECK_SMALL = "check.time.small";
    /** Figure: the least heap, in MiB, with which the large cold tier can be checked. */
    public static final String CHECK_HEAP = "check.heap";
    /** Figure: the same for the small one. */
    public static final String CHECK_HEAP_SMALL = "check.heap.small";

    private FileGoals()
    {
    }

    /** The row of a pull of so many MiB. */
    public static Goal pull(final Results results, final int mebibytes)
    {
        return results.ratio(
            String.format(Locale.ROOT, "bytes/s of a pull of %,d MiB, against cp, sync and sha256sum", mebibytes),
            atLeast(0.4, 0.8), PULL_FLOOR, PULL);
    }

    /** The rows of acknowledgements: the median round, and the worst one. */
    public static List<Goal> acks(final Results results)
    {
        final PerRound ratios = results.latencyRatio(BUSY, Goals.BELAY, Measurement::p99Ns);

        return List.of(
            results.ratio("p99 of acks at 5,000/s while packing, pulling and uploading", atMost(1.5, 1.1), ratios),
            results.ratio("the same, in the worst round", atMost(2, 1.1), ratios.largestOnly()));
    }

    /** The row of so many announced files. */
    public static Goal many(final Results results, final int count, final int heapMebibytes)
    {
        return results.none(
            String.format(Locale.ROOT, "missing of %,d announced files, in a heap of %d MiB", count, heapMebibytes),
            "", MISSING, Results.NOT_MEASURED);
    }

    /** The row of adding this many small files. */
    public static Goal add(final Results results, final int count)
    {
        return results.ratio(String.format(Locale.ROOT, "files/s of files add, %,d small files, against the baseline", count),
            atLeast(3, 10), ADD, ADD_BASELINE);
    }

    /** The rows of checking this many objects, against a cold tier that is smaller by a factor. The time must be linear. */
    public static List<Goal> check(final Results results, final int count, final int factor)
    {
        final String what = String.format(Locale.ROOT, " of files check, %,d objects against %,d", count, count / factor);

        return List.of(
            results.ratio("time" + what, atMost(factor, factor), CHECK, CHECK_SMALL),
            results.ratio("heap" + what, atMost(2, 2), CHECK_HEAP, CHECK_HEAP_SMALL));
    }

    /** The row of a rebuild from that kind of store. */
    public static Goal rebuild(final Results results, final int frames, final String kind)
    {
        return results.ratio(String.format(Locale.ROOT, "rebuild of %,d frames from %s, against copy + verify", frames, kind),
            atMost(2, 1.2), REBUILD, REBUILD_FLOOR);
    }
}
