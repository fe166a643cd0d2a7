package io.belay.replication.snapshot;

import java.util.ArrayDeque;

import io.belay.transport.QueuedOutboundStream;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * One way between two nodes: messages in order, as bytes, until something happens to them.
 */
public final class Wire extends QueuedOutboundStream
{
    public static final int MESSAGE_LENGTH_MAX = 8192;

    public final ArrayDeque<byte[]> messages = new ArrayDeque<>();
    private final int capacity;
    public long offeredBytes;

    public Wire(final int capacity)
    {
        super(0); // Snapshots are only offered.
        this.capacity = capacity;
    }

    @Override
    protected boolean canSend(final int length)
    {
        return messages.size() != capacity && length <= MESSAGE_LENGTH_MAX;
    }

    @Override
    protected void send(final byte[] message)
    {
        messages.addLast(message);
        offeredBytes += message.length;
    }

    /** Hands over the first message; false when there is none. */
    public boolean deliver(final SnapshotAdapter adapter, final long nowNs)
    {
        final byte[] message = messages.pollFirst();
        if (null != message)
        {
            adapter.onMessage(new UnsafeBuffer(message), 0, message.length, nowNs);
        }

        return null != message;
    }

    @Override
    public int messageLengthMax()
    {
        return MESSAGE_LENGTH_MAX;
    }

    @Override
    public boolean isConnected()
    {
        return true;
    }

    @Override
    public int sourceId()
    {
        return 1;
    }

    @Override
    public void close()
    {
        messages.clear();
    }
}
