package io.belay.kv.state;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteOrder;

/**
 * Indexes the newest versions that will not last: those with a TTL, by their expiry, and tombstones, by their timestamp.
 * <p>
 * In format 3 both are in {@link Table#EXPIRIES}, and compaction removes them. From format 4 expiries are values of the
 * {@link TtlClock}, so new tombstones have a table of their own. The entries up to the time of the upgrade keep their meaning.
 */
public final class ExpiryIndex
{
    private final VersionedStore store;
    private final ShardState state;
    private final ScratchBuffer indexKey = new ScratchBuffer(ScratchBuffer.KEY_BYTES);
    private final ScratchBuffer nextKey = new ScratchBuffer(ScratchBuffer.KEY_BYTES);
    private final UnsafeBuffer userKey = new UnsafeBuffer(0, 0);
    /** No key expires before this value. It only saves lookups: no result depends on it. */
    private long lowerBound;

    ExpiryIndex(final VersionedStore store)
    {
        this.store = store;
        state = store.state();
    }

    /** Must be called when a put is buffered, before its version is added. */
    void onPut(final long timestamp, final long expiry)
    {
        lowerBound = expiry == timestamp ? lowerBound : Math.min(lowerBound, expiry);
    }

    void add(final DirectBuffer key, final DirectBuffer version)
    {
        if (Version.NEVER != Version.expiry(version))
        {
            store.insert(tableOf(version), indexKey.timestampedKey(Version.expiry(version), key), ScratchBuffer.EMPTY);
        }
    }

    void remove(final DirectBuffer key, final DirectBuffer version)
    {
        if (Version.NEVER != Version.expiry(version))
        {
            store.remove(tableOf(version), indexKey.timestampedKey(Version.expiry(version), key), ScratchBuffer.EMPTY);
        }
    }

    private Table tableOf(final DirectBuffer version)
    {
        return Version.isTombstone(version) && Version.timestamp(version) > state.upgradedAt ? Table.TOMBSTONES : Table.EXPIRIES;
    }

    /** Returns the earliest expiry of a key that still has a value, or {@link Version#NEVER} if no key has a TTL. */
    public long next()
    {
        store.flush();
        final Tables.Cursor cursor = store.tables().cursor(Table.EXPIRIES);
        final long ended = Math.min(state.clock, state.upgradedAt);
        lowerBound = cursor.seek(indexKey.timestampedKey(ended + 1, ScratchBuffer.EMPTY)) ?
            cursor.key().getLong(0, ByteOrder.BIG_ENDIAN) : Version.NEVER;

        return lowerBound;
    }

    /** Like {@link #next}, but returns {@link Version#NEVER} unless the expiry is at most the limit. Usually needs no lookup. */
    public long nextUpTo(final long limit)
    {
        return lowerBound <= limit && next() <= limit ? lowerBound : Version.NEVER;
    }

    /** Returns whether any key has a TTL. */
    public boolean hasTtl()
    {
        return Version.NEVER != lowerBound && Version.NEVER != next();
    }

    /** Returns the key whose expiry the preceding call of {@link #next} or {@link #nextUpTo} has returned. */
    DirectBuffer nextKey()
    {
        return userKeyOf(nextKey.copy(0, store.tables().cursor(Table.EXPIRIES).key()));
    }

    private DirectBuffer userKeyOf(final DirectBuffer tableKey)
    {
        userKey.wrap(tableKey, Long.BYTES, tableKey.capacity() - Long.BYTES);
        return userKey;
    }

    /** Returns the lowest compaction limit that would remove a version, or {@link Version#NEVER} if there is none. */
    long firstCompactable()
    {
        return Math.min(firstCompactable(Table.EXPIRIES), firstCompactable(Table.TOMBSTONES));
    }

    private long firstCompactable(final Table table)
    {
        final long first = store.firstTimestamp(table);

        return Table.EXPIRIES == table && first > state.upgradedAt ? Version.NEVER : first;
    }

    /** Returns the last timestamp up to a limit at which a removable version ended, or 0 if there is none. */
    long lastCompactable(final long limit)
    {
        return Math.max(
            store.lastTimestamp(Table.EXPIRIES, Math.min(limit, state.upgradedAt)), store.lastTimestamp(Table.TOMBSTONES, limit));
    }

    /** Removes one key that has had no value since the compaction limit, and returns whether there was one. */
    boolean sweep()
    {
        return sweep(Table.EXPIRIES) || sweep(Table.TOMBSTONES);
    }

    private boolean sweep(final Table table)
    {
        if (firstCompactable(table) > state.compacted)
        {
            return false;
        }

        final DirectBuffer first = indexKey.copy(0, store.tables().cursor(table).key());
        store.remove(table, first, ScratchBuffer.EMPTY);
        final DirectBuffer key = userKeyOf(first);
        final DirectBuffer version = Version.checked(store.tables().get(Table.CURRENT, key));
        if (null == version)
        {
            throw new CorruptStoreException("the expiry index refers to a missing version");
        }

        state.keys -= Version.isTombstone(version) ? 0 : 1;
        store.remove(Table.CURRENT, key, version);

        return true;
    }
}
