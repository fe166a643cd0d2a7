package io.belay.coordination.server;

import java.io.IOException;
import java.util.concurrent.TimeUnit;

import io.belay.coordination.cluster.GroupMembers;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Tracks which coordinators are unreachable while the cluster still has a quorum, so that operators are warned before the next
 * failure. Polls the leader periodically in the background. Runs on the thread that polls the log.
 */
public final class CoordinatorReserve implements Agent
{
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);
    /** The time that followers have to report that they have applied the leader's read barrier. */
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(3);

    private final GroupMembers members;
    private final CoordinatorLog log;
    private final NanoClock clock;
    private StateQuestion question;
    private long lookNs;
    private long answeredNs;
    private int away;

    /**
     * Creates the monitor.
     *
     * @param members all coordinators.
     * @param log     the client through which the leader is reached.
     * @param clock   a monotonic clock.
     */
    public CoordinatorReserve(final GroupMembers members, final CoordinatorLog log, final NanoClock clock)
    {
        this.members = members;
        this.log = log;
        this.clock = clock;
        lookNs = clock.nanoTime();
    }

    /**
     * Returns a bit set, by member id, of the coordinators that are not participating. Returns 0 until this is known.
     */
    public int away()
    {
        return away;
    }

    @Override
    public int doWork()
    {
        final long nowNs = clock.nanoTime();
        if (null != question)
        {
            listen(nowNs);
        }
        else if (nowNs - lookNs >= 0)
        {
            lookNs = nowNs + INTERVAL_NS;
            answeredNs = 0;
            question = ask();
        }

        return 0; // Background work: let the thread sleep.
    }

    private StateQuestion ask()
    {
        try
        {
            return null == log.leader() ? null : log.ask(log.leader());
        }
        catch (final IOException | RuntimeException ex)
        {
            return null; // The log client reports connection failures.
        }
    }

    private void listen(final long nowNs)
    {
        question.work();
        if (question.isCurrent())
        {
            answeredNs = 0 == answeredNs ? nowNs : answeredNs;
            final int waitedFor = waitedFor();
            if (0 == waitedFor || nowNs - answeredNs > PATIENCE_NS)
            {
                away = waitedFor;
                end();
            }
        }
        else if (nowNs - lookNs + INTERVAL_NS > TIMEOUT_NS)
        {
            end(); // The coordinator has lost its leadership, or runs an earlier release.
        }
    }

    private int waitedFor()
    {
        int bits = 0;
        for (final GroupMembers.Member member : members.all())
        {
            bits |= question.state().isWaitedFor(member.id()) ? 1 << member.id() : 0;
        }

        return bits;
    }

    private void end()
    {
        CloseHelper.quietClose(question);
        question = null;
    }

    @Override
    public void onClose()
    {
        end();
    }

    @Override
    public String roleName()
    {
        return "belay-group-reserve";
    }
}
