package io.belay.crash;

import java.util.concurrent.TimeUnit;

import org.agrona.concurrent.NanoClock;

/**
 * Decides when a wait has failed. A busy machine makes everything slow, so a wait continues while the awaited work advances.
 * The limit on the total time only ends work that advances without ever finishing. Not thread-safe.
 */
final class ProgressWatch
{
    private static final long TOTAL_LIMIT_NS = TimeUnit.MINUTES.toNanos(30);

    private final NanoClock clock;
    private final long stallLimitNs;
    private final long startNs;
    private long progress;
    private long progressNs;
    private String failure;

    /** Starts a wait that fails after the given time without progress. */
    ProgressWatch(final long stallLimitMs)
    {
        this(stallLimitMs, System::nanoTime);
    }

    ProgressWatch(final long stallLimitMs, final NanoClock clock)
    {
        this.clock = clock;
        stallLimitNs = TimeUnit.MILLISECONDS.toNanos(stallLimitMs);
        startNs = clock.nanoTime();
        progressNs = startNs;
    }

    /**
     * Returns whether to give up.
     *
     * @param currentProgress a number that changes whenever the awaited work advances, such as a position.
     */
    boolean hasFailed(final long currentProgress)
    {
        final long nowNs = clock.nanoTime();
        if (currentProgress != progress)
        {
            progress = currentProgress;
            progressNs = nowNs;
        }

        final long waitedS = TimeUnit.NANOSECONDS.toSeconds(nowNs - startNs);
        if (nowNs - progressNs > stallLimitNs)
        {
            failure = "stalled: no progress in the last " + TimeUnit.NANOSECONDS.toSeconds(nowNs - progressNs) + " s of " +
                waitedS + " s";
        }
        else if (nowNs - startNs > TOTAL_LIMIT_NS)
        {
            failure = "too slow: still making progress after " + waitedS + " s";
        }

        return null != failure;
    }

    /** Returns a description of whether the work stalled or was too slow, or null unless {@link #hasFailed} has returned true. */
    String failure()
    {
        return failure;
    }
}
