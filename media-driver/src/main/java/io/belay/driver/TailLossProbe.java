package io.belay.driver;

/**
 * Decides when a stream that has stopped sending needs an early heartbeat. A receiver notices a loss only when a later datagram
 * arrives, and Aeron's own heartbeat follows the last data after 100 ms.
 * <p>
 * A stream without recent loss sends one probe, late enough not to compete with the processing of its data. If its data has
 * lately followed after slightly longer pauses, as batches do that each wait for an fsync, the probe waits for two such pauses.
 * After a loss, the stream sends the first probe at once, and repeats it with back-off. Not thread-safe.
 */
final class TailLossProbe
{
    private static final long LOSS_MEMORY_NS = 10_000_000_000L;
    private static final long DELAY_NS = 1_500_000;
    /** A stream that pauses for longer has time for a probe. */
    private static final long PAUSE_NS_MAX = 4_000_000;
    private static final long PAUSE_MEMORY_NS = 50_000_000;
    /** The times of the probes, counted from the last data. */
    private static final long[] DELAYS_AFTER_LOSS_NS = {0, 1_000_000, 4_000_000, 16_000_000};

    private boolean hasRecentLoss;
    private long lossNs;
    private long dataNs;
    private long delayNs = DELAY_NS;
    private long pauseEndNs;
    private int probeCount = Integer.MAX_VALUE;

    void onLoss(final long nowNs)
    {
        hasRecentLoss = true;
        lossNs = nowNs;
    }

    boolean hasRecentLoss()
    {
        return hasRecentLoss;
    }

    void onData(final long nowNs)
    {
        hasRecentLoss &= nowNs - lossNs < LOSS_MEMORY_NS;
        final long pauseNs = nowNs - dataNs;
        if (2 * pauseNs > DELAY_NS && pauseNs <= PAUSE_NS_MAX)
        {
            delayNs = Math.max(2 * pauseNs, (delayNs + 2 * pauseNs) / 2);
            pauseEndNs = nowNs;
        }
        else if (nowNs - pauseEndNs >= PAUSE_MEMORY_NS)
        {
            delayNs = DELAY_NS;
        }

        dataNs = nowNs;
        probeCount = 0;
    }

    boolean isPending()
    {
        return probeCount < (hasRecentLoss ? DELAYS_AFTER_LOSS_NS.length : 1);
    }

    /** Returns whether a probe must be sent now. One probe replaces all that are overdue. */
    boolean poll(final long nowNs)
    {
        final int previousCount = probeCount;
        while (isPending() && nowNs - dataNs >= (hasRecentLoss ? DELAYS_AFTER_LOSS_NS[probeCount] : delayNs))
        {
            probeCount++;
        }

        return probeCount > previousCount;
    }
}
