package io.belay.wake;

import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;

import io.belay.support.api.PublicApi;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;

/**
 * An idle strategy for threads that share few cores. It yields during the gaps in live traffic, and parks when traffic stops. Not
 * thread-safe.
 * <p>
 * A yield costs about a microsecond if no other thread is runnable, and gives up the core otherwise. A yielding thread therefore
 * neither starves others nor delays a message. Yielding lasts a millisecond, which bridges the gaps in a stream of 5,000 messages
 * a second, each of which would otherwise incur a wake-up. The limit is a duration rather than a count, because the duty cycle
 * between two yields takes one microsecond in an agent and five in a media driver.
 * <p>
 * After that the thread parks, doubling the time up to a millisecond. That bounds the delay of the first message after an idle
 * period, and makes an idle thread almost free. That first message may be just a heartbeat, and the heartbeats of several streams
 * arrive in bursts. The thread therefore yields only for as long as the traffic has lasted since the idle period, but for at
 * least 100 microseconds.
 */
@PublicApi
public class AdaptiveIdleStrategy implements IdleStrategy
{
    static final long YIELD_NS = 1_000_000;
    static final long YIELD_NS_MIN = YIELD_NS / 10;
    static final long PARK_NS_MIN = 1_000;
    static final long PARK_NS_MAX = 1_000_000;

    private final NanoClock clock;
    private final Runnable yielding;
    private final LongConsumer parking;
    private boolean isIdle;
    private long idleSinceNs;
    private boolean isAfterIdlePeriod;
    private long busySinceNs;
    private long yieldNs;
    private long parkNs;

    /** Creates a strategy in the busy state. */
    public AdaptiveIdleStrategy()
    {
        this(SystemNanoClock.INSTANCE, AdaptiveIdleStrategy::yieldCpu, LockSupport::parkNanos);
    }

    AdaptiveIdleStrategy(final NanoClock clock, final Runnable yielding, final LongConsumer parking)
    {
        this.clock = clock;
        this.yielding = yielding;
        this.parking = parking;
        busySinceNs = clock.nanoTime() - YIELD_NS;
    }

    @SuppressWarnings("ThreadPriorityCheck")
    private static void yieldCpu()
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
            busySinceNs = isAfterIdlePeriod ? nowNs : busySinceNs;
            isAfterIdlePeriod = false;
            yieldNs = Math.max(YIELD_NS_MIN, Math.min(YIELD_NS, nowNs - busySinceNs));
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
        isAfterIdlePeriod |= PARK_NS_MAX == parkNs;
        isIdle = false;
        parkNs = 0;
    }

    @Override
    public String alias()
    {
        return "yield-then-park";
    }
}
