package io.belay.kv.state;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.belay.kv.wire.Keys;
import io.belay.kv.wire.StoreFormat;
import io.belay.wire.Crc32c;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteOrder;

/** A multi-version (MVCC) key-value store on top of ordered tables. A key or version always occupies its entire buffer. */
public final class VersionedStore
{
    private static final int STATE_KEY_LENGTH = 1;

    private final OrderedStore tables;
    private final ShardState state;
    private final VersionHistory versionHistory;
    private final VersionArchive archive = new VersionArchive(this);
    private final ExpiryIndex expiryIndex;
    private final TtlClock ttlClock;
    private final ShardRouting routing;
    private final LockTable locks;
    private final Crc32c crc = new Crc32c();
    private final PutBuffer putBuffer = new PutBuffer(this::write);
    private final ScratchBuffer key = new ScratchBuffer(ScratchBuffer.KEY_BYTES);
    private final ScratchBuffer oldVersion = new ScratchBuffer(ScratchBuffer.VALUE_BYTES);
    private final ScratchBuffer newVersion = new ScratchBuffer(ScratchBuffer.VALUE_BYTES);
    private final UnsafeBuffer part = new UnsafeBuffer(0, 0);

    /** Receives the keys of a scan. */
    @FunctionalInterface
    public interface Visitor
    {
        /** Returns true to continue the scan. May look up keys, but must not write to the store or start another scan. */
        boolean onKey(DirectBuffer key, DirectBuffer version);
    }

    /**
     * Resumes from the state stored in the tables.
     *
     * @throws CorruptStoreException if the tables belong to another market.
     * @throws UnknownFormatException if a newer version has written them.
     */
    public VersionedStore(final OrderedStore tables, final long marketId)
    {
        this.tables = tables;
        state = StoreStream.stateOf(tables, marketId);
        versionHistory = new VersionHistory(this);
        expiryIndex = new ExpiryIndex(this);
        ttlClock = new TtlClock(state, expiryIndex);
        routing = new ShardRouting(this);
        locks = new LockTable(this);
    }

    public ShardRouting routing()
    {
        return routing;
    }

    /** Returns the reader for timestamps that may be before the return of a range. */
    public VersionArchive versions()
    {
        return archive;
    }

    public LockTable locks()
    {
        return locks;
    }

    public TtlClock ttlClock()
    {
        return ttlClock;
    }

    public ExpiryIndex expiryIndex()
    {
        return expiryIndex;
    }

    /** Returns the state. Its counts and digest exclude buffered puts until {@link #flush} is called. */
    public ShardState state()
    {
        return state;
    }

    /**
     * Writes the buffered puts to the tables, as every read and commit also does. Buffering lets responses be sent first, so that
     * the tables are written while the next commands are being fsynced in the log.
     */
    public void flush()
    {
        putBuffer.writeAll();
    }

    /** Writes at most {@code count} buffered puts, and returns whether more remain. */
    public boolean flushSome(final int count)
    {
        return putBuffer.write(count);
    }

    /**
     * Returns whether the used bytes exceed a value. Includes buffered puts, so the result does not depend on when they are
     * flushed.
     */
    boolean isAbove(final long bytes)
    {
        if (state.used + putBuffer.costMax() > bytes)
        {
            flush();
        }

        return state.used > bytes;
    }

    /** Like {@link #isAbove}, for the bytes of keys that have a value. */
    boolean isLiveAbove(final long bytes)
    {
        if (state.liveBytes + putBuffer.costMax() > bytes)
        {
            flush();
        }

        return state.liveBytes > bytes;
    }

    /**
     * Returns whether a key has a value at a timestamp, given its newest version up to that timestamp or null. In format 3 a
     * version ends at its expiry. From format 4 it ends only when it is replaced, by a tombstone if it expires.
     */
    public boolean isAlive(final DirectBuffer version, final long at)
    {
        return null != version && !Version.isTombstone(version) && Math.min(at, state.upgradedAt) < Version.expiry(version);
    }

    /**
     * Commits the tables together with the state, which includes the log position. A crash thus leaves the store as of one frame.
     */
    public void commit()
    {
        flush();
        for (int format = StoreFormat.OLDEST; format < state.format; format++)
        {
            key.buffer.putByte(0, (byte)format);
            tables.delete(Table.STATE, key.first(STATE_KEY_LENGTH));
        }

        key.buffer.putByte(0, (byte)state.format);
        tables.put(Table.STATE, key.first(STATE_KEY_LENGTH), newVersion.first(state.store(newVersion.buffer)));
        tables.commit();
    }

    /**
     * Returns the newest version of a key up to a timestamp, even if it is a tombstone or has expired, or null if none is
     * retained.
     */
    public DirectBuffer get(final DirectBuffer userKey, final long at)
    {
        flush();
        return versionHistory.find(userKey, tables.get(Table.CURRENT, key.copy(0, userKey)), at);
    }

    /**
     * Verifies the checksum of a value before it is used, because LMDB has no checksums of its own.
     *
     * @throws CorruptStoreException if the key or the value is corrupt.
     */
    public void verify(final DirectBuffer userKey, final DirectBuffer version)
    {
        if (checksum(userKey, version) != version.getInt(Version.CHECKSUM_OFFSET, LITTLE_ENDIAN))
        {
            throw new CorruptStoreException("a value does not match its checksum");
        }
    }

    private int checksum(final DirectBuffer userKey, final DirectBuffer version)
    {
        return crc.compute(userKey, 0, userKey.capacity()) +
            crc.compute(version, Version.HEAD_LENGTH, version.capacity() - Version.HEAD_LENGTH);
    }

    /** Returns the number of old versions looked up since this object was created. */
    public long historyVisitCount()
    {
        return versionHistory.visitCount();
    }

    /**
     * Visits each key of a range with the version that {@link #get} would return. This includes keys that have no value at the
     * timestamp, so that a visitor can bound its work by counting them.
     *
     * @param from the start, inclusive; empty to start at the first key.
     * @param to   the end, exclusive; empty for no upper bound.
     */
    public void scan(
        final DirectBuffer from, final DirectBuffer to, final boolean isReverse, final long at, final Visitor visitor)
    {
        flush();
        final Tables.Cursor cursor = tables.cursor(Table.CURRENT);
        final DirectBuffer start = isReverse ? to : from;
        final DirectBuffer end = isReverse ? from : to;
        boolean isAtKey = start.capacity() > 0 ? cursor.seek(key.copy(0, start)) : !isReverse && cursor.first();
        if (isReverse)
        {
            isAtKey = isAtKey ? cursor.previous() : cursor.last();
        }

        while (isAtKey)
        {
            final DirectBuffer found = cursor.key();
            isAtKey = (0 == end.capacity() || isReverse == (Keys.compare(found, end) >= 0)) &&
                visitor.onKey(found, versionHistory.find(found, cursor.value(), at)) &&
                (isReverse ? cursor.previous() : cursor.next());
        }
    }

    /** Buffers a put. For this and the other writes, the timestamp must not be lower than that of the key's newest version. */
    void put(final DirectBuffer userKey, final DirectBuffer value, final long timestamp, final long expiry)
    {
        expiryIndex.onPut(timestamp, expiry);
        putBuffer.add(userKey, value, timestamp, expiry);
    }

    /** Fills {@link #newVersion}, except for its run and its hash. */
    private DirectBuffer encode(final DirectBuffer tableKey, final DirectBuffer value, final long timestamp, final long expiry)
    {
        newVersion.buffer.putLong(0, timestamp, LITTLE_ENDIAN);
        newVersion.buffer.putLong(Long.BYTES, expiry, LITTLE_ENDIAN);
        final DirectBuffer version = newVersion.copy(Version.HEAD_LENGTH, value);
        newVersion.buffer.putInt(Version.CHECKSUM_OFFSET, checksum(tableKey, version), LITTLE_ENDIAN);

        return version;
    }

    private void write(final DirectBuffer userKey, final DirectBuffer value, final long timestamp, final long expiry)
    {
        final DirectBuffer tableKey = key.copy(0, userKey);
        final DirectBuffer version = encode(tableKey, value, timestamp, expiry);
        final DirectBuffer current = tables.get(Table.CURRENT, tableKey);
        final DirectBuffer replaced = null == current ? null : oldVersion.copy(0, current);
        if (null != replaced)
        {
            verify(tableKey, Version.checked(replaced));
            unaccount(tableKey, replaced);
        }

        versionHistory.replace(tableKey, replaced, newVersion.buffer);
        insertNewest(tableKey, version);
    }

    private void insertNewest(final DirectBuffer tableKey, final DirectBuffer version)
    {
        Version.putHash(newVersion.buffer);
        insert(Table.CURRENT, tableKey, version);
        state.keys += Version.isTombstone(version) ? 0 : 1;
        state.liveBytes += liveCost(tableKey, version);
        expiryIndex.add(tableKey, version);
    }

    /** Stores a version that another shard has written. The history and the watches of this shard do not see that. */
    void importVersion(final DirectBuffer userKey, final DirectBuffer value, final long timestamp, final long expiry)
    {
        flush();
        final DirectBuffer version = encode(key.copy(0, userKey), value, timestamp, expiry);
        erase(userKey);
        VersionHistory.beginRun(newVersion.buffer);
        expiryIndex.onPut(timestamp, expiry);
        insertNewest(key.copy(0, userKey), version);
    }

    /** Removes a key's newest version without a trace. Only for ranges that the shard does not hold. */
    void erase(final DirectBuffer userKey)
    {
        flush();
        final DirectBuffer tableKey = key.copy(0, userKey);
        final DirectBuffer current = Version.checked(tables.get(Table.CURRENT, tableKey));
        if (null != current)
        {
            unaccount(tableKey, oldVersion.copy(0, current));
            tables.delete(Table.CURRENT, tableKey);
        }
    }

    /** Moves the newest version of an existing key to the {@link VersionArchive} of a range that the shard has released. */
    void archive(final DirectBuffer userKey, final long releasedAt)
    {
        final DirectBuffer version = newVersion.copy(0, get(userKey, Version.NEVER));
        erase(userKey);
        VersionHistory.markArchived(newVersion.buffer);
        insert(Table.HISTORY, key.timestampedKey(releasedAt + 1, userKey), version);
        state.oldVersions++;
    }

    /** Returns what a key's newest version contributes to the live bytes. */
    long liveCost(final DirectBuffer userKey, final DirectBuffer version)
    {
        return !isAlive(version, state.clock) ? 0 :
            ShardState.liveCost(userKey.capacity(), version.capacity(), Version.NEVER != Version.expiry(version));
    }

    /** Removes a version that is about to be overwritten from the accounting and the expiry index. */
    private void unaccount(final DirectBuffer tableKey, final DirectBuffer version)
    {
        state.count(-1, Table.CURRENT, tableKey, version);
        state.keys -= Version.isTombstone(version) ? 0 : 1;
        state.liveBytes -= liveCost(tableKey, version);
        expiryIndex.remove(tableKey, version);
    }

    /** Writes a new version with another expiry if the key has a value, and returns whether it had one. */
    boolean expire(final DirectBuffer userKey, final long timestamp, final long expiry)
    {
        final DirectBuffer current = get(userKey, timestamp);
        if (!isAlive(current, timestamp))
        {
            return false;
        }

        part.wrap(current, Version.HEAD_LENGTH, expiry == timestamp ? 0 : current.capacity() - Version.HEAD_LENGTH);
        put(userKey, part, timestamp, expiry);

        return true;
    }

    boolean delete(final DirectBuffer userKey, final long timestamp)
    {
        return expire(userKey, timestamp, timestamp);
    }

    /** Returns the lowest compaction limit that would remove a version, or {@link Version#NEVER} if there is none. */
    long firstCompactable()
    {
        return Math.min(firstTimestamp(Table.HISTORY), expiryIndex.firstCompactable());
    }

    /** Returns the timestamp that begins the first key of a table, or {@link Version#NEVER} if the table is empty. */
    long firstTimestamp(final Table table)
    {
        flush();
        final Tables.Cursor cursor = tables.cursor(table);

        return cursor.first() ? cursor.key().getLong(0, ByteOrder.BIG_ENDIAN) : Version.NEVER;
    }

    /** Returns the highest timestamp up to a limit that begins a key of a table, or 0 if there is none. */
    long lastTimestamp(final Table table, final long limit)
    {
        flush();
        final Tables.Cursor cursor = tables.cursor(table);
        final boolean isAtKey =
            cursor.seek(key.timestampedKey(limit + 1, ScratchBuffer.EMPTY)) ? cursor.previous() : cursor.last();

        return isAtKey ? cursor.key().getLong(0, ByteOrder.BIG_ENDIAN) : 0;
    }

    /**
     * Removes one version that no read at or above the compaction limit needs, and returns whether there was one. Old versions
     * are removed first, because removing the newest version could otherwise expose them.
     */
    boolean sweep()
    {
        flush();
        return versionHistory.sweep() || expiryIndex.sweep();
    }

    VersionHistory versionHistory()
    {
        return versionHistory;
    }

    OrderedStore tables()
    {
        return tables;
    }

    void insert(final Table table, final DirectBuffer tableKey, final DirectBuffer value)
    {
        state.count(1, table, tableKey, value);
        tables.put(table, tableKey, value);
    }

    /** Sets an entry of a table other than those of the versions. The key and the value may be on the heap. */
    void replace(final Table table, final DirectBuffer tableKey, final DirectBuffer value)
    {
        flush();
        removeIfPresent(table, tableKey);
        insert(table, key.copy(0, tableKey), newVersion.copy(0, value));
    }

    /** Returns whether there was such an entry. The key may be on the heap. */
    boolean removeIfPresent(final Table table, final DirectBuffer tableKey)
    {
        final DirectBuffer value = find(table, tableKey);
        if (null != value)
        {
            remove(table, key.copy(0, tableKey), value);
        }

        return null != value;
    }

    /** Returns the value of an entry, or null. The key may be on the heap. */
    DirectBuffer find(final Table table, final DirectBuffer tableKey)
    {
        return tables.get(table, key.copy(0, tableKey));
    }

    /** Visits the entries of {@link Table#DECISIONS} from an id on, which may be empty. */
    public void scanDecisions(final DirectBuffer from, final Visitor visitor)
    {
        final Tables.Cursor cursor = tables.cursor(Table.DECISIONS);
        boolean isAtEntry = 0 == from.capacity() ? cursor.first() : cursor.seek(key.copy(0, from));
        while (isAtEntry)
        {
            isAtEntry = visitor.onKey(cursor.key(), cursor.value()) && cursor.next();
        }
    }

    public boolean hasDecisions()
    {
        return routing.isSharded() && tables.cursor(Table.DECISIONS).first();
    }

    void remove(final Table table, final DirectBuffer tableKey, final DirectBuffer value)
    {
        state.count(-1, table, tableKey, value);
        tables.delete(table, tableKey);
    }
}
