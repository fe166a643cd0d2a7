package io.belay.replication.internal.follower;

import io.belay.journal.SnapshotHead;
import io.belay.sbe.repair.FollowerState;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

/** This node's progress as a follower of one market. The journal agent updates it, and any thread may read it. */
public final class FollowerProgress
{
    private final AtomicBoolean isLossAccepted = new AtomicBoolean();
    private final AtomicReference<SnapshotHead> divergedSnapshot = new AtomicReference<>();
    private volatile FollowerState state = FollowerState.WAITING;
    private volatile String problem = "";
    private volatile boolean isFollower;
    private volatile long ownerCommittedPosition;
    private volatile long responseNs;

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

    /** Lets a follower that is {@code DIVERGED} discard the entries that its owner lacks. Has no effect in any other state. */
    public void acceptLoss()
    {
        isLossAccepted.set(true);
    }

    /** Returns whether {@link #acceptLoss} was called since the last call of this method. */
    public boolean takeLossAcceptance()
    {
        return isLossAccepted.get() && isLossAccepted.getAndSet(false);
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

    public void onState(final FollowerState newState, final String newProblem)
    {
        problem = newProblem;
        state = newState;
    }

    public void onResponse(final long committedPosition, final long nowNs)
    {
        responseNs = nowNs;
        ownerCommittedPosition = committedPosition;
        isFollower = true;
    }

    /** Records that the local journal has accepted a replication session, as the standby's or as the owner's. */
    public void onSessionOpened()
    {
        isFollower = false;
    }
}
