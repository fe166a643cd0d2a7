package io.belay.coordination.server;

import java.io.IOException;
import java.util.concurrent.TimeUnit;

import io.belay.coordination.cluster.GroupMembers;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Knows which members are away while the others decide: whoever loses one more must know that before. It asks the leader now and
 * then, and only while nobody waits for the group. Of the thread that polls the log.
 */
public final class CoordinatorReserve implements Agent
{
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);
    /** What the leader has asked of the members they have said by then. */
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
     * @param members of the group.
     * @param log     by which it is reached.
     * @param clock   monotonic time.
     */
    public CoordinatorReserve(final GroupMembers members, final CoordinatorLog log, final NanoClock clock)
    {
        this.members = members;
        this.log = log;
        this.clock = clock;
        lookNs = clock.nanoTime();
    }

    /**
     * @return the members that take no part, a bit for each id; none while that is not known.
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

        return 0; // Nobody waits for it: the thread may sleep in between.
    }

    private StateQuestion ask()
    {
        try
        {
            return null == log.leader() ? null : log.ask(log.leader());
        }
        catch (final IOException | RuntimeException ex)
        {
            return null; // The log says what is wrong with the way there.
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
            end(); // It leads no more, or is of an earlier version.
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
