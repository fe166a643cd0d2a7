package io.belay.runner;

import org.agrona.collections.Long2LongHashMap;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;

/** The scheduled timers, as a binary heap that is ordered by deadline and then by id. Allocates only to grow. Not thread-safe. */
final class TimerQueue
{
    private static final int MISSING = -1;

    /** The index of each timer in the heap, by id. */
    private final Long2LongHashMap indexes = new Long2LongHashMap(MISSING);
    private long[] ids = new long[16];
    private long[] deadlines = new long[16];
    private int size;

    int size()
    {
        return size;
    }

    /** Returns the earliest deadline, or {@link Long#MAX_VALUE} if there is no timer. */
    long nextDeadlineMs()
    {
        return 0 == size ? Long.MAX_VALUE : deadlines[0];
    }

    /** Returns the deadline of a timer that is scheduled. */
    long deadlineOf(final long id)
    {
        return deadlines[(int)indexes.get(id)];
    }

    /** Removes the timer with the earliest deadline, and returns its id. */
    long removeNext()
    {
        final long id = ids[0];
        cancel(id);

        return id;
    }

    void schedule(final long id, final long deadlineMs)
    {
        final int known = (int)indexes.get(id);
        if (MISSING == known && size == ids.length)
        {
            ids = Arrays.copyOf(ids, 2 * size);
            deadlines = Arrays.copyOf(deadlines, 2 * size);
        }

        place(MISSING == known ? size++ : known, id, deadlineMs);
    }

    boolean cancel(final long id)
    {
        final int index = (int)indexes.remove(id);
        if (MISSING == index)
        {
            return false;
        }

        if (index < --size)
        {
            place(index, ids[size], deadlines[size]);
        }

        return true;
    }

    /** Puts a timer into a vacant position of the heap, and moves it up or down to where it belongs. */
    private void place(final int vacant, final long id, final long deadlineMs)
    {
        int index = vacant;
        while (index > 0 && !precedes((index - 1) / 2, id, deadlineMs))
        {
            final int parent = (index - 1) / 2;
            set(index, ids[parent], deadlines[parent]);
            index = parent;
        }

        for (int child = 2 * index + 1; child < size; child = 2 * index + 1)
        {
            final int earlier = child + 1 < size && precedes(child + 1, ids[child], deadlines[child]) ? child + 1 : child;
            if (!precedes(earlier, id, deadlineMs))
            {
                break;
            }

            set(index, ids[earlier], deadlines[earlier]);
            index = earlier;
        }

        set(index, id, deadlineMs);
    }

    private boolean precedes(final int index, final long id, final long deadlineMs)
    {
        return deadlines[index] != deadlineMs ? deadlines[index] < deadlineMs : ids[index] < id;
    }

    private void set(final int index, final long id, final long deadlineMs)
    {
        ids[index] = id;
        deadlines[index] = deadlineMs;
        indexes.put(id, index);
    }

    void write(final DataOutput out) throws IOException
    {
        out.writeInt(size);
        for (int i = 0; i < size; i++)
        {
            out.writeLong(ids[i]);
            out.writeLong(deadlines[i]);
        }
    }

    void read(final DataInput in) throws IOException
    {
        for (long left = SnapshotFormat.inRange(in.readInt(), 0, Integer.MAX_VALUE, "count of timers"); left > 0; left--)
        {
            schedule(in.readLong(), in.readLong());
        }
    }
}
