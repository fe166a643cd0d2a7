package io.belay.node.runtime;

import io.belay.node.MarketFollower;
import io.belay.node.MarketFollower.State;
import io.belay.node.MarketTable;
import io.belay.replication.internal.follower.FollowerProgress;
import io.belay.sbe.repair.FollowerState;

/** Samples this node's progress as a follower of one market. Confined to the journal agent's thread. Does not allocate. */
final class FollowerProgressGauge
{
    private static final long BEHIND_NS = 1_000_000_000L;
    /** An owner that feeds followers responds to one long before it has confirmed a spare for this time. */
    private static final long NOT_FED_NS = 3_000_000_000L;

    private final FollowerProgress progress;
    private State state = State.WAITING;
    private boolean hasCaughtUp;
    /** A committed position, and the time at which it was first sampled. It advances whenever the journal has reached it. */
    private long markPosition;
    private long markNs;
    /** The journal has every entry that was known to be committed at this time. */
    private long caughtUpNs;
    private boolean isUnfedSpare;
    private long unfedSinceNs;
    private long position;
    private long nowNs;

    FollowerProgressGauge(final FollowerProgress progress)
    {
        this.progress = progress;
    }

    /** Returns whether an owner has told this node that it is neither the owner nor the standby, whatever its journal says. */
    boolean isConfirmed()
    {
        return progress.isFollower() || FollowerState.FOREIGN == progress.state();
    }

    /** Returns whether a live owner has no use for this node, as with an owner that does not know about followers. */
    boolean isUnfedSpare()
    {
        return isUnfedSpare && nowNs - unfedSinceNs >= NOT_FED_NS;
    }

    State state()
    {
        return state;
    }

    void sample(final long durablePosition, final boolean isOwnerSilent, final boolean isConfirmedSpare, final long sampleNs)
    {
        position = durablePosition;
        nowNs = sampleNs;
        unfedSinceNs = isUnfedSpare ? unfedSinceNs : nowNs;
        isUnfedSpare = isConfirmedSpare && !isConfirmed();
        state = FollowerReportGauges.stateOf(progress.state());
        if ((State.FOLLOWING == state || State.WAITING == state) && isOwnerSilent)
        {
            state = State.OWNER_SILENT;
        }

        final boolean isMarkReached = position >= markPosition;
        if (State.FOLLOWING != state)
        {
            hasCaughtUp = false;
            markPosition = 0;
        }
        else if (isMarkReached)
        {
            // The age of a backlog that was there at the first response is unknown.
            final boolean isCurrent = position >= progress.ownerCommittedPosition();
            hasCaughtUp = isCurrent || markPosition > 0;
            caughtUpNs = isCurrent || !hasCaughtUp ? nowNs : markNs;
            markPosition = progress.ownerCommittedPosition();
            markNs = nowNs;
        }

        state = State.FOLLOWING == state && (!hasCaughtUp || nowNs - caughtUpNs > BEHIND_NS) ? State.BEHIND : state;
    }

    void write(final MarketTable.Row row, final int nodeId, final long txid)
    {
        final boolean isLagKnown = State.FOLLOWING == state || State.BEHIND == state;
        final long lag = Math.max(0, progress.ownerCommittedPosition() - position);
        row.addFollower(nodeId, state, txid,
            isLagKnown ? lag : MarketFollower.UNKNOWN,
            isLagKnown ? nowNs - caughtUpNs : MarketFollower.UNKNOWN,
            0 == progress.ownerCommittedPosition() ? MarketFollower.UNKNOWN : Math.max(0, nowNs - progress.responseNs()));
    }
}
