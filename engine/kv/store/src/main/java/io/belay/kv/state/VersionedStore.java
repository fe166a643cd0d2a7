package io.belay.kv.state;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.nio.ByteOrder;

import io.belay.kv.wire.Keys;
import io.belay.wire.Crc32c;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Keys with many versions, on ordered tables. A key or a version that is given or answered is the whole of its buffer. */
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

    /** Takes the keys of a range. */
    @FunctionalInterface
    public interface Visitor
    {
        /** Answers whether it wants the next one. It may read the store, but not write or scan it. */
        boolean onKey(DirectBuffer key, DirectBuffer version);
    }

    /**
     * Goes on with what the tables hold.
     *
     * @throws DamagedStoreException when they are of another market, or of a later version.
     */
    public VersionedStore(final OrderedStore tables, final long marketId)
    {
        this.tables = tables;
        state = StoreStream.stateOf(tables, marketId);
        history = new History(this);
    }

    /** What it counts of the tables lacks the puts that wait for {@link #flush}. */
    public ShardState state()
    {
        return state;
    }

    /**
     * Writes the puts that were decided since it was last called, as each read and each commit does. So their answers can leave
     * first, and the tables are written while the next commands are on their way to the disks.
     */
    public void flush()
    {
        waiting.writeAll();
    }

    /** As {@link #flush}, for so many puts at the most. Answers whether more wait. */
    public boolean flushSome(final int count)
    {
        return waiting.write(count);
    }

    /** Whether more than so many bytes are used, with the puts that wait: that must not depend on when they are written. */
    boolean isAbove(final long bytes)
    {
        if (state.used + waiting.costMax() > bytes)
        {
            flush();
        }

        return state.used > bytes;
    }

    /** With the state, and so with the position: what a crash leaves is the store as of one frame. */
    public void commit()
    {
        flush();
        state.encode(newVersion.room);
        key.room.putByte(0, ShardState.FORM);
        tables.put(Table.STATE, key.first(STATE_KEY_LENGTH), newVersion.first(ShardState.seal(newVersion.room)));
        tables.commit();
    }

    /** The newest version of a key up to a timestamp, alive or not; null when none is kept. */
    public DirectBuffer get(final DirectBuffer wanted, final long at)
    {
        flush();
        return history.find(wanted, tables.get(Table.CURRENT, key.copy(0, wanted)), at);
    }

    /**
     * For a value that is about to be used: LMDB has no checksums.
     *
     * @throws DamagedStoreException when it is not what was written under that key.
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

    /** How often an old version was looked up, since this was made. */
    public long historyVisitCount()
    {
        return history.visitCount();
    }

    /**
     * Visits each key of a range with what {@link #get} answers, so also keys that have no value at that timestamp: a visitor
     * that counts them can bound its time.
     *
     * @param from empty for the first key.
     * @param to   the first key that is not visited; empty for no end.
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

    /** The timestamp of this write and of the following ones is not below that of any version. */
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

    /** It is overwritten in a moment. */
    private void retire(final DirectBuffer own, final DirectBuffer version)
    {
        state.count(-1, Table.CURRENT, own, version);
        state.keys -= Version.isTombstone(version) ? 0 : 1;
        if (Version.NEVER != Version.expiry(version))
        {
            remove(Table.EXPIRIES, dueKey.timed(Version.expiry(version), own), nothing);
        }
    }

    /** Answers whether the key had a value. */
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

    /** The lowest limit at which a version can go; {@link Version#NEVER} when none can. */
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

    /** When the next key expires; {@link Version#NEVER} when none will. */
    public long nextExpiry()
    {
        flush();
        final Tables.Cursor cursor = tables.cursor(Table.EXPIRIES);

        return cursor.seek(dueKey.timed(state.clock + 1, nothing)) ?
            cursor.key().getLong(0, ByteOrder.BIG_ENDIAN) : Version.NEVER;
    }

    /** Removes a version that no read at the limit or above needs, if there is one. Old ones first: a newest one hides them. */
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
            throw new DamagedStoreException("a version is missing that is noted to expire");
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
