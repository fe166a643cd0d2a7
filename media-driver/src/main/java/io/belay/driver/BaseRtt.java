package io.belay.driver;

/**
 * The round-trip time to one peer without the queue that this driver's streams cause. The streams share it, because each would
 * otherwise take the others' queue for the length of the route, and add its own on top. Used only by Aeron's sender.
 */
final class BaseRtt
{
    private static final long BUSY_NS = 20_000_000;

    private long ns = Long.MAX_VALUE;
    private long latestNs;
    private boolean wasBusy;
    private long busyNs;
    private CongestionWindow largest;
    private long largestBytes;
    private long largestNs;
    private long lastReplyNs;
    private long silenceNs;
    private long silenceEndNs;

    long ns()
    {
        return ns;
    }

    /** Records a round trip. Returns the longest time in it, as far as is known, in which the peer replied to no stream. */
    long onRtt(final long rttNs, final long nowNs)
    {
        final long gapNs = Long.MAX_VALUE == ns ? rttNs : Math.min(rttNs, nowNs - lastReplyNs);
        if (gapNs >= silenceNs || nowNs - silenceEndNs >= rttNs)
        {
            silenceNs = gapNs;
            silenceEndNs = nowNs;
        }

        lastReplyNs = nowNs;
        ns = Math.min(ns, rttNs);
        latestNs = rttNs;

        return Math.min(rttNs, silenceNs);
    }

    /** Records that a stream has enough data in flight to cause a queue. */
    void onBusy(final long nowNs)
    {
        wasBusy = true;
        busyNs = nowNs;
    }

    /** Returns whether a longer round trip is not due to this driver, but to a new route or to other traffic. */
    boolean mayRise(final long nowNs)
    {
        return !wasBusy || nowNs - busyNs > BUSY_NS + latestNs;
    }

    /** Records what a stream has delivered in a round trip, and returns whether another stream delivers clearly more. */
    boolean hasLargerStream(final CongestionWindow stream, final long bytes, final long nowNs)
    {
        if (null == largest || stream.equals(largest) || bytes >= largestBytes || nowNs - largestNs > 2 * latestNs)
        {
            largest = stream;
            largestBytes = bytes;
            largestNs = nowNs;
        }

        return bytes < largestBytes - largestBytes / 4;
    }

    void set(final long rttNs)
    {
        ns = rttNs;
    }
}
