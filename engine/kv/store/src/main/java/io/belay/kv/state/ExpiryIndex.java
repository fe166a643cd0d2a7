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
    /** Like {@link #lowerBound}, but including locked keys. The entries before it belong to ranges that are not held. */
    private long heldLowerBound;
    private boolean mayHaveTtl = true;

    ExpiryIndex(final VersionedStore store)
    {
        this.store = store;
        state = store.state();
    }

    /** Must be called when a put is buffered, before its version is added. */
    void onPut(final long timestamp, final long expiry)
    {
        if (expiry != timestamp && Version.NEVER != expiry)
        {
            lowerBound = Math.min(lowerBound, expiry);
            heldLowerBound = Math.min(heldLowerBound, expiry);
            mayHaveTtl = true;
        }
    }

    /** Must be called when keys are unlocked, which may be overdue. */
    void onUnlocked()
    {
        lowerBound = heldLowerBound;
    }

    /** Must be called when the status of a range has changed. */
    void onRangesChanged()
    {
        lowerBound = 0;
        heldLowerBound = 0;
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
        final Tables.Cursor cursor = store.tables().cursor(Table.EXPIRIES);

        return seek(cursor, 0) ? cursor.key().getLong(0, ByteOrder.BIG_ENDIAN) : Version.NEVER;
    }

    private boolean seek(final Tables.Cursor cursor, final long expiryMin)
    {
        store.flush();
        final long ended = Math.min(state.clock, state.upgradedAt);

        return cursor.seek(indexKey.timestampedKey(Math.max(expiryMin, ended + 1), ScratchBuffer.EMPTY));
    }

    /**
     * Returns the earliest expiry up to a limit of a key that may expire now, or {@link Version#NEVER}. Usually needs no lookup.
     * An expiry is a write, so it waits while its key is locked or its range is not held. That is safe, since a TTL is a minimum.
     */
    public long nextUpTo(final long limit)
    {
        if (lowerBound > limit)
        {
            return Version.NEVER;
        }

        final Tables.Cursor cursor = store.tables().cursor(Table.EXPIRIES);
        boolean isAtEntry = seek(cursor, heldLowerBound);
        heldLowerBound = Version.NEVER;
        for (; isAtEntry; isAtEntry = cursor.next())
        {
            lowerBound = cursor.key().getLong(0, ByteOrder.BIG_ENDIAN);
            if (lowerBound > limit || store.routing().acceptsWrites(userKeyOf(cursor.key())))
            {
                heldLowerBound = Math.min(heldLowerBound, lowerBound);
                if (lowerBound > limit || null == store.locks().oldestAtKey(userKey, true))
                {
                    return lowerBound > limit ? Version.NEVER : lowerBound;
                }
            }
        }

        lowerBound = Version.NEVER;

        return Version.NEVER;
    }

    /** Returns whether any key has a TTL. */
    public boolean hasTtl()
    {
        mayHaveTtl = mayHaveTtl && Version.NEVER != next();

        return mayHaveTtl;
    }

    /** Returns the key whose expiry the preceding call of {@link #nextUpTo} has returned. */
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
