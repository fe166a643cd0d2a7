package io.belay.fanout;

import io.belay.fanout.internal.DeletedEntries;
import io.belay.journal.EntryHandler;
import io.belay.journal.Journal;
import io.belay.journal.JournalReader;
import io.belay.journal.MarketHistory;
import io.belay.journal.Watermarks;
import io.belay.support.api.Internal;

import java.util.function.LongFunction;
import java.util.function.LongSupplier;

/** The log of a journal in this process: its fsynced entries, and the watermarks that its agents set. Not thread-safe. */
@Internal
public final class JournalLog implements FollowedLog
{
    private final Journal journal;
    private final LongFunction<Watermarks> watermarks;
    private final LongSupplier heartbeatCount;
    private final JournalReader reader;

    /**
     * Opens the log.
     *
     * @param journal      the journal to read.
     * @param watermarks        returns the watermarks for a market id.
     * @param heartbeatCount        returns the node's heartbeat counter, which increases ten times a second.
     * @param fromSequence the sequence of the first entry to read.
     */
    public JournalLog(
        final Journal journal, final LongFunction<Watermarks> watermarks, final LongSupplier heartbeatCount,
        final long fromSequence)
    {
        this.heartbeatCount = heartbeatCount;
        this.journal = journal;
        this.watermarks = watermarks;
        reader = journal.newReader(fromSequence);
    }

    @Override
    public int poll(final EntryHandler handler, final int limit)
    {
        return reader.poll(handler, limit);
    }

    @Override
    public long nextSequence()
    {
        return reader.nextSequence();
    }

    /** Returns the last fsynced sequence, since every committed entry is fsynced in this journal. */
    @Override
    public long appendedSequence()
    {
        return journal.durableSequence();
    }

    @Override
    public long committedPosition(final long marketId)
    {
        return watermarks.apply(marketId).committedPosition();
    }

    @Override
    public long committedTxid(final long marketId)
    {
        return watermarks.apply(marketId).committedTxid();
    }

    @Override
    public long heartbeatCount()
    {
        return heartbeatCount.getAsLong();
    }

    /** Must be called on the journal's writer thread. */
    @Override
    public DeletedEntries deletedEntries(final long marketId)
    {
        final long position = journal.firstPosition(marketId) - 1;
        final MarketHistory history = 0 == position ? null : journal.markets().get(marketId);

        return null == history ? null : new DeletedEntries(position, journal.firstTxid(marketId) - 1, history.copy().chain());
    }

    @Override
    public void close()
    {
        reader.close();
    }
}
