package io.belay.simulator;

import java.util.List;

import io.belay.journal.EpochChain;
import io.belay.journal.FileSnapshotStore;
import io.belay.journal.JournalReader;
import io.belay.journal.MemoryJournal;
import io.belay.journal.SnapshotConfig;
import io.belay.journal.StoredSnapshot;
import io.belay.replication.Replication;
import io.belay.replication.SnapshotAgent;
import io.belay.sbe.wal.BooleanType;
import io.belay.sbe.wal.MessageHeaderDecoder;
import io.belay.sbe.wal.SnapshotRequestDecoder;
import io.belay.sbe.wal.SnapshotResponseDecoder;
import io.belay.wire.Entry;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The snapshot agent of a simulated node, with a file-based snapshot store. It receives snapshots from clients and exchanges them
 * with the other node. This class also simulates retention of the entries that they cover.
 */
final class SimSnapshots
{
    private final SimWorld world;
    private final SimNode node;
    private final FileSnapshotStore store;
    private SnapshotAgent agent;
    private long neededSequence;

    SimSnapshots(final SimWorld world, final SimNode node)
    {
        this.world = world;
        this.node = node;
        store = FileSnapshotStore.open(
            new SnapshotConfig(node.disk.snapshots(), SnapshotConfig.KEPT_COUNT_DEFAULT, 0), node::onError);
    }

    /** Adds the snapshot agent to the node. */
    void keep(final Replication replication)
    {
        replication.enableSnapshots(store, world::wallMs, (sequence) -> neededSequence = sequence, this::onNewest);
        agent = replication.snapshots();
        if (world.mix().hasPlainStreams())
        {
            world.markets().forEach((market) -> agent.addPlainStream(market.marketId()));
            replication.owner().ceilingRenewalTimer().renewAllForAgeLimit(1);
        }
    }

    SnapshotAgent agent()
    {
        return agent;
    }

    /** Traces a request or response that the agent sends to another node. */
    void onSent(final SimNode to, final byte[] message)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(message);
        final MessageHeaderDecoder header = new MessageHeaderDecoder();
        if (SnapshotRequestDecoder.TEMPLATE_ID == Entry.templateId(buffer, 0))
        {
            final SnapshotRequestDecoder request = new SnapshotRequestDecoder();
            request.wrapAndApplyHeader(buffer, 0, header);
            world.trace(() -> node + " asks " + to + " for a snapshot of " + world.marketName(request.marketId()) +
                " from txid " + request.fromTxid() + " on, offset " + request.chunkOffset());
        }
        else
        {
            final SnapshotResponseDecoder response = new SnapshotResponseDecoder();
            response.wrapAndApplyHeader(buffer, 0, header);
            world.trace(() -> node + " responds to " + to + ": " + world.marketName(response.marketId()) + " " +
                response.code() + ", " + response.bytesLength() + " bytes from offset " + response.chunkOffset() +
                " of " + response.totalLength() + (BooleanType.T == response.framesRetired() ? ", frames retired" : ""));
        }
    }

    private void onNewest(final long marketId, final StoredSnapshot snapshot)
    {
        node.onNewestSnapshot(marketId);
        if (null != snapshot && !world.isLossAccepted())
        {
            world.archive().check(node, store, snapshot);
        }
    }

    /** Returns the snapshots of a market, newest first. */
    List<StoredSnapshot> list(final long marketId)
    {
        return store.list(marketId);
    }

    /** Returns the newest snapshot of a market, or null. */
    StoredSnapshot newest(final long marketId)
    {
        return store.newest(marketId, 0);
    }

    /** Deletes a random number of old entries, as a retention policy might, but no frame that is not covered by a snapshot. */
    void retire()
    {
        final MemoryJournal journal = node.disk.journal();
        final long end = Math.min(Math.min(neededSequence, journal.durableSequence()), firstNeededFrame(journal));
        if (end > journal.firstSequence())
        {
            world.refreshDurable();
            final long first = world.random().nextLong(journal.firstSequence(), end) + 1;
            world.trace(() -> node + " deletes its entries before sequence " + first);
            journal.retireBefore(first);
        }

        journal.seal();
        trimEpochs(journal);
    }

    static void trimEpochs(final MemoryJournal journal)
    {
        journal.markets().all().forEach((history) -> trim(history.chain(), journal.firstPosition(history.marketId())));
    }

    /** Trims as a real journal does, but keeps 3 epochs instead of 128, so that short runs have trimmed chains. */
    private static void trim(final EpochChain chain, final long firstPosition)
    {
        int index = chain.newestEstablished() - 2;
        while (index > 0 && chain.position(index) >= firstPosition)
        {
            index--;
        }

        if (index > 0)
        {
            chain.trimBefore(index);
        }
    }

    private long firstNeededFrame(final MemoryJournal journal)
    {
        final long[] first = {Long.MAX_VALUE};
        try (JournalReader reader = journal.newReader(journal.firstSequence()))
        {
            reader.poll((sequence, buffer, offset, length) ->
            {
                first[0] = Entry.WAL_FRAME == Entry.templateId(buffer, offset) &&
                    isNeeded(Entry.marketId(buffer, offset), Entry.txid(buffer, offset)) ? sequence : Long.MAX_VALUE;

                return Long.MAX_VALUE == first[0];
            }, Integer.MAX_VALUE);
        }

        return first[0];
    }

    private boolean isNeeded(final long marketId, final long txid)
    {
        return world.mix().hasPlainStreams() ? txid > node.marks(marketId).committedTxid() : null == newest(marketId);
    }

    void close()
    {
        agent.onClose();
    }
}
