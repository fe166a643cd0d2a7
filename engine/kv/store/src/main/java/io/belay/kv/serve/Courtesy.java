package io.belay.kv.serve;

import java.util.concurrent.TimeUnit;

import org.agrona.concurrent.NanoClock;

/**
 * Lets others run between the pieces of work for which nobody waits: on few cores the client and the nodes are often woken on
 * this thread's. Beside a thread that never rests each such turn would cost a time slice, so a late return ends them for a while.
 */
final class Courtesy
{
    static final long LATE_NS = TimeUnit.MILLISECONDS.toNanos(1);
    /** So late returns take a tenth of the time at the most. */
    static final int PAUSE_FACTOR = 9;

    private final Runnable yielding;
    private final NanoClock clock;
    private long pauseEndNs;

    Courtesy(final Runnable yielding, final NanoClock clock)
    {
        this.yielding = yielding;
        this.clock = clock;
        pauseEndNs = clock.nanoTime();
    }

    void letOthersRun()
    {
        final long startNs = clock.nanoTime();
        if (startNs - pauseEndNs >= 0)
        {
            yielding.run();
            final long endNs = clock.nanoTime();
            pauseEndNs = endNs + (endNs - startNs < LATE_NS ? 0 : PAUSE_FACTOR * (endNs - startNs));
        }
    }
}
