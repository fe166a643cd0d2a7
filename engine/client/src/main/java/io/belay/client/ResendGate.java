package io.belay.client;

/**
 * Controls when the appends of one market may be resent. The first is sent alone as a probe, and the others follow once the probe
 * is durable, which preserves their order.
 */
final class ResendGate
{
    private int count;
    private long probe;
    private boolean isProbeDurable;
    private long nextTryNs;

    boolean isEmpty()
    {
        return 0 == count;
    }

    boolean isProbe(final long sequence)
    {
        return sequence == probe;
    }

    /** Registers an append that must be resent, and delays the next probe until {@code tryNs}. */
    void add(final long sequence, final long tryNs)
    {
        count++;
        isProbeDurable = false;
        probe = sequence == probe ? 0 : probe;
        nextTryNs = tryNs;
    }

    /** Starts over with a new probe, because the market has a new owner that has received none of the appends. */
    void restart(final long nowNs)
    {
        isProbeDurable = false;
        probe = 0;
        nextTryNs = nowNs;
    }

    boolean maySend(final long nowNs)
    {
        return isProbeDurable || (0 == probe && nowNs - nextTryNs >= 0);
    }

    void onSent(final long sequence)
    {
        count--;
        probe = isProbeDurable ? probe : sequence;
    }

    /** Records that an append has completed, whether or not it was waiting to be resent. Only a durable probe opens the gate. */
    void onCompleted(final long sequence, final boolean wasDue, final boolean isDurable)
    {
        count -= wasDue ? 1 : 0;
        if (sequence == probe)
        {
            probe = 0;
            isProbeDurable = isDurable;
        }
    }
}
