package io.belay.coordination.server;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Detects that the local coordinator fails to join a cluster that has a leader. This happens if no leader was available to
 * {@link CoordinatorRejoin} at startup; Aeron Cluster would then retry the same failing catch-up forever. One instance serves all
 * incarnations of the coordinator, so that its back-off survives restarts.
 */
final class RejoinWatchdog implements Agent
{
    /** The initial timeout. Joining takes a second or two, and longer on an overloaded machine, so each restart doubles it. */
    static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);
    /**
     * The extra time for a coordinator that had joined. Its session with a leader that has died stays open for up to 8 s, and
     * does not prove that there is a leader to join.
     */
    static final long DEAD_SESSION_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long TIMEOUT_NS_MAX = TimeUnit.MINUTES.toNanos(2);

    private final Runnable onTimeout;
    private final NanoClock clock;
    private BooleanSupplier hasJoined;
    private BooleanSupplier isJoinDue;
    private long timeoutNs = TIMEOUT_NS;
    private long waitingSinceNs;

    /**
     * Creates the watchdog.
     *
     * @param onTimeout called on the agent's thread when the timeout expires.
     * @param clock     a monotonic clock.
     */
    RejoinWatchdog(final Runnable onTimeout, final NanoClock clock)
    {
        this.onTimeout = onTimeout;
        this.clock = clock;
    }

    /**
     * Attaches the watchdog to a new incarnation and restarts its timer.
     *
     * @param isParticipating returns whether the local coordinator is a follower or the leader.
     * @param shouldHaveJoined returns whether a leader is reachable, or the election is stuck.
     * @return this agent, to be run by the incarnation.
     */
    Agent attach(final BooleanSupplier isParticipating, final BooleanSupplier shouldHaveJoined)
    {
        hasJoined = isParticipating;
        isJoinDue = shouldHaveJoined;
        waitingSinceNs = clock.nanoTime();

        return this;
    }

    @Override
    public int doWork()
    {
        final long nowNs = clock.nanoTime();
        if (hasJoined.getAsBoolean())
        {
            timeoutNs = TIMEOUT_NS;
            waitingSinceNs = nowNs + DEAD_SESSION_NS;
        }
        else if (!isJoinDue.getAsBoolean())
        {
            waitingSinceNs = nowNs;
        }
        else if (nowNs - waitingSinceNs > timeoutNs)
        {
            timeoutNs = Math.min(2 * timeoutNs, TIMEOUT_NS_MAX);
            waitingSinceNs = nowNs;
            onTimeout.run();
        }

        return 0;
    }

    @Override
    public String roleName()
    {
        return "belay-group-outside";
    }
}
