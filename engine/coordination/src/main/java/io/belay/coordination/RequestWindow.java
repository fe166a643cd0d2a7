package io.belay.coordination;

import org.agrona.DirectBuffer;
import org.agrona.collections.LongArrayQueue;
import org.agrona.concurrent.NanoClock;

/**
 * Limits the requests that await a response from the coordinators. They drop a response that does not fit into the client's
 * stream, so the requests of many markets would otherwise be repeated faster than they complete. Not thread-safe.
 */
final class RequestWindow implements ReplicatedLog
{
    static final int REQUESTS_MAX = 256;
    /** A request without a response counts as lost after this time. */
    static final long TIMEOUT_NS = 250_000_000;

    private final ReplicatedLog log;
    private final NanoClock clock;
    /** Responses arrive in the order of their requests. */
    private final LongArrayQueue sendTimesNs = new LongArrayQueue();

    RequestWindow(final ReplicatedLog log, final NanoClock clock)
    {
        this.log = log;
        this.clock = clock;
    }

    @Override
    public boolean propose(final DirectBuffer buffer, final int offset, final int length)
    {
        final long nowNs = clock.nanoTime();
        while (!sendTimesNs.isEmpty() && nowNs - sendTimesNs.peekLong() >= TIMEOUT_NS)
        {
            sendTimesNs.pollLong();
        }

        return sendTimesNs.size() < REQUESTS_MAX && log.propose(buffer, offset, length) && sendTimesNs.offerLong(nowNs);
    }

    @Override
    public int poll(final CoordinatorResponseHandler handler)
    {
        return log.poll(handler);
    }

    /** Must be called for each response to a request of this window. */
    void onResponse()
    {
        sendTimesNs.pollLong();
    }
}
