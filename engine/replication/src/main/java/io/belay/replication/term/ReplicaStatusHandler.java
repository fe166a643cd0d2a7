package io.belay.replication.term;

import java.util.function.Consumer;

import io.belay.journal.CommonPoint;
import io.belay.journal.EpochChain;
import io.belay.journal.MarketHistory;
import io.belay.replication.client.OutcomeSender;
import io.belay.replication.feed.Quorum;
import io.belay.replication.feed.ReplicaErrorMessages;
import io.belay.replication.feed.ReplicaSlot;
import io.belay.replication.feed.ReplicaStatus;
import io.belay.replication.log.MarketLog;
import io.belay.replication.log.OwnerNode;
import io.belay.replication.log.OwnerState;
import io.belay.sbe.wal.ResponseCode;
import io.belay.sbe.wal.StateReason;
import io.belay.wire.Epoch;

/**
 * Handles the status messages that a market's replicas send to the owner when a session opens, fails or is rejected.
 */
public final class ReplicaStatusHandler
{
    private final OwnerMarket market;
    private final OwnerNode node;
    private final PeerNodes nodes;
    private final MarketReplicas replicas;
    private final Quorum quorum;
    private String divergedEntries = "";

    ReplicaStatusHandler(final OwnerMarket market, final OwnerNode node, final PeerNodes nodes)
    {
        this.market = market;
        this.node = node;
        this.nodes = nodes;
        replicas = market.replicas;
        quorum = market.quorum;
    }

    /** Describes the standby's entries that have diverged from the local log, or returns an empty string if there are none. */
    String divergedEntries()
    {
        return divergedEntries;
    }

    /** Handles a replica's status, which describes its log or gives the reason why it does not follow this owner. */
    public void onStatus(final ReplicaStatus status, final long nowNs)
    {
        final ReplicaSlot slot = market.isOwner() ? quorum.ofNode(status.replicaNodeId) : null;
        if (null == slot || status.session != slot.session)
        {
            return; // The session has ended, and its successor requests a new status.
        }

        if (slot != quorum.local())
        {
            quorum.standby().link().onSessionActivity(nowNs);
            recordRefusal(status);
        }

        if (StateReason.GAP == status.reason || StateReason.NO_SESSION == status.reason)
        {
            // During a hand-over this is expected: the next owner's journal follows its own node.
            if (OwnerState.PASSING != market.state() && (ReplicaSlot.State.STATED == slot.state() || slot.isMatched()))
            {
                market.problem(nodes.describe(status.replicaNodeId) + " reports " + status.reason + " at position " +
                    status.position);
                endSession(slot, nowNs);
            }
        }
        else if (StateReason.FOREIGN == status.reason)
        {
            slot.isForeign = true;
            reject(slot, ReplicaErrorMessages.FOREIGN, null);
        }
        else if (ResponseCode.OK != status.code)
        {
            market.epochs.observe(status.fenceEpoch);
            recordDivergence(slot, status);
            onSessionRejected(slot, status, nowNs);
        }
        else if (ReplicaSlot.State.OPENING == slot.state())
        {
            market.epochs.observe(status.fenceEpoch);
            onSessionAccepted(slot, status, nowNs);
        }
    }

    /** A node that cannot become the standby must not keep the market degraded while another one could. */
    private void recordRefusal(final ReplicaStatus status)
    {
        final boolean lacksMarket = ResponseCode.UNKNOWN_MARKET == status.code;
        if (lacksMarket || StateReason.FOREIGN == status.reason || StateReason.DIVERGED == status.reason ||
            StateReason.ENTRY_LENGTH == status.reason)
        {
            market.selector.onRefused(status.replicaNodeId, lacksMarket);
        }
        else if (ResponseCode.OK == status.code)
        {
            market.selector.onAccepted(status.replicaNodeId);
        }
    }

    private void recordDivergence(final ReplicaSlot slot, final ReplicaStatus status)
    {
        if (slot != quorum.local() && StateReason.DIVERGED == status.reason)
        {
            final long firstTxid =
                CommonPoint.firstTxidAfter(market.log().chain(), market.log().lastTxid(), status.chain, status.txid);
            divergedEntries = status.txid < firstTxid ? "entries up to position " + status.position :
                "txids " + firstTxid + " to " + status.txid + ", up to position " + status.position;
        }
    }

    private void onSessionAccepted(final ReplicaSlot slot, final ReplicaStatus status, final long nowNs)
    {
        node.clock().observe(status.lastHlc);
        if (slot == quorum.local())
        {
            final MarketHistory reportedHistory = market.sharedStateWriter().takeReportedHistory(slot.session);
            if (null != reportedHistory)
            {
                replaceHistory(reportedHistory, nowNs);
                slot.onStatus(status.journalId, market.log().lastPosition());
                market.isLocalJournalRejecting = false;
            }
        }
        else if (status.journalId == quorum.local().journalId)
        {
            reject(slot, ReplicaErrorMessages.DUPLICATE_JOURNAL_ID, null);
        }
        else if (!checkEmptyStandby(status.position, nowNs))
        {
            divergedEntries = "";
            quorum.standby().onStatus(status);
            if (replicas.hasRemoteReplica() && !market.isBetweenTerms() && status.journalId != newestStandbyJournalId())
            {
                market.termStateMachine.restartTerm(nowNs, "the standby returned with a different journal");
            }
        }
    }

    /**
     * Replaces the owner's history with the one that the local journal reports. If that is a prefix, the missing tail was never
     * committed. Otherwise another owner has written to the market unnoticed, and the outcome of every pending append is unknown.
     */
    void replaceHistory(final MarketHistory reportedHistory, final long nowNs)
    {
        final MarketLog log = market.log();
        final OutcomeSender answers = market.clients.outcomes;
        final long last = reportedHistory.lastPosition();
        final boolean isPrefix = CommonPoint.position(reportedHistory.chain(), last, log.chain(), log.lastPosition()) == last;
        if (isPrefix)
        {
            answers.truncateAfter(last, nowNs);
        }
        else
        {
            answers.abandonAll(nowNs);
        }

        log.replace(reportedHistory);
        if (!isPrefix)
        {
            answers.restart();
        }
    }

    /**
     * Handles a standby that reports an empty log although the market has a history. The standby has lost its disk, so the other
     * nodes are asked for newer epochs before the term starts.
     *
     * @return whether the term was restarted, with an epoch above any that the lost disk may have seen.
     */
    private boolean checkEmptyStandby(final long position, final long nowNs)
    {
        if (position > 0 || !market.isBetweenTerms() || market.log().chain().isEmpty())
        {
            return false;
        }

        market.rules.onEmptyStandby();
        final boolean isFirst = market.epochs.skipAhead();
        if (isFirst)
        {
            market.termStateMachine.restartTerm(nowNs, "the standby's journal is empty, and has no record of earlier epochs");
        }

        return isFirst;
    }

    private void onSessionRejected(final ReplicaSlot slot, final ReplicaStatus status, final long nowNs)
    {
        final StateReason reason = status.reason;
        if (slot == quorum.local() && (StateReason.OWNED == reason || StateReason.NOT_ELIGIBLE == reason))
        {
            market.termStateMachine.stepDown(market.lastKnownOwnerNodeId(), ReplicaErrorMessages.notOwner(reason));

            return;
        }

        final long successor = slot == quorum.local() || StateReason.DIVERGED == reason ? Epoch.NONE :
            CommonPoint.successor(market.log().chain(), status.chain);
        if (Epoch.NONE != successor && Epoch.nodeId(successor) != quorum.local().nodeId)
        {
            market.rules.onEpochReported(successor);
            market.termStateMachine.stepDown(Epoch.nodeId(successor), ReplicaErrorMessages.newerOwner(
                nodes.describe(slot.nodeId), nodes.describe(Epoch.nodeId(successor)), successor, market.log().chain().isEmpty()));
        }
        else if (StateReason.FENCED == reason && status.fenceEpoch >= slot.epoch &&
            (slot == quorum.local() || replicas.hasRemoteReplica()))
        {
            onFenced(slot, status.fenceEpoch, nowNs);
        }
        else
        {
            if (StateReason.OWNED == reason)
            {
                market.rules.onStandbyOwnedElsewhere();
            }

            reject(
                slot,
                StateReason.DIVERGED == reason ?
                    ReplicaErrorMessages.diverged(divergedEntries, market.name(), nodes.name(node.id()),
                    nodes.name(slot.nodeId)) :
                    ReplicaErrorMessages.notFollowing(status, replicas.entryLengthMax()),
                null);
        }
    }

    /**
     * Handles a fence that an unsuccessful attempt has left, by another node or by this one. Restarts the term with a higher
     * epoch.
     */
    private void onFenced(final ReplicaSlot slot, final long fenceEpoch, final long nowNs)
    {
        final boolean isLocal = slot == quorum.local() || market.epochs.isOwn(fenceEpoch);
        if (!isLocal)
        {
            reject(slot, ReplicaErrorMessages.FENCED, null);
        }

        market.termStateMachine.restartTerm(nowNs + (isLocal ? 0 : node.config().retryIntervalNs()),
            nodes.describe(slot.nodeId) + " has already accepted epoch " + Epoch.toString(fenceEpoch));
    }

    /** Ends the session with a replica that cannot follow this owner, reports the reason once, and schedules a retry. */
    void reject(final ReplicaSlot slot, final String reason, final RuntimeException cause)
    {
        market.isLocalJournalRejecting |= slot == quorum.local();
        retryLater(slot, reason, (text) -> market.report(text, cause));
    }

    /** Ends the standby's session for a reason that normally passes. The market shows it as its problem until then. */
    void postponeCatchUp(final ReplicaSlot slot, final String reason)
    {
        retryLater(slot, reason, (text) -> market.reportCondition(text, true));
    }

    private void retryLater(final ReplicaSlot slot, final String reason, final Consumer<String> reporter)
    {
        final String replicaName = slot == quorum.local() ? "local journal" : "standby " + quorum.standby().link().standbyName;
        final String text = replicaName + ": " + reason;
        if (!text.equals(market.problem()))
        {
            market.problem(text);
            reporter.accept(text);
        }

        endSession(slot, slot.retryTimeNs(node.nanoTime(), node.config().retryIntervalNs()));
    }

    private void endSession(final ReplicaSlot slot, final long retryTimeNs)
    {
        if (slot == quorum.local())
        {
            market.termStateMachine.restartTerm(retryTimeNs, market.problem());

            return;
        }

        quorum.standby().endSession(retryTimeNs);
        market.termStateMachine.repair();
    }

    /** Handles a standby whose node is unresponsive or has restarted. */
    void onStandbyLost(final long nowNs, final String reason)
    {
        quorum.standby().slot().isForeign = false;
        if (replicas.hasRemoteReplica())
        {
            market.problem(reason);
        }

        endSession(quorum.standby().slot(), nowNs);
    }

    private long newestStandbyJournalId()
    {
        final EpochChain chain = market.log().chain();

        return chain.isEmpty() ? 0 : chain.standbyJournalId(chain.size() - 1);
    }
}
