package io.belay.kv.state;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Room off the heap for a key or a value, and a view of exactly what was written there. */
final class Scratch
{
    /** Of any key of a table. */
    static final int KEY_BYTES = 512;
    /** Of any value: a frame has a mebibyte at the most. */
    static final int VALUE_BYTES = (1 << 20) + Version.HEAD_LENGTH;

    final UnsafeBuffer room;
    private final UnsafeBuffer view = new UnsafeBuffer(0, 0);

    Scratch(final int capacity)
    {
        room = new UnsafeBuffer(ByteBuffer.allocateDirect(capacity));
    }

    DirectBuffer first(final int length)
    {
        view.wrap(room, 0, length);
        return view;
    }

    /** The whole of a buffer, behind so many bytes that stay as they are. */
    DirectBuffer copy(final int offset, final DirectBuffer source)
    {
        room.putBytes(offset, source, 0, source.capacity());
        return first(offset + source.capacity());
    }

    /** A number that sorts, and a key. */
    DirectBuffer timed(final long timestamp, final DirectBuffer key)
    {
        room.putLong(0, timestamp, ByteOrder.BIG_ENDIAN);
        return copy(Long.BYTES, key);
    }
}
