package io.belay.wake;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

import org.agrona.concurrent.IdleStrategy;

/**
 * The idle strategy of coordinators and their clients. It polls rarely while the coordinator cluster is idle, because each
 * wake-up takes CPU time from appends. It polls often while markets may be waiting for a decision. Not thread-safe.
 */
public final class CoordinatorIdleStrategy implements IdleStrategy
{
    private static final long PARK_NS_MIN = 2_000_000;
    private static final long PARK_NS_MAX = 20_000_000;
    private static final long URGENT_PARK_NS = 1_000_000;
    /** Limits frequent polling, because an isolated coordinator or a node without responses can stay urgent indefinitely. */
    private static final long URGENT_NS_MAX = TimeUnit.SECONDS.toNanos(5);
    /** Frequent polling continues for this long afterwards, because many requests follow an election. */
    private static final long URGENT_LINGER_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private final BooleanSupplier isUrgent;
    private boolean wasUrgent;
    private long urgentSinceNs;
    private long urgentUntilNs = System.nanoTime();
    private long parkNs = PARK_NS_MIN;

    /**
     * Creates the strategy.
     *
     * @param isUrgent returns whether an election is in progress or a request is pending.
     */
    public CoordinatorIdleStrategy(final BooleanSupplier isUrgent)
    {
        this.isUrgent = isUrgent;
    }

    @Override
    public void idle(final int workCount)
    {
        if (workCount > 0)
        {
            reset();
        }
        else
        {
            idle();
        }
    }

    @Override
    public void idle()
    {
        final long nowNs = System.nanoTime();
        final boolean isUrgentNow = isUrgent.getAsBoolean();
        urgentSinceNs = wasUrgent ? urgentSinceNs : nowNs;
        wasUrgent = isUrgentNow;
        if (isUrgentNow && nowNs - urgentSinceNs < URGENT_NS_MAX)
        {
            urgentUntilNs = nowNs + URGENT_LINGER_NS;
        }

        if (nowNs - urgentUntilNs < 0)
        {
            LockSupport.parkNanos(URGENT_PARK_NS);
        }
        else
        {
            LockSupport.parkNanos(parkNs);
            parkNs = Math.min(2 * parkNs, PARK_NS_MAX);
        }
    }

    @Override
    public void reset()
    {
        parkNs = PARK_NS_MIN;
    }

    @Override
    public String alias()
    {
        return "belay-group";
    }
}
