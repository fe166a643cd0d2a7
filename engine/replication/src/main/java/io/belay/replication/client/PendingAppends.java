package io.belay.replication.client;

import io.belay.replication.log.WrittenEntries;
import org.agrona.BitUtil;

import java.util.function.Consumer;

/**
 * A ring buffer, indexed by position, of one market's entries that have been written but whose outcome has not been sent. It
 * grows on demand and does not allocate once it has reached its peak size. Not thread-safe.
 */
public final class PendingAppends implements WrittenEntries
{
    private static final int INITIAL_CAPACITY = 2;

    /** Column indexes within a row. The fields of an entry are adjacent, because they are written and read together. */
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
    private static final int ROW_LENGTH = 10;

    private final int limit;
    private int mask;
    private long firstPosition;
    private int size;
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
        return size >= limit; // Control entries may exceed the limit.
    }

    /** Returns how many more frames may be pending; negative if control entries exceed the limit. */
    int remainingCapacity()
    {
        return limit - size;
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

    private long get(final long position, final int column)
    {
        assert position >= firstPosition && position <= lastPosition() :
            "position " + position + " is outside the pending range " + firstPosition + " to " + lastPosition();

        return rows[((int)position & mask) * ROW_LENGTH + column];
    }

    private void set(final long position, final int column, final long value)
    {
        rows[((int)position & mask) * ROW_LENGTH + column] = value;
    }

    /**
     * Returns the index of a pending position, and throws for any other position: its index would alias another entry, whose
     * outcome would then go to the wrong client.
     */
    private int checkedIndex(final long position)
    {
        if (position < firstPosition || position > lastPosition())
        {
            throw new IllegalStateException(
                "position " + position + " is not among the " + size + " pending entries starting at " + firstPosition);
        }

        return (int)position & mask;
    }

    @Override
    public void add(final long position, final long epoch, final long txid, final long hlc, final long nowNs)
    {
        if (0 == size)
        {
            firstPosition = position;
        }
        else if (position != firstPosition + size)
        {
            throw new IllegalStateException("position " + position + " does not follow " + lastPosition());
        }

        if (size > mask)
        {
            grow();
        }

        sessions[(int)position & mask] = null;
        set(position, REPEATED, 0);
        set(position, CLIENT_SEQUENCE, 0);
        set(position, EPOCH, epoch);
        set(position, TXID, txid);
        set(position, HLC, hlc);
        set(position, OWNER_TIME_NS, nowNs);
        set(position, WAL_TIME_NS, nowNs);
        set(position, JOURNAL_TIME_NS, 0);
        set(position, STANDBY_TIME_NS, 0);
        set(position, BYTES_BEFORE, bytes);
        size++;
    }

    /** Records which client awaits a frame that was just added. Frames must be assigned in log order. */
    void assign(
        final long position, final ClientSession session, final long clientSequence, final long arrivalNs, final int length)
    {
        sessions[checkedIndex(position)] = session;
        set(position, CLIENT_SEQUENCE, clientSequence);
        set(position, OWNER_TIME_NS, arrivalNs);
        set(position, BYTES_BEFORE, bytes);
        bytes += length;
    }

    /** Returns how many of the first frames, up to a position, have outcomes that differ only by consecutive numbers. */
    int rangeLength(final long positionMax)
    {
        final long end = Math.min(positionMax, lastPosition());
        long last = firstPosition;
        while (last < end && continues(last, last + 1))
        {
            last++;
        }

        return (int)(last - firstPosition) + 1;
    }

    /**
     * Returns whether two adjacent frames fit one outcome range. Adjacent frames always have the same epoch and consecutive
     * txids.
     */
    private boolean continues(final long a, final long b)
    {
        return session(a) == session(b) && isRepeated(a) == isRepeated(b) &&
            clientSequence(a) + 1 == clientSequence(b) && hlc(a) + 1 == hlc(b) &&
            ownerTimeNs(a) == ownerTimeNs(b) && walTimeNs(a) == walTimeNs(b) &&
            journalTimeNs(a) == journalTimeNs(b) && standbyTimeNs(a) == standbyTimeNs(b);
    }

    /** Returns the position of the pending frame with a txid, or 0 if it is not pending. */
    long positionOf(final long txid)
    {
        for (long position = firstPosition; position < firstPosition + size; position++)
        {
            if (txid == txid(position))
            {
                return position;
            }
        }

        return 0;
    }

    /** Redirects the outcome of an entry to the session that has retried it. */
    void reassign(final long position, final ClientSession session)
    {
        sessions[checkedIndex(position)] = session;
        set(position, REPEATED, 1);
    }

    boolean isRepeated(final long position)
    {
        return 0 != get(position, REPEATED);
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
        final long end = Math.min(toPosition, lastPosition());
        for (long position = Math.max(fromPosition, firstPosition); position <= end; position++)
        {
            set(position, column, timeNs);
        }
    }

    void removeFirst()
    {
        sessions[checkedIndex(firstPosition)] = null;
        firstPosition++;
        size--;
    }

    void removeLast()
    {
        sessions[checkedIndex(lastPosition())] = null;
        bytes = get(lastPosition(), BYTES_BEFORE);
        size--;
    }

    /** Returns the payload bytes of the pending entries after a position. */
    public long bytesAfter(final long position)
    {
        return hasEntriesAfter(position) ? bytes - get(Math.max(position + 1, firstPosition), BYTES_BEFORE) : 0;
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
        return sessions[(int)position & mask];
    }

    long clientSequence(final long position)
    {
        return get(position, CLIENT_SEQUENCE);
    }

    long epoch(final long position)
    {
        return get(position, EPOCH);
    }

    long txid(final long position)
    {
        return get(position, TXID);
    }

    long hlc(final long position)
    {
        return get(position, HLC);
    }

    long ownerTimeNs(final long position)
    {
        return get(position, OWNER_TIME_NS);
    }

    long walTimeNs(final long position)
    {
        return get(position, WAL_TIME_NS);
    }

    long journalTimeNs(final long position)
    {
        return get(position, JOURNAL_TIME_NS);
    }

    long standbyTimeNs(final long position)
    {
        return get(position, STANDBY_TIME_NS);
    }

    private void grow()
    {
        final int oldMask = mask;
        final ClientSession[] oldSessions = sessions;
        final long[] oldRows = rows;
        allocate((oldMask + 1) * 2);
        for (long position = firstPosition; position < firstPosition + size; position++)
        {
            final int from = (int)position & oldMask;
            final int to = (int)position & mask;
            sessions[to] = oldSessions[from];
            System.arraycopy(oldRows, from * ROW_LENGTH, rows, to * ROW_LENGTH, ROW_LENGTH);
        }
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
