package io.belay.replication.term;

import io.belay.replication.MarketDefinition;
import io.belay.replication.feed.OwnerLink;
import io.belay.replication.feed.OwnerLinks;
import io.belay.replication.feed.Quorum;
import io.belay.replication.feed.ReplicaSlot;
import io.belay.replication.feed.StandbyFeed;
import io.belay.replication.log.MarketLog;
import io.belay.replication.log.OwnerNode;
import io.belay.sbe.wal.Claim;

/**
 * Manages the replicas of a market that this node owns: the local journal, and the journal of at most one other node.
 */
final class MarketReplicas
{
    private final PlacedMarket market;
    private final Quorum quorum;
    private final ReplicaSlot own;
    private final OwnerNode node;
    private final OwnerLinks links;
    private OwnerLink link;
    private int givingUpNodeId = MarketDefinition.NOBODY;

    MarketReplicas(final PlacedMarket market, final Quorum quorum, final OwnerNode node, final OwnerLinks links)
    {
        this.market = market;
        this.quorum = quorum;
        this.node = node;
        this.links = links;
        own = quorum.own();
    }

    /**
     * Starts a term whose entries go to the local journal and to the given node, which may be {@link MarketDefinition#NOBODY}.
     */
    void begin(final int nodeId)
    {
        link = links.to(nodeId);
        market.log().begin(market.epochs.present(), link.entries);
        feed(nodeId);
    }

    /** Replicates to the given node, and stops replicating to any other. */
    void feed(final int nodeId)
    {
        final long nowNs = node.nanoTime();
        market.notes().feed(nodeId);
        final StandbyFeed standby = quorum.standby();
        if (null == standby || standby.slot().nodeId != nodeId)
        {
            quorum.feed(
                MarketDefinition.NOBODY == nodeId ? null : links.to(nodeId), nowNs, node.config().retryIntervalNs());
        }
        else if (!standby.isReady() || standby.slot().epoch != market.epochs.present())
        {
            standby.lose(nowNs);
        }
    }

    /** Stops replicating, because this node has stepped down. */
    void end()
    {
        own.close(Long.MAX_VALUE);
        feed(MarketDefinition.NOBODY);
    }

    /** Records that an operator allows a node to discard the entries that only it has, in order to become the standby. */
    void letGiveUp(final int nodeId)
    {
        givingUpNodeId = nodeId;
    }

    int openOwn(final long nowNs)
    {
        return open(own, link, nowNs);
    }

    /** Sends a request to open a session with a replica, if one is due. Returns the number of messages sent. */
    int open(final ReplicaSlot slot, final OwnerLink on, final long nowNs)
    {
        if (nowNs - slot.retryTimeNs < 0)
        {
            return 0;
        }

        // A node that is to join as the standby gets the lowest number that the next epoch can have.
        final boolean isOfTerm = on == link;
        final boolean isAsked = ReplicaSlot.State.OPENING == slot.state();
        final long session = isAsked ? slot.session : node.nextSession();
        final long epoch = isAsked ? slot.epoch : isOfTerm ? market.epochs.present() : market.epochs.proposal();
        final Claim claim = isOfTerm ? market.term.claim() : slot.nodeId == givingUpNodeId ? Claim.FORCED : Claim.OWNS;
        if (!on.publisher.marketOpen(market.log(), slot.nodeId, session, epoch, claim, own.journalId))
        {
            return 0;
        }

        slot.opening(session, epoch, nowNs + node.config().heartbeatIntervalNs());

        return 1;
    }

    /** Matches the local journal at its last entry. Returns false under back pressure. */
    boolean matchOwn()
    {
        final MarketLog log = market.log();
        final boolean isSent = link.publisher.match(log.marketId(), own, log.lastPosition(), log.lastTxid());
        if (isSent)
        {
            own.matched();
        }

        return isSent;
    }

    /** Returns whether the term involves a second replica, even if only to release it. */
    boolean isPair()
    {
        return MarketDefinition.NOBODY != market.term.linkNodeId();
    }

    int driveStandby(final long nowNs)
    {
        return isPair() ? quorum.standby().drive(nowNs) : 0;
    }

    boolean isStandbyReady()
    {
        return !isPair() || quorum.standby().isReady();
    }

    long standbyJournalId()
    {
        return MarketDefinition.NOBODY == market.term.standbyNodeId() ? 0 : quorum.standby().slot().journalId;
    }

    /** Returns whether the standby has every written entry. Until it does, the local journal has the only copy of some. */
    boolean areLevel()
    {
        return isStandbyReady() && quorum.standby().isLevelWith(market.log().lastPosition());
    }

    /** Returns the maximum length of an entry that this owner may write. */
    int entryLengthMax()
    {
        return link.publisher.ownEntryLengthMax();
    }
}
