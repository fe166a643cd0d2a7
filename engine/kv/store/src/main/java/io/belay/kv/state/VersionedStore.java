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
    private final History history;
    private final Crc32c crc = new Crc32c();
    private final WaitingPuts waiting = new WaitingPuts(this::write);
    private final Scratch key = new Scratch(Scratch.KEY_BYTES);
    private final Scratch dueKey = new Scratch(Scratch.KEY_BYTES);
    private final Scratch oldVersion = new Scratch(Scratch.VALUE_BYTES);
    private final Scratch newVersion = new Scratch(Scratch.VALUE_BYTES);
    private final UnsafeBuffer part = new UnsafeBuffer(0, 0);
    private final DirectBuffer nothing = new Scratch(1).first(0);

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
     * @throws DamagedStoreException if the tables belong to another market or have another format version.
     */
    public VersionedStore(final OrderedStore tables, final long marketId)
    {
        this.tables = tables;
        state = StoreStream.stateOf(tables, marketId);
        history = new History(this);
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
        waiting.writeAll();
    }

    /** Writes at most {@code count} buffered puts, and returns whether more remain. */
    public boolean flushSome(final int count)
    {
        return waiting.write(count);
    }

    /**
     * Returns whether the used bytes exceed a value. Includes buffered puts, so the result does not depend on when they are
     * flushed.
     */
    boolean isAbove(final long bytes)
    {
        if (state.used + waiting.costMax() > bytes)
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
        state.encode(newVersion.room);
        key.room.putByte(0, ShardState.FORM);
        tables.put(Table.STATE, key.first(STATE_KEY_LENGTH), newVersion.first(ShardState.seal(newVersion.room)));
        tables.commit();
    }

    /**
     * Returns the newest version of a key up to a timestamp, even if it is a tombstone or has expired, or null if none is
     * retained.
     */
    public DirectBuffer get(final DirectBuffer wanted, final long at)
    {
        flush();
        return history.find(wanted, tables.get(Table.CURRENT, key.copy(0, wanted)), at);
    }

    /**
     * Verifies the checksum of a value before it is used, because LMDB has no checksums of its own.
     *
     * @throws DamagedStoreException if the key or the value is corrupt.
     */
    public void verify(final DirectBuffer ofKey, final DirectBuffer version)
    {
        if (checksum(ofKey, version) != version.getInt(Version.CHECKSUM_OFFSET, LITTLE_ENDIAN))
        {
            throw new DamagedStoreException("a value does not match its checksum");
        }
    }

    private int checksum(final DirectBuffer ofKey, final DirectBuffer version)
    {
        return crc.compute(ofKey, 0, ofKey.capacity()) +
            crc.compute(version, Version.HEAD_LENGTH, version.capacity() - Version.HEAD_LENGTH);
    }

    /** Returns the number of old versions looked up since this object was created. */
    public long historyVisitCount()
    {
        return history.visitCount();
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
                visitor.onKey(found, history.find(found, cursor.value(), at)) &&
                (isReverse ? cursor.previous() : cursor.next());
        }
    }

    /** Buffers a put. For this and the other writes, the timestamp must not be lower than that of any existing version. */
    void put(final DirectBuffer written, final DirectBuffer value, final long timestamp, final long expiry)
    {
        waiting.add(written, value, timestamp, expiry);
    }

    private void write(final DirectBuffer written, final DirectBuffer value, final long timestamp, final long expiry)
    {
        newVersion.room.putLong(0, timestamp, LITTLE_ENDIAN);
        newVersion.room.putLong(Long.BYTES, expiry, LITTLE_ENDIAN);
        final DirectBuffer version = newVersion.copy(Version.HEAD_LENGTH, value);
        final DirectBuffer own = key.copy(0, written);
        newVersion.room.putInt(Version.CHECKSUM_OFFSET, checksum(own, version), LITTLE_ENDIAN);
        final DirectBuffer current = tables.get(Table.CURRENT, own);
        final DirectBuffer replaced = null == current ? null : oldVersion.copy(0, current);
        if (null != replaced)
        {
            verify(own, Version.checked(replaced));
            retire(own, replaced);
        }

        history.replace(own, replaced, newVersion.room);
        Version.putHash(newVersion.room);
        insert(Table.CURRENT, own, version);
        state.keys += Version.isTombstone(version) ? 0 : 1;
        if (Version.NEVER != expiry)
        {
            insert(Table.EXPIRIES, dueKey.timed(expiry, own), nothing);
        }
    }

    /** Removes a version that is about to be overwritten from the accounting and the expiry index. */
    private void retire(final DirectBuffer own, final DirectBuffer version)
    {
        state.count(-1, Table.CURRENT, own, version);
        state.keys -= Version.isTombstone(version) ? 0 : 1;
        if (Version.NEVER != Version.expiry(version))
        {
            remove(Table.EXPIRIES, dueKey.timed(Version.expiry(version), own), nothing);
        }
    }

    /** Writes a new version with another expiry if the key has a value, and returns whether it had one. */
    boolean expire(final DirectBuffer written, final long timestamp, final long expiry)
    {
        final DirectBuffer current = get(written, timestamp);
        if (!Version.isAlive(current, timestamp))
        {
            return false;
        }

        part.wrap(current, Version.HEAD_LENGTH, expiry == timestamp ? 0 : current.capacity() - Version.HEAD_LENGTH);
        put(written, part, timestamp, expiry);

        return true;
    }

    boolean delete(final DirectBuffer written, final long timestamp)
    {
        return expire(written, timestamp, timestamp);
    }

    /** Returns the lowest compaction limit that would remove a version, or {@link Version#NEVER} if there is none. */
    long firstDue()
    {
        return Math.min(firstDue(Table.HISTORY), firstDue(Table.EXPIRIES));
    }

    long firstDue(final Table table)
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

        return cursor.seek(dueKey.timed(state.clock + 1, nothing)) ?
            cursor.key().getLong(0, ByteOrder.BIG_ENDIAN) : Version.NEVER;
    }

    /**
     * Removes one version that no read at or above the compaction limit needs, and returns whether there was one. Old versions
     * are removed first, because removing the newest version could otherwise expose them.
     */
    boolean sweep()
    {
        flush();
        return history.sweep() || sweepExpired();
    }

    private boolean sweepExpired()
    {
        if (firstDue(Table.EXPIRIES) > state.compacted)
        {
            return false;
        }

        final DirectBuffer note = dueKey.copy(0, tables.cursor(Table.EXPIRIES).key());
        remove(Table.EXPIRIES, note, nothing);
        part.wrap(note, Long.BYTES, note.capacity() - Long.BYTES);
        final DirectBuffer version = Version.checked(tables.get(Table.CURRENT, part));
        if (null == version)
        {
            throw new DamagedStoreException("the expiry index refers to a missing version");
        }

        state.keys -= Version.isTombstone(version) ? 0 : 1;
        remove(Table.CURRENT, part, version);

        return true;
    }

    OrderedStore tables()
    {
        return tables;
    }

    void insert(final Table table, final DirectBuffer own, final DirectBuffer value)
    {
        state.count(1, table, own, value);
        tables.put(table, own, value);
    }

    void remove(final Table table, final DirectBuffer own, final DirectBuffer value)
    {
        state.count(-1, table, own, value);
        tables.delete(table, own);
    }
}
