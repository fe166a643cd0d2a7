package io.belay.simulator;

import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.belay.clock.Hlc;
import io.belay.replication.OwnerView;
import io.belay.replication.ReplicaView;
import io.belay.sbe.repair.EntryBundleDecoder;
import io.belay.sbe.wal.FeatureHeartbeatDecoder;
import io.belay.sbe.wal.FeatureHeartbeatEncoder;
import io.belay.sbe.wal.HeartbeatDecoder;
import io.belay.sbe.wal.MarketOpenDecoder;
import io.belay.sbe.wal.MessageHeaderDecoder;
import io.belay.sbe.wal.ReplicaStateDecoder;
import io.belay.sbe.wal.ResponseCode;
import io.belay.sbe.wal.StateReason;
import io.belay.sbe.wal.WalFrameAckDecoder;
import io.belay.wire.Entry;
import io.belay.wire.Features;
import io.belay.wire.FrameBatch;
import io.belay.wire.MarketId;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Checks each message as a node sends it. Invariants: whatever is reported as durable or committed really is, and no frame is
 * numbered before its epoch is durable on W disks.
 */
final class SimWire
{
    /** Length of one ack. A node's local journal sends all acks of one fsync in one message. */
    private static final int ACK_LENGTH = MessageHeaderDecoder.ENCODED_LENGTH + WalFrameAckDecoder.BLOCK_LENGTH;
    /** In these mixes, replicas catch up entry by entry, as those of release 0.3.0 do. */
    private static final Set<Mix> WITHOUT_BUNDLES = EnumSet.of(Mix.ARBITER, Mix.TRADERS);

    private final SimWorld world;
    private final SimLedger ledger;
    private final Map<Long, Opened> opened = new HashMap<>();
    private final UnsafeBuffer buffer = new UnsafeBuffer();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final WalFrameAckDecoder ack = new WalFrameAckDecoder();
    private final HeartbeatDecoder heartbeat = new HeartbeatDecoder();
    private final MarketOpenDecoder marketOpen = new MarketOpenDecoder();
    private final ReplicaStateDecoder state = new ReplicaStateDecoder();

    /** A replication session as its owner opened it. */
    record Opened(long epoch, long ownerInstance, int ownerNodeId)
    {
    }

    SimWire(final SimWorld world, final SimLedger ledger)
    {
        this.world = world;
        this.ledger = ledger;
    }

    void onOwnerSent(final SimNode owner, final byte[] message)
    {
        if (world.isLossAccepted())
        {
            return;
        }

        world.refreshDurable();
        buffer.wrap(message);
        final int templateId = Entry.templateId(buffer, 0);
        if (Entry.isEntry(templateId) || FrameBatch.TEMPLATE_ID == templateId)
        {
            world.tally().batches += FrameBatch.TEMPLATE_ID == templateId ? 1 : 0;
            SimBatches.entriesOf(message).forEach((entry) -> onEntry(owner, new SimEntry(entry)));
        }
        else if (EntryBundleDecoder.TEMPLATE_ID == templateId)
        {
            world.tally().bundles++;
            SimBatches.entriesOfBundle(message).forEach((entry) -> onEntry(owner, new SimEntry(entry)));
        }
        else if (MarketOpenDecoder.TEMPLATE_ID == templateId)
        {
            marketOpen.wrapAndApplyHeader(buffer, 0, header);
            opened.put(marketOpen.session(),
                new Opened(marketOpen.epoch(), marketOpen.ownerInstance(), marketOpen.ownerNodeId()));
        }
        else if (HeartbeatDecoder.TEMPLATE_ID == templateId)
        {
            heartbeat.wrapAndApplyHeader(buffer, 0, header);
            for (final HeartbeatDecoder.MarketsDecoder market : heartbeat.markets())
            {
                if (MarketId.NONE != market.marketId())
                {
                    assertCommitted(ledger.market(market.marketId()), market.committedTxid(), owner, " in a heartbeat");
                }
            }
        }
    }

    private void onEntry(final SimNode owner, final SimEntry entry)
    {
        final SimMarket market = ledger.market(entry.marketId);
        assertCommitted(market, entry.committedTxid, owner, " in an entry");
        if (!ledger.onSent(entry, world.durable(owner.nodeId)))
        {
            if (entry.isEpochStart() && owner.owned.get(entry.marketId).epoch() == entry.epoch)
            {
                market.epoch(entry.epoch).makerInstance = owner.instance; // An identical epoch start was created again.
            }

            return;
        }

        entry.sentNs = world.nowNs();
        if (!entry.isFrame())
        {
            world.trace(() -> owner + " writes to " + market + ": " + entry + (entry.isEpochStart() ?
                " on nodes " + entry.holders : ""));
        }

        if (entry.isEpochStart())
        {
            final long ceilingMs = world.durable(owner.nodeId).ceilingMs(market);
            final SimEpoch before = market.epoch(world.durable(owner.nodeId).lastEpoch(market));
            Property.S16.check(null == before || before.makerInstance == owner.instance || Hlc.millis(entry.hlc) > ceilingMs,
                () -> entry + " has a timestamp below the clock ceiling " + ceilingMs + " of an earlier owner");
            if (null != world.marketList())
            {
                world.marketList().checks.onEpochStart(market, entry);
            }
        }
        else
        {
            final SimEpoch epoch = market.epoch(entry.epoch);
            for (final int nodeId : epoch.start().holders)
            {
                Property.S2.check(world.durable(nodeId).hasStart(market, entry.epoch),
                    () -> entry + " is written before its epoch is established");
            }
        }

        market.epoch(entry.epoch).makerInstance = owner.instance;
    }

    void onReplicaSent(final SimNode replica, final byte[] message)
    {
        buffer.wrap(message);
        if (FeatureHeartbeatDecoder.TEMPLATE_ID == Entry.templateId(buffer, 0) && WITHOUT_BUNDLES.contains(world.mix()))
        {
            final long features = new FeatureHeartbeatDecoder().wrapAndApplyHeader(buffer, 0, header).features();
            new FeatureHeartbeatEncoder().wrap(buffer, Entry.HEADER_LENGTH).features(features & ~Features.ENTRY_BUNDLE);
        }

        if (world.isLossAccepted())
        {
            return;
        }

        if (WalFrameAckDecoder.TEMPLATE_ID == Entry.templateId(buffer, 0))
        {
            for (int offset = 0; offset < message.length; offset += ACK_LENGTH)
            {
                onAck(replica, offset);
            }
        }
        else if (ReplicaStateDecoder.TEMPLATE_ID == Entry.templateId(buffer, 0))
        {
            state.wrapAndApplyHeader(buffer, 0, header);
            onState(replica);
        }
    }

    private void onAck(final SimNode replica, final int offset)
    {
        world.refreshDurable();
        ack.wrapAndApplyHeader(buffer, offset, header);
        world.tally().responses.add(ack.code());
        final long last = world.durable(replica.nodeId).lastPosition(ledger.market(ack.marketId()));
        final long position = ack.position();
        (replica.disk.isFailing() ? Property.S7 : Property.S2).check(
            ResponseCode.OK != ack.code() || position <= last,
            () -> replica + " acknowledges position " + position + ", but its last durable position is " + last);
    }

    /**
     * Checks that one incarnation of a replica never returns to an older epoch, and accepts each epoch from only one incarnation
     * of its owner.
     */
    private void onState(final SimNode replica)
    {
        world.tally().responses.add(state.code());
        world.tally().reasons.add(state.reason());
        final Opened session = opened.get(state.session());
        if (StateReason.ANSWER == state.reason() && ResponseCode.OK == state.code())
        {
            final Opened last = replica.followed.put(state.marketId(), session);
            Property.S6.check(null == last || session.epoch > last.epoch || session.equals(last),
                () -> replica + " follows " + session + " after " + last);
            assertStatedPositionIsDurable(replica);
        }
        else if (StateReason.GAP == state.reason())
        {
            world.refreshDurable();
            // A history base that a failing disk did not store also leaves a gap.
            Property.S4.check(world.durable(replica.nodeId).hasBase(ledger.market(state.marketId())) ||
                replica.disk.isFailing() ||
                (world.isLossy() && (null == session || session.ownerNodeId != replica.nodeId)),
                () -> replica + " reports a gap although no entry was lost");
        }
    }

    /** A failed fsync ends the session, and the frames of a batch that a full disk has torn are fsynced after the match. */
    private void assertStatedPositionIsDurable(final SimNode replica)
    {
        final long position = state.position();
        final long durable = state.durablePosition();
        Property.S2.check(position <= durable || replica.disk.isFailing() || Mix.BATCHES == world.mix() ||
            replica.disk.tearsBatches,
            () -> replica + " opens a session at position " + position + ", but its last durable position is " + durable);
    }

    /** Checks what replicas and owners consider committed, which is what they publish to readers and status. */
    void checkClaims()
    {
        world.refreshDurable();
        for (final SimNode node : world.nodes())
        {
            for (final OwnerView view : node.owned.values())
            {
                assertCommitted(ledger.market(view.marketId()), view.committedTxid(), node, " as owner");
            }

            for (final ReplicaView view : node.replicas.values())
            {
                final SimMarket market = ledger.market(view.marketId());
                assertCommitted(market, view.committedTxid(), node, " as replica");
                assertPublished(market, view.committedTxid(), node);
                Property.S2.check(view.durablePosition() <= world.durable(node.nodeId).lastPosition(market),
                    () -> node + " reports a durable position beyond the end of its durable entries");
            }
        }
    }

    /**
     * Checks that a reader on this node would receive the committed frame. Skips a node whose disk has failed, since it is about
     * to exit, and a node with unsynced entries, which publishes what its disk is about to have.
     */
    private void assertPublished(final SimMarket market, final long txid, final SimNode node)
    {
        final SimEntry published =
            node.disk.isFailing() || node.hasUnsyncedEntries() ? null : world.durable(node.nodeId).frame(market, txid);
        Property.S5.check(null == published || published == market.committed(world).get((int)txid - 1),
            () -> node + " publishes " + published + " as committed, instead of " +
                market.committed(world).get((int)txid - 1));
    }

    private void assertCommitted(final SimMarket market, final long txid, final SimNode node, final String where)
    {
        final List<SimEntry> committed = market.committed(world);
        Property.S2.check(txid <= committed.size(),
            () -> node + " reports" + where + " that txid " + txid + " of " + market + " is committed, but " +
                committed.size() + " is the last txid on W disks");
        if (txid > 0)
        {
            SimFollowers.checkDisks(market, committed.get((int)txid - 1), () -> node + " reports it as committed" + where);
            world.leases().onObserved(market.definition.marketId(), committed.get((int)txid - 1).position);
        }
    }

    /** Checks that a frame acknowledged as durable is on W disks now, or was before one of them was replaced. */
    void assertDurable(final SimAppend append, final SimNode owner, final int w)
    {
        final SimMarket market = append.market;
        final SimEntry frame = append.entry;
        final List<SimEntry> committed = market.committed(world);
        Property.S2.check(world.durable(owner.nodeId).frame(market, frame.txid) == frame,
            () -> frame + " is not on its owner's disk");
        Property.S2.check(world.mix().losesDisks() || market.isOnDisks(world, frame, w),
            () -> frame + " is acknowledged as being on " + w + " disks, but is not");
        Property.S2.check(frame.txid <= committed.size(), () -> frame + " is acknowledged, but was never on all disks");
        Property.S1.check(committed.get((int)frame.txid - 1) == frame,
            () -> frame + " is acknowledged, but a different frame was committed: " + committed.get((int)frame.txid - 1));
        Property.TWO_DISKS.check(w >= market.definition.wMin(), () -> frame + " is acknowledged at W=" + w);
        SimFollowers.checkDisks(market, frame, () -> owner + " acknowledges it");
        world.leases().onObserved(frame.marketId, frame.position);
    }
}
