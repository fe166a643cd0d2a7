package io.belay.bench.result;

import java.util.List;
import java.util.function.ToDoubleFunction;

import io.belay.bench.result.BenchFile.Figure;
import io.belay.bench.result.Goals.Bounds;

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

    private static final String MISSING = "not measured";

    private final List<Measurement> measurements;
    private final List<Figure> figures;

    /**
     * @param measurements of all rounds.
     * @param figures      of all rounds; of allocations only those that count.
     */
    public FanoutGoals(final List<Measurement> measurements, final List<Figure> figures)
    {
        this.measurements = List.copyOf(measurements);
        this.figures = List.copyOf(figures);
    }

    /**
     * @return every row, in the order of the table.
     */
    public List<Goal> rows()
    {
        return List.of(
            Goals.goal("p50 of acks at 5,000/s, with 16 readers and a stopped one", "x", new Bounds(1.15, 1.05, true),
                PerRound.against(measurements, CROWD, CALM, false, Measurement::p50Ns), MISSING),
            Goals.goal("p99 of acks at 5,000/s, with 16 readers and a stopped one", "x", new Bounds(1.3, 1.1, true),
                PerRound.against(measurements, CROWD, CALM, false, Measurement::p99Ns), MISSING),
            Goals.goal("frames/s, 256 in flight, with 4 readers", "x", new Bounds(0.9, 0.97, false),
                PerRound.against(measurements, FEW, CALM, true, Measurement::rate), MISSING),
            Goals.goal("p50 from commit to reader, one in flight, against one way over Aeron IPC", "x", new Bounds(1.5, 1, true),
                closed(TRIP, Measurement::p50Ns).dividedBy(closed(ECHO, (each) -> each.p50Ns() / 2.0)),
                MISSING),
            againstReplay(),
            Goals.goal("p50 from commit to reader, one in flight, against Aeron Archive", "x", new Bounds(1, 0.7, true),
                closed(TRIP, Measurement::p50Ns).dividedBy(figure(ARCHIVE_TRIP)), MISSING),
            againstArchive(),
            Goals.goal("bytes allocated per frame, the worst of reader, owner, journals", "B", new Bounds(0, 0, true),
                PerRound.largest(figures, (name) -> name.startsWith(Goals.ALLOCATED_PREFIX)), MISSING));
    }

    /**
     * @return only the rows about reading stored frames.
     */
    public List<Goal> catchUpRows()
    {
        return List.of(againstReplay(), againstArchive());
    }

    private Goal againstReplay()
    {
        return Goals.goal("a reader's catch-up from files, frames/s, against a replay", "x", new Bounds(0.7, 1, false),
            figure(CATCH_UP).dividedBy(figure(REPLAY)), MISSING);
    }

    private Goal againstArchive()
    {
        return Goals.goal("a late reader's frames/s, against Aeron Archive", "x", new Bounds(1, 3, false),
            figure(LATE).dividedBy(figure(ARCHIVE_LATE)), MISSING);
    }

    private PerRound closed(final String system, final ToDoubleFunction<Measurement> value)
    {
        return PerRound.ofLoop(measurements, system, true, value);
    }

    private PerRound figure(final String name)
    {
        return PerRound.largest(figures, name::equals);
    }
}
