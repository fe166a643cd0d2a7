package io.belay.coordination.server;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Detects that the local coordinator fails to join a cluster that has a leader. This happens if no leader was available to
 * {@link Comeback} at startup; Aeron Cluster would then retry the same failing catch-up forever. One instance serves all
 * incarnations of the coordinator, so that its back-off survives restarts.
 */
final class OutsideWatch implements Agent
{
    /** The initial timeout. Joining takes a second or two, and longer on an overloaded machine, so each restart doubles it. */
    static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long PATIENCE_NS_MAX = TimeUnit.MINUTES.toNanos(2);

    private final Runnable onOutside;
    private final NanoClock clock;
    private BooleanSupplier isInside;
    private BooleanSupplier isLed;
    private long patienceNs = PATIENCE_NS;
    private long outsideNs;

    /**
     * Creates the watchdog.
     *
     * @param onOutside called on the agent's thread when the timeout expires.
     * @param clock     a monotonic clock.
     */
    OutsideWatch(final Runnable onOutside, final NanoClock clock)
    {
        this.onOutside = onOutside;
        this.clock = clock;
    }

    /**
     * Attaches the watchdog to a new incarnation and restarts its timer.
     *
     * @param takesPart returns whether the local coordinator is a follower or the leader.
     * @param hasLeader returns whether a leader is reachable.
     * @return this agent, to be run by the incarnation.
     */
    Agent of(final BooleanSupplier takesPart, final BooleanSupplier hasLeader)
    {
        isInside = takesPart;
        isLed = hasLeader;
        outsideNs = clock.nanoTime();

        return this;
    }

    @Override
    public int doWork()
    {
        final long nowNs = clock.nanoTime();
        if (isInside.getAsBoolean())
        {
            patienceNs = PATIENCE_NS;
            outsideNs = nowNs;
        }
        else if (!isLed.getAsBoolean())
        {
            outsideNs = nowNs;
        }
        else if (nowNs - outsideNs > patienceNs)
        {
            patienceNs = Math.min(2 * patienceNs, PATIENCE_NS_MAX);
            outsideNs = nowNs;
            onOutside.run();
        }

        return 0;
    }

    @Override
    public String roleName()
    {
        return "belay-group-outside";
    }
}
