package io.belay.transport;

import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The receiving end of a stream whose messages in flight a test or the simulator may read, drop, repeat, reorder or corrupt.
 * A {@link QueuedOutboundStream} fills it. Use {@link MemoryStreams} where the network is to behave well and allocate nothing.
 */
public class MessageQueue implements InboundStream
{
    /** Sent and not yet polled, the oldest first. */
    public final Deque<byte[]> messages = new ArrayDeque<>();

    private final UnsafeBuffer buffer = new UnsafeBuffer();
    private final int sourceId;

    public MessageQueue(final int sourceId)
    {
        this.sourceId = sourceId;
    }

    /** Returns the id of the source that has sent a waiting message. */
    protected int sourceIdOf(final byte[] message)
    {
        return sourceId;
    }

    @Override
    public int poll(final MessageHandler handler, final int countLimit)
    {
        int count = 0;
        while (count < countLimit && !messages.isEmpty())
        {
            final byte[] message = messages.peekFirst();
            buffer.wrap(message);
            if (!handler.onMessage(buffer, 0, message.length, sourceIdOf(message)))
            {
                break;
            }

            messages.pollFirst();
            count++;
        }

        return count;
    }

    /** Drops the newest messages without telling the receiver, and returns how many there were. */
    public int loseTail(final int countMax)
    {
        int lost = 0;
        while (lost < countMax && null != messages.pollLast())
        {
            lost++;
        }

        return lost;
    }

    @Override
    public int sourceCount()
    {
        return 1;
    }

    @Override
    public void close()
    {
        messages.clear();
    }
}
