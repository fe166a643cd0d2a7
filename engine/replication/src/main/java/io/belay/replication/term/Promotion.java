package io.belay.replication.term;

import io.belay.journal.EpochChain;
import io.belay.journal.MarketHistory;
import io.belay.replication.MarketDefinition;
import io.belay.replication.feed.ReplicaErrorMessages;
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
    private static final long REQUEST_TIMEOUT_NS = 100_000_000L;
    /** Longer than a stopping owner waits. Giving up releases it, so a short pause of the owner must not end the request. */
    private static final long SHUTDOWN_TIMEOUT_NS = 2_000_000_000L;
    private static final long RETRY_NS = 20_000_000L;
    private static final long PASS_TIMEOUT_NS = 5_000_000_000L;
    private static final long ESTABLISH_TIMEOUT_NS = 10_000_000_000L;

    private final OwnerMarket market;
    private final OwnerNode node;
    private final PeerNodes nodes;
    private final CommandReply reply;
    /** Whether the promotion was triggered by the owner's shutdown notice. */
    private final boolean isOwnerShuttingDown;
    /** The survey of the other nodes' replicas, or null unless an operator accepts loss. */
    private final ReplicaStatusSurvey survey;
    private final PeerPublisher owner;
    private final int ownerNodeId;
    private final long startNs;
    /** Whether the market fails back when the previous owner returns. */
    private boolean needsFailback;
    /** Whether the presumed owner has responded that it does not own the market. */
    private boolean isOwnershipDenied;
    /** Each node's status at the time of a forced promotion, for the reply to the operator. */
    private String surveySummary = "";
    private long handoverId;
    private long lastPosition;
    private long lastTxid;
    private Phase phase = Phase.REQUESTING;
    private long deadlineNs;
    private long nextRequestNs;

    private enum Phase
    {
        /** Waiting for the owner's response. */
        REQUESTING,
        /** The owner has accepted, and is committing its last entries. */
        AWAITING_PASS,
        /** This node is starting its term. */
        CLAIMING,
        FINISHED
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
        isOwnerShuttingDown = null == reply;
        survey = isLossAccepted ? new ReplicaStatusSurvey(market, node, nodes) : null;
        handoverId = node.nextSession();
        ownerNodeId = market.lastKnownOwnerNodeId();
        owner = ownerNodeId == node.id() ? null : nodes.publisher(ownerNodeId);
        startNs = node.nanoTime();
        deadlineNs = startNs + (null == owner ? 0 : isOwnerShuttingDown ? SHUTDOWN_TIMEOUT_NS : REQUEST_TIMEOUT_NS);
        nextRequestNs = startNs;
    }

    /** Starts a promotion in response to an unsolicited Pass from the owner. */
    Promotion(
        final OwnerMarket market,
        final OwnerNode node,
        final PeerNodes nodes,
        final int ownerNodeId,
        final long handoverId,
        final long lastPosition,
        final long lastTxid)
    {
        this.market = market;
        this.node = node;
        this.nodes = nodes;
        this.ownerNodeId = ownerNodeId;
        this.handoverId = handoverId;
        reply = null;
        isOwnerShuttingDown = false;
        survey = null;
        owner = nodes.publisher(ownerNodeId);
        startNs = node.nanoTime();
        phase = Phase.AWAITING_PASS;
        onPass(ownerNodeId, handoverId, lastPosition, lastTxid);
    }

    @Override
    public int step(final long nowNs)
    {
        if (isOwnerShuttingDown && Phase.FINISHED != phase && hasOwnerExited(nowNs))
        {
            return deferToFailover();
        }

        return switch (phase)
        {
            case REQUESTING -> requestHandover(nowNs);
            case AWAITING_PASS -> nowNs - deadlineNs < 0 ? 0 :
                end(describeOwner() + " accepted the hand-over, but did not complete it", false);
            case CLAIMING -> nowNs - deadlineNs < 0 ? 0 : onEstablishTimeout();
            case FINISHED -> 0;
        };
    }

    @Override
    public boolean isFinished()
    {
        return Phase.FINISHED == phase;
    }

    boolean isAwaitingStoppingOwner()
    {
        return isOwnerShuttingDown && (Phase.REQUESTING == phase || Phase.AWAITING_PASS == phase);
    }

    /**
     * Returns whether the stopping owner counts as exited. Its notices also end if it is only paused, so this node waits
     * longer, unless that would delay a failover, which is prepared after half of its timeout.
     */
    private boolean hasOwnerExited(final long nowNs)
    {
        final long failoverAfterNs = market.definition.failoverAfterNs();
        final long waitNs = 0 == failoverAfterNs ? SHUTDOWN_TIMEOUT_NS : Math.min(SHUTDOWN_TIMEOUT_NS, failoverAfterNs / 2);

        return !nodes.isShuttingDown(ownerNodeId) && nowNs - startNs >= waitNs;
    }

    /** Abandons the promotion because the owner exited before handing over. Automatic failover then treats that as a crash. */
    private int deferToFailover()
    {
        final boolean hasBegun = Phase.CLAIMING == phase;
        phase = Phase.FINISHED;
        if (hasBegun)
        {
            market.termStateMachine.stepDown(ownerNodeId, describeOwner() + " stopped before it had handed the market over");
        }

        return 1;
    }

    private int requestHandover(final long nowNs)
    {
        final boolean isSurveyComplete = null == survey || survey.isComplete(nowNs);
        if (isOwnershipDenied || nowNs - deadlineNs >= 0)
        {
            return isOwnerShuttingDown ? end("", true) : isSurveyComplete ? claimDegraded() : 0;
        }

        if (nowNs - nextRequestNs < 0 || !owner.handoverRequest(handoverId, market.log().marketId()))
        {
            return 0;
        }

        nextRequestNs = nowNs + RETRY_NS;

        return 1;
    }

    private int claimDegraded()
    {
        final int replicaNodeId = null == survey ? MarketDefinition.NOBODY : survey.replicaThatCanContinue();
        if (MarketDefinition.NOBODY != replicaNodeId)
        {
            return end(nodes.describe(replicaNodeId) + " responds, and is a replica with every acknowledged append, so no loss " +
                "is necessary: let it continue, or run 'belay promote --node " + nodes.name(replicaNodeId) + " --market " +
                market.name() + "'. To promote this node anyway, stop that node first (" + survey + ")", true);
        }

        final PeerReplicaStatus furthestAhead = null == survey ? null : survey.furthestAhead();
        if (null != furthestAhead)
        {
            return end("node '" + nodes.name(furthestAhead.nodeId()) +
                "' has a more recent log: promote that node, or stop it if its " +
                "entries are to be discarded (" + survey + ")", true);
        }

        surveySummary = null == survey ? "" : "; before the promotion: " + survey + "; a node that returns with additional " +
            "entries rejoins once 'belay " + (market.definition.hasFollowers() ? "rejoin" : "assign") +
            " --accept-loss' has discarded them";
        claim(market.rules.onPromoted(null != survey, ownerNodeId, isOwnershipDenied));

        return 1;
    }

    private String describeOwner()
    {
        return "node '" + nodes.name(ownerNodeId) + "'";
    }

    private void claim(final Term term)
    {
        phase = Phase.CLAIMING;
        final long nowNs = node.nanoTime();
        deadlineNs = nowNs + ESTABLISH_TIMEOUT_NS;
        market.clients.admission.pause(nowNs + OwnerChangeRunner.PAUSE_TIMEOUT_NS);
        market.termStateMachine.begin(term, nowNs, "promoted");
    }

    @Override
    public void onResponse(final int fromNodeId, final long respondedId, final HandoverCode code, final long nowNs)
    {
        if (Phase.REQUESTING != phase || fromNodeId != ownerNodeId || respondedId != handoverId)
        {
            return;
        }

        switch (code)
        {
            case ACCEPTED ->
            {
                phase = Phase.AWAITING_PASS;
                deadlineNs = nowNs + PASS_TIMEOUT_NS;
            }
            case NOT_OWNER, UNKNOWN_MARKET -> isOwnershipDenied = true;
            case NOT_IN_SYNC -> onNotInSync();
            default ->
            {
                if (!isOwnerShuttingDown) // During a shutdown the request is repeated instead.
                {
                    end(describeOwner() + " responded with " + code + "; try again in a moment", true);
                }
            }
        }
    }

    private void onNotInSync()
    {
        if (market.hasFollowerCopy())
        {
            end(describeOwner() + " owns the market and is running, and this node is only a follower. To move the market " +
                "without loss, assign this node as the standby, and then hand the market over. An owner that cannot make " +
                "progress must first be stopped", true);
            return;
        }

        end(describeOwner() + " owns the market and is running, but this node has not caught up, or the " +
        "owner itself cannot make progress. 'belay status' on the owner shows which, and why. A node that is RELEASED " +
        "must first be assigned as the standby; an owner that cannot make progress must first be stopped",
        true);
    }

    /** Handles another node's replica status. */
    void onPeerStatus(final long requestId, final PeerReplicaStatus peerReplicaStatus)
    {
        if (null != survey)
        {
            survey.onResponse(requestId, peerReplicaStatus);
        }
    }

    /** Handles the Pass, which gives the owner's last entry, and starts this node's term. */
    HandoverCode onPass(final int fromNodeId, final long passedId, final long position, final long txid)
    {
        if (fromNodeId != ownerNodeId)
        {
            return HandoverCode.NOT_ELIGIBLE;
        }

        if (Phase.AWAITING_PASS != phase && Phase.REQUESTING != phase)
        {
            return HandoverCode.ACCEPTED;
        }

        needsFailback = isOwnerShuttingDown && passedId == handoverId; // An unsolicited Pass is permanent.
        handoverId = passedId;
        lastPosition = position;
        lastTxid = txid;
        claim(isOwnerShuttingDown ? Term.degradedAfterHandover(ownerNodeId) : market.replicatedTerm(Claim.HANDED, ownerNodeId));

        return HandoverCode.ACCEPTED;
    }

    @Override
    public boolean verifyLocalJournal()
    {
        if (Phase.CLAIMING != phase || Claim.HANDED != market.term.claim() || endsAtPassedPosition())
        {
            return true;
        }

        owner.handoverResponse(handoverId, market.log().marketId(), market.epoch(), HandoverCode.NOT_IN_SYNC);
        market.termStateMachine.stepDown(ownerNodeId, describeOwner() + " handed the market over at txid " + lastTxid +
            ", but the local journal ends at txid " + market.log().lastTxid());

        return false;
    }

    /**
     * Returns whether the local journal ends exactly at the owner's last entry, disregarding epochs that this node started in
     * earlier attempts.
     */
    private boolean endsAtPassedPosition()
    {
        final MarketHistory history = market.log().history();
        final EpochChain chain = history.chain();
        int i = chain.size() - 1;
        while (i >= 0 && chain.position(i) > lastPosition && chain.ownerNodeId(i) == node.id())
        {
            i--;
        }

        final boolean hasEarlierAttempt = i + 1 < chain.size();
        final long end = hasEarlierAttempt ? chain.position(i + 1) - 1 : history.lastPosition();

        return end == lastPosition && history.lastTxid() == lastTxid;
    }

    @Override
    public void onLive(final long nowNs)
    {
        if (Phase.CLAIMING == phase)
        {
            phase = Phase.FINISHED;
            if (needsFailback)
            {
                market.ownerChangeRunner.failBackTo(ownerNodeId);
            }

            if (null != reply)
            {
                reply.done(market, 1 == market.w() ? market.describeOneReplica() +
                    market.describeSecondReplica() + surveySummary : "");
            }
        }
    }

    @Override
    public void onSteppedDown(final String reason)
    {
        if (Phase.CLAIMING == phase)
        {
            end(Claim.HANDED != market.term.claim() ? reason + ReplicaErrorMessages.ACCEPT_LOSS : reason, true);
        }
    }

    private int onEstablishTimeout()
    {
        final String reason =
            "the term was not established within " + ESTABLISH_TIMEOUT_NS / 1_000_000_000L + " s: " + market.problem();
        end(reason, false);
        if (Claim.HANDED == market.term.claim() &&
            (OwnerState.OPENING_OWN == market.state() || OwnerState.OPENING_STANDBY == market.state()))
        {
            // The previous owner has cancelled the hand-over, or will on its return.
            market.termStateMachine.stepDown(ownerNodeId, reason);
        }

        return 1;
    }

    private int end(final String reason, final boolean isRejection)
    {
        phase = Phase.FINISHED;
        if (isOwnerShuttingDown)
        {
            market.ownerChangeRunner.onTakeoverFailed(node.nanoTime());
        }

        if (null != reply)
        {
            if (isRejection)
            {
                reply.refused(market, reason);
            }
            else
            {
                reply.failed(market, reason);
            }
        }

        return 1;
    }
}
