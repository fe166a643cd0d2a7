package io.belay.bench.result;

import java.util.List;

import static io.belay.bench.result.Bounds.atLeast;
import static io.belay.bench.result.Bounds.atMost;

/**
 * The table of goals for readers: what they cost the node that they read, and how fast they are.
 */
public final class FanoutGoals
{
    /** Name of the system that nobody reads. */
    public static final String CALM = "belay";
    /** Name of the system with 16 live readers, and one that has stopped polling. */
    public static final String CROWD = "belay-16-readers";
    /** Name of the system with four live readers. */
    public static final String FEW = "belay-4-readers";
    /** Name of the system with one live reader. */
    public static final String ONE = "belay-1-reader";
    /** Name of the way from the commit at the owner to that reader. */
    public static final String TRIP = "belay-commit-to-reader";
    /** Name of the round trip through shared memory, under the same waiting. */
    public static final String ECHO = "floor-ipc";
    /** Name of the figure that holds the frames a second which a reader gets from files. */
    public static final String CATCH_UP = "reader.catch-up.rate";
    /** Name of the figure that holds the frames a second which a replay of the same files reads. */
    public static final String REPLAY = "replay.rate";
    /** Name of the figure with the frames per second of the first reader, whose files are not in the page cache. */
    public static final String FIRST_READ = "reader.first.rate";

    /** Name of Aeron's archive with a reader. */
    public static final String ARCHIVE = "aeron-archive";
    /** Name of the figure that holds the median way from that archive's disk to its reader, in nanoseconds. */
    public static final String ARCHIVE_TRIP = "archive.trip";
    /** The minimum number of frames that a late reader reads. A new process speeds up as it compiles, so the number matters. */
    public static final long LATE_FRAMES = 2_000_000;
    /** Name of the figure that holds the frames a second which a late reader gets. */
    public static final String LATE = "reader.late.rate";
    /** Name of the figure that holds the frames a second which a late reader of that archive gets. */
    public static final String ARCHIVE_LATE = "archive.late.rate";
    /** Name of the figure that holds what a reader's thread allocates for a frame. */
    public static final String ALLOCATED = Goals.ALLOCATED_PREFIX + "reader";

    private FanoutGoals()
    {
    }

    /** Returns every row, in the order of the table. All figures of allocation in the results count. */
    public static List<Goal> rows(final Results results)
    {
        final PerRound trips = results.loop(TRIP, true, Measurement::p50Ns);

        return List.of(
            results.ratio("p50 of acks at 5,000/s, with 16 readers and a stopped one", atMost(1.15, 1.05),
                results.latencyRatio(CROWD, CALM, Measurement::p50Ns)),
            results.ratio("p99 of acks at 5,000/s, with 16 readers and a stopped one", atMost(1.3, 1.1),
                results.latencyRatio(CROWD, CALM, Measurement::p99Ns)),
            results.ratio("frames/s, 256 in flight, with 4 readers", atLeast(0.9, 0.97), results.rateRatio(FEW, CALM)),
            results.ratio("p50 from commit to reader, one in flight, against one way over Aeron IPC", atMost(1.5, 1),
                trips.dividedBy(results.loop(ECHO, true, (each) -> each.p50Ns() / 2.0))),
            againstReplay(results),
            results.ratio("p50 from commit to reader, one in flight, against Aeron Archive", atMost(1, 0.7),
                trips.dividedBy(results.figure(ARCHIVE_TRIP))),
            againstArchive(results),
            results.goal("bytes allocated per frame, the worst of reader, owner, journals", "B", Bounds.ZERO,
                results.largest((name) -> name.startsWith(Goals.ALLOCATED_PREFIX)), Results.NOT_MEASURED));
    }

    /** Returns only the rows about reading stored frames. */
    public static List<Goal> catchUpRows(final Results results)
    {
        return List.of(againstReplay(results), againstArchive(results));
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
