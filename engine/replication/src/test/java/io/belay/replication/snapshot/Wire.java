package io.belay.replication.snapshot;

import java.util.ArrayDeque;

import io.belay.transport.QueuedOutboundStream;
import org.agrona.concurrent.UnsafeBuffer;

/** A bounded one-way stream between two nodes. A test can inspect and change the messages in flight. */
public final class Wire extends QueuedOutboundStream
{
    public static final int MESSAGE_LENGTH_MAX = 8192;

    public final ArrayDeque<byte[]> messages = new ArrayDeque<>();
    private final int capacity;
    public long offeredBytes;

    public Wire(final int capacity)
    {
        super(0); // Snapshot transfer only uses offer, never claim.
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

    /** Delivers the first message, or returns false if there is none. */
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
