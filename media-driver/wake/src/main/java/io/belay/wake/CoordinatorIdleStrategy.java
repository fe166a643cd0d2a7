package io.belay.wake;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

import org.agrona.concurrent.IdleStrategy;

/**
 * Looks seldom while the group is at rest, for each look costs those who append more than it finds; and often while markets may
 * wait for it. Of one thread.
 */
public final class CoordinatorIdleStrategy implements IdleStrategy
{
    private static final long PARK_NS_MIN = 2_000_000;
    private static final long PARK_NS_MAX = 20_000_000;
    private static final long URGENT_PARK_NS = 1_000_000;
    /** A member that is left alone seeks a leader for as long as it runs, and a node may ask in vain for as long. */
    private static final long URGENT_NS_MAX = TimeUnit.SECONDS.toNanos(5);
    /** Once there is a leader, many have something to ask. */
    private static final long AFTERWARDS_NS = TimeUnit.SECONDS.toNanos(1);

    private final BooleanSupplier isUrgent;
    private boolean wasUrgent;
    private long urgentSinceNs;
    private long urgentUntilNs = System.nanoTime();
    private long parkNs = PARK_NS_MIN;

    /**
     * @param isUrgent whether something is sought: a leader, or an answer.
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
            urgentUntilNs = nowNs + AFTERWARDS_NS;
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
