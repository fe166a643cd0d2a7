package io.belay.replication.term;

import io.belay.journal.EpochChain;
import io.belay.journal.MarketHistory;
import io.belay.replication.feed.ReplicaWords;
import io.belay.replication.log.OwnerNode;
import io.belay.replication.log.OwnerState;
import io.belay.replication.log.Term;
import io.belay.sbe.wal.Claim;
import io.belay.sbe.wal.HandoverCode;

/**
 * Makes this node the owner of a market. The current owner is asked first; if it responds, it hands the market over without loss.
 * If it is unresponsive, this node needs the degraded-mode permit, or an operator who accepts loss.
 */
final class Promotion implements OwnerChange
{
    private static final long ASK_NS = 100_000_000L;
    private static final long ASK_AGAIN_NS = 20_000_000L;
    private static final long PASS_NS = 5_000_000_000L;
    private static final long ESTABLISH_NS = 10_000_000_000L;

    private final OwnerMarket market;
    private final OwnerNode node;
    private final PeerNodes nodes;
    private final CommandReply reply;
    /** Whether the promotion was triggered by the owner's shutdown notice. */
    private final boolean isOwnerLeaving;
    /** The survey of the other nodes' replicas, or null unless an operator accepts loss. */
    private final Holdings holdings;
    private final PeerPublisher owner;
    private final int ownerNodeId;
    /** Whether the market fails back when the previous owner returns. */
    private boolean isBorrowed;
    /** Whether the presumed owner has responded that it does not own the market. */
    private boolean isDenied;
    /** Each node's status at the time of a forced promotion, for the reply to the operator. */
    private String before = "";
    private long handover;
    private long lastPosition;
    private long lastTxid;
    private Phase phase = Phase.ASKING;
    private long deadlineNs;
    private long nextAskNs;

    private enum Phase
    {
        /** Waiting for the owner's response. */
        ASKING,
        /** The owner has accepted, and is committing its last entries. */
        AWAITING_PASS,
        /** This node is starting its term. */
        CLAIMING,
        OVER
    }

    /**
     * Starts a promotion that an operator has requested, or that the owner's shutdown has triggered.
     *
     * @param reply the reply to the operator, or null for a shutdown.
     */
    Promotion(
        final OwnerMarket market,
        final OwnerNode node,
        final PeerNodes nodes,
        final CommandReply reply,
        final boolean isLossAccepted)
    {
        this.market = market;
        this.node = node;
        this.nodes = nodes;
        this.reply = reply;
        isOwnerLeaving = null == reply;
        holdings = isLossAccepted ? new Holdings(market, node, nodes) : null;
        handover = node.nextSession();
        ownerNodeId = market.ownerBesides();
        owner = ownerNodeId == node.id() ? null : nodes.publisher(ownerNodeId);
        final long nowNs = node.nanoTime();
        deadlineNs = nowNs + (null == owner ? 0 : ASK_NS);
        nextAskNs = nowNs;
    }

    /** Starts a promotion in response to an unsolicited Pass from the owner. */
    Promotion(
        final OwnerMarket market,
        final OwnerNode node,
        final PeerNodes nodes,
        final int ownerNodeId,
        final long handover,
        final long lastPosition,
        final long lastTxid)
    {
        this.market = market;
        this.node = node;
        this.nodes = nodes;
        this.ownerNodeId = ownerNodeId;
        this.handover = handover;
        reply = null;
        isOwnerLeaving = false;
        holdings = null;
        owner = nodes.publisher(ownerNodeId);
        phase = Phase.AWAITING_PASS;
        onPass(ownerNodeId, handover, lastPosition, lastTxid);
    }

    @Override
    public int step(final long nowNs)
    {
        if (isOwnerLeaving && Phase.OVER != phase && !nodes.isLeaving(ownerNodeId))
        {
            return leaveToHeir();
        }

        return switch (phase)
        {
            case ASKING -> ask(nowNs);
            case AWAITING_PASS -> nowNs - deadlineNs < 0 ? 0 :
                end(ownerInWords() + " accepted the hand-over, but did not complete it", false);
            case CLAIMING -> nowNs - deadlineNs < 0 ? 0 : giveUp();
            case OVER -> 0;
        };
    }

    @Override
    public boolean isOver()
    {
        return Phase.OVER == phase;
    }

    /** Abandons the promotion because the owner exited before handing over. Automatic failover then treats that as a crash. */
    private int leaveToHeir()
    {
        final boolean hasBegun = Phase.CLAIMING == phase;
        phase = Phase.OVER;
        if (hasBegun)
        {
            market.terms.stepDown(ownerNodeId, ownerInWords() + " stopped before it had handed the market over");
        }

        return 1;
    }

    private int ask(final long nowNs)
    {
        final boolean areOthersKnown = null == holdings || holdings.areKnown(nowNs);
        if (isDenied || nowNs - deadlineNs >= 0)
        {
            return isOwnerLeaving ? end("", true) : areOthersKnown ? claimAlone() : 0;
        }

        if (nowNs - nextAskNs < 0 || !owner.handoverRequest(handover, market.log().marketId()))
        {
            return 0;
        }

        nextAskNs = nowNs + ASK_AGAIN_NS;

        return 1;
    }

    private int claimAlone()
    {
        final Holding most = null == holdings ? null : holdings.most();
        if (null != most)
        {
            return end("node '" + nodes.name(most.nodeId()) + "' has a more recent log: promote that node, or stop it if its " +
                "entries are to be discarded (" + holdings + ")", true);
        }

        before = null == holdings ? "" : "; before the promotion: " + holdings + "; a node that returns with additional " +
            "entries rejoins once 'belay assign --accept-loss' has discarded them";
        claim(market.rules.onPromoted(null != holdings, ownerNodeId, isDenied));

        return 1;
    }

    private String ownerInWords()
    {
        return "node '" + nodes.name(ownerNodeId) + "'";
    }

    private void claim(final Term term)
    {
        phase = Phase.CLAIMING;
        final long nowNs = node.nanoTime();
        deadlineNs = nowNs + ESTABLISH_NS;
        market.clients.admission.hold(nowNs + Changes.HOLD_NS);
        market.terms.begin(term, nowNs, "promoted");
    }

    @Override
    public void onAnswer(final int fromNodeId, final long answered, final HandoverCode code, final long nowNs)
    {
        if (Phase.ASKING != phase || fromNodeId != ownerNodeId || answered != handover)
        {
            return;
        }

        switch (code)
        {
            case ACCEPTED ->
            {
                phase = Phase.AWAITING_PASS;
                deadlineNs = nowNs + PASS_NS;
            }
            case NOT_OWNER, UNKNOWN_MARKET -> isDenied = true;
            case NOT_IN_SYNC -> end(ownerInWords() + " owns the market and is running, but this node has not caught up, or the " +
                "owner itself cannot make progress. 'belay status' on the owner shows which, and why. A node that is RELEASED " +
                "must first be assigned as the standby; an owner that cannot make progress must first be stopped",
                true);
            default ->
            {
                if (!isOwnerLeaving) // During a shutdown the request is repeated instead.
                {
                    end(ownerInWords() + " responded with " + code + "; try again in a moment", true);
                }
            }
        }
    }

    /** Handles another node's replica status. */
    void onHolding(final long inquiry, final Holding holding)
    {
        if (null != holdings)
        {
            holdings.onAnswer(inquiry, holding);
        }
    }

    /** Handles the Pass, which gives the owner's last entry, and starts this node's term. */
    HandoverCode onPass(final int fromNodeId, final long passed, final long position, final long txid)
    {
        if (fromNodeId != ownerNodeId)
        {
            return HandoverCode.NOT_ELIGIBLE;
        }

        if (Phase.AWAITING_PASS != phase && Phase.ASKING != phase)
        {
            return HandoverCode.ACCEPTED;
        }

        isBorrowed = isOwnerLeaving && passed == handover; // An unsolicited Pass is permanent.
        handover = passed;
        lastPosition = position;
        lastTxid = txid;
        claim(isOwnerLeaving ? Term.handedAlone(ownerNodeId) : market.pair(Claim.HANDED, ownerNodeId));

        return HandoverCode.ACCEPTED;
    }

    @Override
    public boolean isAsExpected()
    {
        if (Phase.CLAIMING != phase || Claim.HANDED != market.term.claim() || isPassedOn())
        {
            return true;
        }

        owner.handoverAnswer(handover, market.log().marketId(), market.epoch(), HandoverCode.NOT_IN_SYNC);
        market.terms.stepDown(ownerNodeId, ownerInWords() + " handed the market over at txid " + lastTxid +
            ", but the local journal ends at txid " + market.log().lastTxid());

        return false;
    }

    /**
     * Returns whether the local journal ends exactly at the owner's last entry, disregarding epochs that this node started in
     * earlier attempts.
     */
    private boolean isPassedOn()
    {
        final MarketHistory history = market.log().history();
        final EpochChain chain = history.chain();
        int i = chain.size() - 1;
        while (i >= 0 && chain.position(i) > lastPosition && chain.ownerNodeId(i) == node.id())
        {
            i--;
        }

        final boolean isBegun = i + 1 < chain.size();
        final long end = isBegun ? chain.position(i + 1) - 1 : history.lastPosition();

        return end == lastPosition && history.lastTxid() == lastTxid;
    }

    @Override
    public void onLive(final long nowNs)
    {
        if (Phase.CLAIMING == phase)
        {
            phase = Phase.OVER;
            if (isBorrowed)
            {
                market.changes.borrowFrom(ownerNodeId);
            }

            if (null != reply)
            {
                reply.done(market, 1 == market.w() ? "running on one replica" +
                    market.secondDiskInWords() + before : "");
            }
        }
    }

    @Override
    public void onSteppedDown(final String why)
    {
        if (Phase.CLAIMING == phase)
        {
            end(Claim.HANDED != market.term.claim() ? why + ReplicaWords.ACCEPT_LOSS : why, true);
        }
    }

    private int giveUp()
    {
        final String why =
            "the term was not established within " + ESTABLISH_NS / 1_000_000_000L + " s: " + market.trouble();
        end(why, false);
        if (Claim.HANDED == market.term.claim() &&
            (OwnerState.OPENING_OWN == market.state() || OwnerState.OPENING_STANDBY == market.state()))
        {
            market.terms.stepDown(ownerNodeId, why); // The previous owner has cancelled the hand-over, or will on its return.
        }

        return 1;
    }

    private int end(final String why, final boolean isRefusal)
    {
        phase = Phase.OVER;
        if (isOwnerLeaving)
        {
            market.changes.refuse(node.nanoTime());
        }

        if (null != reply)
        {
            if (isRefusal)
            {
                reply.refused(market, why);
            }
            else
            {
                reply.failed(market, why);
            }
        }

        return 1;
    }
}
