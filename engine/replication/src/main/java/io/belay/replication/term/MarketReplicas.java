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
    private static final long QUEUE_NS_MAX = 400_000_000;

    private final MarketOwnership market;
    private final Quorum quorum;
    private final ReplicaSlot local;
    private final OwnerNode node;
    private final OwnerLinks links;
    private OwnerLink link;
    private int lossAcceptedNodeId = MarketDefinition.NOBODY;

    MarketReplicas(final MarketOwnership market, final Quorum quorum, final OwnerNode node, final OwnerLinks links)
    {
        this.market = market;
        this.quorum = quorum;
        this.node = node;
        this.links = links;
        local = quorum.local();
    }

    /**
     * Starts a term whose entries go to the local journal and to the given node, which may be {@link MarketDefinition#NOBODY}.
     */
    void begin(final int nodeId)
    {
        link = links.to(nodeId);
        market.log().begin(market.epochs.current(), link.entries);
        replicateTo(nodeId);
    }

    /** Replicates to the given node, and stops replicating to any other. */
    void replicateTo(final int nodeId)
    {
        final long nowNs = node.nanoTime();
        market.sharedStateWriter().setReplicaNodeId(nodeId);
        final StandbyFeed standby = quorum.standby();
        if (null == standby || standby.slot().nodeId != nodeId)
        {
            quorum.replicateTo(
                MarketDefinition.NOBODY == nodeId ? null : links.to(nodeId), nowNs, node.config().retryIntervalNs());
        }
        else if (!standby.isReady() || standby.slot().epoch != market.epochs.current())
        {
            standby.endSession(nowNs);
        }
    }

    /** Stops replicating, because this node has stepped down. */
    void end()
    {
        lossAcceptedNodeId = MarketDefinition.NOBODY; // The consent must not apply when this node owns the market again.
        local.close(Long.MAX_VALUE);
        replicateTo(MarketDefinition.NOBODY);
    }

    /** Records that an operator allows a node to discard the entries that only it has, in order to become the standby. */
    void acceptLossAt(final int nodeId)
    {
        lossAcceptedNodeId = nodeId;
    }

    /** Returns the link on which the current term writes, or null before the first term. */
    OwnerLink link()
    {
        return link;
    }

    int openLocal(final long nowNs)
    {
        return open(local, link, nowNs);
    }

    /** Sends a request to open a session with a replica, if one is due. Returns the number of messages sent. */
    int open(final ReplicaSlot slot, final OwnerLink replicaLink, final long nowNs)
    {
        if (nowNs - slot.retryTimeNs < 0)
        {
            return 0;
        }

        // A node that is to join as the standby gets the lowest number that the next epoch can have.
        final boolean isTermLink = replicaLink == link;
        final boolean isRetry = ReplicaSlot.State.OPENING == slot.state();
        final long session = isRetry ? slot.session : node.nextSession();
        final long epoch = isRetry ? slot.epoch : isTermLink ? market.epochs.current() : market.epochs.proposal();
        final Claim claim = isTermLink ? market.term.claim() : slot.nodeId == lossAcceptedNodeId ? Claim.FORCED : Claim.OWNS;
        if (!replicaLink.publisher.marketOpen(market.log(), slot.nodeId, session, epoch, claim, local.journalId))
        {
            return 0;
        }

        // The request may be queued behind those of all other markets, and a repetition would only lengthen that queue.
        final long queueNs = Math.min(node.massChangeNs() / 8, QUEUE_NS_MAX);
        slot.opening(session, epoch, nowNs + node.config().heartbeatIntervalNs() + queueNs);

        return 1;
    }

    /** Matches the local journal at its last entry. Returns false under back pressure. */
    boolean matchLocal()
    {
        final MarketLog log = market.log();
        final boolean isSent = link.publisher.match(log.marketId(), local, log.lastPosition(), log.lastTxid());
        if (isSent)
        {
            local.matched();
        }

        return isSent;
    }

    /** Returns whether the term involves a second replica, even if only to release it. */
    boolean hasRemoteReplica()
    {
        return MarketDefinition.NOBODY != market.term.linkNodeId();
    }

    int driveStandby(final long nowNs)
    {
        return hasRemoteReplica() ? quorum.standby().drive(nowNs) : 0;
    }

    boolean isStandbyReady()
    {
        return !hasRemoteReplica() || quorum.standby().isReady();
    }

    long standbyJournalId()
    {
        return MarketDefinition.NOBODY == market.term.standbyNodeId() ? 0 : quorum.standby().slot().journalId;
    }

    /** Returns whether the standby has every written entry. Until it does, the local journal has the only copy of some. */
    boolean isStandbyCaughtUp()
    {
        return isStandbyReady() && quorum.standby().hasAcked(market.log().lastPosition());
    }

    /** Returns the maximum length of an entry that this owner may write. */
    int entryLengthMax()
    {
        return link.publisher.localEntryLengthMax();
    }
}
