package io.belay.replication.snapshot;

import io.belay.journal.CorruptJournalException;
import io.belay.journal.EntryRetiredException;
import io.belay.journal.EpochChain;
import io.belay.journal.Journal;
import io.belay.journal.MarketHistory;
import io.belay.journal.MarketReader;
import io.belay.journal.SnapshotException;
import io.belay.replication.internal.repair.DamageSkippingReader;
import io.belay.wire.Entry;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Searches the journal incrementally for the frame with a given txid, skipping superseded entries. Runs on the snapshot thread.
 */
final class FrameSearch implements MarketReader.Handler, AutoCloseable
{
    private static final int READ_LIMIT = 4_096;

    private final MarketHistory history;
    private final long txid;
    /** The end of the search. The frame is committed, so it was durable locally before the search began. */
    private final long endSequence;
    private final DamageSkippingReader entries;
    private final MarketReader reader;
    private final UnsafeBuffer found = new UnsafeBuffer(new byte[Entry.PREFIX_LENGTH]);
    private boolean isFound;

    FrameSearch(final Journal journal, final MarketHistory history, final long txid)
    {
        this.history = history;
        this.txid = txid;
        endSequence = journal.durableSequence();
        if (journal.firstTxid(history.marketId()) > txid)
        {
            throw frameDeleted();
        }

        try
        {
            entries = new DamageSkippingReader(
                journal, journal.newReader(journal.sequenceNotAfter(history.marketId(), positionNotAfter())));
            reader = new MarketReader(entries, history.marketId(), positionNotAfter(), this::classify, this);
        }
        catch (final EntryRetiredException ex)
        {
            throw frameDeleted();
        }
    }

    long txid()
    {
        return txid;
    }

    /**
     * Returns a lower bound for the frame's position. An epoch's frames follow its EpochStart, interleaved with control entries.
     */
    private long positionNotAfter()
    {
        final EpochChain chain = history.chain();
        int i = chain.size() - 1;
        while (i >= 0 && chain.firstTxid(i) > txid)
        {
            i--;
        }

        return i < 0 ? 1 : chain.position(i) + txid - chain.firstTxid(i) + 1;
    }

    /**
     * Continues the search.
     *
     * @return the leading fields of the frame, or null if it has not been found yet.
     * @throws SnapshotException with reason {@code GONE} if retention has deleted the frame, or {@code FAILED} if the journal is
     *         corrupt.
     */
    DirectBuffer find()
    {
        try
        {
            reader.poll(READ_LIMIT);
        }
        catch (final EntryRetiredException ex)
        {
            throw frameDeleted();
        }
        catch (final CorruptJournalException ex)
        {
            throw unreadable(ex);
        }

        if (!isFound && reader.nextSequence() > endSequence)
        {
            throw notFound(); // Waiting for a later frame could block other snapshots forever.
        }

        return isFound ? found : null;
    }

    private MarketReader.EntryClassifier.Liveness classify(final DirectBuffer buffer, final int offset)
    {
        return isFound ? MarketReader.EntryClassifier.Liveness.UNDECIDED : history.chain().holds(buffer, offset) ?
            MarketReader.EntryClassifier.Liveness.LIVE : MarketReader.EntryClassifier.Liveness.DEAD;
    }

    /** Ignores gaps. If the requested frame is missing, {@link #onEntry} or {@link #find} detects it. */
    @Override
    public void onMissing(final long expected, final DirectBuffer buffer, final int offset)
    {
        // No action needed.
    }

    @Override
    public boolean onEntry(final DirectBuffer buffer, final int offset, final int length)
    {
        if (Entry.WAL_FRAME != Entry.templateId(buffer, offset) || Entry.txid(buffer, offset) < txid)
        {
            return true;
        }

        if (Entry.txid(buffer, offset) > txid)
        {
            throw notFound();
        }

        buffer.getBytes(offset, found, 0, Entry.PREFIX_LENGTH);
        isFound = true;

        return false;
    }

    private SnapshotException notFound()
    {
        return null == entries.damage() ? frameDeleted() : unreadable(entries.damage());
    }

    private SnapshotException unreadable(final CorruptJournalException cause)
    {
        return new SnapshotException(SnapshotException.Reason.FAILED, "the frame with txid " + txid +
            " cannot be looked up: " + cause.getMessage(), cause);
    }

    private SnapshotException frameDeleted()
    {
        return new SnapshotException(SnapshotException.Reason.GONE, "the frame with txid " + txid +
            " has been deleted by retention. Take a newer snapshot");
    }

    @Override
    public void close()
    {
        reader.close();
    }
}
