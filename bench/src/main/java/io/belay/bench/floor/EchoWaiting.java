package io.belay.bench.floor;

import io.aeron.AvailableImageHandler;
import io.aeron.ExclusivePublication;
import io.belay.wake.Backoffs;
import io.belay.wake.Sleeper;
import io.belay.wake.WakeIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

/**
 * Lets one side of an echo through shared memory wait as Belay's readers do: beside a driver that sleeps it sleeps until the
 * other side has written, and else looks often. Of one thread, but for {@link #listener}.
 */
final class EchoWaiting implements AutoCloseable
{
    /** Its name among those of {@link io.belay.bench.load.Idles}. */
    static final String NAME = "wait";

    private final Sleeper sleeper;
    private final WakeIdleStrategy idle;
    private Sleeper.Route route;

    /**
     * @param sleeper of the side's thread.
     */
    EchoWaiting(final Sleeper sleeper)
    {
        this.sleeper = sleeper;
        idle = new WakeIdleStrategy(sleeper, Backoffs.spinBriefly(), true);
    }

    /** Whoever waits so is woken for all that comes to a subscription with this listener; null, who polls, for none. */
    static AvailableImageHandler listener(final EchoWaiting waiting)
    {
        return null == waiting ? null : (image) -> waiting.sleeper.reads(
            Sleeper.Route.toThreads(image.sessionId(), image.subscription().streamId()));
    }

    /** Wakes those who read that. */
    void writes(final ExclusivePublication publication)
    {
        route = Sleeper.Route.toThreads(publication.sessionId(), publication.streamId());
        sleeper.writes(route);
    }

    void wrote()
    {
        sleeper.wrote(route);
    }

    /** There was no room to write: wakes the driver, which makes some. */
    void heldBack()
    {
        sleeper.heldBack();
    }

    IdleStrategy idle()
    {
        return idle;
    }

    void idle(final long leftNs)
    {
        idle.idle(leftNs);
    }

    void reset()
    {
        idle.reset();
    }

    @Override
    public void close()
    {
        sleeper.close();
    }
}
