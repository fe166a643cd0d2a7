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
    private static final long DRAIN_NS = 1_000_000_000L;
    private static final long PASS_NS = 2_000_000_000L;
    private static final long PASS_AGAIN_NS = 20_000_000L;

    private final OwnerMarket market;
    private final PeerNodes nodes;
    private final CommandReply reply;
    private final PeerPublisher target;
    private final long handover;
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
        OVER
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
        final long handover)
    {
        this.market = market;
        this.nodes = nodes;
        this.reply = reply;
        this.target = target;
        this.handover = handover;
        deadlineNs = market.clients.incarnations.announce(target.nodeId(), nodes.name(target.nodeId()), node.nanoTime());
    }

    /** Returns the reason why the market cannot be handed to a node, or {@link HandoverCode#ACCEPTED} if it can. */
    static HandoverCode whyNot(final OwnerMarket market, final int targetNodeId)
    {
        if (!market.isOwner() || market.rules.isStranded())
        {
            return HandoverCode.NOT_OWNER;
        }

        if (market.changes.isBusy())
        {
            return HandoverCode.BUSY;
        }

        return OwnerState.LIVE == market.state() && targetNodeId == market.standbyNodeId() ?
            HandoverCode.ACCEPTED : HandoverCode.NOT_IN_SYNC;
    }

    /** Returns whether a node's request is a repeat of the one that started this hand-over. */
    boolean isFor(final int nodeId, final long asked)
    {
        return nodeId == target.nodeId() && asked == handover;
    }

    @Override
    public int step(final long nowNs)
    {
        return switch (phase)
        {
            case ANNOUNCED -> nowNs - deadlineNs < 0 ? 0 : hold(nowNs);
            case DRAINING -> drain(nowNs);
            case PASSING, ACCEPTED -> pass(nowNs);
            case OVER -> 0;
        };
    }

    private int pass(final long nowNs)
    {
        if (OwnerState.PASSING != market.state() || nowNs - deadlineNs >= 0)
        {
            takeBack(nowNs, targetInWords() + " did not take the market over: " + market.trouble());

            return 1;
        }

        if (Phase.ACCEPTED == phase || nowNs - nextPassNs < 0 || !pass())
        {
            return 0;
        }

        nextPassNs = nowNs + PASS_AGAIN_NS;

        return 1;
    }

    private boolean pass()
    {
        final MarketHistory history = market.log().history();

        return target.pass(
            handover, market.log().marketId(), market.epoch(), history.lastPosition(), history.lastTxid(),
            history.ceilingMs());
    }

    private int hold(final long nowNs)
    {
        phase = Phase.DRAINING;
        deadlineNs = nowNs + DRAIN_NS;
        market.clients.admission.hold(deadlineNs + PASS_NS);

        return 1 + drain(nowNs);
    }

    private int drain(final long nowNs)
    {
        if (OwnerState.LIVE != market.state() || nowNs - deadlineNs >= 0)
        {
            phase = Phase.OVER;
            market.clients.admission.release();
            fail("in-flight entries were not committed: " + market.trouble());

            return 1;
        }

        if (market.quorum.committedPosition() < market.log().lastPosition() || market.clients.answers.isOwed())
        {
            return 0;
        }

        phase = Phase.PASSING;
        nextPassNs = nowNs;
        deadlineNs = nowNs + PASS_NS;
        market.terms.pass();

        return 1;
    }

    private void takeBack(final long nowNs, final String why)
    {
        phase = Phase.OVER;
        market.terms.begin(market.pair(Claim.OWNS, target.nodeId()), nowNs, "hand-over cancelled: " + why);
        fail(why);
    }

    private String targetInWords()
    {
        return "node '" + nodes.name(target.nodeId()) + "'";
    }

    private void fail(final String why)
    {
        if (null != reply)
        {
            reply.failed(market, why);
        }
    }

    @Override
    public boolean isOver()
    {
        return Phase.OVER == phase;
    }

    @Override
    public void onAnswer(final int fromNodeId, final long answered, final HandoverCode code, final long nowNs)
    {
        if ((Phase.PASSING != phase && Phase.ACCEPTED != phase) || fromNodeId != target.nodeId() || answered != handover)
        {
            return;
        }

        if (HandoverCode.ACCEPTED == code)
        {
            phase = Phase.ACCEPTED;
        }
        else
        {
            takeBack(nowNs, targetInWords() + " responded with " + code);
        }
    }

    @Override
    public void onSteppedDown(final String why)
    {
        if (Phase.OVER != phase)
        {
            phase = Phase.OVER;
            if (null != reply)
            {
                reply.done(market, "");
            }
        }
    }
}
