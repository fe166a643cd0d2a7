package io.belay.node.runtime;

import io.belay.node.MarketFollower;
import io.belay.node.MarketFollower.State;
import io.belay.node.MarketTable;
import io.belay.replication.internal.follower.CaughtUpTime;
import io.belay.replication.internal.follower.FollowerProgress;
import io.belay.sbe.repair.FollowerState;

/** Samples this node's progress as a follower of one market. Confined to the journal agent's thread. Does not allocate. */
final class FollowerProgressGauge
{
    private static final long BEHIND_NS = 1_000_000_000L;
    /** An owner that feeds followers responds to one long before it has confirmed a spare for this time. */
    private static final long NOT_FED_NS = 3_000_000_000L;

    private final FollowerProgress progress;
    private final CaughtUpTime caughtUp = new CaughtUpTime(0);
    private State state = State.WAITING;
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
        if (!isReceiving())
        {
            caughtUp.reset(nowNs);
        }

        state = FollowerReportGauges.stateOf(progress.state());
        if ((State.FOLLOWING == state || State.WAITING == state) && isOwnerSilent)
        {
            state = State.OWNER_SILENT;
        }

        if (State.FOLLOWING == state && progress.isResponseOutdated())
        {
            state = State.BEHIND;
        }
        else if (State.FOLLOWING == state)
        {
            caughtUp.sample(position, progress.ownerCommittedPosition(), nowNs);
            state = !caughtUp.isKnown() || caughtUp.ageNs(nowNs) > BEHIND_NS ? State.BEHIND : state;
        }
    }

    private boolean isReceiving()
    {
        return State.FOLLOWING == state || State.BEHIND == state;
    }

    private boolean isLagKnown()
    {
        return isReceiving() && !progress.isResponseOutdated();
    }

    void write(final MarketTable.Row row, final int nodeId, final long txid)
    {
        final long lag = Math.max(0, progress.ownerCommittedPosition() - position);
        row.addFollower(nodeId, state, txid,
            isLagKnown() ? lag : MarketFollower.UNKNOWN,
            isLagKnown() ? caughtUp.ageNs(nowNs) : MarketFollower.UNKNOWN,
            0 == progress.ownerCommittedPosition() ? MarketFollower.UNKNOWN : Math.max(0, nowNs - progress.responseNs()));
    }
}
