package io.belay.replication.client;

import io.belay.replication.log.WrittenEntries;
import org.agrona.BitUtil;

import java.util.function.Consumer;

/**
 * One market's entries that have been written but whose outcome has not been sent. Not thread-safe.
 * <p>
 * The entries are in a ring buffer with one row for each batch or single entry. A row has the numbers of its first entry, and is
 * split if an acknowledgement or a retry concerns only a part of it. The ring grows on demand, and does not allocate once it has
 * reached its peak size.
 */
public final class PendingAppends implements WrittenEntries
{
    private static final int INITIAL_CAPACITY = 2;

    /** Column indexes within a row. The fields of a row are adjacent, because they are written and read together. */
    private static final int CLIENT_SEQUENCE = 0;
    private static final int EPOCH = 1;
    private static final int TXID = 2;
    private static final int HLC = 3;
    private static final int OWNER_TIME_NS = 4;
    private static final int WAL_TIME_NS = 5;
    private static final int JOURNAL_TIME_NS = 6;
    private static final int STANDBY_TIME_NS = 7;
    private static final int BYTES_BEFORE = 8;
    private static final int REPEATED = 9;
    private static final int POSITION = 10;
    private static final int ROW_LENGTH = 11;

    private final int limit;
    private int mask;
    private long firstPosition;
    private int size;
    private int frameCount;
    /** The slot of row 0. */
    private int head;
    private int rowCount;
    private ClientSession[] sessions;
    private long[] rows;
    private long bytes;

    public PendingAppends(final int limit)
    {
        this.limit = BitUtil.findNextPositivePowerOfTwo(limit);
        allocate(Math.min(INITIAL_CAPACITY, this.limit));
    }

    boolean isFull()
    {
        return frameCount >= limit;
    }

    /** Returns how many more frames may be pending. Control entries do not count, because no client can allow for them. */
    int remainingCapacity()
    {
        return limit - frameCount;
    }

    @Override
    public boolean isEmpty()
    {
        return 0 == size;
    }

    int size()
    {
        return size;
    }

    long firstPosition()
    {
        return firstPosition;
    }

    public long lastPosition()
    {
        return firstPosition + size - 1;
    }

    private int slot(final int row)
    {
        return (head + row) & mask;
    }

    private long get(final int row, final int column)
    {
        return rows[slot(row) * ROW_LENGTH + column];
    }

    private void set(final int row, final int column, final long value)
    {
        rows[slot(row) * ROW_LENGTH + column] = value;
    }

    /** Returns the position after a row's last entry. */
    private long end(final int row)
    {
        return row + 1 == rowCount ? firstPosition + size : get(row + 1, POSITION);
    }

    /** Returns the row of a pending position, and throws for any other, whose outcome would go to the wrong client. */
    private int rowOf(final long position)
    {
        if (position < firstPosition || position > lastPosition())
        {
            throw new IllegalStateException(
                "position " + position + " is not among the " + size + " pending entries starting at " + firstPosition);
        }

        // Each row has at least one entry, so there is nothing to search at either end, or if there are no batches.
        int low = (int)Math.max(0, rowCount - 1L - (lastPosition() - position));
        int high = (int)Math.min(rowCount - 1L, position - firstPosition);
        while (low < high)
        {
            final int middle = (low + high + 1) >>> 1;
            if (get(middle, POSITION) <= position)
            {
                low = middle;
            }
            else
            {
                high = middle - 1;
            }
        }

        return low;
    }

    /** Returns an entry's value in a column that increases by one with each entry of a row. */
    private long number(final long position, final int column)
    {
        final int row = rowOf(position);

        return get(row, column) + position - get(row, POSITION);
    }

    /** Returns the payload bytes before an entry. Within a batch this is an estimate, from the average length of its frames. */
    private long bytesBefore(final int row, final long position)
    {
        final long index = position - get(row, POSITION);
        final long rowBytes = (row + 1 == rowCount ? bytes : get(row + 1, BYTES_BEFORE)) - get(row, BYTES_BEFORE);

        return get(row, BYTES_BEFORE) + (0 == index ? 0 : rowBytes * index / (end(row) - get(row, POSITION)));
    }

    /** Makes a row start at a later one of its entries. */
    private void advance(final int row, final long position)
    {
        final long count = position - get(row, POSITION);
        set(row, BYTES_BEFORE, bytesBefore(row, position));
        set(row, POSITION, position);
        set(row, CLIENT_SEQUENCE, get(row, CLIENT_SEQUENCE) + count);
        set(row, TXID, get(row, TXID) + count);
        set(row, HLC, get(row, HLC) + count);
    }

    /** Returns the row that starts at a position, after splitting one if necessary, or the row count for the next position. */
    private int splitAt(final long position)
    {
        final int row = position == firstPosition + size ? rowCount : rowOf(position);
        if (row == rowCount || position == get(row, POSITION))
        {
            return row;
        }

        for (int to = addRow(); to > row; to--)
        {
            sessions[slot(to)] = sessions[slot(to - 1)];
            System.arraycopy(rows, slot(to - 1) * ROW_LENGTH, rows, slot(to) * ROW_LENGTH, ROW_LENGTH);
        }
        advance(row + 1, position);

        return row + 1;
    }

    private int addRow()
    {
        if (rowCount > mask)
        {
            grow();
        }

        return rowCount++;
    }

    @Override
    public void add(final long position, final long epoch, final long txid, final long hlc, final long nowNs)
    {
        addAll(position, epoch, txid, hlc, nowNs, 1);
    }

    @Override
    public void addAll(final long position, final long epoch, final long txid, final long hlc, final long nowNs, final int count)
    {
        if (0 == size)
        {
            firstPosition = position;
        }
        else if (position != firstPosition + size)
        {
            throw new IllegalStateException("position " + position + " does not follow " + lastPosition());
        }

        final int row = addRow();
        set(row, POSITION, position);
        set(row, REPEATED, 0);
        set(row, CLIENT_SEQUENCE, 0);
        set(row, EPOCH, epoch);
        set(row, TXID, txid);
        set(row, HLC, hlc);
        set(row, OWNER_TIME_NS, nowNs);
        set(row, WAL_TIME_NS, nowNs);
        set(row, JOURNAL_TIME_NS, 0);
        set(row, STANDBY_TIME_NS, 0);
        set(row, BYTES_BEFORE, bytes);
        size += count;
        frameCount += NO_TXID == txid ? 0 : count;
    }

    /** Records which client awaits the frames that were just added, given the numbers of the first and the length of all. */
    void assign(
        final long position, final ClientSession session, final long clientSequence, final long arrivalNs, final int length)
    {
        final int row = rowOf(position);
        assert row + 1 == rowCount && position == get(row, POSITION) : "position " + position + " was not just added";
        sessions[slot(row)] = session;
        set(row, CLIENT_SEQUENCE, clientSequence);
        set(row, OWNER_TIME_NS, arrivalNs);
        bytes += length;
    }

    /** Returns how many of the first frames, up to a position, have outcomes that differ only by consecutive numbers. */
    int rangeLength(final long positionMax)
    {
        int last = 0;
        while (last + 1 < rowCount && end(last) <= positionMax && continues(last, last + 1))
        {
            last++;
        }

        return (int)(Math.min(positionMax, end(last) - 1) - firstPosition) + 1;
    }

    /** Returns whether two adjacent rows fit one outcome range. Adjacent frames have the same epoch and consecutive txids. */
    private boolean continues(final int a, final int b)
    {
        final long count = get(b, POSITION) - get(a, POSITION);

        return sessions[slot(a)] == sessions[slot(b)] && get(a, REPEATED) == get(b, REPEATED) &&
            get(a, CLIENT_SEQUENCE) + count == get(b, CLIENT_SEQUENCE) && get(a, HLC) + count == get(b, HLC) &&
            get(a, OWNER_TIME_NS) == get(b, OWNER_TIME_NS) && get(a, WAL_TIME_NS) == get(b, WAL_TIME_NS) &&
            get(a, JOURNAL_TIME_NS) == get(b, JOURNAL_TIME_NS) && get(a, STANDBY_TIME_NS) == get(b, STANDBY_TIME_NS);
    }

    /** Returns the position of the pending frame with a txid, or 0 if it is not pending. */
    long positionOf(final long txid)
    {
        long position = firstPosition;
        while (position <= lastPosition())
        {
            final long found = txid(position);
            if (found >= txid)
            {
                return found == txid ? position : 0;
            }

            position += NO_TXID == found ? 1 : txid - found; // Only control entries can put the frame further away.
        }

        return 0;
    }

    /** Redirects the outcome of an entry to the session that has retried it. */
    void reassign(final long position, final ClientSession session)
    {
        splitAt(position);
        final int row = rowOf(position);
        splitAt(position + 1);
        sessions[slot(row)] = session;
        set(row, REPEATED, 1);
    }

    boolean isRepeated(final long position)
    {
        return 0 != get(rowOf(position), REPEATED);
    }

    public void recordJournalAckTime(final long fromPosition, final long toPosition, final long timeNs)
    {
        recordTime(JOURNAL_TIME_NS, fromPosition, toPosition, timeNs);
    }

    public void recordStandbyAckTime(final long fromPosition, final long toPosition, final long timeNs)
    {
        recordTime(STANDBY_TIME_NS, fromPosition, toPosition, timeNs);
    }

    private void recordTime(final int column, final long fromPosition, final long toPosition, final long timeNs)
    {
        final long first = Math.max(fromPosition, firstPosition);
        final long last = Math.min(toPosition, lastPosition());
        if (first <= last)
        {
            for (int row = splitAt(first), endRow = splitAt(last + 1); row < endRow; row++)
            {
                set(row, column, timeNs);
            }
        }
    }

    void removeFirst()
    {
        removeFirst(1);
    }

    /** Removes one control entry, or any number of frames. */
    void removeFirst(final int count)
    {
        final long next = firstPosition + count;
        frameCount -= NO_TXID == txid(next - 1) ? 0 : count;
        while (rowCount > 0 && end(0) <= next)
        {
            sessions[head] = null;
            head = slot(1);
            rowCount--;
        }

        if (rowCount > 0 && get(0, POSITION) < next)
        {
            advance(0, next);
        }

        firstPosition = next;
        size -= count;
    }

    void removeLast()
    {
        final int row = splitAt(lastPosition());
        frameCount -= NO_TXID == get(row, TXID) ? 0 : 1;
        sessions[slot(row)] = null;
        bytes = get(row, BYTES_BEFORE);
        rowCount--;
        size--;
    }

    /** Returns the payload bytes of the pending entries after a position. */
    public long bytesAfter(final long position)
    {
        final long next = Math.max(position + 1, firstPosition);

        return hasEntriesAfter(position) ? bytes - bytesBefore(rowOf(next), next) : 0;
    }

    /** Returns the age of the oldest pending entry after a position, or 0 if there is none. */
    public long ageAfterNs(final long position, final long nowNs)
    {
        return hasEntriesAfter(position) ? Math.max(0, nowNs - ownerTimeNs(Math.max(position + 1, firstPosition))) : 0;
    }

    private boolean hasEntriesAfter(final long position)
    {
        return size > 0 && position < lastPosition();
    }

    ClientSession session(final long position)
    {
        return sessions[slot(rowOf(position))];
    }

    long clientSequence(final long position)
    {
        return number(position, CLIENT_SEQUENCE);
    }

    long epoch(final long position)
    {
        return get(rowOf(position), EPOCH);
    }

    long txid(final long position)
    {
        return number(position, TXID);
    }

    long hlc(final long position)
    {
        return number(position, HLC);
    }

    long ownerTimeNs(final long position)
    {
        return get(rowOf(position), OWNER_TIME_NS);
    }

    long walTimeNs(final long position)
    {
        return get(rowOf(position), WAL_TIME_NS);
    }

    long journalTimeNs(final long position)
    {
        return get(rowOf(position), JOURNAL_TIME_NS);
    }

    long standbyTimeNs(final long position)
    {
        return get(rowOf(position), STANDBY_TIME_NS);
    }

    private void grow()
    {
        final int oldMask = mask;
        final ClientSession[] oldSessions = sessions;
        final long[] oldRows = rows;
        allocate((oldMask + 1) * 2);
        for (int row = 0; row < rowCount; row++)
        {
            final int from = (head + row) & oldMask;
            sessions[row] = oldSessions[from];
            System.arraycopy(oldRows, from * ROW_LENGTH, rows, row * ROW_LENGTH, ROW_LENGTH);
        }
        head = 0;
    }

    private void allocate(final int capacity)
    {
        mask = capacity - 1;
        sessions = new ClientSession[capacity];
        rows = new long[capacity * ROW_LENGTH];
    }

    /** See {@link io.belay.journal.HeapLayout}. */
    void listHotObjects(final Consumer<Object> list)
    {
        list.accept(this);
        list.accept(rows);
        list.accept(sessions);
    }
}
