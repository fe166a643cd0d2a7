package io.belay.replication;

import io.belay.clock.TimeBuckets;
import io.belay.journal.EpochChain;
import io.belay.replication.log.OwnerState;
import io.belay.replication.term.OwnerMarket;
import io.belay.replication.term.SpareCheck;
import io.belay.wire.Epoch;

/**
 * What can be seen of one market at its owner. For the owner agent's thread.
 */
public final class OwnerView
{
    private final OwnerMarket market;

    OwnerView(final OwnerMarket market)
    {
        this.market = market;
    }

    public long marketId()
    {
        return market.log().marketId();
    }

    /** Whether this node owns the market, or is about to. */
    public boolean isOwner()
    {
        return market.isOwner();
    }

    public int w()
    {
        return market.w();
    }

    /** The node that owns the market, as far as this one knows. */
    public int ownerNodeId()
    {
        return market.ownerNodeId();
    }

    /** Whether this node is a spare for the market. It sends requests only while it is polled. */
    public SpareCheck spareCheck()
    {
        return market.spare;
    }

    /** The epochs to report with {@link #state}. An owner knows that its epoch is established before its journal does. */
    public EpochChain chain()
    {
        return switch (state())
        {
            case LIVE, REPAIRING, PASSING -> market.log().chain();
            case FOLLOWING, OPENING_OWN, OPENING_STANDBY, ESTABLISHING -> market.place().chain();
        };
    }

    /** The node that made the newest established epoch; 0 for nobody. */
    public int establishedNodeId()
    {
        final EpochChain chain = market.place().chain();
        final int newest = chain.newestEstablished();

        return newest < 0 ? MarketDefinition.NOBODY : Epoch.nodeId(chain.epoch(newest));
    }

    public OwnerState state()
    {
        return market.state();
    }

    public long epoch()
    {
        return market.epoch();
    }

    /** Of the last entry written. */
    public long position()
    {
        return market.log().lastPosition();
    }

    /** Of the last frame numbered. */
    public long txid()
    {
        return market.log().lastTxid();
    }

    /** The highest one that is durable on W disks. */
    public long committedTxid()
    {
        return market.log().committedTxid();
    }

    /** What the own journal has acknowledged in this term. */
    public long ownPosition()
    {
        return market.quorum.own().ackedPosition;
    }

    /** What the standby has acknowledged in this session. */
    public long standbyPosition()
    {
        return null == market.quorum.standby() ? 0 : market.quorum.standby().slot().ackedPosition;
    }

    /** Of the frames, as clients sent them, that the own journal has not acknowledged. */
    public long ownLagBytes()
    {
        return market.clients.answers.pending().bytesBehind(market.quorum.own().ackedPosition);
    }

    /** Age of the oldest entry that the own journal has not acknowledged, 0 when there is none. */
    public long ownLagNs(final long nowNs)
    {
        return market.clients.answers.pending().ageBehindNs(market.quorum.own().ackedPosition, nowNs);
    }

    /** Of the frames of this term, as clients sent them, that the standby has not acknowledged; 0 when there is none. */
    public long standbyLagBytes()
    {
        return hasStandby() ? market.clients.answers.pending().bytesBehind(standbyPosition()) : 0;
    }

    /**
     * Age of the oldest entry of this term that the standby has not acknowledged, 0 when there is none. Goes on while
     * the standby is away, for then its entries wait.
     */
    public long standbyLagNs(final long nowNs)
    {
        return hasStandby() ? market.clients.answers.pending().ageBehindNs(standbyPosition(), nowNs) : 0;
    }

    private boolean hasStandby()
    {
        return market.isOwner() && MarketDefinition.NOBODY != market.standbyNodeId();
    }

    /** How many appends were numbered since the node was started. */
    public long appendCount()
    {
        return market.clients.answers.appendCount();
    }

    /** How many appends were answered DURABLE since the node was started. */
    public long durableCount()
    {
        return market.clients.answers.durableCount();
    }

    /** How many appends were told to be held, before they were durable, since the node was started. */
    public long heldCount()
    {
        return market.clients.answers.held().count();
    }

    /** How many appends were answered UNKNOWN since the node was started. */
    public long unknownCount()
    {
        return market.clients.answers.unknownCount();
    }

    /** How long appends took from their arrival here to their DURABLE outcome; whoever shows them empties them. */
    public TimeBuckets outcomeTimes()
    {
        return market.clients.answers.outcomeTimes();
    }

    /** Why the market is not live, empty when nothing is known to be wrong. */
    public String trouble()
    {
        return market.trouble();
    }
}
