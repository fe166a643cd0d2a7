package io.belay.kv.state;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.nio.ByteOrder;

import io.belay.kv.wire.Keys;
import io.belay.wire.Crc32c;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A multi-version (MVCC) key-value store on top of ordered tables. A key or version always occupies its entire buffer. */
public final class VersionedStore
{
    private static final int STATE_KEY_LENGTH = 1;

    private final OrderedStore tables;
    private final ShardState state;
    private final VersionHistory versionHistory;
    private final Crc32c crc = new Crc32c();
    private final PutBuffer putBuffer = new PutBuffer(this::write);
    private final ScratchBuffer key = new ScratchBuffer(ScratchBuffer.KEY_BYTES);
    private final ScratchBuffer expiryKey = new ScratchBuffer(ScratchBuffer.KEY_BYTES);
    private final ScratchBuffer oldVersion = new ScratchBuffer(ScratchBuffer.VALUE_BYTES);
    private final ScratchBuffer newVersion = new ScratchBuffer(ScratchBuffer.VALUE_BYTES);
    private final UnsafeBuffer part = new UnsafeBuffer(0, 0);
    private final DirectBuffer emptyBuffer = new ScratchBuffer(1).first(0);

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
     * @throws CorruptStoreException if the tables belong to another market or have another format version.
     */
    public VersionedStore(final OrderedStore tables, final long marketId)
    {
        this.tables = tables;
        state = StoreStream.stateOf(tables, marketId);
        versionHistory = new VersionHistory(this);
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

    /**
     * Commits the tables together with the state, which includes the log position. A crash thus leaves the store as of one frame.
     */
    public void commit()
    {
        flush();
        state.encode(newVersion.buffer);
        key.buffer.putByte(0, ShardState.FORMAT_VERSION);
        tables.put(Table.STATE, key.first(STATE_KEY_LENGTH), newVersion.first(ShardState.appendChecksum(newVersion.buffer)));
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

    /** Buffers a put. For this and the other writes, the timestamp must not be lower than that of any existing version. */
    void put(final DirectBuffer userKey, final DirectBuffer value, final long timestamp, final long expiry)
    {
        putBuffer.add(userKey, value, timestamp, expiry);
    }

    private void write(final DirectBuffer userKey, final DirectBuffer value, final long timestamp, final long expiry)
    {
        newVersion.buffer.putLong(0, timestamp, LITTLE_ENDIAN);
        newVersion.buffer.putLong(Long.BYTES, expiry, LITTLE_ENDIAN);
        final DirectBuffer version = newVersion.copy(Version.HEAD_LENGTH, value);
        final DirectBuffer tableKey = key.copy(0, userKey);
        newVersion.buffer.putInt(Version.CHECKSUM_OFFSET, checksum(tableKey, version), LITTLE_ENDIAN);
        final DirectBuffer current = tables.get(Table.CURRENT, tableKey);
        final DirectBuffer replaced = null == current ? null : oldVersion.copy(0, current);
        if (null != replaced)
        {
            verify(tableKey, Version.checked(replaced));
            unaccount(tableKey, replaced);
        }

        versionHistory.replace(tableKey, replaced, newVersion.buffer);
        Version.putHash(newVersion.buffer);
        insert(Table.CURRENT, tableKey, version);
        state.keys += Version.isTombstone(version) ? 0 : 1;
        if (Version.NEVER != expiry)
        {
            insert(Table.EXPIRIES, expiryKey.timestampedKey(expiry, tableKey), emptyBuffer);
        }
    }

    /** Removes a version that is about to be overwritten from the accounting and the expiry index. */
    private void unaccount(final DirectBuffer tableKey, final DirectBuffer version)
    {
        state.count(-1, Table.CURRENT, tableKey, version);
        state.keys -= Version.isTombstone(version) ? 0 : 1;
        if (Version.NEVER != Version.expiry(version))
        {
            remove(Table.EXPIRIES, expiryKey.timestampedKey(Version.expiry(version), tableKey), emptyBuffer);
        }
    }

    /** Writes a new version with another expiry if the key has a value, and returns whether it had one. */
    boolean expire(final DirectBuffer userKey, final long timestamp, final long expiry)
    {
        final DirectBuffer current = get(userKey, timestamp);
        if (!Version.isAlive(current, timestamp))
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
        return Math.min(firstCompactable(Table.HISTORY), firstCompactable(Table.EXPIRIES));
    }

    long firstCompactable(final Table table)
    {
        flush();
        final Tables.Cursor cursor = tables.cursor(table);

        return cursor.first() ? cursor.key().getLong(0, ByteOrder.BIG_ENDIAN) : Version.NEVER;
    }

    /** Returns when the next key expires, or {@link Version#NEVER} if no key will. */
    public long nextExpiry()
    {
        flush();
        final Tables.Cursor cursor = tables.cursor(Table.EXPIRIES);

        return cursor.seek(expiryKey.timestampedKey(state.clock + 1, emptyBuffer)) ?
            cursor.key().getLong(0, ByteOrder.BIG_ENDIAN) : Version.NEVER;
    }

    /**
     * Removes one version that no read at or above the compaction limit needs, and returns whether there was one. Old versions
     * are removed first, because removing the newest version could otherwise expose them.
     */
    boolean sweep()
    {
        flush();
        return versionHistory.sweep() || sweepExpired();
    }

    private boolean sweepExpired()
    {
        if (firstCompactable(Table.EXPIRIES) > state.compacted)
        {
            return false;
        }

        final DirectBuffer indexKey = expiryKey.copy(0, tables.cursor(Table.EXPIRIES).key());
        remove(Table.EXPIRIES, indexKey, emptyBuffer);
        part.wrap(indexKey, Long.BYTES, indexKey.capacity() - Long.BYTES);
        final DirectBuffer version = Version.checked(tables.get(Table.CURRENT, part));
        if (null == version)
        {
            throw new CorruptStoreException("the expiry index refers to a missing version");
        }

        state.keys -= Version.isTombstone(version) ? 0 : 1;
        remove(Table.CURRENT, part, version);

        return true;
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

    void remove(final Table table, final DirectBuffer tableKey, final DirectBuffer value)
    {
        state.count(-1, table, tableKey, value);
        tables.delete(table, tableKey);
    }
}
