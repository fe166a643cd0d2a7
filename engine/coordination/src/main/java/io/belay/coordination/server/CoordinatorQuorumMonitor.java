package io.belay.coordination.server;

import java.io.IOException;
import java.util.concurrent.TimeUnit;

import io.belay.coordination.cluster.GroupMembers;
import io.belay.wire.internal.MarketCounts;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Tracks which coordinators are unreachable while the cluster still has a quorum, so that operators are warned before the next
 * failure. Polls the leader periodically in the background. Runs on the thread that polls the log.
 */
public final class CoordinatorQuorumMonitor implements Agent
{
    /** The time that followers have to report that they have applied the leader's read barrier. */
    private static final long FOLLOWER_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(3);
    private static final long FAILOVER_NS = TimeUnit.SECONDS.toNanos(3);

    private final GroupMembers members;
    private final CoordinatorLog log;
    private final NanoClock clock;
    private final QuorumCheckSchedule schedule;
    private CoordinatorStatusPoller poller;
    private long startedNs;
    private long respondedNs;
    private int unreachableMask;
    private boolean hasManyMarkets;

    /**
     * Creates the monitor.
     *
     * @param members all coordinators.
     * @param log     the client through which the leader is reached.
     * @param clock   a monotonic clock.
     */
    public CoordinatorQuorumMonitor(final GroupMembers members, final CoordinatorLog log, final NanoClock clock)
    {
        this.members = members;
        this.log = log;
        this.clock = clock;
        schedule = new QuorumCheckSchedule(clock.nanoTime());
    }

    /**
     * Returns a bit set, by member id, of the coordinators that are not participating. Returns 0 until this is known.
     */
    public int unreachableMask()
    {
        return unreachableMask;
    }

    @Override
    public int doWork()
    {
        final long nowNs = clock.nanoTime();
        if (null != poller)
        {
            pollLeader(nowNs);
        }
        else if (!shouldWait(nowNs) && schedule.tryStart(nowNs))
        {
            startedNs = nowNs;
            respondedNs = 0;
            poller = openPoller();
        }

        return 0; // Background work: let the thread sleep.
    }

    /** A check transfers the state of all markets, which would delay a failover of many. */
    private boolean shouldWait(final long nowNs)
    {
        return hasManyMarkets && log.wasNeededSince(nowNs - FAILOVER_NS) && schedule.mayWait(nowNs);
    }

    private CoordinatorStatusPoller openPoller()
    {
        try
        {
            return null == log.leader() ? null : log.openStatusPoller(log.leader());
        }
        catch (final IOException | RuntimeException ex)
        {
            return null; // The log client reports connection failures.
        }
    }

    private void pollLeader(final long nowNs)
    {
        poller.doWork();
        if (poller.isCurrent())
        {
            respondedNs = 0 == respondedNs ? nowNs : respondedNs;
            final int behindMask = behindMask();
            if (0 == behindMask || nowNs - respondedNs > FOLLOWER_TIMEOUT_NS)
            {
                if (0 != (behindMask & ~unreachableMask))
                {
                    schedule.onNewProblem(nowNs);
                }

                unreachableMask = behindMask;
                hasManyMarkets = poller.state().permits().size() > MarketCounts.FEW_MAX;
                closePoller();
            }
        }
        else if (nowNs - startedNs > TIMEOUT_NS)
        {
            closePoller(); // The coordinator has lost its leadership, or runs an earlier release.
        }
    }

    private int behindMask()
    {
        int bits = 0;
        for (final GroupMembers.Member member : members.all())
        {
            bits |= poller.isBehind(member) ? 1 << member.id() : 0;
        }

        return bits;
    }

    private void closePoller()
    {
        CloseHelper.quietClose(poller);
        poller = null;
    }

    @Override
    public void onClose()
    {
        closePoller();
    }

    @Override
    public String roleName()
    {
        return "belay-group-reserve";
    }
}
