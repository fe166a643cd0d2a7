package io.belay.files.peer;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.Deque;

import io.belay.transport.InboundStream;
import io.belay.transport.MessageHandler;
import io.belay.transport.OutboundStream;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Both ends of a stream, with the messages between them in the test's hand. */
final class Wire implements InboundStream, OutboundStream
{
    static final int MESSAGE_LENGTH_MAX = 8 << 10;

    final Deque<byte[]> messages = new ArrayDeque<>();
    boolean isConnected = true;
    boolean isClosed;

    @Override
    public boolean offer(final DirectBuffer buffer, final int offset, final int length)
    {
        assertTrue(length <= MESSAGE_LENGTH_MAX, length + " bytes are too many for a stream");
        final byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);

        return isConnected && messages.add(bytes);
    }

    @Override
    public int poll(final MessageHandler handler, final int countLimit)
    {
        int count = 0;
        while (count < countLimit && !messages.isEmpty() &&
            handler.onMessage(new UnsafeBuffer(messages.getFirst()), 0, messages.getFirst().length, sourceId()))
        {
            messages.removeFirst();
            count++;
        }

        return count;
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
        return 1;
    }

    @Override
    public int claimLengthMax()
    {
        return 0;
    }

    @Override
    public boolean claim(final int length)
    {
        throw unclaimed();
    }

    @Override
    public MutableDirectBuffer buffer()
    {
        throw unclaimed();
    }

    @Override
    public int offset()
    {
        throw unclaimed();
    }

    @Override
    public void commit()
    {
        throw unclaimed();
    }

    @Override
    public void abort()
    {
        throw unclaimed();
    }

    private static AssertionError unclaimed()
    {
        return new AssertionError("files are only offered");
    }

    @Override
    public void close()
    {
        isClosed = true;
    }
}
