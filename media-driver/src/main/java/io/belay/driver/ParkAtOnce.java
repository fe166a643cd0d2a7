package io.belay.driver;

import io.belay.support.api.Internal;
import io.belay.wake.Backoffs;
import org.agrona.concurrent.IdleStrategy;

/**
 * An idle strategy for threads under a CPU quota. It parks as soon as there is no work, for 50 microseconds at first and up to a
 * millisecond. Not thread-safe.
 * <p>
 * A thread that yields instead would exhaust a container's quota, or a virtual machine's share, long before the end of the
 * scheduling period (usually 100 ms), and all threads would then be throttled until the next period. The cost of parking is that
 * a message can be delayed by one park at each thread that handles it.
 * <p>
 * The class has a no-argument constructor, so it can be named in a properties file like Aeron's own strategies.
 */
@Internal
public final class ParkAtOnce implements IdleStrategy
{
    private final IdleStrategy backoff = Backoffs.parkAtOnce();

    @Override
    public void idle(final int workCount)
    {
        backoff.idle(workCount);
    }

    @Override
    public void idle()
    {
        backoff.idle();
    }

    @Override
    public void reset()
    {
        backoff.reset();
    }

    @Override
    public String alias()
    {
        return "park-at-once";
    }
}
