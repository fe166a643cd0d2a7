package io.belay.replication.replica;

import io.belay.journal.MarketHistory;
import io.belay.journal.SnapshotHead;
import io.belay.replication.FrameSink;
import io.belay.sbe.wal.MessageHeaderEncoder;
import io.belay.sbe.wal.SupersededEncoder;
import io.belay.wire.Crc32c;
import io.belay.wire.Entry;
import io.belay.wire.FrameBatch;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.function.BiConsumer;

/**
 * Appends a replica's entries to the journal, for all markets and owners, and makes them durable with one fsync.
 */
final class ReplicaJournalWriter
{
    private final FrameSink sink;
    private final ErrorHandler errorHandler;
    private final BiConsumer<ReplicaMarket, RuntimeException> onFailed;
    private final Crc32c crc = new Crc32c();
    private final UnsafeBuffer supersededBuffer =
        new UnsafeBuffer(new byte[Entry.HEADER_LENGTH + SupersededEncoder.BLOCK_LENGTH]);
    private final ExpandableArrayBuffer baseBuffer = new ExpandableArrayBuffer();
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final SupersededEncoder supersededEncoder = new SupersededEncoder();
    private boolean unsynced;
    private boolean needsBlockingSync;

    ReplicaJournalWriter(
        final FrameSink sink, final ErrorHandler errorHandler, final BiConsumer<ReplicaMarket, RuntimeException> onFailed)
    {
        this.sink = sink;
        this.errorHandler = errorHandler;
        this.onFailed = onFailed;
    }

    /** Appends the next entry of a market. Returns false, after reporting the failure, if it could not be stored. */
    boolean append(final ReplicaMarket market, final DirectBuffer buffer, final int offset, final int length)
    {
        try
        {
            sink.apply(buffer, offset, length);
            unsynced = true;
            final int templateId = Entry.templateId(buffer, offset);
            needsBlockingSync |= changesEpochChain(templateId);
            if (Entry.EPOCH_ESTABLISHED == templateId || !Entry.takesPosition(templateId))
            {
                market.publishEpochChain();
            }
            else if (Entry.SNAPSHOT_MARK == templateId)
            {
                market.sharedStateWriter.triggerSnapshotRequest(market.history);
            }

            return true;
        }
        catch (final RuntimeException ex)
        {
            onFailed.accept(market, ex);

            return false;
        }
    }

    private static boolean changesEpochChain(final int templateId)
    {
        return Entry.EPOCH_START == templateId || Entry.EPOCH_ESTABLISHED == templateId || !Entry.takesPosition(templateId);
    }

    /** Returns whether an entry that changes an epoch chain has yet to be fsynced, or the last fsync has failed. */
    boolean needsBlockingSync()
    {
        return needsBlockingSync;
    }

    /** Appends the next frames of a market. Returns false unless all were stored. */
    boolean append(final ReplicaMarket market, final FrameBatch batch)
    {
        final long before = market.history.lastPosition();
        try
        {
            sink.applyBatch(batch);

            return true;
        }
        catch (final RuntimeException ex)
        {
            onFailed.accept(market, ex);

            return false;
        }
        finally
        {
            // If the disk fills up within a batch, the first frames remain, and the next session acknowledges them.
            unsynced |= market.history.lastPosition() != before;
        }
    }

    /** Appends a marker that removes the entries after a common point from the market's history. */
    boolean supersede(final ReplicaMarket market, final long commonPosition, final long commonTxid)
    {
        final MarketHistory history = market.history;
        supersededEncoder.wrapAndApplyHeader(supersededBuffer, 0, headerEncoder)
            .marketId(market.marketId)
            .epoch(market.sessionEpoch)
            .position(commonPosition + 1)
            .txid(commonTxid + 1)
            .committedTxid(history.committedTxid())
            .hlc(history.lastHlc())
            .lastPosition(history.lastPosition())
            .lastTxid(history.lastTxid())
            .crc32c(0);
        crc.seal(supersededBuffer, 0, supersededBuffer.capacity());

        return append(market, supersededBuffer, 0, supersededBuffer.capacity());
    }

    /**
     * Appends a base entry, so that the market's history continues after a snapshot or after a summary of deleted control
     * entries.
     */
    boolean rebase(final ReplicaMarket market, final SnapshotHead head)
    {
        return append(market, baseBuffer, 0, head.encodeBase(baseBuffer, sink.entryLengthMax()));
    }

    /** Fsyncs the journal if anything was appended. Returns the failure, or null on success. */
    RuntimeException sync()
    {
        if (!unsynced)
        {
            return null;
        }

        try
        {
            sink.sync();
            unsynced = false;
            needsBlockingSync = false;

            return null;
        }
        catch (final RuntimeException ex)
        {
            needsBlockingSync = true;
            errorHandler.onError(ex);

            return ex;
        }
    }
}
