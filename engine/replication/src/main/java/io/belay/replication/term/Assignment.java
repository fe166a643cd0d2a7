package io.belay.replication.term;

import io.belay.journal.EpochChain;
import io.belay.replication.MarketDefinition;
import io.belay.replication.feed.StandbyFeed;
import io.belay.replication.log.OwnerNode;
import io.belay.replication.log.OwnerState;
import io.belay.replication.log.Term;
import io.belay.sbe.wal.Claim;

/**
 * Replaces or removes a market's standby at an operator's request. The old standby may hold the degraded-mode permit, so it must
 * first durably accept its release, or the operator must confirm that its disk will be wiped. Only then can the new standby count
 * towards the quorum.
 */
final class Assignment implements OwnerChange
{
    private static final long STEP_NS = 5_000_000_000L;
    private static final long JOIN_NS = 10_000_000_000L;

    private final OwnerMarket market;
    private final PeerNodes nodes;
    private final CommandReply reply;
    private final int oldNodeId;
    private final int newNodeId;
    private final String givenUp;
    private long deadlineNs;
    private Phase phase;

    private enum Phase
    {
        /** In-flight entries are being committed with the old standby. */
        DRAINING,
        /** Waiting for the old standby to accept its release. */
        RELEASING,
        /** This node is starting a term at W=1. */
        PARTING,
        /** The new standby is catching up. */
        JOINING,
        OVER
    }

    /**
     * Starts the change, and pauses appends.
     *
     * @param newNodeId      the new standby, or {@link MarketDefinition#NOBODY} for none.
     * @param isLossAccepted whether the new standby may discard entries that only it has.
     * @param isVouched      whether the operator has confirmed that the disk of the unresponsive old standby is wiped.
     */
    Assignment(
        final OwnerMarket market,
        final OwnerNode node,
        final PeerNodes nodes,
        final CommandReply reply,
        final int newNodeId,
        final boolean isLossAccepted,
        final boolean isVouched)
    {
        this.market = market;
        this.nodes = nodes;
        this.reply = reply;
        this.newNodeId = newNodeId;
        oldNodeId = market.term.partnerNodeId();
        givenUp = oldNodeId == newNodeId ? market.reports.onlyThere() : "";
        market.replicas.letGiveUp(isLossAccepted ? newNodeId : MarketDefinition.NOBODY);
        final long nowNs = node.nanoTime();
        market.clients.admission.hold(nowNs + Changes.HOLD_NS);
        if (2 == market.w() && OwnerState.LIVE == market.state())
        {
            enter(Phase.DRAINING, nowNs + STEP_NS);
        }
        else
        {
            part(isVouched && !mayGoAlone(market) ? Term.releaseVouched(newNodeId) : alone(), nowNs);
        }
    }

    /** Returns the reason why the change cannot start, or null if it can. */
    static String whyNot(
        final OwnerMarket market,
        final PeerNodes nodes,
        final boolean isAlive,
        final int newNodeId,
        final boolean isLossAccepted,
        final boolean isVouched)
    {
        if (MarketDefinition.NOBODY != newNodeId && !isAlive)
        {
            return "node '" + nodes.name(newNodeId) + "' is unresponsive; start it first";
        }

        if (MarketDefinition.NOBODY != newNodeId && newNodeId == market.term.partnerNodeId() && !isLossAccepted)
        {
            return "node '" + nodes.name(newNodeId) + "' has " + market.reports.onlyThere() + ", which the owner's log lacks " +
                "and which may have been acknowledged there; accept their loss (--accept-loss), or leave that journal unchanged";
        }

        if (OwnerState.LIVE == market.state() || mayGoAlone(market))
        {
            return null;
        }

        final String standby = "the standby '" + nodes.name(market.term.partnerNodeId()) + "'";
        if (!isVouched)
        {
            return standby + " is not replicating, and may hold the degraded-mode permit: restart it or, if it will never " +
                "return, confirm that its disk is wiped (--old-disk-is-wiped)" +
                (market.trouble().isEmpty() ? "" : "; " + market.trouble());
        }

        final EpochChain chain = market.log().chain();
        final long journalId = market.quorum.own().journalId;
        if (!chain.isNewestHeldBy(journalId))
        {
            return "this node's journal is not known to contain all acknowledged entries; " + standby + " may have more";
        }

        return isLossAccepted || !chain.mayBeLetAlone(journalId) || market.rules.mayBeginAlone() ? null :
            "the coordinators do not permit this node to run degraded (W=1), because other nodes may have newer entries: start " +
            "one of the replicas that 'belay cluster status' shows or, if none will ever return, accept the loss of the " +
            "entries that this node lacks (--accept-loss)";
    }

    private static boolean mayGoAlone(final OwnerMarket market)
    {
        return market.log().chain().mayGoAlone(market.quorum.own().journalId);
    }

    private Term alone()
    {
        return Term.solo(Claim.OWNS, newNodeId);
    }

    private void enter(final Phase next, final long endNs)
    {
        phase = next;
        deadlineNs = endNs;
    }

    private void part(final Term term, final long nowNs)
    {
        enter(Phase.PARTING, nowNs + STEP_NS);
        market.terms.begin(term, nowNs, "continuing without the old standby");
    }

    @Override
    public int step(final long nowNs)
    {
        if (Phase.OVER == phase)
        {
            return 0;
        }

        if (nowNs - deadlineNs >= 0)
        {
            expire(nowNs);

            return 1;
        }

        if (Phase.DRAINING != phase || market.quorum.committedPosition() < market.log().lastPosition())
        {
            return 0;
        }

        enter(Phase.RELEASING, deadlineNs);
        market.terms.begin(Term.release(oldNodeId, newNodeId), nowNs, "releasing the standby");

        return 1;
    }

    private void expire(final long nowNs)
    {
        final Phase last = phase;
        phase = Phase.OVER;
        market.replicas.letGiveUp(MarketDefinition.NOBODY);
        if (Phase.JOINING == last)
        {
            endWithoutSecondCopy();

            return;
        }

        reply.failed(market, "the old standby has not accepted its release: " + market.trouble() +
            "; it remains the standby. If it will never return, confirm that its disk is wiped (--old-disk-is-wiped)");
        market.clients.admission.release();
        if (Phase.RELEASING == last)
        {
            market.terms.begin(market.pair(Claim.OWNS, oldNodeId), nowNs, "the standby was not released");
        }
    }

    /**
     * Responds when the new standby has not caught up in time. The old standby stays released, and the new one joins
     * automatically once it has caught up.
     */
    private void endWithoutSecondCopy()
    {
        final String name = "node '" + nodes.name(newNodeId) + "'";
        final StandbyFeed feed = market.quorum.standby();
        if (null != feed && feed.link().isAlive())
        {
            reply.done(market, "running on one replica, until " + name + " has caught up; 'belay status' shows its progress");
        }
        else
        {
            reply.failed(market, name + " is unresponsive; the market runs degraded (W=1) until that node has caught up");
        }
    }

    @Override
    public boolean isOver()
    {
        return Phase.OVER == phase;
    }

    @Override
    public void onLive(final long nowNs)
    {
        if (Phase.RELEASING == phase && MarketDefinition.NOBODY != market.term.releasedNodeId())
        {
            market.clients.admission.hold(nowNs + Changes.HOLD_NS);
            part(alone(), nowNs);
        }
        else if (Phase.RELEASING == phase || Phase.PARTING == phase)
        {
            enter(MarketDefinition.NOBODY == newNodeId ? Phase.OVER : Phase.JOINING, nowNs + JOIN_NS);
            if (Phase.OVER == phase)
            {
                reply.done(market, "running with no standby");
            }
        }
        else if (Phase.JOINING == phase && 2 == market.w())
        {
            phase = Phase.OVER;
            market.replicas.letGiveUp(MarketDefinition.NOBODY);
            reply.done(market, givenUp.isEmpty() ? "" : "node '" + nodes.name(newNodeId) + "' has discarded " + givenUp +
                ", which no other node had; its journal keeps them, marked as superseded");
        }
    }

    @Override
    public void onSteppedDown(final String why)
    {
        if (Phase.OVER != phase)
        {
            phase = Phase.OVER;
            reply.failed(market, why);
        }
    }
}
