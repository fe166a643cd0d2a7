package io.belay.journal.chronicle;

import io.belay.journal.Cycle;
import io.belay.journal.CycleSummary;
import io.belay.journal.internal.summary.Summaries;
import org.agrona.concurrent.NanoClock;

import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Decides when the current file is completed before it is full, so that the age limit applies to a journal with few appends. Only
 * frames cause a roll, so a journal without them comes to rest. Uses the monotonic clock.
 */
final class RollSchedule
{
    private static final int ROLLS_PER_AGE_LIMIT = 4;

    private final NanoClock clock;
    private long intervalNs;

    /** Files are identified by their first sequence. */
    private volatile long fileWithFrames;
    private volatile long dueFile;
    private long timedFile;
    private long firstFrameNs;

    RollSchedule(final NanoClock clock)
    {
        this.clock = clock;
    }

    void limit(final long ageMaxMs)
    {
        dueFile = 0;
        intervalNs = TimeUnit.MILLISECONDS.toNanos(ageMaxMs) / ROLLS_PER_AGE_LIMIT;
    }

    /** Called on the writer thread. */
    void onFrame(final long file)
    {
        if (file != fileWithFrames)
        {
            fileWithFrames = file;
        }
    }

    /** Called on the writer thread. */
    boolean isDue(final long file)
    {
        return file == dueFile;
    }

    /**
     * Called on the housekeeping thread.
     *
     * @param tooOldUpTo the sequence up to which all entries exceed the age limit.
     * @param isHeld     whether expired files remain. More files would then only take more space.
     */
    void update(final List<Cycle> cycles, final long tooOldUpTo, final boolean isHeld)
    {
        final long nowNs = clock.nanoTime();
        final long current = cycles.get(cycles.size() - 1).firstSequence();
        if (current == fileWithFrames && current != timedFile)
        {
            timedFile = current;
            firstFrameNs = nowNs;
        }

        // An expired file is deleted only once the next one is sealed.
        final CycleSummary previous = cycles.size() < 2 ? null : cycles.get(cycles.size() - 2).summary();
        final boolean isAwaited = null != previous && previous.lastSequence() <= tooOldUpTo && hasFrames(previous);
        dueFile = !isHeld && (isAwaited || (current == timedFile && nowNs - firstFrameNs >= intervalNs)) ? current : 0;
    }

    private static boolean hasFrames(final CycleSummary summary)
    {
        for (int i = 0; i < summary.markets().size(); i++)
        {
            if (0 != summary.markets().get(i).firstTxid())
            {
                return true;
            }
        }

        return Summaries.unlistedEntries(summary) > 0; // The frames of deleted markets expire too.
    }
}
