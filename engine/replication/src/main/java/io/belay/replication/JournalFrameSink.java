package io.belay.replication;

import io.belay.journal.EntryHandler;
import io.belay.journal.Journal;
import io.belay.journal.JournalFailedException;
import io.belay.journal.JournalReader;
import io.belay.journal.MarketHistory;
import io.belay.replication.internal.repair.DamageSkippingReader;
import io.belay.wire.FrameBatch;
import org.agrona.DirectBuffer;

/**
 * A {@link FrameSink} that writes to the node's journal. Not thread-safe.
 */
public final class JournalFrameSink implements FrameSink
{
    private final Journal journal;
    private final EntryHandler listener;
    private long appliedBytes;
    private boolean failed;

    public JournalFrameSink(final Journal journal)
    {
        this(journal, (sequence, buffer, offset, length) -> true);
    }

    /**
     * @param listener called for each entry once it is appended, before the fsync. Its return value is ignored.
     */
    public JournalFrameSink(final Journal journal, final EntryHandler listener)
    {
        this.journal = journal;
        this.listener = listener;
    }

    @Override
    public long journalId()
    {
        return journal.journalId();
    }

    @Override
    public MarketHistory history(final long marketId)
    {
        return journal.markets().getOrCreate(marketId);
    }

    @Override
    public void apply(final DirectBuffer buffer, final int offset, final int length)
    {
        try
        {
            listener.onEntry(journal.append(buffer, offset, length), buffer, offset, length);
            appliedBytes += length;
        }
        catch (final JournalFailedException ex)
        {
            failed = true;
            throw ex;
        }
    }

    @Override
    public void applyBatch(final FrameBatch batch)
    {
        final long before = journal.appendedSequence();
        try
        {
            journal.appendBatch(batch);
            appliedBytes += batch.expandedLength();
        }
        catch (final JournalFailedException ex)
        {
            failed = true;
            throw ex;
        }
        finally
        {
            listener.onBatch(before + 1, batch, (int)(journal.appendedSequence() - before));
        }
    }

    @Override
    public void sync()
    {
        try
        {
            journal.sync();
        }
        catch (final JournalFailedException ex)
        {
            failed = true;
            throw ex;
        }
    }

    /** Returns the total length of the entries appended through this sink, excluding the journal's record headers. */
    public long appliedBytes()
    {
        return appliedBytes;
    }

    @Override
    public JournalReader newReader(final long marketId, final long fromPosition)
    {
        return new DamageSkippingReader(journal, journal.newReader(journal.sequenceNotAfter(marketId, fromPosition)));
    }

    @Override
    public int entryLengthMax()
    {
        return journal.entryLengthMax();
    }

    @Override
    public boolean isFailed()
    {
        return failed;
    }

    @Override
    public void onIdle()
    {
        journal.onIdle();
    }
}
