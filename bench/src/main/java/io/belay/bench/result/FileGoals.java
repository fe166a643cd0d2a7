package io.belay.bench.result;

import java.util.List;
import java.util.Locale;

import io.belay.bench.result.BenchFile.Figure;
import io.belay.bench.result.Goals.Bounds;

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

    private static final String UNKNOWN = "not measured";

    private FileGoals()
    {
    }

    /** The row of a pull of so many MiB. */
    public static Goal pull(final List<Figure> all, final int mebibytes)
    {
        return Goals.goal(String.format(Locale.ROOT, "bytes/s of a pull of %,d MiB, against cp, sync and sha256sum", mebibytes),
            "x", new Bounds(0.4, 0.8, false), figure(all, PULL_FLOOR).dividedBy(figure(all, PULL)), UNKNOWN);
    }

    /** The rows of acknowledgements: the median round, and the worst one. */
    public static List<Goal> acks(final List<Measurement> all)
    {
        final PerRound ratios = PerRound.against(all, BUSY, Goals.BELAY, false, Measurement::p99Ns);

        return List.of(
            Goals.goal("p99 of acks at 5,000/s while packing, pulling and uploading", "x", new Bounds(1.5, 1.1, true), ratios,
                UNKNOWN),
            Goals.goal("the same, in the worst round", "x", new Bounds(2, 1.1, true), ratios.largestOnly(), UNKNOWN));
    }

    /** The row of so many announced files. */
    public static Goal many(final List<Figure> all, final int count, final int heapMebibytes)
    {
        return Goals.goal(String.format(Locale.ROOT, "missing of %,d announced files, in a heap of %d MiB", count, heapMebibytes),
            "", new Bounds(0, 0, true), figure(all, MISSING), UNKNOWN);
    }

    /** The row of adding this many small files. */
    public static Goal add(final List<Figure> all, final int count)
    {
        return Goals.goal(String.format(Locale.ROOT, "files/s of files add, %,d small files, against the baseline", count),
            "x", new Bounds(3, 10, false), figure(all, ADD).dividedBy(figure(all, ADD_BASELINE)), UNKNOWN);
    }

    /** The rows of checking this many objects, against a cold tier that is smaller by a factor. The time must be linear. */
    public static List<Goal> check(final List<Figure> all, final int count, final int factor)
    {
        final String what = String.format(Locale.ROOT, " of files check, %,d objects against %,d", count, count / factor);

        return List.of(
            Goals.goal("time" + what, "x", new Bounds(factor, factor, true),
                figure(all, CHECK).dividedBy(figure(all, CHECK_SMALL)), UNKNOWN),
            Goals.goal("heap" + what, "x", new Bounds(2, 2, true),
                figure(all, CHECK_HEAP).dividedBy(figure(all, CHECK_HEAP_SMALL)), UNKNOWN));
    }

    /** The row of a rebuild from that kind of store. */
    public static Goal rebuild(final List<Figure> all, final int frames, final String kind)
    {
        return Goals.goal(String.format(Locale.ROOT, "rebuild of %,d frames from %s, against copy + verify", frames, kind),
            "x", new Bounds(2, 1.2, true), figure(all, REBUILD).dividedBy(figure(all, REBUILD_FLOOR)), UNKNOWN);
    }

    private static PerRound figure(final List<Figure> all, final String name)
    {
        return PerRound.largest(all, name::equals);
    }
}
