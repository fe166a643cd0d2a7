package io.belay.node.runtime;

import java.util.Arrays;

import io.belay.node.MarketFollower;
import io.belay.node.MarketFollower.State;
import io.belay.node.MarketTable;
import io.belay.replication.OwnerView;
import io.belay.replication.internal.follower.FollowerReport;
import io.belay.sbe.repair.FollowerState;

/** Samples what the owner of one market knows of its followers. Confined to the owner agent's thread. Does not allocate. */
final class FollowerReportGauges
{
    /** A shorter problem, such as one during a swap, is not an event. */
    private static final long STABLE_NS = 3_000_000_000L;

    private final OwnerView owner;
    private final Listener listener;
    /** In the order of the reports. */
    private Member[] members = new Member[0];
    private long ownedSinceNs;

    /** Receives the lasting changes of a follower's state. */
    interface Listener
    {
        /** The duration is that of the problem that has ended, or 0. */
        void onFollower(long marketId, int nodeId, State state, long durationNs);
    }

    private static final class Member
    {
        private final int nodeId;
        /** Null while the node is the standby, or is becoming it. */
        private State state;
        private long stateSinceNs;
        private State loggedState = State.FOLLOWING;
        private long problemSinceNs;
        private boolean isMute;
        private long muteSinceNs;

        Member(final int nodeId)
        {
            this.nodeId = nodeId;
        }
    }

    FollowerReportGauges(final OwnerView owner, final Listener listener)
    {
        this.owner = owner;
        this.listener = listener;
        matchMembers(owner.followerReports());
    }

    static State stateOf(final FollowerState reported)
    {
        return switch (reported)
        {
            case FOLLOWING -> State.FOLLOWING;
            case WAITING -> State.WAITING;
            case AWAITING_SNAPSHOT -> State.AWAITING_SNAPSHOT;
            case DIVERGED -> State.DIVERGED;
            case FOREIGN -> State.FOREIGN;
            case FAILED -> State.FAILED;
            default -> State.UNKNOWN;
        };
    }

    /** Forgets what this node has observed in its earlier terms. */
    void onOwned(final long nowNs)
    {
        ownedSinceNs = nowNs;
        for (final Member member : members)
        {
            member.state = null;
            member.loggedState = State.FOLLOWING;
            member.isMute = false;
        }
    }

    void write(final MarketTable.Row row, final long nowNs)
    {
        final FollowerReport[] reports = owner.followerReports();
        matchMembers(reports);
        for (int i = 0; i < reports.length; i++)
        {
            final FollowerReport report = reports[i];
            final long lagNs = lagNs(report, nowNs);
            final State state = sample(members[i], report, lagNs, nowNs);
            track(members[i], report.nodeId(), state, nowNs);
            if (null != state)
            {
                final boolean isLagKnown = MarketFollower.UNKNOWN != lagNs;
                row.addFollower(report.nodeId(), state,
                    report.hasReported() ? report.txid() : MarketFollower.UNKNOWN,
                    isLagKnown ? Math.max(0, owner.committedPosition() - report.position()) : MarketFollower.UNKNOWN,
                    lagNs,
                    report.hasReported() ? Math.max(0, report.silentNs(nowNs)) : MarketFollower.UNKNOWN);
            }
        }
    }

    /** Keeps the observations of the nodes that remain members. Allocates only if the members have changed. */
    private void matchMembers(final FollowerReport[] reports)
    {
        boolean isSame = reports.length == members.length;
        for (int i = 0; isSame && i < reports.length; i++)
        {
            isSame = reports[i].nodeId() == members[i].nodeId;
        }

        if (!isSame)
        {
            members = Arrays.stream(reports).map((report) -> memberOf(report.nodeId())).toArray(Member[]::new);
        }
    }

    private Member memberOf(final int nodeId)
    {
        return Arrays.stream(members).filter((member) -> nodeId == member.nodeId).findFirst().orElseGet(() -> new Member(nodeId));
    }

    private long lagNs(final FollowerReport report, final long nowNs)
    {
        final long committedPosition = owner.committedPosition();
        if (0 == committedPosition || !report.hasReported() || report.hasOtherHistory())
        {
            return MarketFollower.UNKNOWN;
        }

        // A new owner needs a few reports before it judges a follower, which had no source during the failover.
        final long ownedNs = nowNs - ownedSinceNs;
        final long lagNs = Math.max(0, report.lagNs(committedPosition, nowNs));

        return ownedNs < report.timeoutNs() ? Math.min(lagNs, ownedNs) : lagNs;
    }

    private State sample(final Member member, final FollowerReport report, final long lagNs, final long nowNs)
    {
        final FollowerState reported = report.state(nowNs);
        // A node that has followers only for other markets announces the feature, and answers heartbeats, but never reports.
        member.muteSinceNs = member.isMute ? member.muteSinceNs : nowNs;
        member.isMute = null == reported && owner.isReachable(report.nodeId());
        if (member.isMute && (owner.lacksFollowers(report.nodeId()) || nowNs - member.muteSinceNs > 2 * report.timeoutNs()))
        {
            return State.NOT_CONFIGURED;
        }

        if (report.nodeId() == owner.partnerNodeId())
        {
            return null;
        }

        return null == reported ? State.NO_REPORT :
            FollowerState.FOLLOWING == reported && lagNs > report.timeoutNs() ? State.BEHIND : stateOf(reported);
    }

    private void track(final Member member, final int nodeId, final State state, final long nowNs)
    {
        if (state != member.state)
        {
            member.state = state;
            member.stateSinceNs = nowNs;
        }

        if (null == state)
        {
            member.loggedState = State.FOLLOWING;
        }
        else if (state != member.loggedState && nowNs - member.stateSinceNs >= STABLE_NS)
        {
            member.problemSinceNs = State.FOLLOWING == member.loggedState ? member.stateSinceNs : member.problemSinceNs;
            member.loggedState = state;
            listener.onFollower(
                owner.marketId(), nodeId, state, State.FOLLOWING == state ? member.stateSinceNs - member.problemSinceNs : 0);
        }
    }
}
