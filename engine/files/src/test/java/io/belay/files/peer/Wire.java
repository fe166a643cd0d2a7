package io.belay.files.peer;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Deque;

import io.belay.transport.InboundStream;
import io.belay.transport.MessageHandler;
import io.belay.transport.MessageQueue;
import io.belay.transport.QueuedOutboundStream;

/** Both ends of a stream. A test can inspect and change the messages in flight. */
final class Wire extends QueuedOutboundStream implements InboundStream
{
    static final int MESSAGE_LENGTH_MAX = 8 << 10;

    private final MessageQueue queue = new MessageQueue(1);
    final Deque<byte[]> messages = queue.messages;
    boolean isConnected = true;
    boolean isClosed;
    int sourceId = 1;

    Wire()
    {
        super(0); // File transfer only uses offer, never claim.
    }

    @Override
    protected boolean canSend(final int length)
    {
        assertTrue(length <= MESSAGE_LENGTH_MAX, length + " bytes exceed the maximum message length");

        return isConnected;
    }

    @Override
    protected void send(final byte[] message)
    {
        messages.add(message);
    }

    @Override
    public int poll(final MessageHandler handler, final int countLimit)
    {
        return queue.poll((buffer, offset, length, id) -> handler.onMessage(buffer, offset, length, sourceId), countLimit);
    }

    @Override
    public int messageLengthMax()
    {
        return MESSAGE_LENGTH_MAX;
    }

    @Override
    public boolean isConnected()
    {
        return isConnected;
    }

    @Override
    public int sourceCount()
    {
        return 1;
    }

    @Override
    public int sourceId()
    {
        return sourceId;
    }

    @Override
    public void close()
    {
        isClosed = true;
    }
}
