package io.belay.node.status;

import io.belay.clock.TimeBuckets;
import io.belay.journal.JournalListener;

/**
 * Counts a journal's forces and how long they take. Of the journal's thread.
 */
public final class ForceTimes implements JournalListener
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

    /** Since the last reset; whoever shows them empties them. */
    public TimeBuckets times()
    {
        return times;
    }
}
