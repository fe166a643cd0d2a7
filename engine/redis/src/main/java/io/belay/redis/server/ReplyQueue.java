package io.belay.redis.server;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedList;
import java.util.Queue;

/** The replies of one connection, in the order of its requests. Not thread-safe. */
@SuppressWarnings("JdkObsolete") // An ArrayDeque would keep its largest size for as long as the connection is open.
final class ReplyQueue
{
    private static final int OVERHEAD_BYTES = 64;

    /** The replies behind the first one that is not known yet. */
    private final Queue<Slot> slots = new LinkedList<>();

    private final Queue<byte[]> unsent = new LinkedList<>();
    private int sentOffset;
    private long memoryBytes;

    /** The position of a reply that is not known yet. */
    static final class Slot
    {
        private byte[] reply;
        private boolean isAbandoned;
    }

    void add(final byte[] reply)
    {
        if (slots.isEmpty())
        {
            unsent.add(reply);
            memoryBytes += reply.length + OVERHEAD_BYTES;
        }
        else
        {
            fill(reserve(), reply);
        }
    }

    Slot reserve()
    {
        final Slot slot = new Slot();
        slots.add(slot);
        return slot;
    }

    /** @param reply null if there will be none. No later reply is sent then. */
    void fill(final Slot slot, final byte[] reply)
    {
        slot.reply = reply;
        slot.isAbandoned = null == reply;
        memoryBytes += null == reply ? 0 : reply.length + OVERHEAD_BYTES;
        while (!slots.isEmpty() && null != slots.peek().reply)
        {
            unsent.add(slots.remove().reply);
        }
    }

    boolean hasUnsent()
    {
        return !unsent.isEmpty();
    }

    /** Returns whether every reply that can be sent has been sent. */
    boolean isFinished()
    {
        return unsent.isEmpty() && (slots.isEmpty() || slots.peek().isAbandoned);
    }

    long memoryBytes()
    {
        return memoryBytes;
    }

    /** Sends what the transport takes, through a buffer that is shared with other connections, and returns the bytes sent. */
    long send(final Transport transport, final ByteBuffer buffer) throws IOException
    {
        long total = 0;
        do
        {
            gather(buffer.clear());
            transport.write(buffer.flip());
            total += buffer.position();
            consume(buffer.position());
        }
        while (!buffer.hasRemaining() && !unsent.isEmpty());

        return total;
    }

    private void gather(final ByteBuffer buffer)
    {
        int offset = sentOffset;
        for (final byte[] reply : unsent)
        {
            buffer.put(reply, offset, Math.min(reply.length - offset, buffer.remaining()));
            offset = 0;
            if (!buffer.hasRemaining())
            {
                break;
            }
        }
    }

    private void consume(final int count)
    {
        sentOffset += count;
        while (!unsent.isEmpty() && sentOffset >= unsent.peek().length)
        {
            final int length = unsent.remove().length;
            sentOffset -= length;
            memoryBytes -= length + OVERHEAD_BYTES;
        }
    }

    void clear()
    {
        slots.clear();
        unsent.clear();
        memoryBytes = 0;
    }
}
