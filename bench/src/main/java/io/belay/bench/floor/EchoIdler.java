package io.belay.bench.floor;

import io.aeron.AvailableImageHandler;
import io.aeron.ExclusivePublication;
import io.belay.wake.Backoffs;
import io.belay.wake.Sleeper;
import io.belay.wake.WakeIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

/**
 * Makes one side of a shared memory echo idle as Belay's readers do. If the media driver supports wake-up signals, the side
 * blocks until the other side has written; otherwise it polls. Not thread-safe, except for {@link #listener}.
 */
final class EchoIdler implements AutoCloseable
{
    /** The name of this strategy in {@link io.belay.bench.load.LoadIdleStrategies}. */
    static final String NAME = "wait";

    private final Sleeper sleeper;
    private final WakeIdleStrategy idle;
    private Sleeper.Route route;

    /**
     * Creates the strategy with the sleeper of this side's thread.
     */
    EchoIdler(final Sleeper sleeper)
    {
        this.sleeper = sleeper;
        idle = new WakeIdleStrategy(sleeper, Backoffs.spinBriefly(), true);
    }

    /**
     * Returns an image handler that registers for wake-up signals from each new image, or null if {@code waiting} is null because
     * the caller polls.
     */
    static AvailableImageHandler listener(final EchoIdler waiting)
    {
        return null == waiting ? null : (image) -> waiting.sleeper.reads(
            Sleeper.Route.toThreads(image.sessionId(), image.subscription().streamId()));
    }

    /** Registers the publication whose readers {@link #wrote} wakes. */
    void writes(final ExclusivePublication publication)
    {
        route = Sleeper.Route.toThreads(publication.sessionId(), publication.streamId());
        sleeper.writes(route);
    }

    void wrote()
    {
        sleeper.wrote(route);
    }

    /** Wakes the media driver after back pressure, so that it advances the publication limit. */
    void onBackPressure()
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
