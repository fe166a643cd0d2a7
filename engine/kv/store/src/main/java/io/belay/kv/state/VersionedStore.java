package io.belay.kv.state;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.nio.ByteOrder;

import io.belay.kv.wire.Keys;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Keys with many versions, on ordered tables. A key or a version that is given or answered is the whole of its buffer. */
public final class VersionedStore
{
    private static final int STATE_KEY_LENGTH = 1;

    private final OrderedStore tables;
    private final ShardState state;
    private final Scratch key = new Scratch(Scratch.KEY_BYTES);
    private final Scratch historyKey = new Scratch(Scratch.KEY_BYTES);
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
    }

    public ShardState state()
    {
        return state;
    }

    /** With the state, and so with the position: what a crash leaves is the store as of one frame. */
    public void commit()
    {
        state.encode(newVersion.room);
        key.room.putByte(0, (byte)0);
        tables.put(Table.STATE, key.first(STATE_KEY_LENGTH), newVersion.first(ShardState.seal(newVersion.room)));
        tables.commit();
    }

    /** The newest version of a key up to a timestamp, alive or not; null when none is kept. */
    public DirectBuffer get(final DirectBuffer wanted, final long at)
    {
        final DirectBuffer current = tables.get(Table.CURRENT, key.copy(0, wanted));

        return null == current || Version.timestamp(current) <= at ? current : old(wanted, at);
    }

    private DirectBuffer old(final DirectBuffer wanted, final long at)
    {
        final DirectBuffer sought = historyKey(wanted, at);
        final Tables.Cursor cursor = tables.cursor(Table.HISTORY);
        if (!cursor.seek(sought) || cursor.key().capacity() != sought.capacity())
        {
            return null;
        }

        for (int i = sought.capacity() - Long.BYTES - 1; i >= 0; i--)
        {
            if (cursor.key().getByte(i) != sought.getByte(i))
            {
                return null;
            }
        }

        return cursor.value();
    }

    private DirectBuffer historyKey(final DirectBuffer of, final long timestamp)
    {
        final int length = Keys.escape(of, historyKey.room);
        historyKey.room.putLong(length, ~timestamp, ByteOrder.BIG_ENDIAN);

        return historyKey.first(length + Long.BYTES);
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
            final DirectBuffer current = cursor.value();
            isAtKey = (0 == end.capacity() || isReverse == (Keys.compare(found, end) >= 0)) &&
                visitor.onKey(found, Version.timestamp(current) <= at ? current : old(found, at)) &&
                (isReverse ? cursor.previous() : cursor.next());
        }
    }

    /** The timestamp of this write and of the following ones is not below that of any version. */
    void put(final DirectBuffer written, final DirectBuffer value, final long timestamp, final long expiry)
    {
        newVersion.room.putLong(0, timestamp, LITTLE_ENDIAN);
        newVersion.room.putLong(Long.BYTES, expiry, LITTLE_ENDIAN);
        final DirectBuffer version = newVersion.copy(Version.HEAD_LENGTH, value);
        final DirectBuffer own = key.copy(0, written);
        final DirectBuffer current = tables.get(Table.CURRENT, own);
        if (null != current)
        {
            retire(own, oldVersion.copy(0, current), timestamp);
        }

        insert(Table.CURRENT, own, version);
        state.keys += Version.isTombstone(version) ? 0 : 1;
        if (Version.NEVER != expiry)
        {
            insert(Table.EXPIRIES, dueKey.timed(expiry, own), nothing);
        }
    }

    /** It is overwritten in a moment. */
    private void retire(final DirectBuffer own, final DirectBuffer version, final long timestamp)
    {
        state.count(-1, Table.CURRENT, own, version);
        state.keys -= Version.isTombstone(version) ? 0 : 1;
        if (Version.NEVER != Version.expiry(version))
        {
            remove(Table.EXPIRIES, dueKey.timed(Version.expiry(version), own), nothing);
        }

        if (Version.timestamp(version) != timestamp) // Else it is of the same command, and nobody has seen it.
        {
            insert(Table.HISTORY, historyKey(own, Version.timestamp(version)), version);
            insert(Table.REPLACED, dueKey.timed(timestamp, own), nothing);
            state.oldVersions++;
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
        return Math.min(firstDue(Table.REPLACED), firstDue(Table.EXPIRIES));
    }

    long firstDue(final Table table)
    {
        final Tables.Cursor cursor = tables.cursor(table);

        return cursor.first() ? cursor.key().getLong(0, ByteOrder.BIG_ENDIAN) : Version.NEVER;
    }

    /** When the next key expires; {@link Version#NEVER} when none will. */
    public long nextExpiry()
    {
        final Tables.Cursor cursor = tables.cursor(Table.EXPIRIES);

        return cursor.seek(dueKey.timed(state.clock + 1, nothing)) ?
            cursor.key().getLong(0, ByteOrder.BIG_ENDIAN) : Version.NEVER;
    }

    /** Removes a version that no read at the limit or above needs, if there is one. Old ones first: a newest one hides them. */
    boolean sweep()
    {
        final Table due = firstDue(Table.REPLACED) <= state.compacted ? Table.REPLACED :
            firstDue(Table.EXPIRIES) <= state.compacted ? Table.EXPIRIES : null;
        if (null == due)
        {
            return false;
        }

        final DirectBuffer note = dueKey.copy(0, tables.cursor(due).key());
        remove(due, note, nothing);
        part.wrap(note, Long.BYTES, note.capacity() - Long.BYTES);
        final DirectBuffer version =
            Table.REPLACED == due ? old(part, note.getLong(0, ByteOrder.BIG_ENDIAN) - 1) : tables.get(Table.CURRENT, part);
        if (null == version)
        {
            throw new DamagedStoreException("a version is missing that table " + due + " names");
        }

        if (Table.REPLACED == due)
        {
            state.oldVersions--;
            remove(Table.HISTORY, historyKey(part, Version.timestamp(version)), version);
        }
        else
        {
            state.keys -= Version.isTombstone(version) ? 0 : 1;
            remove(Table.CURRENT, part, version);
        }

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
