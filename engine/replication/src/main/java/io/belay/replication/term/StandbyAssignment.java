package io.belay.replication.term;

import io.belay.journal.EpochChain;
import io.belay.replication.MarketDefinition;
import io.belay.replication.feed.StandbyFeed;
import io.belay.replication.log.OwnerNode;
import io.belay.replication.log.OwnerState;
import io.belay.replication.log.Term;
import io.belay.sbe.wal.Claim;

/**
 * Replaces or removes a market's standby at an operator's request, or because it is slow, or for a failback. The old standby
 * may hold the degraded-mode permit, so it must first durably accept its release, or the operator must confirm that its disk will
 * be wiped. Only then can the new standby count towards the quorum.
 */
final class StandbyAssignment implements OwnerChange
{
    private static final long PHASE_TIMEOUT_NS = 5_000_000_000L;
    private static final long JOIN_TIMEOUT_NS = 10_000_000_000L;

    private final OwnerMarket market;
    private final PeerNodes nodes;
    private final CommandReply reply;
    private final int oldNodeId;
    private final int newNodeId;
    private final String discardedEntries;
    private long deadlineNs;
    private Phase phase;

    private enum Phase
    {
        /** In-flight entries are being committed with the old standby. */
        DRAINING,
        /** Waiting for the old standby to accept its release. */
        RELEASING,
        /** This node is starting a term at W=1. */
        DEGRADING,
        /** The new standby is catching up. */
        JOINING,
        FINISHED
    }

    /**
     * Starts the change, and pauses appends.
     *
     * @param newNodeId      the new standby, or {@link MarketDefinition#NOBODY} for none.
     * @param isLossAccepted whether the new standby may discard entries that only it has.
     * @param isWipeConfirmed      whether the operator has confirmed that the disk of the unresponsive old standby is wiped.
     */
    StandbyAssignment(
        final OwnerMarket market,
        final OwnerNode node,
        final PeerNodes nodes,
        final CommandReply reply,
        final int newNodeId,
        final boolean isLossAccepted,
        final boolean isWipeConfirmed)
    {
        this.market = market;
        this.nodes = nodes;
        this.reply = reply;
        this.newNodeId = newNodeId;
        oldNodeId = market.term.partnerNodeId();
        discardedEntries = oldNodeId == newNodeId ? market.reports.divergedEntries() : "";
        market.replicas.acceptLossAt(isLossAccepted ? newNodeId : MarketDefinition.NOBODY);
        final long nowNs = node.nanoTime();
        market.clients.admission.pause(nowNs + OwnerChangeRunner.PAUSE_TIMEOUT_NS);
        if (2 == market.w() && OwnerState.LIVE == market.state())
        {
            enter(Phase.DRAINING, nowNs + PHASE_TIMEOUT_NS);
        }
        else
        {
            beginDegradedTerm(isWipeConfirmed && !holdsPermit(market) ?
                Term.releaseWiped(newNodeId, isLossAccepted && mayHaveUnknownSuccessor()) : degradedTerm(), nowNs);
        }
    }

    /** Starts to replace the standby of a live market with a follower, without an operator. */
    static StandbyAssignment automatic(
        final OwnerMarket market, final OwnerNode node, final PeerNodes nodes, final int followerNodeId)
    {
        final String description = "automatic change of the standby to " + nodes.name(followerNodeId);

        return new StandbyAssignment(
            market, node, nodes, CommandReply.ofAutomaticChange(node, nodes, description), followerNodeId, false, false);
    }

    /** Returns the reason why the change cannot start, or null if it can. */
    static String rejectionReason(
        final OwnerMarket market,
        final PeerNodes nodes,
        final boolean isAlive,
        final int newNodeId,
        final boolean isLossAccepted,
        final boolean isWipeConfirmed)
    {
        if (MarketDefinition.NOBODY != newNodeId && !isAlive)
        {
            return "node '" + nodes.name(newNodeId) + "' is unresponsive; start it first";
        }

        if (MarketDefinition.NOBODY != newNodeId && newNodeId == market.term.partnerNodeId() && !isLossAccepted)
        {
            return "node '" + nodes.name(newNodeId) + "' has " + market.reports.divergedEntries() +
                ", which the owner's log lacks " +
                "and which may have been acknowledged there; accept their loss (--accept-loss), or leave that journal unchanged";
        }

        if (market.definition.wMin() > 1 && MarketDefinition.NOBODY == newNodeId)
        {
            return "the market has w.min=2, so it would accept no appends without a standby; change that setting first";
        }

        if (market.definition.wMin() > 1 && OwnerState.LIVE == market.reportedState() && !market.selector.isCaughtUp(newNodeId))
        {
            return "node '" + nodes.name(newNodeId) + "' is not a follower that has caught up, and with w.min=2 the market " +
                "would accept no appends until it has; 'belay status' on that node shows its progress";
        }

        if (0 == market.quorum.local().journalId)
        {
            return "this node is still opening the market in its journal; try again";
        }

        if (OwnerState.LIVE == market.state() || holdsPermit(market))
        {
            return null;
        }

        final String standby = "the standby '" + nodes.name(market.term.partnerNodeId()) + "'";
        if (!isWipeConfirmed)
        {
            return standby + " is not replicating, and may hold the degraded-mode permit: restart it or, if it will never " +
                "return, confirm that its disk is wiped (--old-disk-is-wiped)" +
                (market.problem().isEmpty() ? "" : "; " + market.problem());
        }

        final EpochChain chain = market.log().chain();
        final long journalId = market.quorum.local().journalId;
        if (!chain.isNewestHeldBy(journalId))
        {
            return "this node's journal is not known to contain all acknowledged entries; " + standby + " may have more";
        }

        return isLossAccepted || !chain.mayBeLetAlone(journalId) || market.rules.mayBeginDegraded() ? null :
            "the coordinators do not permit this node to run degraded (W=1), because other nodes may have newer entries: start " +
            "one of the replicas that 'belay cluster status' shows or, if none will ever return, accept the loss of the " +
            "entries that this node lacks (--accept-loss)";
    }

    private static boolean holdsPermit(final OwnerMarket market)
    {
        return market.log().chain().mayGoAlone(market.quorum.local().journalId);
    }

    /** A known successor is deposed only by a promotion, which first compares the logs of the nodes that respond. */
    private boolean mayHaveUnknownSuccessor()
    {
        return market.sharedState().newestReportedEpoch() <= market.sharedState().newestEstablished() &&
            !market.rules.mayBeginDegraded();
    }

    private Term degradedTerm()
    {
        return Term.degraded(Claim.OWNS, newNodeId);
    }

    private void enter(final Phase next, final long phaseDeadlineNs)
    {
        phase = next;
        deadlineNs = phaseDeadlineNs;
    }

    private void beginDegradedTerm(final Term term, final long nowNs)
    {
        enter(Phase.DEGRADING, nowNs + PHASE_TIMEOUT_NS);
        market.termStateMachine.begin(term, nowNs, "continuing without the old standby");
    }

    @Override
    public int step(final long nowNs)
    {
        if (Phase.FINISHED == phase)
        {
            return 0;
        }

        final boolean isLost =
            Phase.JOINING == phase && market.definition.hasFollowers() && !market.selector.isAvailable(newNodeId);
        if (nowNs - deadlineNs >= 0 || isLost)
        {
            expire(nowNs);

            return 1;
        }

        if (Phase.DRAINING != phase || market.quorum.committedPosition() < market.log().lastPosition())
        {
            return 0;
        }

        enter(Phase.RELEASING, deadlineNs);
        market.termStateMachine.begin(Term.release(oldNodeId, newNodeId), nowNs, "releasing the standby");

        return 1;
    }

    private void expire(final long nowNs)
    {
        final Phase last = phase;
        phase = Phase.FINISHED;
        market.replicas.acceptLossAt(MarketDefinition.NOBODY);
        if (Phase.JOINING == last)
        {
            finishBeforeCatchUp();

            return;
        }

        reply.failed(market, "the old standby has not accepted its release: " + market.problem() +
            "; it remains the standby. If it will never return, confirm that its disk is wiped (--old-disk-is-wiped)");
        market.clients.admission.resume();
        if (Phase.RELEASING == last)
        {
            market.termStateMachine.begin(market.replicatedTerm(Claim.OWNS, oldNodeId), nowNs, "the standby was not released");
        }
    }

    /**
     * Responds when the new standby has not caught up in time. The old standby stays released, and the new one joins
     * automatically once it has caught up.
     */
    private void finishBeforeCatchUp()
    {
        final String name = "node '" + nodes.name(newNodeId) + "'";
        final StandbyFeed feed = market.quorum.standby();
        if (null != feed && feed.link().isAlive())
        {
            reply.done(market, (market.isBelowMinimumW() ? "accepting no appends" : "running on one replica") + ", until " +
                name + " has caught up; 'belay status' shows its progress");
        }
        else
        {
            reply.failed(market, name + " is unresponsive; the market " + market.describeDegraded() +
                " until that node has caught up");
        }
    }

    @Override
    public boolean isFinished()
    {
        return Phase.FINISHED == phase;
    }

    @Override
    public void onLive(final long nowNs)
    {
        if (Phase.RELEASING == phase && MarketDefinition.NOBODY != market.term.releasedNodeId())
        {
            market.clients.admission.pause(nowNs + OwnerChangeRunner.PAUSE_TIMEOUT_NS);
            beginDegradedTerm(degradedTerm(), nowNs);
        }
        else if (Phase.RELEASING == phase || Phase.DEGRADING == phase)
        {
            enter(MarketDefinition.NOBODY == newNodeId ? Phase.FINISHED : Phase.JOINING, nowNs + JOIN_TIMEOUT_NS);
            if (Phase.FINISHED == phase)
            {
                reply.done(market, "running with no standby");
            }
        }
        else if (Phase.JOINING == phase && 2 == market.w())
        {
            phase = Phase.FINISHED;
            market.replicas.acceptLossAt(MarketDefinition.NOBODY);
            reply.done(market, discardedEntries.isEmpty() ? "" : "node '" + nodes.name(newNodeId) + "' has discarded " +
                discardedEntries +
                ", which no other node had; its journal keeps them, marked as superseded");
        }
    }

    @Override
    public void onSteppedDown(final String reason)
    {
        if (Phase.FINISHED != phase)
        {
            phase = Phase.FINISHED;
            reply.failed(market, reason);
        }
    }
}
