package io.belay.node.status;

import io.belay.clock.TimeBuckets;
import io.belay.journal.JournalListener;

/**
 * Records the number and duration of the journal's fsyncs. Confined to the journal agent's thread.
 */
public final class FsyncTimes implements JournalListener
{
    private final TimeBuckets times = new TimeBuckets();
    private long count;

    @Override
    public void onSync(final long durableSequence, final long durationNs)
    {
        count++;
        times.record(durationNs);
    }

    public long count()
    {
        return count;
    }

    /** Returns the durations since the last reset. The caller resets them after publishing them. */
    public TimeBuckets times()
    {
        return times;
    }
}
