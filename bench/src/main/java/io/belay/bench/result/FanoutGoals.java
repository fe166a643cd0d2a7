package io.belay.bench.result;

import java.util.List;

import static io.belay.bench.result.Bounds.atLeast;
import static io.belay.bench.result.Bounds.atMost;

/**
 * The goals for readers: their overhead on the node, their latency and their throughput.
 */
public final class FanoutGoals
{
    /** System name: Belay without readers. */
    public static final String NO_READERS = "belay";
    /** System name: Belay with 16 live readers and one that has stopped polling. */
    public static final String SIXTEEN_READERS = "belay-16-readers";
    /** System name: Belay with four live readers. */
    public static final String FOUR_READERS = "belay-4-readers";
    /** System name: Belay with one live reader. */
    public static final String ONE_READER = "belay-1-reader";
    /** System name: the latency from commit at the owner to delivery at that single reader. */
    public static final String TRIP = "belay-commit-to-reader";
    /** System name: a shared memory round trip with the same idle strategy as the readers. */
    public static final String ECHO = "floor-ipc";
    /** Metric name: frames per second that a reader reads from journal files. */
    public static final String CATCH_UP = "reader.catch-up.rate";
    /** Metric name: frames per second that {@code belay replay} reads from the same files. */
    public static final String REPLAY = "replay.rate";
    /** Metric name: frames per second of the first reader, whose files are not in the page cache. */
    public static final String FIRST_READ = "reader.first.rate";

    /** System name: Aeron Archive with one reader. */
    public static final String ARCHIVE = "aeron-archive";
    /** Metric name: the median latency from Aeron Archive's fsync to its reader, in nanoseconds. */
    public static final String ARCHIVE_TRIP = "archive.trip";
    /** The minimum number of frames that a late reader reads. A new process speeds up as it compiles, so the number matters. */
    public static final long LATE_FRAMES = 2_000_000;
    /** Metric name: frames per second of a late reader, which starts after the frames were written. */
    public static final String LATE = "reader.late.rate";
    /** Metric name: frames per second of a late reader of Aeron Archive. */
    public static final String ARCHIVE_LATE = "archive.late.rate";
    /** Metric name: bytes allocated per frame on a reader's thread. */
    public static final String ALLOCATED = Goals.ALLOCATED_PREFIX + "reader";

    private FanoutGoals()
    {
    }

    /** Returns all rows in display order. The allocation row covers every allocation metric in the results. */
    public static List<Goal> rows(final Results results)
    {
        return List.of(
            results.ratio("p50 of acks at 5,000/s, with 16 readers and a stopped one", atMost(1.15, 1.05),
                results.latencyRatio(SIXTEEN_READERS, NO_READERS, Measurement::p50Ns)),
            results.ratio("p99 of acks at 5,000/s, with 16 readers and a stopped one", atMost(1.3, 1.1),
                results.latencyRatio(SIXTEEN_READERS, NO_READERS, Measurement::p99Ns)),
            results.ratio("frames/s, 256 in flight, with 4 readers", atLeast(0.9, 0.97),
            results.rateRatio(FOUR_READERS, NO_READERS)),
            latencyAgainstIpc(results),
            againstReplay(results),
            latencyAgainstArchive(results),
            againstArchive(results),
            results.goal("bytes allocated per frame, the worst of reader, owner, journals", "B", Bounds.ZERO,
                results.largest((name) -> name.startsWith(Goals.ALLOCATED_PREFIX)), Results.NOT_MEASURED));
    }

    /** Returns only the rows about reading stored frames. */
    public static List<Goal> catchUpRows(final Results results)
    {
        return List.of(againstReplay(results), againstArchive(results));
    }

    /** Returns only the rows about the time from commit to reader. */
    public static List<Goal> latencyRows(final Results results)
    {
        return List.of(latencyAgainstIpc(results), latencyAgainstArchive(results));
    }

    private static Goal latencyAgainstIpc(final Results results)
    {
        return results.ratio("p50 from commit to reader, one in flight, against one way over Aeron IPC", atMost(1.5, 1),
            results.loop(TRIP, true, Measurement::p50Ns).dividedBy(results.loop(ECHO, true, (each) -> each.p50Ns() / 2.0)));
    }

    private static Goal latencyAgainstArchive(final Results results)
    {
        return results.ratio("p50 from commit to reader, one in flight, against Aeron Archive", atMost(1, 0.7),
            results.loop(TRIP, true, Measurement::p50Ns).dividedBy(results.figure(ARCHIVE_TRIP)));
    }

    private static Goal againstReplay(final Results results)
    {
        return results.ratio("a reader's catch-up from files, frames/s, against a replay", atLeast(0.7, 1), CATCH_UP, REPLAY);
    }

    private static Goal againstArchive(final Results results)
    {
        return results.ratio("a late reader's frames/s, against Aeron Archive", atLeast(1, 3), LATE, ARCHIVE_LATE);
    }
}
