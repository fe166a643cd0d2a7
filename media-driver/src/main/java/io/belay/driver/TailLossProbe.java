package io.belay.driver;

/**
 * Decides when a stream that has stopped sending needs an early heartbeat. A receiver notices a loss only when a later datagram
 * arrives, and Aeron's own heartbeat follows the last data after 100 ms.
 * <p>
 * A stream without recent loss sends one probe, late enough not to compete with the processing of its data. After a loss, it
 * sends the first probe at once, and repeats it with back-off. Not thread-safe.
 */
final class TailLossProbe
{
    private static final long LOSS_MEMORY_NS = 10_000_000_000L;
    /** The times of the probes, counted from the last data. */
    private static final long[] DELAYS_NS = {1_500_000};
    private static final long[] DELAYS_AFTER_LOSS_NS = {0, 1_000_000, 4_000_000, 16_000_000};

    private boolean hasRecentLoss;
    private long lossNs;
    private long dataNs;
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
        dataNs = nowNs;
        probeCount = 0;
    }

    boolean isPending()
    {
        return probeCount < delaysNs().length;
    }

    /** Returns whether a probe must be sent now. One probe replaces all that are overdue. */
    boolean poll(final long nowNs)
    {
        final int previousCount = probeCount;
        while (isPending() && nowNs - dataNs >= delaysNs()[probeCount])
        {
            probeCount++;
        }

        return probeCount > previousCount;
    }

    private long[] delaysNs()
    {
        return hasRecentLoss ? DELAYS_AFTER_LOSS_NS : DELAYS_NS;
    }
}
