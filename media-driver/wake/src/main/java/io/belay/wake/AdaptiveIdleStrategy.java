package io.belay.wake;

import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;

import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;

/**
 * Yields through the gaps of live traffic and parks when there is none: for threads that share few cores. Of one thread.
 * <p>
 * A yield costs about a microsecond when no other thread wants the core and hands the core over when one does; so a
 * thread that yields neither starves others nor misses a message. A millisecond of them outlasts the gaps of a stream
 * of 5,000 messages a second, whose answers would else each pay for a wake-up. It is a time and not a number of yields,
 * since what lies between two of them is a microsecond for an agent and five for a media driver. After that the parks
 * double up to a millisecond, which is what the first message after a silence pays at most and what makes an idle thread
 * all but free. That message may be a heartbeat, after which nothing comes, and heartbeats of several streams come in
 * bunches: so the yields last no longer than the traffic has lasted since the silence, but a tenth of their time at least.
 */
public class AdaptiveIdleStrategy implements IdleStrategy
{
    static final long YIELD_NS = 1_000_000;
    static final long YIELD_AFTER_SILENCE_NS = YIELD_NS / 10;
    static final long PARK_NS_MIN = 1_000;
    static final long PARK_NS_MAX = 1_000_000;

    private final NanoClock clock;
    private final Runnable yielding;
    private final LongConsumer parking;
    private boolean isIdle;
    private long idleSinceNs;
    private boolean isAfterSilence;
    private long busySinceNs;
    private long yieldNs;
    private long parkNs;

    /** Not idle. */
    public AdaptiveIdleStrategy()
    {
        this(SystemNanoClock.INSTANCE, AdaptiveIdleStrategy::giveWay, LockSupport::parkNanos);
    }

    AdaptiveIdleStrategy(final NanoClock clock, final Runnable yielding, final LongConsumer parking)
    {
        this.clock = clock;
        this.yielding = yielding;
        this.parking = parking;
        busySinceNs = clock.nanoTime() - YIELD_NS;
    }

    @SuppressWarnings("ThreadPriorityCheck")
    private static void giveWay()
    {
        Thread.yield();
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
        if (0 != parkNs)
        {
            parking.accept(parkNs);
            parkNs = Math.min(2 * parkNs, PARK_NS_MAX);

            return;
        }

        final long nowNs = clock.nanoTime();
        if (!isIdle)
        {
            isIdle = true;
            idleSinceNs = nowNs;
            busySinceNs = isAfterSilence ? nowNs : busySinceNs;
            isAfterSilence = false;
            yieldNs = Math.max(YIELD_AFTER_SILENCE_NS, Math.min(YIELD_NS, nowNs - busySinceNs));
        }

        if (nowNs - idleSinceNs >= yieldNs)
        {
            parkNs = PARK_NS_MIN;
        }

        yielding.run();
    }

    @Override
    public void reset()
    {
        isAfterSilence |= PARK_NS_MAX == parkNs;
        isIdle = false;
        parkNs = 0;
    }

    @Override
    public String alias()
    {
        return "yield-then-park";
    }
}
