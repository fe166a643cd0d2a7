package io.belay.replication.term;

import io.belay.journal.MarketHistory;
import io.belay.replication.log.OwnerNode;
import io.belay.replication.log.OwnerState;
import io.belay.sbe.wal.Claim;
import io.belay.sbe.wal.HandoverCode;

/**
 * The owner's side of a hand-over to its standby. The owner pauses appends, waits until all entries are committed, and sends its
 * last position in a Pass message. It steps down when its journal follows the new owner.
 * <p>
 * After the Pass, the owner may resume only in a new epoch, because the standby may already have started its own.
 */
final class Handover implements OwnerChange
{
    private static final long DRAIN_TIMEOUT_NS = 1_000_000_000L;
    private static final long PASS_TIMEOUT_NS = 2_000_000_000L;
    private static final long PASS_RETRY_NS = 20_000_000L;

    private final OwnerMarket market;
    private final PeerNodes nodes;
    private final CommandReply reply;
    private final PeerPublisher target;
    private final long handoverId;
    private long deadlineNs;
    private long nextPassNs;
    private Phase phase = Phase.ANNOUNCED;

    private enum Phase
    {
        /** Appends continue while clients connect to the next owner. */
        ANNOUNCED,
        /** Appends are paused, and in-flight entries are being committed. */
        DRAINING,
        /** The Pass message is repeated until the standby responds. */
        PASSING,
        /** The standby has accepted the Pass, and is starting its term. */
        ACCEPTED,
        FINISHED
    }

    /**
     * Starts the hand-over, and announces the next owner to the clients.
     *
     * @param reply the reply to the operator, or null if no operator requested the hand-over.
     */
    Handover(
        final OwnerMarket market,
        final OwnerNode node,
        final PeerNodes nodes,
        final CommandReply reply,
        final PeerPublisher target,
        final long handoverId)
    {
        this.market = market;
        this.nodes = nodes;
        this.reply = reply;
        this.target = target;
        this.handoverId = handoverId;
        deadlineNs = market.clients.incarnations.announceNextOwner(target.nodeId(), nodes.name(target.nodeId()), node.nanoTime());
    }

    /** Returns the reason why the market cannot be handed to a node, or {@link HandoverCode#ACCEPTED} if it can. */
    static HandoverCode checkPreconditions(final OwnerMarket market, final int targetNodeId)
    {
        if (!market.isOwner() || market.rules.isOwnershipUnknown())
        {
            return HandoverCode.NOT_OWNER;
        }

        if (market.ownerChangeRunner.isBusy())
        {
            return HandoverCode.BUSY;
        }

        return OwnerState.LIVE == market.state() && targetNodeId == market.standbyNodeId() ?
            HandoverCode.ACCEPTED : HandoverCode.NOT_IN_SYNC;
    }

    /** Returns whether a node's request is a repeat of the one that started this hand-over. */
    boolean isFor(final int nodeId, final long requestedId)
    {
        return nodeId == target.nodeId() && requestedId == handoverId;
    }

    @Override
    public int step(final long nowNs)
    {
        return switch (phase)
        {
            case ANNOUNCED -> nowNs - deadlineNs < 0 ? 0 : pauseAppends(nowNs);
            case DRAINING -> drain(nowNs);
            case PASSING, ACCEPTED -> pass(nowNs);
            case FINISHED -> 0;
        };
    }

    private int pass(final long nowNs)
    {
        if (OwnerState.PASSING != market.state() || nowNs - deadlineNs >= 0)
        {
            cancel(nowNs, describeTarget() + " did not take the market over: " + market.problem());

            return 1;
        }

        if (Phase.ACCEPTED == phase || nowNs - nextPassNs < 0 || !pass())
        {
            return 0;
        }

        nextPassNs = nowNs + PASS_RETRY_NS;

        return 1;
    }

    private boolean pass()
    {
        final MarketHistory history = market.log().history();

        return target.pass(
            handoverId, market.log().marketId(), market.epoch(), history.lastPosition(), history.lastTxid(),
            history.ceilingMs());
    }

    private int pauseAppends(final long nowNs)
    {
        phase = Phase.DRAINING;
        deadlineNs = nowNs + DRAIN_TIMEOUT_NS;
        market.clients.admission.pause(deadlineNs + PASS_TIMEOUT_NS);

        return 1 + drain(nowNs);
    }

    private int drain(final long nowNs)
    {
        if (OwnerState.LIVE != market.state() || nowNs - deadlineNs >= 0)
        {
            phase = Phase.FINISHED;
            market.clients.admission.resume();
            fail("in-flight entries were not committed: " + market.problem());

            return 1;
        }

        if (market.quorum.committedPosition() < market.log().lastPosition() || market.clients.outcomes.isBackPressured())
        {
            return 0;
        }

        phase = Phase.PASSING;
        nextPassNs = nowNs;
        deadlineNs = nowNs + PASS_TIMEOUT_NS;
        market.termStateMachine.beginPassing();

        return 1;
    }

    private void cancel(final long nowNs, final String reason)
    {
        phase = Phase.FINISHED;
        market.termStateMachine.begin(market.replicatedTerm(Claim.OWNS, target.nodeId()), nowNs,
            "hand-over cancelled: " + reason);
        fail(reason);
    }

    private String describeTarget()
    {
        return "node '" + nodes.name(target.nodeId()) + "'";
    }

    private void fail(final String reason)
    {
        if (null != reply)
        {
            reply.failed(market, reason);
        }
    }

    @Override
    public boolean isFinished()
    {
        return Phase.FINISHED == phase;
    }

    @Override
    public void onResponse(final int fromNodeId, final long respondedId, final HandoverCode code, final long nowNs)
    {
        if ((Phase.PASSING != phase && Phase.ACCEPTED != phase) || fromNodeId != target.nodeId() || respondedId != handoverId)
        {
            return;
        }

        if (HandoverCode.ACCEPTED == code)
        {
            phase = Phase.ACCEPTED;
        }
        else
        {
            cancel(nowNs, describeTarget() + " responded with " + code);
        }
    }

    @Override
    public void onSteppedDown(final String reason)
    {
        if (Phase.FINISHED != phase)
        {
            phase = Phase.FINISHED;
            if (null != reply)
            {
                reply.done(market, "");
            }
        }
    }
}
