package io.belay.kv.state;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A reusable off-heap buffer for a key or a value, with a view of exactly the bytes written. */
final class ScratchBuffer
{
    /** Enough for any key of any table. */
    static final int KEY_BYTES = 512;
    /** Enough for any stored version, because a frame is at most 1 MiB. */
    static final int VALUE_BYTES = (1 << 20) + Version.HEAD_LENGTH;
    static final DirectBuffer EMPTY = new ScratchBuffer(1).first(0);

    final UnsafeBuffer buffer;
    private final UnsafeBuffer view = new UnsafeBuffer(0, 0);

    ScratchBuffer(final int capacity)
    {
        buffer = new UnsafeBuffer(ByteBuffer.allocateDirect(capacity));
    }

    DirectBuffer first(final int length)
    {
        view.wrap(buffer, 0, length);
        return view;
    }

    /** Copies the entire source to the offset, and returns a view that includes the unchanged bytes before it. */
    DirectBuffer copy(final int offset, final DirectBuffer source)
    {
        buffer.putBytes(offset, source, 0, source.capacity());
        return first(offset + source.capacity());
    }

    /** Returns a table key that consists of a big-endian timestamp, which sorts numerically, and a key. */
    DirectBuffer timestampedKey(final long timestamp, final DirectBuffer key)
    {
        buffer.putLong(0, timestamp, ByteOrder.BIG_ENDIAN);
        return copy(Long.BYTES, key);
    }
}
