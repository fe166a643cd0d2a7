package io.belay.simulator;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

import io.belay.wire.Entry;
import org.agrona.DirectBuffer;

/**
 * What clients were told to be held. Oracle: both journals had it, and it is lost only when both nodes died before either had
 * stored it, or when one did and then went on alone.
 */
final class SimHeld
{
    private final SimWorld world;
    private final Set<SimEntry> told = new LinkedHashSet<>();

    SimHeld(final SimWorld world)
    {
        this.world = world;
    }

    /** The journal of a node takes an entry. */
    void onAppended(final SimNode node, final DirectBuffer buffer, final int offset)
    {
        final SimEpoch epoch = world.ledger().market(Entry.marketId(buffer, offset)).epoch(Entry.epoch(buffer, offset));
        if (Entry.WAL_FRAME == Entry.templateId(buffer, offset))
        {
            epoch.at(Entry.position(buffer, offset)).journals |= 1 << node.nodeId;
        }
    }

    /** A client is told that an append is held. */
    void onTold(final long marketId, final long epoch, final long txid, final long clientSequence)
    {
        world.refreshDurable();
        final SimMarket market = world.ledger().market(marketId);
        final SimEntry frame = market.frame(epoch, txid);
        Property.HELD.check(null != frame && clientSequence == frame.clientSequence,
            () -> "append " + clientSequence + " is told to be held as txid " + txid + ", which is " + frame);
        Property.HELD.check(Integer.bitCount(frame.journals) > 1 || market.committed(world).contains(frame),
            () -> frame + " is told to be held, but two journals have not taken it");
        told.add(frame);
        world.tally().heldAppends++;
    }

    /** Once all is healed: of the frames that a history lacks, each was lost in one of the two ways. */
    void checkKeptIn(final SimHistory history, final SimMarket market)
    {
        for (final SimEntry frame : List.copyOf(told))
        {
            if (frame.marketId == market.definition.marketId() && history.frame(market, frame.txid) != frame)
            {
                final SimEntry start = history.startAfter(market, frame.epoch);
                final boolean isAloneWithoutIt = 1 == start.holders.size() && 0 == (frame.disks & (1 << start.holders.get(0)));
                Property.HELD.check(0 == frame.disks || isAloneWithoutIt,
                    () -> frame + " was held and stored, and is lost to " + start + " of nodes " + start.holders);
                told.remove(frame);
                world.tally().heldAppendsLost++;
            }
        }
    }
}
