package io.belay.replication.replica;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

import io.belay.journal.CorruptJournalException;
import io.belay.journal.JournalReader;
import io.belay.journal.MarketReader;
import io.belay.journal.SnapshotHead;
import io.belay.replication.FrameSink;
import io.belay.replication.internal.repair.DamageSkippingReader;
import io.belay.replication.log.ReplicationException;
import io.belay.wire.Entry;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * Reads from this replica's journal the entries that an owner's journal has lost, and sends them to the owner. Runs on the
 * journal agent's thread, which has no other work for the market until the owner starts its epoch.
 */
final class TailSender
{
    private static final int READ_LIMIT = 64;

    private final FrameSink sink;
    private final ReplicaOutput output;
    private final BiConsumer<ReplicaMarket, RuntimeException> onFailed;
    private final List<Request> requests = new ArrayList<>();

    private final class Request implements MarketReader.Handler
    {
        final ReplicaMarket market;
        final long session;
        final long fromPosition;
        final long lastPosition;
        JournalReader entries;
        MarketReader reader;
        boolean isBackPressured;

        Request(final ReplicaMarket market, final long fromPosition)
        {
            this.market = market;
            this.fromPosition = fromPosition;
            session = market.session;
            lastPosition = market.reportedPosition();
        }

        boolean isWanted()
        {
            return session == market.session && ReplicaState.OPENED == market.state();
        }

        long nextPosition()
        {
            return null == reader ? fromPosition : reader.nextPosition();
        }

        private MarketReader.EntryClassifier.Liveness classify(final DirectBuffer buffer, final int offset)
        {
            return nextPosition() <= lastPosition && market.history.chain().holds(buffer, offset) ?
                MarketReader.EntryClassifier.Liveness.LIVE : MarketReader.EntryClassifier.Liveness.DEAD;
        }

        @Override
        public boolean onEntry(final DirectBuffer buffer, final int offset, final int length)
        {
            isBackPressured = !output.entry(market.ownerNodeId, buffer, offset, length);

            return !isBackPressured;
        }

        @Override
        public void onMissing(final long expected, final DirectBuffer buffer, final int offset)
        {
            throw missing(Entry.position(buffer, offset) - 1, Entry.txidBefore(buffer, offset));
        }

        /** Sends the next entries. Returns whether more remain. */
        boolean work()
        {
            isBackPressured = false;
            if (null == reader)
            {
                entries = sink.newReader(market.marketId, fromPosition);
                reader = new MarketReader(entries, market.marketId, fromPosition, this::classify, this);
            }

            final int count = reader.poll(READ_LIMIT);
            final boolean isPrefetching = entries instanceof DamageSkippingReader skipping && skipping.isPrefetching();
            if (0 == count && !isPrefetching && !isBackPressured && nextPosition() <= lastPosition)
            {
                throw missing(market.history.lastPosition(), market.history.lastTxid());
            }

            return nextPosition() <= lastPosition;
        }

        /**
         * Returns the error for entries that have been deleted. Also publishes a summary of them, which is enough for an owner
         * that has their frames or a snapshot of them.
         */
        private ReplicationException missing(final long lastDeletedPosition, final long lastDeletedTxid)
        {
            if (entries instanceof DamageSkippingReader skipping && null != skipping.damage())
            {
                return damaged(lastDeletedPosition, lastDeletedTxid, skipping.damage());
            }

            market.sharedStateWriter.setDeletedEntriesSummary(
                SnapshotHead.ofEntries(market.history, lastDeletedPosition, lastDeletedTxid, sink.journalId()));

            return new ReplicationException("market " + market.name + ": the owner requests position " +
                nextPosition() + ", which is not in the local journal; retention has deleted it, or the file is missing", null);
        }

        /** Offers the owner a snapshot in place of unreadable entries, or a summary if they turn out to include no frame. */
        private ReplicationException damaged(final long position, final long txid, final CorruptJournalException damage)
        {
            market.sharedStateWriter.onEntriesDamaged(position, txid);
            market.sharedStateWriter.setDeletedEntriesSummary(
                SnapshotHead.ofEntries(market.history, position, txid, sink.journalId()));

            return new ReplicationException("market " + market.name + ": the owner requests position " + nextPosition() +
                ", which is damaged in the local journal. The owner continues once it is repaired, or from a snapshot at or " +
                "after txid " + txid + ". Keep this journal: it may be the only copy", damage);
        }

        void close()
        {
            CloseHelper.close(reader);
        }
    }

    TailSender(
        final FrameSink sink, final ReplicaOutput output, final BiConsumer<ReplicaMarket, RuntimeException> onFailed)
    {
        this.sink = sink;
        this.output = output;
        this.onFailed = onFailed;
    }

    /**
     * Starts sending the entries from a position onwards. A transfer of the same session that has not passed that position
     * continues unchanged, because the owner repeats its request while the journal is still being searched.
     */
    void begin(final ReplicaMarket market, final long fromPosition)
    {
        for (int i = requests.size() - 1; i >= 0; i--)
        {
            final Request request = requests.get(i);
            if (request.market.equals(market))
            {
                if (request.session == market.session && request.nextPosition() <= fromPosition)
                {
                    return;
                }

                end(i);
            }
        }

        requests.add(new Request(market, fromPosition));
    }

    /** Advances the oldest transfer. Markets are served one at a time, so that the journal is read at only one position. */
    int work()
    {
        if (requests.isEmpty())
        {
            return 0;
        }

        final Request request = requests.get(0);
        final long position = request.nextPosition();
        try
        {
            if (!request.isWanted() || !request.work())
            {
                end(0);
            }
        }
        catch (final RuntimeException ex)
        {
            end(0);
            onFailed.accept(request.market, ex);
        }

        return request.isBackPressured && position == request.nextPosition() ? 0 : 1;
    }

    private void end(final int index)
    {
        requests.remove(index).close();
    }

    void close()
    {
        while (!requests.isEmpty())
        {
            end(requests.size() - 1);
        }
    }
}
