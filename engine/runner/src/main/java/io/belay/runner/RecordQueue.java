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
    private static final int TRIMMED_BYTES_MIN = 64 << 10;

    private final UnsafeBuffer data = new UnsafeBuffer(new byte[64]);
    /** Where each record ends, by its number modulo the array's length. Positions count all bytes that were ever added. */
    private long[] ends = new long[4];
    private boolean keepsRemoved;
    private long oldest = 1;
    private long first = 1;
    private long last;
    /** The position of the first byte of {@link #data}. */
    private long base;
    /** The position of the oldest record that is kept. */
    private long head;
    private long tail;

    /** Returns a queue whose removed records stay readable until they are {@linkplain #discardUpTo discarded}. */
    static RecordQueue keepingRemoved()
    {
        final RecordQueue queue = new RecordQueue();
        queue.keepsRemoved = true;

        return queue;
    }

    /** Like {@link #first}, including the removed records that are kept. */
    long oldestKept()
    {
        return oldest;
    }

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
        return tail - startOf(first);
    }

    private long startOf(final long number)
    {
        return number == oldest ? head : ends[slot(number - 1)];
    }

    /** Returns the buffer that contains all records. Their offsets are valid until the next record is added. */
    DirectBuffer buffer()
    {
        return data;
    }

    int offset(final long number)
    {
        assert oldest <= number && number <= last : "record " + number + " is not between " + oldest + " and " + last;

        return (int)(startOf(number) - base);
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
        if (last - oldest + 1 == ends.length)
        {
            final long[] larger = new long[2 * ends.length];
            for (long number = oldest; number <= last; number++)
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
        final long needed = 2 * (tail - head + length);
        moveTo(needed <= old.length ? old : new byte[Math.toIntExact(Math.max(needed, 2L * old.length))]);
    }

    private void moveTo(final byte[] target)
    {
        System.arraycopy(data.byteArray(), (int)(head - base), target, 0, (int)(tail - head));
        data.wrap(target);
        base = head;
    }

    /** Reduces a larger buffer to a capacity, if that leaves most of it free. */
    void shrinkAbove(final long capacity)
    {
        if (data.capacity() > capacity && tail - head < capacity / 4)
        {
            moveTo(new byte[(int)capacity]);
        }
    }

    /** Reduces a large buffer that is mostly free. */
    void trim()
    {
        final long needed = Math.max(TRIMMED_BYTES_MIN, 2 * (tail - head));
        if (data.capacity() > 2 * needed)
        {
            moveTo(new byte[(int)needed]);
        }
    }

    /** Removes the records up to and including a number, as far as they exist. */
    void removeUpTo(final long number)
    {
        first = Math.max(first, Math.min(number, last) + 1);
        if (!keepsRemoved)
        {
            discardUpTo(number);
        }
    }

    /** Removes records, or puts kept ones back. */
    void moveFirstTo(final long number)
    {
        assert oldest <= number && number <= last + 1 : "record " + number + " is not between " + oldest + " and " + (last + 1);
        first = number;
    }

    /** Frees the space of the records up to and including a number, as far as they have been removed. */
    void discardUpTo(final long number)
    {
        final long end = Math.min(number, first - 1);
        if (end >= oldest)
        {
            head = ends[slot(end)];
            oldest = end + 1;
        }
    }

    /** Discards the oldest removed records, until the others and their index take at most a number of bytes. */
    void limitKept(final long bytesMax)
    {
        final long end = startOf(first);
        while (end - head + (first - oldest) * Long.BYTES > bytesMax)
        {
            discardUpTo(oldest);
        }
    }

    /** Removes all records, and sets the number of the next one. */
    void restartAt(final long number)
    {
        head = tail;
        oldest = number;
        first = number;
        last = number - 1;
    }

    /** Numbers the records from 1 again. */
    void renumber()
    {
        discardUpTo(last);
        final long[] moved = new long[ends.length];
        for (long number = first; number <= last; number++)
        {
            moved[slot(number - first + 1)] = ends[slot(number)];
        }

        ends = moved;
        last = size();
        oldest = 1;
        first = 1;
    }

    private int slot(final long number)
    {
        return (int)number & (ends.length - 1);
    }

    void write(final DataOutput out) throws IOException
    {
        writeFrom(first, out);
    }

    void writeWithKept(final DataOutput out) throws IOException
    {
        writeFrom(oldest, out);
        out.writeLong(first);
    }

    private void writeFrom(final long start, final DataOutput out) throws IOException
    {
        out.writeLong(start);
        out.writeInt((int)(last - start + 1));
        for (long number = start; number <= last; number++)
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

    void readWithKept(final DataInput in, final int lengthMax) throws IOException
    {
        read(in, lengthMax);
        first = SnapshotFormat.inRange(in.readLong(), oldest, last + 1, "number of the first record");
    }
}
