package io.belay.replication.internal.follower;

import io.belay.journal.SnapshotHead;
import io.belay.sbe.repair.FollowerState;

import java.util.concurrent.atomic.AtomicReference;

/** This node's progress as a follower of one market. The journal agent updates it, and any thread may read it. */
public final class FollowerProgress
{
    private final AtomicReference<SnapshotHead> divergedSnapshot = new AtomicReference<>();
    private final AtomicReference<LogEnd> truncation = new AtomicReference<>();
    private volatile String divergedEntries = "";
    private volatile boolean isLossAccepted;
    private volatile boolean isDivergedAsStandby;
    private volatile FollowerState state = FollowerState.WAITING;
    private volatile String problem = "";
    private volatile boolean isFollower;
    private volatile long ownerCommittedPosition;
    private volatile long responseNs;
    private volatile boolean isResponseOutdated;
    private volatile boolean hasSeenForeignOwner;

    /** Returns {@code WAITING} if this node is not a follower, or if no owner has responded recently. */
    public FollowerState state()
    {
        return state;
    }

    /** Returns why the node cannot follow and what to do about it, or an empty string. */
    public String problem()
    {
        return problem;
    }

    /** Returns whether an owner has confirmed that this node is a follower, and the node has had no other role since. */
    public boolean isFollower()
    {
        return isFollower;
    }

    /** Returns the committed position in the owner's last response, or 0 if there has been none. */
    public long ownerCommittedPosition()
    {
        return ownerCommittedPosition;
    }

    /** Returns the time of the owner's last response. It is valid only if there has been one. */
    public long responseNs()
    {
        return responseNs;
    }

    /** Returns whether the last response is too old to tell what the owner has committed, although entries may still arrive. */
    public boolean isResponseOutdated()
    {
        return isResponseOutdated;
    }

    public void onResponseOutdated()
    {
        isResponseOutdated = true;
    }

    /** Lets a node that {@link #isDiverged} discard the entries that its owner lacks, until {@link #endLossAcceptance}. */
    public void acceptLoss()
    {
        isLossAccepted = true;
    }

    /** Called when the operator's command ends, whose consent must not apply to a later conflict. */
    public void endLossAcceptance()
    {
        isLossAccepted = false;
    }

    public boolean isLossAccepted()
    {
        return isLossAccepted;
    }

    /** Records that the snapshot agent has rejected a snapshot because its history differs from the local log. */
    public void onDivergedSnapshot(final SnapshotHead head)
    {
        divergedSnapshot.set(head);
    }

    /** Removes and returns the head of the last snapshot that was rejected, or null. */
    public SnapshotHead takeDivergedSnapshot()
    {
        return null == divergedSnapshot.get() ? null : divergedSnapshot.getAndSet(null);
    }

    /** Returns whether an owner cannot make this node its standby, because their logs have diverged. */
    public boolean isDivergedAsStandby()
    {
        return isDivergedAsStandby;
    }

    public void setDivergedAsStandby(final boolean isDiverged)
    {
        isDivergedAsStandby = isDiverged;
    }

    public boolean isDiverged()
    {
        return FollowerState.DIVERGED == state || isDivergedAsStandby;
    }

    /** Describes the entries that the owner lacks. Valid while {@link #isDiverged}. */
    public String divergedEntries()
    {
        return divergedEntries;
    }

    public void onDiverged(final String entries)
    {
        divergedEntries = entries;
    }

    /** The last entry to keep, and the last frame up to it. */
    public record LogEnd(long position, long txid)
    {
    }

    /** Asks the journal agent to supersede the entries after an end. Null withdraws the request. */
    public void requestTruncation(final LogEnd end)
    {
        truncation.set(end);
    }

    /** Returns and clears the request for a truncation, or returns null if there is none. */
    public LogEnd takeTruncation()
    {
        return null == truncation.get() ? null : truncation.getAndSet(null);
    }

    public void onForeignOwner()
    {
        hasSeenForeignOwner = true;
    }

    /** Returns whether an owner with another cluster's history has responded. If it has died since, it may still be right. */
    public boolean hasSeenForeignOwner()
    {
        return hasSeenForeignOwner;
    }

    public void onState(final FollowerState newState, final String newProblem)
    {
        problem = newProblem;
        state = newState;
    }

    public void onResponse(final long committedPosition, final long nowNs)
    {
        responseNs = nowNs;
        ownerCommittedPosition = committedPosition;
        isResponseOutdated = false;
        isFollower = true;
        hasSeenForeignOwner = false;
    }

    /** Records that the local journal has accepted a replication session, as the standby's or as the owner's. */
    public void onSessionOpened()
    {
        isFollower = false;
    }
}
