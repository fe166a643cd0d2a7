package io.belay.replication.replica;

import io.belay.journal.CommonPoint;
import io.belay.journal.EntryOrder;
import io.belay.journal.HeapLayout;
import io.belay.journal.MarketHistory;
import io.belay.journal.SnapshotHead;
import io.belay.journal.internal.access.BackgroundSync;
import io.belay.replication.FrameSink;
import io.belay.replication.MarketDefinition;
import io.belay.replication.internal.fencing.HistoryFence;
import io.belay.replication.internal.follower.FollowerSubscription;
import io.belay.replication.internal.follower.FollowerTiming;
import io.belay.replication.log.ReplicationException;
import io.belay.replication.log.SharedMarketStates;
import io.belay.sbe.wal.Claim;
import io.belay.sbe.wal.ResponseCode;
import io.belay.sbe.wal.StateReason;
import io.belay.wire.Crc32c;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.Epoch;
import io.belay.wire.FrameBatch;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.collections.Int2IntCounterMap;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.NanoClock;

import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/**
 * The replica side of the replication protocol, with one session per market. The same code runs on the owner's node and on the
 * standby's.
 * <p>
 * This class is deterministic: its inputs are messages and the end of each poll, and its outputs go to a {@link FrameSink} and a
 * {@link ReplicaOutput}. An entry is acknowledged only after it has been appended and fsynced. Not thread-safe.
 */
public final class ReplicaCore
{
    private static final MarketHistory EMPTY_HISTORY = new MarketHistory(0);

    private final int nodeId;
    private final FrameSink sink;
    private final SharedMarketStates sharedStates;
    private final ReplicaOutput output;
    private final ErrorHandler errorHandler;
    private final Long2ObjectHashMap<ReplicaMarket> markets = new Long2ObjectHashMap<>();
    private final OwnerValidator ownerValidator;
    private final PendingReplicaResponses pendingResponses;
    private final UnsyncedMarkets unsynced;
    private final Int2IntCounterMap heartbeatCounts = new Int2IntCounterMap(0);
    private final ReplicaJournalWriter writer;
    private final ReplicaRebase rebase;
    private final TailSender tailSender;
    private final Crc32c crc = new Crc32c();
    private final FrameBatch batch = new FrameBatch();
    private final HeapLayout layout = new HeapLayout();
    private long malformedMessageCount;

    public ReplicaCore(
        final int nodeId,
        final FrameSink sink,
        final SharedMarketStates sharedStates,
        final ReplicaOutput output,
        final ErrorHandler errorHandler)
    {
        this.nodeId = nodeId;
        this.sink = sink;
        this.sharedStates = sharedStates;
        this.output = output;
        this.errorHandler = errorHandler;
        ownerValidator = new OwnerValidator(nodeId, sink);
        pendingResponses = new PendingReplicaResponses(sink, output);
        final BiConsumer<ReplicaMarket, RuntimeException> onFailed =
            (market, cause) -> breakSession(market, ResponseCode.SERVER_INTERNAL, cause);
        writer = new ReplicaJournalWriter(sink, errorHandler, onFailed);
        unsynced = new UnsyncedMarkets(writer, pendingResponses);
        rebase = new ReplicaRebase(nodeId, sink, writer, errorHandler);
        tailSender = new TailSender(sink, output, onFailed);
    }

    /** Lets the fsyncs of a backlog run in the background. They must cover the journal behind the sink. */
    public void enableBackgroundSync(final BackgroundSync background)
    {
        unsynced.enable(background);
    }

    /** Returns the number of fsyncs that were started in the background. */
    public long backgroundSyncCount()
    {
        return unsynced.backgroundCount();
    }

    public void close()
    {
        unsynced.drain(); // Entries that were acknowledged early must be fsynced unless the process crashes.
        tailSender.close();
    }

    /** Registers a market that this node stores, and the node that is initially expected to own it. */
    public ReplicaMarket add(final long marketId, final String name, final int ownerNodeId)
    {
        final ReplicaMarket market = new ReplicaMarket(
            marketId, name, sink.history(marketId), sharedStates.get(marketId), ownerNodeId);
        markets.put(marketId, market);
        layout.add(market.hotObjects);
        market.sharedStateWriter.follow(ownerNodeId, market.fenceEpoch);
        market.publishEpochChain();

        return market;
    }

    /** Drops a deleted market. Nothing publishes its watermarks afterwards, so their memory can be reused. */
    public void remove(final long marketId)
    {
        final ReplicaMarket market = markets.remove(marketId);
        layout.remove(market.hotObjects);
        if (market.dirty || market.isSubmitted)
        {
            unsynced.drain();
        }

        if (ReplicaState.IDLE != market.state())
        {
            market.transitionTo(ReplicaState.IDLE);
        }
        market.isAckPending = false;
        market.pendingStatusReason = StateReason.NULL_VAL;
    }

    /**
     * Makes a registered market keep the promises behind read leases.
     *
     * @param isGranting whether to make new promises, or only to keep one that an earlier process may have made.
     */
    public void keepLeasePromises(
        final long marketId, final NanoClock clock, final boolean isGranting, final long replicaTimeoutNs)
    {
        final ReplicaMarket market = markets.get(marketId);
        market.promise = new LeasePromise(market, nodeId, clock, isGranting, replicaTimeoutNs);
    }

    /**
     * Lets this node follow a registered market whenever it is not a replica.
     *
     * @param hasRoom           whether the journal has space for more entries.
     * @param firstSubscription a random number, so that a response to an earlier process is recognised.
     */
    public FollowerSubscription enableFollowing(
        final long marketId, final FollowerTiming timing, final BooleanSupplier hasRoom, final long firstSubscription)
    {
        final ReplicaMarket market = markets.get(marketId);
        final FollowerLog log = new FollowerLog(market, sink, writer, unsynced, errorHandler);
        market.follower = new FollowerMarket(nodeId, market, log, timing, hasRoom, firstSubscription, errorHandler);

        return market.follower;
    }

    /** Makes a follower a spare. Its journal keeps what it has. */
    public void disableFollowing(final long marketId)
    {
        final ReplicaMarket market = markets.get(marketId);
        market.follower.onSessionOpened();
        market.follower = null;
    }

    public long malformedMessageCount()
    {
        return malformedMessageCount;
    }

    public void onMarketOpen(final MarketOpenRequest marketOpenRequest)
    {
        final long session = marketOpenRequest.session();
        final ReplicaMarket market = markets.get(marketOpenRequest.marketId());
        if (null == market)
        {
            output.reject(
                response(marketOpenRequest, ResponseCode.UNKNOWN_MARKET, StateReason.ANSWER), 0, sink.entryLengthMax(),
                EMPTY_HISTORY);

            return;
        }

        if (session == market.session && marketOpenRequest.source() == market.source && ReplicaState.BROKEN != market.state())
        {
            // The first response may have been lost.
            pendingResponses.queueStatus(market, StateReason.ANSWER, ResponseCode.OK, session);

            return;
        }

        final boolean isLocal = nodeId == marketOpenRequest.ownerNodeId();
        if (!isLocal &&
            CommonPoint.isOtherCluster(CommonPoint.origin(market.history.chain()), marketOpenRequest.originJournalId()))
        {
            market.sharedStateWriter.setForeignNodeId(marketOpenRequest.ownerNodeId());
            pendingResponses.reject(market, response(marketOpenRequest, ResponseCode.NOT_STANDBY, StateReason.FOREIGN));

            return;
        }

        if (sink.isFailed())
        {
            pendingResponses.reject(market, response(marketOpenRequest, ResponseCode.SERVER_INTERNAL, StateReason.ANSWER));

            return;
        }

        final StateReason rejection = marketOpenRequest.entryLengthMax() > sink.entryLengthMax() ?
            StateReason.ENTRY_LENGTH : ownerValidator.rejectionReason(market, marketOpenRequest);
        if (null != rejection)
        {
            pendingResponses.reject(market, response(marketOpenRequest, ResponseCode.NOT_STANDBY, rejection));
        }
        else if (null == market.promise || market.promise.admits(marketOpenRequest))
        {
            // An owner that is not admitted gets no response and repeats its request; a rejection would make it step down.
            market.reportFrom(isLocal ? 0 : CommonPoint.firstIndexToSend(market.history.chain(), marketOpenRequest.chain()));
            market.isLossAccepted = Claim.FORCED == marketOpenRequest.claim() && !isLocal;
            follow(market, marketOpenRequest);
        }
    }

    private static ReplicaResponse response(final MarketOpenRequest marketOpenRequest, final ResponseCode code,
        final StateReason reason)
    {
        return new ReplicaResponse(marketOpenRequest.ownerNodeId(), marketOpenRequest.marketId(), marketOpenRequest.epoch(),
            marketOpenRequest.session(), code, reason);
    }

    private void follow(final ReplicaMarket market, final MarketOpenRequest marketOpenRequest)
    {
        if (null != market.follower)
        {
            market.follower.onSessionOpened();
        }

        market.raiseFence(marketOpenRequest.epoch(), marketOpenRequest.ownerInstance());
        market.source = marketOpenRequest.source();
        market.session = marketOpenRequest.session();
        market.sessionEpoch = marketOpenRequest.epoch();
        market.ownerNodeId = marketOpenRequest.ownerNodeId();
        market.resetOwnerCommittedTxid();
        market.isAckPending = false;
        market.isEarlyAckWanted = false;
        market.transitionTo(ReplicaState.OPENED);
        market.sharedStateWriter.follow(marketOpenRequest.ownerNodeId(), marketOpenRequest.epoch());
        market.sharedStateWriter.setIdle(false);
        market.sharedStateWriter.onHeartbeat();
        market.sharedStateWriter.setSuccessor(Epoch.NONE);
        market.sharedStateWriter.setForeignNodeId(MarketDefinition.NOBODY);
        market.sharedStateWriter.triggerSnapshotRequest(market.history);
        if (nodeId == marketOpenRequest.ownerNodeId())
        {
            market.sharedStateWriter.publishHistory(marketOpenRequest.session(), market.history.copy());
        }

        pendingResponses.queueStatus(market, StateReason.ANSWER, ResponseCode.OK, marketOpenRequest.session());
    }

    public void onMatch(
        final long source,
        final long session,
        final long marketId,
        final long commonPosition,
        final long commonTxid)
    {
        final ReplicaMarket market = markets.get(marketId);
        if (null == market || source != market.source || session != market.session ||
            ReplicaState.OPENED != market.state())
        {
            return;
        }

        final MarketHistory history = market.history;
        if (commonPosition > history.lastPosition())
        {
            breakSession(market, ResponseCode.SERVER_INTERNAL, new IllegalStateException(
                "market " + market.name + ": the owner reports a common position of " + commonPosition + ", but the local " +
                    "journal ends at position " + history.lastPosition()));
        }
        else if (commonPosition == history.lastPosition())
        {
            onMatched(market);
        }
        else if (history.chain().isTrimmedAt(commonPosition))
        {
            onDiverged(market); // The epoch that the log would continue in is no longer known.
        }
        else if (!market.maySupersedeAfter(commonPosition, commonTxid) && !acceptLoss(market, commonTxid))
        {
            onDiverged(market);
        }
        else if (writer.supersede(market, commonPosition, commonTxid))
        {
            onMatched(market);
        }
    }

    /**
     * Permits superseding entries that may have been acknowledged, and reports the loss. Returns false, and does neither, unless
     * an operator has accepted the loss.
     */
    private boolean acceptLoss(final ReplicaMarket market, final long commonTxid)
    {
        market.isLossAccepted |= null != market.follower && market.follower.acceptsLossAsStandby(commonTxid);
        if (market.isLossAccepted)
        {
            errorHandler.onError(new ReplicationException("market " + market.name + ": txids " + (commonTxid + 1) +
                " to " + market.history.lastTxid() + ", up to position " + market.history.lastPosition() +
                ", are discarded because an operator has accepted the loss; the journal keeps them, marked as superseded", null));
            market.truncateCommittedTo(commonTxid);
        }

        return market.isLossAccepted;
    }

    /**
     * Rebases a market on a snapshot head; see {@link ReplicaRebase}. The session then ends, so that the owner opens a new one
     * and sends the entries that follow.
     */
    public void onBase(final SnapshotHead head)
    {
        final ReplicaMarket market = markets.get(head.numbers().marketId());
        if (null != market && rebase.apply(market, head)) // The market may have been deleted.
        {
            restartCatchUp(market);
        }
    }

    private void restartCatchUp(final ReplicaMarket market)
    {
        unsynced.add(market);
        if (market.state().canTransitionTo(ReplicaState.BROKEN))
        {
            market.transitionTo(ReplicaState.BROKEN);
        }

        if (null != market.follower)
        {
            market.follower.resubscribe();
        }

        market.sharedStateWriter.triggerSnapshotRequest(market.history);
        pendingResponses.queueStatus(market, StateReason.GAP, ResponseCode.OK, market.session);
    }

    private void onDiverged(final ReplicaMarket market)
    {
        market.transitionTo(ReplicaState.BROKEN);
        pendingResponses.queueStatus(market, StateReason.DIVERGED, ResponseCode.NOT_STANDBY, market.session);
    }

    /**
     * Handles a request from an owner whose own journal lacks a tail that this replica has. The tail is sent only if this journal
     * has every entry known to be acknowledged, or if the tail has no frames. The owner checks separately that the newest epoch
     * names one of the two journals.
     */
    public void onTailRequest(final long source, final long session, final long marketId, final long fromPosition)
    {
        final ReplicaMarket market = markets.get(marketId);
        if (null == market || source != market.source || session != market.session)
        {
            return;
        }

        if (ReplicaState.BROKEN == market.state())
        {
            pendingResponses.queueAck(market, ResponseCode.SERVER_INTERNAL); // The owner has missed the earlier error.
        }
        else if (ReplicaState.OPENED != market.state())
        {
            return;
        }
        else if (market.history.chain().isAllKnownHeldBy(sink.journalId()) || market.isWithoutFramesFrom(fromPosition))
        {
            tailSender.begin(market, fromPosition);
        }
        else
        {
            onDiverged(market);
        }
    }

    private void onMatched(final ReplicaMarket market)
    {
        market.transitionTo(ReplicaState.MATCHED);
        if (null != market.follower)
        {
            market.follower.onLogMatched();
        }

        if (nodeId != market.ownerNodeId)
        {
            // On the owner's node, the owner agent tracks what the standby lacks.
            market.sharedStateWriter.onRemoteOwnerMatched();
        }

        unsynced.add(market);
    }

    /** Handles an entry or a batch of frames whose structure has been validated. */
    public void onEntry(final long source, final DirectBuffer buffer, final int offset, final int length)
    {
        final ReplicaMarket market = markets.get(Entry.marketId(buffer, offset));
        if (null == market || source != market.source || ReplicaState.MATCHED != market.state())
        {
            return;
        }

        final long expected = market.history.lastPosition() + 1;
        final long position = Entry.position(buffer, offset);
        final int count = isBatch(buffer, offset) ? FrameBatch.count(buffer, offset) : 1;
        if (position <= expected - count)
        {
            return; // Duplicates skip the checksum: the owner's journal also receives everything that is resent to a standby.
        }

        if (!crc.matches(buffer, offset, length))
        {
            onMalformedMessage(source, market.marketId, Defect.WRONG_CRC.name());

            return;
        }

        if (position == expected)
        {
            append(market, buffer, offset, length);
        }
        else if (position < expected)
        {
            // The first frames of the batch are duplicates.
            batch.wrap(buffer, offset);
            while (batch.next())
            {
                onEntry(source, batch.frame(), 0, batch.frameLength());
            }
        }
        else
        {
            market.transitionTo(ReplicaState.BROKEN);
            pendingResponses.queueStatus(market, StateReason.GAP, ResponseCode.OK, market.session);
        }
    }

    private static boolean isBatch(final DirectBuffer buffer, final int offset)
    {
        return FrameBatch.TEMPLATE_ID == Entry.templateId(buffer, offset);
    }

    private void append(final ReplicaMarket market, final DirectBuffer buffer, final int offset, final int length)
    {
        final MarketHistory history = market.history;
        if (!EntryOrder.continues(history, market.sessionEpoch, buffer, offset))
        {
            breakSession(market, ResponseCode.SERVER_INTERNAL, new IllegalStateException(
                "market " + market.name + EntryOrder.describeViolation(history, buffer, offset)));
        }
        else if (isBatch(buffer, offset) ?
            writer.append(market, batch.wrap(buffer, offset)) : writer.append(market, buffer, offset, length))
        {
            unsynced.add(market);
            pendingResponses.queueEarlyAck(market);
        }
    }

    /**
     * Handles a malformed message, which has a wrong checksum, length or structure. If the message belongs to a market's current
     * session, that session ends with {@code BAD_FRAME}.
     */
    void onMalformedMessage(final long source, final long marketId, final String defect)
    {
        malformedMessageCount++;
        final ReplicaMarket market = markets.get(marketId);
        if (null != market && source == market.source && market.state().canTransitionTo(ReplicaState.BROKEN))
        {
            breakSession(market, ResponseCode.BAD_FRAME, new IllegalArgumentException(
                "market " + market.name + ": bad frame after position " + market.history.lastPosition() + ": " +
                defect));
        }
        else
        {
            errorHandler.onError(
                new IllegalArgumentException("an owner sent a message that cannot be read: " + defect));
        }
    }

    /** Ends a market's session after a message handler has thrown an exception. The node keeps running. */
    void onHandlerFailed(final long source, final long marketId)
    {
        final ReplicaMarket market = markets.get(marketId);
        if (null != market && source == market.source && market.state().canTransitionTo(ReplicaState.BROKEN))
        {
            market.transitionTo(ReplicaState.BROKEN);
            pendingResponses.queueAck(market, ResponseCode.SERVER_INTERNAL);
        }
    }

    /** Rejects a session whose open request caused an exception. The owner retries later. */
    void onOpenFailed(final long session, final long marketId, final long epoch, final int ownerNodeId)
    {
        final ReplicaMarket market = markets.get(marketId);
        if (null != market)
        {
            pendingResponses.reject(market, new ReplicaResponse(
                ownerNodeId, marketId, epoch, session, ResponseCode.SERVER_INTERNAL, StateReason.ANSWER));
        }
    }

    /** Returns the number of heartbeats received from another node, whether or not it owns a market. */
    public int heartbeatCount(final int otherNodeId)
    {
        return heartbeatCounts.get(otherNodeId);
    }

    void onHeartbeat(final long ownerInstance, final int ownerNodeId, final boolean withFeatures)
    {
        heartbeatCounts.incrementAndGet(ownerNodeId);
        output.heartbeat(ownerNodeId, sink.journalId(), ownerInstance, withFeatures);
    }

    void onReadLeaseRequest(
        final long source, final long marketId, final long epoch, final long sendTimeNs, final long sendTimeMs)
    {
        final ReplicaMarket market = markets.get(marketId);
        if (null != market && null != market.promise && market.promise.grant(source, epoch))
        {
            output.readLeaseGrant(market, sink.journalId(), sendTimeNs, sendTimeMs);
        }
    }

    void onBatchedAcksSupported(final long ownerInstance, final int ownerNodeId)
    {
        output.enableAckBatching(ownerNodeId, ownerInstance);
    }

    /** Records whether a market's owner wants early acknowledgements, which are sent before the fsync. */
    void onEarlyAcksWanted(final long source, final long marketId, final boolean isWanted)
    {
        final ReplicaMarket market = markets.get(marketId);
        if (null != market && source == market.source)
        {
            market.isEarlyAckWanted = isWanted;
        }
    }

    /**
     * Handles one market of an owner's heartbeat. The owner has sent all entries of the session up to {@code promisedPosition}
     * before this heartbeat. That position is 0 if the owner makes no such guarantee, as during catch-up.
     */
    public void onHeartbeatMarket(
        final long source,
        final int ownerNodeId,
        final long marketId,
        final long session,
        final long promisedPosition,
        final long committedTxid)
    {
        final ReplicaMarket market = markets.get(marketId);
        if (null == market)
        {
            return;
        }

        if (ownerNodeId != market.ownerNodeId)
        {
            // An owner that resumes after a pause then reopens its session, and learns of the current owner.
            pendingResponses.reject(market, new ReplicaResponse(
                ownerNodeId, marketId, market.fenceEpoch, session, ResponseCode.NOT_STANDBY, StateReason.NO_SESSION));

            return;
        }

        if (session == market.session && source == market.source && ReplicaState.IDLE != market.state())
        {
            market.sharedStateWriter.onHeartbeat();
            market.onHeartbeat(committedTxid, promisedPosition);
            checkForGap(market, promisedPosition);
        }
        else
        {
            pendingResponses.queueStatus(market, StateReason.NO_SESSION, ResponseCode.OK, session);
        }
    }

    /**
     * Detects the loss of the last entries, which no later entry reveals as a gap. Also repeats the ack or the gap report, in
     * case it was lost.
     */
    private void checkForGap(final ReplicaMarket market, final long promisedPosition)
    {
        if (ReplicaState.MATCHED == market.state() && promisedPosition <= market.history.lastPosition())
        {
            unsynced.add(market);
        }
        else if (promisedPosition > 0)
        {
            if (ReplicaState.BROKEN != market.state())
            {
                market.transitionTo(ReplicaState.BROKEN);
            }

            pendingResponses.queueStatus(market, StateReason.GAP, ResponseCode.OK, market.session);
        }
    }

    public void onSourceLost(final long source)
    {
        for (final ReplicaMarket market : markets.values())
        {
            if (market.source == source && ReplicaState.IDLE != market.state())
            {
                endSession(market);
            }
        }
    }

    /** Leaves the owners whose history a forced promotion has replaced, so that nothing more is acknowledged for them. */
    public void onFencesChanged()
    {
        for (final ReplicaMarket market : markets.values())
        {
            final HistoryFence fence = market.sharedState.activeFence();
            if (null != fence && market.sharedState.isFenced(nodeId) && market.sessionEpoch < fence.epoch())
            {
                if (ReplicaState.IDLE != market.state())
                {
                    endSession(market);
                }

                if (null != market.follower)
                {
                    market.follower.resubscribe();
                }

                market.ownerNodeId = Epoch.nodeId(fence.epoch());
                market.sharedStateWriter.follow(market.ownerNodeId, market.fenceEpoch);
            }
        }
    }

    private void endSession(final ReplicaMarket market)
    {
        market.resetOwnerCommittedTxid();
        market.transitionTo(ReplicaState.IDLE);
        market.sharedStateWriter.setIdle(true);
        market.source = 0;
        pendingResponses.queueStatus(market, StateReason.NO_SESSION, ResponseCode.OK, market.session);
    }

    /**
     * Sends early acknowledgements for the entries of this poll to the owners that want them, and returns the number of markets.
     * The caller must call {@link #endOfPoll} next.
     */
    public int sendEarlyAcks()
    {
        return pendingResponses.flushEarlyAcks();
    }

    /**
     * Fsyncs the entries of this poll, once for all markets and owners, and queues an ack for each affected market. Returns the
     * number of those markets. Under a backlog, this only starts the fsync, and a later call queues the acks.
     */
    public int endOfPoll()
    {
        return unsynced.sync();
    }

    /** Sends pending tails, acks and status messages, as far as the streams accept them. */
    public int flush()
    {
        return tailSender.work() + pendingResponses.flush();
    }

    private void breakSession(final ReplicaMarket market, final ResponseCode code, final RuntimeException cause)
    {
        errorHandler.onError(cause);
        if (market.state().canTransitionTo(ReplicaState.BROKEN)) // A rebase can also fail while there is no session.
        {
            market.transitionTo(ReplicaState.BROKEN);
        }

        pendingResponses.queueAck(market, code);
    }

    int nodeId()
    {
        return nodeId;
    }
}
