package io.belay.driver;

/**
 * Keeps the bytes that a stream has in the network within its {@link CongestionWindow}. Not thread-safe.
 * <p>
 * Aeron's status messages do not tell that number, because they report what the subscriber has consumed. The sender therefore
 * puts numbered RTT requests between its data, to which every Aeron receiver replies. A reply shows that everything before the
 * request has either arrived or been lost.
 */
final class BytesInFlight
{
    /** Timers treat a longer round trip as a pause of one of the drivers. */
    static final long RTT_NS_MAX = 200_000_000;

    /** A longer datagram counts as this long, so that windows and samples hold enough datagrams at any MTU. */
    private static final int DATAGRAM_BYTES_MAX = 1500;
    private static final int REQUESTS_MAX = 128;
    private static final long SPACING_BYTES_MIN = 4 << 10;
    private static final long SPACING_BYTES_MAX = 64 << 10;
    /** A request costs two datagrams. After this many round trips without waiting or loss, a window has two instead of eight. */
    private static final int CONGESTED_ROUNDS = 64;
    private static final long RETRY_NS_MIN = 1_000_000;
    /** A sleeping sender runs only once per millisecond, so pacing must allow bursts. */
    private static final long BURST_NS = 2_000_000;
    /** Without replies, one window is sent per timeout, until Aeron's flow control stops the stream. */
    private static final long TIMEOUT_NS_MIN = 200_000_000;
    /** A link is fast once it has delivered a burst of this length at 250 Mbit/s, and until there is a sign of congestion. */
    private static final long FAST_BURST_BYTES = 32 << 10;
    private static final long FAST_NS_PER_BYTE = 32;
    private static final long FAST_RTT_NS_MAX = 4_000_000;
    /** A reply also comes early if the data before it was dropped, so this much must have been sent since the last loss. */
    private static final long FAST_BYTES_AFTER_LOSS = 1 << 20;

    private final CongestionWindow window;
    private final BaseRtt baseRtt;
    private final long[] requestTimesNs = new long[REQUESTS_MAX];
    private final long[] requestSentBytes = new long[REQUESTS_MAX];
    /** For each request, the round-trip time below which its reply shows that the link is fast. */
    private final long[] requestFastRttsNs = new long[REQUESTS_MAX];
    private long sentBytes;
    private long deliveredBytes;
    private long lastRequest;
    private long lastReply;
    /** The latest request that was sent while this driver had little data on its way to the peer. */
    private long firstRequestOfFlight;
    private long activityNs;
    private long pacedUntilNs;
    private long rttNs;
    private long retryNs = RETRY_NS_MIN;
    private long roundEndRequest;
    private long roundStartBytes;
    private long burstStartBytes;
    private long burstStartNs;
    private boolean isLinkFast;
    private long sentBytesAtLoss = -FAST_BYTES_AFTER_LOSS;
    private int congestedRoundsLeft = CONGESTED_ROUNDS;

    BytesInFlight(final BaseRtt baseRtt)
    {
        this.baseRtt = baseRtt;
        window = new CongestionWindow(baseRtt);
    }

    /** Returns the latest round-trip time, or 0 if there is none. */
    long rttNs()
    {
        return rttNs;
    }

    /** Returns whether a whole {@link DatagramBatch} causes no queue worth measuring, so that requests need not interrupt it. */
    boolean isLinkFast()
    {
        return isLinkFast;
    }

    /** Returns whether a datagram may be sent. Retransmissions may exceed the window, so that they precede new data. */
    boolean admits(final boolean isRetransmission, final long nowNs)
    {
        if (nowNs - activityNs > TIMEOUT_NS_MIN + 4 * rttNs)
        {
            deliveredBytes = sentBytes;
        }

        final long freeBytes = window.bytes() - (sentBytes - deliveredBytes);
        if (isRetransmission)
        {
            congestedRoundsLeft = CONGESTED_ROUNDS;
            isLinkFast = false;
            sentBytesAtLoss = sentBytes;

            return freeBytes + window.bytes() / 2 > 0 && pacingLeadNs(nowNs) <= 2 * BURST_NS + rttNs / 8;
        }

        final boolean isAdmitted = freeBytes > 0 && pacingLeadNs(nowNs) <= BURST_NS;
        if (!isAdmitted)
        {
            congestedRoundsLeft = CONGESTED_ROUNDS;
            window.onBlocked(freeBytes > 0);
        }

        return isAdmitted;
    }

    /** Returns by how much the stream is ahead of an even rate. */
    private long pacingLeadNs(final long nowNs)
    {
        return 0 == sentBytes ? 0 : Math.max(0, pacedUntilNs - nowNs);
    }

    /** Counts a datagram. Returns whether a request must follow it. */
    boolean onSent(final long position, final int datagramLength, final boolean isRetransmission, final long nowNs)
    {
        final int length = Math.min(datagramLength, DATAGRAM_BYTES_MAX);
        pacedUntilNs = nowNs + pacingLeadNs(nowNs) + window.pacingNs(length);
        burstStartNs = sentBytes == burstStartBytes ? nowNs : burstStartNs;
        sentBytes += length;
        activityNs = nowNs;
        window.onSent(position, length, isRetransmission);
        final long unrequestedBytes = sentBytes - requestSentBytes[index(lastRequest)];
        if (isLinkFast)
        {
            return unrequestedBytes >= window.bytes() / 2;
        }

        final boolean mayQueue = congestedRoundsLeft > 0 || sentBytes - burstStartBytes >= CongestionWindow.BYTES_MIN;
        final long spacingBytesMax = Math.max(SPACING_BYTES_MAX, 4 * window.bytes() / REQUESTS_MAX);

        return unrequestedBytes >= Math.max(SPACING_BYTES_MIN, Math.min(window.bytes() / (mayQueue ? 8 : 2), spacingBytesMax));
    }

    /** Ends a burst. A long burst needs an early request, or its own queue would be taken for the length of the route. */
    void onIdle()
    {
        burstStartBytes = sentBytes;
    }

    /** Returns whether a stream that waits for the window must send another request, because the replies may have been lost. */
    boolean pollRetry(final long nowNs)
    {
        final boolean isDue = nowNs - requestTimesNs[index(lastRequest)] >= retryNs;
        retryNs = isDue ? Math.min(2 * retryNs, TIMEOUT_NS_MIN) : retryNs;

        return isDue;
    }

    /** Records a request, and returns its number. */
    long nextRequest(final long nowNs)
    {
        if (lastReply < lastRequest && sentBytes - deliveredBytes > 2 * CongestionWindow.BYTES_MIN)
        {
            baseRtt.onBusy(nowNs);
        }

        firstRequestOfFlight =
            !isLinkFast && lastReply == lastRequest && baseRtt.mayRise(nowNs) ? lastRequest + 1 : firstRequestOfFlight;
        lastRequest++;
        requestTimesNs[index(lastRequest)] = nowNs;
        requestSentBytes[index(lastRequest)] = sentBytes;
        final long burstBytes = sentBytes - burstStartBytes;
        requestFastRttsNs[index(lastRequest)] =
            burstBytes < FAST_BURST_BYTES ? 0 : burstBytes * FAST_NS_PER_BYTE - (nowNs - burstStartNs);

        return lastRequest;
    }

    void onReply(final long request, final long nowNs)
    {
        if (request > lastRequest || request <= Math.max(0, lastRequest - REQUESTS_MAX) || request == lastReply)
        {
            return;
        }

        if (request < lastReply)
        {
            window.onReordering();

            return;
        }

        final long sampleNs = nowNs - requestTimesNs[index(request)];
        rttNs = Math.min(sampleNs, RTT_NS_MAX);
        isLinkFast = sampleNs <= FAST_RTT_NS_MAX && sentBytes - sentBytesAtLoss >= FAST_BYTES_AFTER_LOSS &&
            (isLinkFast || sampleNs < requestFastRttsNs[index(request)]);
        window.onRtt(sampleNs, nowNs);
        if (request == firstRequestOfFlight)
        {
            baseRtt.set(sampleNs);
        }

        deliveredBytes = Math.max(deliveredBytes, requestSentBytes[index(request)]);
        retryNs = RETRY_NS_MIN + 2 * rttNs;
        lastReply = request;
        activityNs = nowNs;
        if (request >= roundEndRequest)
        {
            final long windowBytes = window.bytes();
            window.onRoundEnd(sampleNs, deliveredBytes - roundStartBytes, nowNs);
            isLinkFast &= window.bytes() >= windowBytes;
            roundEndRequest = lastRequest + 1;
            roundStartBytes = deliveredBytes;
            congestedRoundsLeft = Math.max(0, congestedRoundsLeft - 1);
        }
    }

    private static int index(final long request)
    {
        return (int)(request & (REQUESTS_MAX - 1));
    }
}
