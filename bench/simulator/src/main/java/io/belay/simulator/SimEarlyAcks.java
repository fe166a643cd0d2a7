package io.belay.simulator;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

import io.belay.wire.Entry;
import org.agrona.DirectBuffer;

/**
 * Checks early acknowledgements. Invariant: both journals had received the append, and it is lost only if both nodes crashed
 * before either had fsynced it, or if one crashed and then ran at W=1.
 */
final class SimEarlyAcks
{
    private final SimWorld world;
    private final Set<SimEntry> acknowledged = new LinkedHashSet<>();

    SimEarlyAcks(final SimWorld world)
    {
        this.world = world;
    }

    /** Records that a node's journal has appended an entry. */
    void onAppended(final SimNode node, final DirectBuffer buffer, final int offset)
    {
        final SimEpoch epoch = world.ledger().market(Entry.marketId(buffer, offset)).epoch(Entry.epoch(buffer, offset));
        if (Entry.WAL_FRAME == Entry.templateId(buffer, offset))
        {
            epoch.at(Entry.position(buffer, offset)).journals |= 1 << node.nodeId;
        }
    }

    /** Checks an early acknowledgement that a client has received. */
    void onEarlyAck(final long marketId, final long epoch, final long txid, final long clientSequence)
    {
        world.refreshDurable();
        final SimMarket market = world.ledger().market(marketId);
        final SimEntry frame = market.frame(epoch, txid);
        Property.HELD.check(null != frame && clientSequence == frame.clientSequence,
            () -> "append " + clientSequence + " is early-acknowledged as txid " + txid + ", which is " + frame);
        Property.HELD.check(Integer.bitCount(frame.journals) > 1 || market.committed(world).contains(frame),
            () -> frame + " is early-acknowledged, but is not in two journals");
        acknowledged.add(frame);
        world.tally().heldAppends++;
    }

    /**
     * Checks, once all faults are healed, that each early-acknowledged frame missing from a history was lost in a permitted way.
     */
    void checkKeptIn(final SimHistory history, final SimMarket market)
    {
        for (final SimEntry frame : List.copyOf(acknowledged))
        {
            if (frame.marketId == market.definition.marketId() && history.frame(market, frame.txid) != frame)
            {
                final SimEntry start = history.startAfter(market, frame.epoch);
                final boolean isAloneWithoutIt = 1 == start.holders.size() && 0 == (frame.disks & (1 << start.holders.get(0)));
                Property.HELD.check(0 == frame.disks || isAloneWithoutIt,
                    () -> frame + " was early-acknowledged and fsynced, but is superseded by " + start + " of nodes " +
                        start.holders);
                acknowledged.remove(frame);
                world.tally().heldAppendsLost++;
            }
        }
    }
}
