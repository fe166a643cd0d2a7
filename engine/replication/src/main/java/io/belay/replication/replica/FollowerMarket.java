package io.belay.replication.replica;

import io.belay.journal.CommonPoint;
import io.belay.journal.MarketHistory;
import io.belay.journal.SnapshotHead;
import io.belay.replication.internal.fencing.HistoryFence;
import io.belay.replication.internal.follower.FollowerProgress;
import io.belay.replication.internal.follower.FollowerSubscription;
import io.belay.replication.internal.follower.FollowerTiming;
import io.belay.replication.log.Notice;
import io.belay.replication.log.ReplicationException;
import io.belay.replication.log.SharedMarketStates;
import io.belay.sbe.repair.FollowerResponseCode;
import io.belay.sbe.repair.FollowerResponseDecoder;
import io.belay.sbe.repair.FollowerState;
import io.belay.sbe.repair.FollowerStatusEncoder;
import io.belay.wire.Epoch;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;

import java.util.function.BooleanSupplier;

/**
 * Decides when this node follows a market, and whom. See engine/docs/design/followers.md.
 * <p>
 * Invariant: the journal has one source. Following ends any replication session, and a session that is opened ends the
 * subscription, whose entries may still be in flight. The fence and the promise behind a read lease are kept in both directions.
 */
final class FollowerMarket implements FollowerSubscription
{
    private static final long NO_SOURCE = 0;
    private static final long ANY_EPOCH = Long.MAX_VALUE;

    private final int nodeId;
    private final ReplicaMarket market;
    private final SharedMarketStates.SharedState sharedState;
    private final FollowerProgress progress;
    private final FollowerLog log;
    private final FollowerTiming timing;
    private final BooleanSupplier hasRoom;
    private final ErrorHandler errorHandler;
    /** Changes whenever the owner must compare the logs again. Responses to earlier subscriptions are ignored. */
    private long subscription;
    private long source = NO_SOURCE;
    private long commonPosition = -1;
    private long epochMax = ANY_EPOCH;
    /** The owner's epoch when the log was found to have diverged. */
    private long divergedEpoch;
    private long retryNs;
    /** The time of the source's last response, or of the last entries that delayed the next one. */
    private long sourceSeenNs;
    private long heartbeatCount;
    private long heartbeatNs;
    private String reportedProblem = "";

    FollowerMarket(
        final int nodeId,
        final ReplicaMarket market,
        final FollowerLog log,
        final FollowerTiming timing,
        final BooleanSupplier hasRoom,
        final long firstSubscription,
        final ErrorHandler errorHandler)
    {
        this.nodeId = nodeId;
        this.market = market;
        this.log = log;
        this.timing = timing;
        this.hasRoom = hasRoom;
        this.errorHandler = errorHandler;
        sharedState = market.sharedState;
        progress = sharedState.followerProgress();
        subscription = firstSubscription;
    }

    void onSessionOpened()
    {
        progress.onSessionOpened();
        resubscribe();
    }

    /**
     * Records that the log has diverged from that of an owner who wants this node as its standby, and returns whether an operator
     * has accepted the loss here. Such a node cannot follow, because the owner keeps opening sessions.
     */
    boolean acceptsLossAsStandby(final long commonTxid)
    {
        progress.onDiverged(log.describeEntriesAfter(commonTxid));
        progress.setDivergedAsStandby(true);

        return progress.isLossAccepted();
    }

    void onLogMatched()
    {
        progress.setDivergedAsStandby(false);
    }

    /** Makes the owner compare the logs again. No entry is stored until it has responded. */
    void resubscribe()
    {
        subscription++;
        source = NO_SOURCE;
        commonPosition = -1;
        epochMax = ANY_EPOCH;
        progress.onState(FollowerState.WAITING, "");
    }

    @Override
    public void encodeStatus(final FollowerStatusEncoder.MarketsEncoder status, final long nowNs)
    {
        checkRejectedSnapshot();
        runTimers(nowNs);
        status.marketId(market.marketId)
            .subscription(subscription)
            .durablePosition(sharedState.durablePosition())
            .durableTxid(sharedState.durableTxid());
        log.encodeEpoch(status, epochMax);
        status.state(progress.state());
    }

    /** Where the owner has deleted the entries that differ, only a snapshot's epoch chain shows the conflict. */
    private void checkRejectedSnapshot()
    {
        final SnapshotHead head = progress.takeDivergedSnapshot();
        if (null != head && FollowerState.AWAITING_SNAPSHOT == progress.state() && sharedState.isDiverged(head))
        {
            final MarketHistory history = market.history;
            final long position = head.numbers().position();
            final long common = CommonPoint.position(history.chain(), history.lastPosition(), head.chain(), position);
            final long commonTxid =
                CommonPoint.firstTxidAfter(history.chain(), history.lastTxid(), head.chain(), head.numbers().txid()) - 1;
            if (common < history.lastPosition())
            {
                supersedeAfter(common, commonTxid);
            }
        }
    }

    /** Returns whether a snapshot may replace the entries after a common point. They may have preceded a forced promotion. */
    boolean prepareRebase(final long common, final long commonTxid)
    {
        return !progress.isFollower() || common == market.history.lastPosition() || !market.precedesForcedPromotion() ||
            supersedeAfter(common, commonTxid);
    }

    private boolean supersedeAfter(final long common, final long commonTxid)
    {
        final FollowerLog.Result result = log.supersedeAfter(common, commonTxid);
        if (FollowerLog.Result.DIVERGED == result)
        {
            onDiverged();
        }
        else
        {
            resubscribe();
        }

        return FollowerLog.Result.STORED == result;
    }

    private void runTimers(final long nowNs)
    {
        if (heartbeatCount != sharedState.heartbeatCount())
        {
            heartbeatCount = sharedState.heartbeatCount();
            heartbeatNs = nowNs;
        }

        final FollowerProgress.LogEnd end = progress.takeTruncation();
        if (null != end && ReplicaState.IDLE == market.state()) // The subscription outlasts the owner's link for a while.
        {
            log.truncate(end.position(), end.txid());
            resubscribe();
        }

        if (NO_SOURCE != source && nowNs - progress.responseNs() > timing.timeoutNs())
        {
            progress.onResponseOutdated();
        }

        final FollowerState state = progress.state();
        if (log.hasFailed() || !hasRoom.getAsBoolean())
        {
            fail(nowNs);
        }
        else if (FollowerState.DIVERGED == state && progress.isLossAccepted())
        {
            resubscribe();
        }
        else if (FollowerState.FAILED == state ? nowNs - retryNs >= 0 :
            NO_SOURCE != source && FollowerState.DIVERGED != state && nowNs - sourceSeenNs > timing.timeoutNs())
        {
            market.sharedStateWriter.setIdle(ReplicaState.IDLE == market.state());
            resubscribe();
        }
    }

    private void fail(final long nowNs)
    {
        retryNs = nowNs + timing.retryIntervalNs();
        progress.onState(FollowerState.FAILED, "the local journal cannot store entries; check this node's disk and errors");
    }

    @Override
    public void onResponse(
        final long fromSource, final int ownerNodeId, final FollowerResponseDecoder.MarketsDecoder response, final long nowNs)
    {
        if (response.subscription() != subscription)
        {
            return;
        }

        if (FollowerResponseCode.FOREIGN == response.code())
        {
            progress.onForeignOwner();
            onForeignOwner(ownerNodeId);
        }
        else if (mayFollow(ownerNodeId, response.epoch(), nowNs))
        {
            follow(ownerNodeId, response.epoch());
            progress.onResponse(response.committedPosition(), nowNs);
            sourceSeenNs = nowNs;
            if (FollowerState.DIVERGED == progress.state() ? divergedEpoch != response.epoch() :
                NO_SOURCE != source && fromSource != source)
            {
                resubscribe(); // The status that this owner has compared may predate what another one has sent.
            }
            else if (FollowerState.DIVERGED != progress.state() && FollowerState.FAILED != progress.state())
            {
                source = fromSource;
                apply(response, nowNs);
            }
        }
    }

    /** A new subscription would discard the entries that are in flight, and its response would wait behind them as well. */
    @Override
    public void onResponsesDelayed(final long fromSource, final long nowNs)
    {
        sourceSeenNs = fromSource == source ? nowNs : sourceSeenNs;
    }

    private void onForeignOwner(final int ownerNodeId)
    {
        if (NO_SOURCE == source && ReplicaState.IDLE == market.state())
        {
            market.sharedStateWriter.setForeignNodeId(ownerNodeId);
            progress.onState(FollowerState.FOREIGN, "the local journal belongs to another cluster than the owner's; check the " +
                "configuration, and empty this node's directory only if its entries are not needed");
        }
    }

    /**
     * A deposed owner may still respond. Its entries are committed too, but it must end neither the session of its successor nor
     * a term of this node. A session that its owner has abandoned is recognised by its silence.
     */
    private boolean mayFollow(final int ownerNodeId, final long epoch, final long nowNs)
    {
        final HistoryFence fence = sharedState.activeFence();
        if (null != fence && epoch < fence.epoch() && sharedState.isFenced(nodeId))
        {
            return false;
        }

        final long established = sharedState.newestEstablished();
        if (epoch < Math.max(established, sharedState.newestReportedEpoch()) || (sharedState.isOwned() && epoch == established))
        {
            return false;
        }

        final boolean isSilent = heartbeatCount == sharedState.heartbeatCount() && nowNs - heartbeatNs > timing.timeoutNs();

        return ReplicaState.IDLE == market.state() || ownerNodeId == market.ownerNodeId || nodeId == market.ownerNodeId ||
            epoch > market.sessionEpoch || isSilent;
    }

    private void follow(final int ownerNodeId, final long epoch)
    {
        final boolean isNew = ReplicaState.IDLE != market.state() || ownerNodeId != market.ownerNodeId || sharedState.isIdle();
        market.beginFollowing(ownerNodeId, epoch);
        if (isNew)
        {
            market.sharedStateWriter.triggerSnapshotRequest(market.history);
        }
    }

    private void apply(final FollowerResponseDecoder.MarketsDecoder response, final long nowNs)
    {
        switch (response.code())
        {
            case STREAMING -> onStreaming(response.commonPosition(), response.sentPosition());
            case EARLIER_EPOCH ->
            {
                resubscribe();
                epochMax = response.earlierEpoch();
            }
            case DELETED -> requestSnapshot(nowNs);
            case UNREADABLE -> enter(FollowerState.WAITING, "the owner cannot read or send the entries after position " +
                market.history.lastPosition() + "; this follower continues once the owner has repaired its journal", false);
            default -> progress.onState(FollowerState.WAITING, "");
        }
    }

    private void onStreaming(final long common, final long sentPosition)
    {
        if (common != commonPosition)
        {
            commonPosition = common;
            log.beginAfter(common);
        }

        if (sentPosition > log.verifiedPosition())
        {
            resubscribe(); // The last entries were lost.
        }
        else if (log.verifiedPosition() >= progress.ownerCommittedPosition() ||
            (progress.problem().isEmpty() && log.verifiedPosition() == market.history.lastPosition()))
        {
            onProgress(); // Otherwise the next entry shows whether the logs agree, and whether the owner can send it.
        }
    }

    private void requestSnapshot(final long nowNs)
    {
        if (FollowerState.AWAITING_SNAPSHOT != progress.state() || nowNs - retryNs >= 0)
        {
            retryNs = nowNs + timing.retryIntervalNs();
            market.sharedStateWriter.triggerSnapshotRequest(market.history);
            enter(FollowerState.AWAITING_SNAPSHOT, "the owner has deleted the entries after txid " + market.history.lastTxid() +
                ". This follower continues automatically if it lacks no frame, the market is a plain stream, or a snapshot " +
                "covers the gap. Otherwise, store a snapshot", true);
        }
    }

    @Override
    public void onEntry(final long fromSource, final DirectBuffer buffer, final int offset, final int length, final long nowNs)
    {
        if (fromSource != source || commonPosition < 0 || FollowerState.FAILED == progress.state())
        {
            return;
        }

        switch (log.onEntry(buffer, offset, length))
        {
            case STORED -> onProgress();
            case GAP -> resubscribe();
            case DIVERGED -> onDiverged();
            case FAILED -> fail(nowNs);
        }
    }

    private void onProgress()
    {
        epochMax = log.verifiedPosition() == market.history.lastPosition() ? ANY_EPOCH : epochMax;
        if (FollowerState.FOLLOWING != progress.state())
        {
            market.sharedStateWriter.setSuccessor(Epoch.NONE);
            onLogMatched();
            progress.onState(FollowerState.FOLLOWING, "");
        }
    }

    private void onDiverged()
    {
        divergedEpoch = sharedState.newestReportedEpoch();
        commonPosition = -1;
        market.sharedStateWriter.setSuccessor(divergedEpoch);
        progress.onDiverged(log.describeDivergedEntries());
        enter(FollowerState.DIVERGED, "this node has " + log.describeDivergedEntries() + ", which the owner's log lacks and " +
            "which may have been acknowledged. They are kept, and the node does not follow. Export them, and then discard them " +
            "with 'belay rejoin --accept-loss'", false);
    }

    private void enter(final FollowerState state, final String problem, final boolean isExpected)
    {
        progress.onState(state, problem);
        if (!problem.equals(reportedProblem))
        {
            reportedProblem = problem;
            final String text = "market " + market.name + ": " + problem;
            errorHandler.onError(isExpected ? new Notice(text) : new ReplicationException(text, null));
        }
    }
}
