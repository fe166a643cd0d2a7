package io.belay.kv.state;

import io.belay.kv.wire.Keys;
import org.agrona.DirectBuffer;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/** An index of the locks of all prepared transactions. It is derived from {@link Table#INTENTS}. Lookups allocate nothing. */
public final class LockTable
{
    /** These limits bound the heap and the time of a lookup. One transaction alone is always accepted. */
    static final int INTENTS_MAX = 1024;
    static final int KEY_LOCKS_MAX = 131_072;
    static final int RANGE_LOCKS_MAX = 4096;

    private final NavigableMap<DirectBuffer, Intent> byId = new TreeMap<>(Keys::compare);
    private final NavigableMap<DirectBuffer, List<Lock>> byKey = new TreeMap<>(Keys::compare);
    private final List<Lock> ranges = new ArrayList<>();
    private int keyLockCount;
    private long entryBytes;
    private long reservedBytes;
    private long newestTimestamp;

    private enum Access
    {
        /** A write or a condition of a command. */
        WRITE, READ,
        /** A read or a watch that a replica serves. */
        SERVED_READ
    }

    LockTable(final VersionedStore store)
    {
        if (store.state().isUpgraded())
        {
            final Tables.Cursor cursor = store.tables().cursor(Table.INTENTS);
            for (boolean isAtEntry = cursor.first(); isAtEntry; isAtEntry = cursor.next())
            {
                add(new Intent(cursor.key(), cursor.value(), new CommandOps()));
            }
        }
    }

    void add(final Intent intent)
    {
        byId.put(intent.id(), intent);
        entryBytes += intent.entryLength;
        reservedBytes += intent.reservedBytes;
        newestTimestamp = Math.max(newestTimestamp, intent.timestamp());
        for (final Lock lock : intent.locks())
        {
            keyLockCount += null == lock.to() ? 1 : 0;
            (null == lock.to() ? byKey.computeIfAbsent(lock.key(), (key) -> new ArrayList<>(2)) : ranges).add(lock);
        }
    }

    void remove(final Intent intent)
    {
        byId.remove(intent.id());
        entryBytes -= intent.entryLength;
        reservedBytes -= intent.reservedBytes;
        ranges.removeIf((lock) -> lock.intent() == intent);
        for (final Lock lock : intent.locks())
        {
            if (null == lock.to())
            {
                keyLockCount--;
                byKey.computeIfPresent(lock.key(),
                    (key, locks) -> locks.removeIf((each) -> each.intent() == intent) && locks.isEmpty() ? null : locks);
            }
        }
    }

    /** Returns whether further transactions must wait until some are resolved. */
    boolean isFull(final long entryBytesMax)
    {
        return byId.size() >= INTENTS_MAX || keyLockCount >= KEY_LOCKS_MAX || ranges.size() >= RANGE_LOCKS_MAX ||
            entryBytes >= entryBytesMax;
    }

    public boolean isEmpty()
    {
        return byId.isEmpty();
    }

    /** Returns the prepared transactions by id. The caller must not modify the map. */
    public NavigableMap<DirectBuffer, Intent> intents()
    {
        return byId;
    }

    /** Returns a timestamp after which no transaction was prepared. */
    public long newestTimestamp()
    {
        return newestTimestamp;
    }

    long reservedBytes()
    {
        return reservedBytes;
    }

    /**
     * Returns the oldest lock that conflicts with an access to a key, or null.
     *
     * @param isWrite false for a read, which conflicts only with exclusive locks.
     */
    public Lock oldestAtKey(final DirectBuffer key, final boolean isWrite)
    {
        return oldestAtKey(key, isWrite ? Access.WRITE : Access.READ);
    }

    /** Like {@link #oldestAtKey(DirectBuffer, boolean)}, for a range. */
    public Lock oldestInRange(final DirectBuffer from, final DirectBuffer to, final boolean isWrite)
    {
        return oldestInRange(from, to, isWrite ? Access.WRITE : Access.READ);
    }

    /**
     * Returns the oldest lock whose transaction may yet write a key, or null. Reads and watches wait only for those.
     *
     * @param to the end of a range, or null for a key.
     */
    public Lock oldestPendingWrite(final DirectBuffer key, final DirectBuffer to)
    {
        return null == to ? oldestAtKey(key, Access.SERVED_READ) : oldestInRange(key, to, Access.SERVED_READ);
    }

    private Lock oldestAtKey(final DirectBuffer key, final Access access)
    {
        if (isEmpty())
        {
            return null;
        }

        Lock oldest = oldestOf(null, byKey.get(key), access);
        for (int i = 0; i < ranges.size(); i++)
        {
            final Lock lock = ranges.get(i);
            oldest = Keys.isInRange(key, lock.key(), lock.to()) ? older(oldest, lock, access) : oldest;
        }

        return oldest;
    }

    private Lock oldestInRange(final DirectBuffer from, final DirectBuffer to, final Access access)
    {
        if (isEmpty() || !Keys.isInRange(from, from, to))
        {
            return null;
        }

        Lock oldest = null;
        for (DirectBuffer key = byKey.ceilingKey(from); null != key && Keys.isInRange(key, from, to); key = byKey.higherKey(key))
        {
            oldest = oldestOf(oldest, byKey.get(key), access);
        }

        for (int i = 0; i < ranges.size(); i++)
        {
            final Lock lock = ranges.get(i);
            final boolean overlaps = Keys.isInRange(lock.key(), from, to) || Keys.isInRange(from, lock.key(), lock.to());
            oldest = overlaps ? older(oldest, lock, access) : oldest;
        }

        return oldest;
    }

    private static Lock oldestOf(final Lock known, final List<Lock> locks, final Access access)
    {
        Lock oldest = known;
        for (int i = 0; null != locks && i < locks.size(); i++)
        {
            oldest = older(oldest, locks.get(i), access);
        }

        return oldest;
    }

    private static Lock older(final Lock known, final Lock lock, final Access access)
    {
        final boolean conflicts = Access.WRITE == access ||
            (lock.isWrite() && (Access.READ == access || !lock.intent().isReservation()));

        return conflicts && (null == known || lock.intent().timestamp() < known.intent().timestamp()) ? lock : known;
    }
}
