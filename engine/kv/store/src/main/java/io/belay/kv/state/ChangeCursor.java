package io.belay.kv.state;

import io.belay.kv.wire.StoreFormat;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteOrder;

/**
 * Iterates over the changes of a format 4 store, in the order of timestamp and key. The store may be read in between, but a write
 * or another change cursor invalidates the position.
 */
public final class ChangeCursor
{
    private final VersionedStore store;
    private final ScratchBuffer start = new ScratchBuffer(ScratchBuffer.KEY_BYTES);
    private final UnsafeBuffer key = new UnsafeBuffer(0, 0);
    private Tables.Cursor cursor;
    private long timestamp;

    public ChangeCursor(final VersionedStore store)
    {
        this.store = store;
    }

    /** Returns whether all changes after a position, as defined for {@link #seekAfter}, are still retained. */
    public boolean isRetainedAfter(final long afterTimestamp, final DirectBuffer lastKey)
    {
        final long changesAfter = store.state().changesAfter;

        return 0 == lastKey.capacity() ? afterTimestamp >= changesAfter : afterTimestamp > changesAfter;
    }

    /** Moves to the first change after a timestamp, and returns whether there is one. */
    public boolean seekAfter(final long afterTimestamp)
    {
        return seekAfter(afterTimestamp, ScratchBuffer.EMPTY);
    }

    /**
     * Moves to the first change after a position, and returns whether there is one.
     *
     * @param afterTimestamp at most the store's clock.
     * @param lastKey        the last key to skip at that timestamp; empty to skip all of them.
     */
    public boolean seekAfter(final long afterTimestamp, final DirectBuffer lastKey)
    {
        store.flush();
        cursor = store.tables().cursor(Table.HISTORY);
        if (0 == lastKey.capacity())
        {
            return load(cursor.seek(start.timestampedKey(afterTimestamp + 1, lastKey)));
        }

        final int length = start.timestampedKey(afterTimestamp, lastKey).capacity();
        start.buffer.putByte(length, (byte)0);

        return load(cursor.seek(start.first(length + 1)));
    }

    /** Moves an open cursor to the first change at or after a timestamp and a key, and returns whether there is one. */
    boolean seekTo(final long firstTimestamp, final DirectBuffer firstKey)
    {
        return load(cursor.seek(start.timestampedKey(firstTimestamp, firstKey)));
    }

    public boolean next()
    {
        return load(cursor.next());
    }

    private boolean load(final boolean isAtChange)
    {
        if (isAtChange)
        {
            final DirectBuffer entry = cursor.key();
            timestamp = entry.getLong(0, ByteOrder.BIG_ENDIAN);
            key.wrap(entry, Long.BYTES, entry.capacity() - Long.BYTES);
        }

        return isAtChange;
    }

    public long timestamp()
    {
        return timestamp;
    }

    public DirectBuffer key()
    {
        return key;
    }

    /** Looks up the version that the change has written. Returns null for an entry of the {@link VersionArchive}. */
    public DirectBuffer version()
    {
        if (store.state().format >= StoreFormat.EARLIER_HOLDINGS && VersionHistory.isArchived(cursor.value()))
        {
            return null;
        }

        final DirectBuffer version = store.versions().get(key, timestamp);
        if (null == version || timestamp != Version.timestamp(version))
        {
            throw new CorruptStoreException("the history refers to a missing version");
        }

        return version;
    }
}
