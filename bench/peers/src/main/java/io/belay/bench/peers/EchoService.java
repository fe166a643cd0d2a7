package io.belay.bench.peers;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.Publication;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.logbuffer.Header;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A clustered service whose messages are batches of requests of one length. It responds once to each, with the first eight bytes
 * of the last request. As a counter, it adds the number of requests so far, as the state machine of {@code bench engine} does.
 */
final class EchoService implements ClusteredService
{
    private final UnsafeBuffer response = new UnsafeBuffer(new byte[2 * Long.BYTES]);
    private final boolean isCounter;
    private final int responseLength;
    private final int requestBytes;
    private volatile long lastSessionId = Aeron.NULL_VALUE;
    private IdleStrategy idle;
    private long count;

    EchoService(final boolean isCounter, final int requestBytes)
    {
        this.requestBytes = requestBytes;
        this.isCounter = isCounter;
        responseLength = responseLength(isCounter);
    }

    static int responseLength(final boolean isCounter)
    {
        return isCounter ? 2 * Long.BYTES : Long.BYTES;
    }

    /** Returns whether the service has finished opening a session. Thread-safe. */
    boolean hasOpened(final long sessionId)
    {
        return lastSessionId == sessionId;
    }

    @Override
    public void onStart(final Cluster cluster, final Image snapshotImage)
    {
        idle = cluster.idleStrategy();
    }

    @Override
    public void onSessionMessage(
        final ClientSession session,
        final long timestamp,
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final Header header)
    {
        response.putLong(0, buffer.getLong(offset + length - requestBytes));
        if (isCounter)
        {
            count += length / requestBytes;
            response.putLong(Long.BYTES, count);
        }

        idle.reset();
        long result = session.offer(response, 0, responseLength);
        while (Publication.BACK_PRESSURED == result || Publication.ADMIN_ACTION == result)
        {
            idle.idle();
            result = session.offer(response, 0, responseLength);
        }
    }

    @Override
    public void onSessionOpen(final ClientSession session, final long timestamp)
    {
        lastSessionId = session.id();
    }

    @Override
    public void onSessionClose(final ClientSession session, final long timestamp, final CloseReason closeReason)
    {
    }

    @Override
    public void onTimerEvent(final long correlationId, final long timestamp)
    {
    }

    @Override
    public void onTakeSnapshot(final ExclusivePublication snapshotPublication)
    {
    }

    @Override
    public void onRoleChange(final Cluster.Role newRole)
    {
    }

    @Override
    public void onTerminate(final Cluster cluster)
    {
    }
}
