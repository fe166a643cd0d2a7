package io.belay.driver;

import io.belay.wake.Backoffs;
import org.agrona.concurrent.IdleStrategy;

/**
 * Parks as soon as there is nothing to do, for 50 microseconds at first and up to a millisecond: for threads whose
 * processor time is capped. Of one thread.
 * <p>
 * Whoever yields has used up a container's limit, or a virtual machine's share, long before the period of mostly 100 ms is
 * over, and then all its threads stand still until the next one. A message pays for that with up to one park at each
 * thread that it passes.
 * <p>
 * It has a constructor without arguments, so that it can be named in a properties file like Aeron's own strategies.
 */
public final class ParkAtOnce implements IdleStrategy
{
    private final IdleStrategy parks = Backoffs.parkAtOnce();

    @Override
    public void idle(final int workCount)
    {
        parks.idle(workCount);
    }

    @Override
    public void idle()
    {
        parks.idle();
    }

    @Override
    public void reset()
    {
        parks.reset();
    }

    @Override
    public String alias()
    {
        return "park-at-once";
    }
}
