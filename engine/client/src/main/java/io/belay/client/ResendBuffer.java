package io.belay.client;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A ring buffer with copies of the frames in flight, indexed by client sequence, from which they can be resent. Allocates nothing
 * after construction.
 */
final class ResendBuffer
{
    private final UnsafeBuffer ring;
    private final int capacity;
    private final int mask;
    private final long[] positions;
    private final int[] lengths;
    private long tail;

    /**
     * Creates an empty buffer.
     *
     * @param capacity the size of the ring in bytes.
     * @param window   the maximum number of frames, a power of two.
     */
    ResendBuffer(final int capacity, final int window)
    {
        this.capacity = capacity;
        ring = new UnsafeBuffer(new byte[capacity]);
        mask = window - 1;
        positions = new long[window];
        lengths = new int[window];
    }

    int capacity()
    {
        return capacity;
    }

    /** Returns whether a frame fits without overwriting {@code oldestSequence}, which is 0 if no frame is in flight. */
    boolean hasCapacity(final int length, final long oldestSequence)
    {
        final long begin = begin(length);
        final long head = 0 == oldestSequence ? begin : positions[(int)oldestSequence & mask];

        return begin + length - head <= capacity;
    }

    void put(final long sequence, final DirectBuffer buffer, final int offset, final int length)
    {
        final long begin = begin(length);
        final int index = (int)sequence & mask;
        ring.putBytes((int)(begin % capacity), buffer, offset, length);
        positions[index] = begin;
        lengths[index] = length;
        tail = begin + length;
    }

    DirectBuffer buffer()
    {
        return ring;
    }

    int offset(final long sequence)
    {
        return (int)(positions[(int)sequence & mask] % capacity);
    }

    int length(final long sequence)
    {
        return lengths[(int)sequence & mask];
    }

    /**
     * Returns the position for the next frame. Frames are never split: one that does not fit before the end wraps to the start.
     */
    private long begin(final int length)
    {
        final long toEnd = capacity - tail % capacity;

        return length <= toEnd ? tail : tail + toEnd;
    }
}
