package io.belay.driver;

/**
 * Computes how many bytes of a stream may be in the network. The window is adjusted once per round trip. It shrinks if the stream
 * keeps a queue of more than a few milliseconds, or loses more than an eighth of its data. Less loss is taken to be random, so
 * sending more slowly would not reduce it. The window grows only while it limits the stream. Not thread-safe.
 */
final class CongestionWindow
{
    static final long BYTES_MIN = 16 << 10;

    private static final long BYTES_INITIAL = 64 << 10;
    private static final long QUEUE_NS = 2_000_000;
    /** A loss rate is computed from at least this much data. */
    private static final long LOSS_SAMPLE_BYTES = 64 << 10;
    private static final double LOSS_RATE_MAX = 0.125;
    /** The growth per round trip, as a share of the window. It starts low after a decrease, and accelerates up to doubling. */
    private static final double GROWTH_MIN = 0.03;
    private static final double GROWTH_ACCELERATION = 1.125;
    /** A long link has few round trips per second, so its growth additionally doubles in about this time. */
    private static final double GROWTH_DOUBLING_NS = 100_000_000;
    private static final double GROWTH_NEAR_CONGESTION_MAX = 0.125;
    private static final int ROUNDS_AFTER_REORDERING = 8;

    private final BaseRtt baseRtt;
    private long bytes = BYTES_INITIAL;
    private double growth = 1;
    private int reorderedRoundsLeft;
    private long sentBytes;
    private long lostBytes;
    private long sentPosition;
    /** Loss before this position is due to a window that has since been decreased. */
    private long lossPosition;
    private long bytesAtLoss;

    private long roundRttNs = Long.MAX_VALUE;
    private long roundSilenceNs;
    private boolean wasBlockedInRound;
    private boolean wasPacedInRound;

    CongestionWindow(final BaseRtt baseRtt)
    {
        this.baseRtt = baseRtt;
    }

    long bytes()
    {
        return bytes;
    }

    /**
     * Returns the time that a datagram occupies if the window is spread over most of a round trip. That is needed on a long link
     * whose queue cannot hold a whole window. Until a queue has overflowed, the result is 0.
     */
    long pacingNs(final int length)
    {
        return 0 == bytesAtLoss ? 0 : 3 * Math.min(baseRtt.ns(), BytesInFlight.RTT_NS_MAX) * length / (4 * bytes);
    }

    /** Records that a datagram has had to wait, for the window or only because of pacing. */
    void onBlocked(final boolean isPaced)
    {
        wasPacedInRound |= isPaced;
        wasBlockedInRound = true;
    }

    void onSent(final long position, final int length, final boolean isRetransmission)
    {
        sentPosition = Math.max(sentPosition, position + length);
        if (!isRetransmission)
        {
            sentBytes += length;
        }
        else if (position >= lossPosition)
        {
            lostBytes += length;
        }
    }

    void onRtt(final long rttNs, final long nowNs)
    {
        roundRttNs = Math.min(roundRttNs, rttNs);
        roundSilenceNs = Math.max(roundSilenceNs, baseRtt.onRtt(rttNs, nowNs));
    }

    /** Suspends the use of round-trip times. They do not measure a queue if datagrams overtake each other. */
    void onReordering()
    {
        reorderedRoundsLeft = ROUNDS_AFTER_REORDERING;
    }

    /** Adjusts the window at the end of a round trip, in which the given number of bytes have left the network. */
    void onRoundEnd(final long rttNs, final long deliveredBytes, final long nowNs)
    {
        final long baseRttNs = baseRtt.ns();
        // A queue delays replies but delivers them steadily. Silence means that one of the drivers did not run, for example
        // during an fsync, and a smaller window would then only reduce the throughput.
        final long rttLimitNs =
            reorderedRoundsLeft > 0 ? Long.MAX_VALUE : baseRttNs + baseRttNs / 4 + QUEUE_NS + 2 * roundSilenceNs;
        // Only the largest stream slows down, so that live entries get their share beside a bulk transfer.
        final boolean isSmaller = baseRtt.hasLargerStream(this, deliveredBytes, nowNs);
        final boolean isLimiting = wasBlockedInRound && (wasPacedInRound || deliveredBytes >= bytes / 2);
        final double lossRate = (double)lostBytes / Math.max(sentBytes, LOSS_SAMPLE_BYTES);
        if (lossRate > LOSS_RATE_MAX)
        {
            bytesAtLoss = bytes;
            decrease(1 - LOSS_RATE_MAX - lossRate);
            lossPosition = sentPosition;
        }
        else if (roundRttNs > rttLimitNs && !isSmaller)
        {
            onQueue(rttLimitNs, nowNs);
        }
        else if (isLimiting && (rttNs <= rttLimitNs || isSmaller))
        {
            increase(lossRate > LOSS_RATE_MAX / 2 || rttNs - baseRttNs > (rttLimitNs - baseRttNs) / 2);
        }

        if (lossRate > LOSS_RATE_MAX || sentBytes >= LOSS_SAMPLE_BYTES)
        {
            sentBytes = 0;
            lostBytes = 0;
        }

        reorderedRoundsLeft = Math.max(0, reorderedRoundsLeft - 1);
        roundRttNs = Long.MAX_VALUE;
        roundSilenceNs = 0;
        wasBlockedInRound = false;
        wasPacedInRound = false;
    }

    private void onQueue(final long rttLimitNs, final long nowNs)
    {
        if (BYTES_MIN == bytes && baseRtt.mayRise(nowNs))
        {
            baseRtt.set(roundRttNs);
            growth = 1;
        }
        else
        {
            decrease((double)rttLimitNs / roundRttNs);
        }
    }

    private void increase(final boolean isNearCongestion)
    {
        final boolean isLimitKnown = bytes <= bytesAtLoss && 0 == reorderedRoundsLeft; // Reordering can look like loss.
        growth *= GROWTH_ACCELERATION + (isLimitKnown ? 0 : roundRttNs / GROWTH_DOUBLING_NS);
        growth = Math.min(growth, isNearCongestion ? GROWTH_NEAR_CONGESTION_MAX : 1);
        bytes += (long)(bytes * growth);
        bytesAtLoss = bytes > 16 * bytesAtLoss ? 0 : bytesAtLoss;
    }

    private void decrease(final double factor)
    {
        bytes = Math.max(BYTES_MIN, (long)(bytes * Math.max(0.5, factor)));
        growth = GROWTH_MIN;
    }
}
