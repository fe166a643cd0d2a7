package io.belay.runner;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * A queue of consecutively numbered byte records, any of which can be read in place. Allocates only to grow. Not thread-safe.
 */
final class RecordQueue
{
    private final UnsafeBuffer data = new UnsafeBuffer(new byte[64]);
    /** Where each record ends, by its number modulo the array's length. Positions count all bytes that were ever added. */
    private long[] ends = new long[4];
    private long first = 1;
    private long last;
    /** The position of the first byte of {@link #data}. */
    private long base;
    private long head;
    private long tail;

    /** Returns the number of the oldest record, or of the next one if the queue is empty. */
    long first()
    {
        return first;
    }

    /** Returns the number of the record that was added last. */
    long last()
    {
        return last;
    }

    int size()
    {
        return (int)(last - first + 1);
    }

    long bytes()
    {
        return tail - head;
    }

    /** Returns the buffer that contains all records. Their offsets are valid until the next record is added. */
    DirectBuffer buffer()
    {
        return data;
    }

    int offset(final long number)
    {
        assert first <= number && number <= last : "record " + number + " is not between " + first + " and " + last;

        return (int)((number == first ? head : ends[slot(number - 1)]) - base);
    }

    int length(final long number)
    {
        return (int)(ends[slot(number)] - base) - offset(number);
    }

    void add(final DirectBuffer buffer, final int offset, final int length)
    {
        final int target = reserve(length);
        data.putBytes(target, buffer, offset, length);
    }

    /** Adds a record, and returns the offset in {@link #writableBuffer} at which the caller must write it. */
    int reserve(final int length)
    {
        if (size() == ends.length)
        {
            final long[] larger = new long[2 * ends.length];
            for (long number = first; number <= last; number++)
            {
                larger[(int)number & (larger.length - 1)] = ends[slot(number)];
            }

            ends = larger;
        }

        if (tail - base + length > data.capacity())
        {
            makeRoom(length);
        }

        tail += length;
        last++;
        ends[slot(last)] = tail;

        return (int)(tail - length - base);
    }

    MutableDirectBuffer writableBuffer()
    {
        return data;
    }

    /** Moves the records to the front. At least half of the buffer is then free, so each byte is moved once on average. */
    private void makeRoom(final int length)
    {
        final byte[] old = data.byteArray();
        final long needed = 2 * (bytes() + length);
        final byte[] target = needed <= old.length ? old : new byte[Math.toIntExact(Math.max(needed, 2L * old.length))];
        System.arraycopy(old, (int)(head - base), target, 0, (int)bytes());
        data.wrap(target);
        base = head;
    }

    /** Removes the records up to and including a number, as far as they exist. */
    void removeUpTo(final long number)
    {
        final long end = Math.min(number, last);
        if (end >= first)
        {
            head = ends[slot(end)];
            first = end + 1;
        }
    }

    /** Removes all records, and sets the number of the next one. */
    void restartAt(final long number)
    {
        head = tail;
        first = number;
        last = number - 1;
    }

    /** Numbers the records from 1 again. */
    void renumber()
    {
        final long[] moved = new long[ends.length];
        for (long number = first; number <= last; number++)
        {
            moved[slot(number - first + 1)] = ends[slot(number)];
        }

        ends = moved;
        last = size();
        first = 1;
    }

    private int slot(final long number)
    {
        return (int)number & (ends.length - 1);
    }

    void write(final DataOutput out) throws IOException
    {
        out.writeLong(first);
        out.writeInt(size());
        for (long number = first; number <= last; number++)
        {
            out.writeInt(length(number));
            out.write(data.byteArray(), offset(number), length(number));
        }
    }

    void read(final DataInput in, final int lengthMax) throws IOException
    {
        restartAt(SnapshotFormat.inRange(in.readLong(), 1, Long.MAX_VALUE / 2, "number of a record"));
        for (long left = SnapshotFormat.inRange(in.readInt(), 0, Integer.MAX_VALUE, "count of records"); left > 0; left--)
        {
            final int length = (int)SnapshotFormat.inRange(in.readInt(), 0, lengthMax, "length of a record");
            final int offset = reserve(length);
            in.readFully(data.byteArray(), offset, length);
        }
    }
}
