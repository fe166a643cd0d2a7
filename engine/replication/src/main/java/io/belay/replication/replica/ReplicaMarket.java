package io.belay.replication.replica;

import io.belay.journal.CommonPoint;
import io.belay.journal.EpochAllocator;
import io.belay.journal.EpochChain;
import io.belay.journal.HeapLayout;
import io.belay.journal.MarketHistory;
import io.belay.journal.SnapshotHead;
import io.belay.replication.MarketDefinition;
import io.belay.replication.log.SharedMarketStates;
import io.belay.sbe.wal.ResponseCode;
import io.belay.sbe.wal.StateReason;
import io.belay.wire.Epoch;

import java.util.function.Consumer;

/**
 * A replica's state for one market: the session with the owner, the fence, the durable position and the pending responses.
 */
public final class ReplicaMarket
{
    public final long marketId;
    final String name;
    final HeapLayout.Source hotObjects = this::listHotObjects;
    public final MarketHistory history;
    public final SharedMarketStates.SharedState sharedState;
    final SharedMarketStates.SharedState.JournalAgentWriter sharedStateWriter;

    private ReplicaState state = ReplicaState.IDLE;
    /**
     * Owners with a lower epoch are rejected. Never decreases while the process runs, and becomes durable with the epoch's first
     * entry.
     */
    public long fenceEpoch;
    long fenceInstance;
    long source;
    public long session;
    public long sessionEpoch = Epoch.NONE;
    public int ownerNodeId;
    /** The first epoch in a status message. An index would become invalid when the chain is trimmed or replaced. */
    private long firstReportedEpoch;
    /** Whether an operator has accepted that this replica discards the entries that the session's owner lacks. */
    boolean isLossAccepted;
    /** The promise behind the owner's read lease, or null if the market never has one. */
    LeasePromise promise;
    /** Null unless the market has followers, and this node is one of its members. */
    FollowerMarket follower;

    public long durableEpoch;
    private long ownerCommittedTxid;
    private long confirmedCommittedTxid;
    /** Whether the owner is streaming live entries to this replica. Assumed until a heartbeat shows otherwise. */
    private boolean isStreaming = true;

    /** Whether the session's owner wants early acknowledgements. */
    boolean isEarlyAckWanted;
    boolean isEarlyAckPending;
    boolean dirty;
    /** Whether the market waits for the background fsync in progress, which covers the position and txid below. */
    boolean isSubmitted;
    private long submittedPosition;
    private long submittedTxid;
    boolean queued;
    boolean isAckPending;
    ResponseCode ackCode = ResponseCode.OK;
    StateReason pendingStatusReason = StateReason.NULL_VAL;
    long statusSession;
    ResponseCode statusCode = ResponseCode.OK;

    public ReplicaMarket(
        final long marketId,
        final String name,
        final MarketHistory history,
        final SharedMarketStates.SharedState sharedState,
        final int ownerNodeId)
    {
        this.marketId = marketId;
        this.name = name;
        this.history = history;
        this.sharedState = sharedState;
        sharedStateWriter = sharedState.new JournalAgentWriter();
        this.ownerNodeId = ownerNodeId;
        fenceEpoch = history.highestEpoch();
        onDurable();
    }

    public ReplicaState state()
    {
        return state;
    }

    void transitionTo(final ReplicaState next)
    {
        if (!state.canTransitionTo(next))
        {
            throw new IllegalStateException("market " + name + ": " + state + " cannot become " + next);
        }

        state = next;
    }

    /** Raises the fence. Lowering it would readmit a deposed owner, and is treated as a bug. */
    void raiseFence(final long epoch, final long ownerInstance)
    {
        if (epoch < fenceEpoch)
        {
            throw new IllegalStateException("market " + name + ": the fence cannot be lowered from epoch " +
                Epoch.toString(fenceEpoch) + " to " + Epoch.toString(epoch));
        }

        fenceEpoch = epoch;
        fenceInstance = ownerInstance;
    }

    /** Makes this node a follower of an owner, and ends any replication session. */
    void beginFollowing(final int newOwnerNodeId, final long establishedEpoch)
    {
        resetOwnerCommittedTxid();
        transitionTo(ReplicaState.IDLE);
        source = 0;
        session = 0;
        isAckPending = false;
        pendingStatusReason = StateReason.NULL_VAL;
        ownerNodeId = newOwnerNodeId;
        sessionEpoch = establishedEpoch;
        sharedState.onEpochReported(establishedEpoch);
        raiseFenceAsFollower(establishedEpoch);
        sharedStateWriter.setIdle(false);
        sharedStateWriter.setForeignNodeId(MarketDefinition.NOBODY);
        sharedStateWriter.onHeartbeat();
    }

    /** Records the epoch of an entry that this node has stored as a follower. */
    void onFollowedEpoch(final long epoch)
    {
        sessionEpoch = Math.max(sessionEpoch, epoch);
        if (epoch > fenceEpoch)
        {
            raiseFenceAsFollower(epoch);
        }
    }

    /** A follower acknowledges nothing, so it may follow an owner that is below its fence. */
    private void raiseFenceAsFollower(final long epoch)
    {
        if (epoch > fenceEpoch)
        {
            raiseFence(epoch, 0);
        }

        sharedStateWriter.follow(ownerNodeId, fenceEpoch);
    }

    /** Records that the local frames up to a txid are committed. */
    void confirmCommitted(final long txid)
    {
        confirmedCommittedTxid = Math.max(confirmedCommittedTxid, txid);
    }

    /** Publishes a copy of the epoch chain to the other agents. Called when an epoch has been established or superseded. */
    public void publishEpochChain()
    {
        final EpochChain copy = new EpochChain();
        copy.addFirst(history.chain(), history.chain().size());
        copy.base(history.chain().basePosition(), history.chain().baseTxid());
        sharedStateWriter.publishChain(copy);
    }

    /** Records that all appended entries are durable. */
    void onDurable()
    {
        assert confirmedCommittedTxid <= history.lastTxid() :
            "market " + name + ": committed txid " + confirmedCommittedTxid + " is above the last one stored, " +
            history.lastTxid();

        durableEpoch = history.lastEpoch();
        sharedStateWriter.publishDurable(history.lastPosition(), history.lastTxid(),
            Math.max(confirmedCommittedTxid, committedTxid()));
    }

    /** Records that a background fsync of all appended entries has started. */
    void onSubmitted()
    {
        isSubmitted = true;
        submittedPosition = history.lastPosition();
        submittedTxid = history.lastTxid();
    }

    /** Records that the background fsync has completed. The entries that were appended in the meantime are not durable. */
    void onSubmittedDurable()
    {
        sharedStateWriter.publishDurable(submittedPosition, submittedTxid,
            Math.min(submittedTxid, Math.max(confirmedCommittedTxid, committedTxid())));
    }

    /**
     * Applies a heartbeat of the session's owner.
     *
     * @param committedTxid    the highest txid that the owner knows to be committed.
     * @param promisedPosition the position up to which the owner has sent all entries, or 0 if it is not streaming to this node.
     */
    void onHeartbeat(final long committedTxid, final long promisedPosition)
    {
        ownerCommittedTxid = Math.max(ownerCommittedTxid, committedTxid);
        isStreaming = promisedPosition > 0;
    }

    /**
     * Returns whether this replica follows an owner that has committed more than is durable here, or that is not streaming to it.
     */
    public boolean isBehind()
    {
        return ReplicaState.MATCHED == state && (!isStreaming || ownerCommittedTxid > sharedState.durableTxid());
    }

    /**
     * Discards the owner's committed txid at the end of a session, because that txid is valid only for the prefix that the
     * session matched. The part that was both matched and committed is remembered, so that it is never superseded.
     */
    void resetOwnerCommittedTxid()
    {
        confirmedCommittedTxid = Math.max(confirmedCommittedTxid, committedTxid());
        ownerCommittedTxid = 0;
    }

    void truncateCommittedTo(final long txid)
    {
        confirmedCommittedTxid = Math.min(confirmedCommittedTxid, txid);
    }

    /** Returns whether the owner's epoch results from a forced promotion that the local log lacks. */
    boolean precedesForcedPromotion()
    {
        return EpochAllocator.isForcedStep(history.lastEpoch(), sessionEpoch);
    }

    /**
     * Returns whether the entries after a common point may be superseded: they must include no frame that is known to be
     * committed, and no established epoch.
     */
    boolean maySupersedeAfter(final long commonPosition, final long commonTxid)
    {
        if (null != follower && commonTxid < history.lastTxid() && precedesForcedPromotion())
        {
            return false; // The last frames before a forced promotion may have been acknowledged, although no entry says so.
        }

        return commonTxid >= Math.max(confirmedCommittedTxid, history.committedTxid()) &&
            !CommonPoint.isEstablishedFrom(history.chain(), commonPosition + 1);
    }

    /**
     * Returns whether a head proves that the entries after a common point can never be committed, because it has established a
     * newer epoch in their place.
     */
    boolean isTailReplacedIn(final SnapshotHead head, final long commonPosition)
    {
        final EpochChain other = head.chain();
        final int established = other.newestEstablished();

        return commonPosition < history.lastPosition() && !history.chain().isTrimmedAt(commonPosition) && established >= 0 &&
            other.position(established) > commonPosition && other.epoch(established) > history.lastEpoch();
    }

    /**
     * Returns whether the position lies in trailing epochs that have no frames. Such a tail cannot lack a frame, whatever this
     * journal has retained.
     */
    boolean isWithoutFramesFrom(final long position)
    {
        final EpochChain chain = history.chain();
        int i = 0;
        while (i < chain.size() && chain.firstTxid(i) <= history.lastTxid())
        {
            i++;
        }

        return i < chain.size() && position >= chain.position(i);
    }

    /**
     * Returns the index of the newest established epoch if a head has trimmed that epoch and continues its history, or else -1.
     * A log that ends with this journal running degraded never qualifies, because no other node can have continued it.
     */
    int lastEpochTrimmedIn(final SnapshotHead head, final long journalId)
    {
        final EpochChain chain = history.chain();
        final int last = chain.size() - 1;
        final boolean isContinued = CommonPoint.isTrimmedPrefix(chain, head.chain()) &&
            (1 != chain.w(last) || journalId != chain.ownerJournalId(last)) &&
            Math.max(confirmedCommittedTxid, history.committedTxid()) <= head.numbers().txid();

        return isContinued ? chain.newestEstablished() : -1;
    }

    void reportFrom(final int index)
    {
        firstReportedEpoch = 0 == index ? Epoch.NONE : history.chain().epoch(index);
    }

    /** Returns the index of the first epoch in a status message. */
    int reportedFrom()
    {
        final int index = Epoch.NONE == firstReportedEpoch ? 0 : history.chain().indexOf(firstReportedEpoch);

        return index < 0 ? history.chain().firstStated() : index;
    }

    /** Returns the index after the last epoch that fits into one status message. */
    int reportedTo()
    {
        return Math.min(history.chain().size(), reportedFrom() + EpochChain.STATED_COUNT_MAX);
    }

    /**
     * Returns the last position of the epochs in the status message. Later epochs are reported once the owner has reached them.
     */
    long reportedPosition()
    {
        final EpochChain chain = history.chain();

        return reportedTo() < chain.size() ? chain.position(reportedTo()) - 1 : history.lastPosition();
    }

    long reportedTxid()
    {
        final EpochChain chain = history.chain();

        return reportedTo() < chain.size() ? chain.firstTxid(reportedTo()) - 1 : history.lastTxid();
    }

    /**
     * Returns the highest txid known to be committed. The owner's value counts only in a matched session, and only up to the last
     * appended txid.
     */
    public long committedTxid()
    {
        final long fromOwner = ReplicaState.MATCHED == state ? ownerCommittedTxid : 0;
        final long asFollower = null == follower ? 0 : confirmedCommittedTxid;

        return Math.min(Math.max(Math.max(fromOwner, asFollower), history.committedTxid()), history.lastTxid());
    }

    /** Lists the objects on the append path; see {@link io.belay.journal.HeapLayout}. */
    void listHotObjects(final Consumer<Object> list)
    {
        list.accept(this);
        list.accept(sharedStateWriter);
        list.accept(sharedState);
        sharedState.watermarks().listHotObjects(list);
        history.listHotObjects(list);
    }
}
