package io.belay.kv.state;

import org.agrona.DirectBuffer;

/**
 * Replaces expired keys with tombstones, from format 4 on. It runs before each command, and dates a tombstone back to the key's
 * expiry if that is after the previous command. No read can have been served at such a timestamp yet.
 * <p>
 * The work per frame is bounded. Keys that are left over keep their values until a later frame, since a TTL is a minimum.
 */
final class KeyExpirer
{
    /** The number of keys per frame. It is exceeded so that keys with the same expiry go together, up to the limit of bytes. */
    static final int KEYS_PER_FRAME = 1000;

    private final VersionedStore store;
    private final ShardState state;
    private final TtlClock ttlClock;
    private final DirectBuffer expiredMarker = new ScratchBuffer(1).first(1);
    private int keyCount;
    private long bytes;

    KeyExpirer(final VersionedStore store)
    {
        this.store = store;
        state = store.state();
        ttlClock = store.ttlClock();
    }

    void beginFrame()
    {
        keyCount = 0;
        bytes = 0;
    }

    /** Expires the keys that are due at the store's clock, which has just advanced from the given value. */
    void run(final long previousClock)
    {
        final ExpiryIndex index = store.expiryIndex();
        long previous = 0;
        for (long expiry = index.nextUpTo(ttlClock.now()); Version.NEVER != expiry; expiry = index.nextUpTo(ttlClock.now()))
        {
            if (bytes >= TransactionValidator.replacedBytesMax(state) || (keyCount >= KEYS_PER_FRAME && expiry != previous))
            {
                return;
            }

            final DirectBuffer key = index.nextKey();
            final DirectBuffer version = store.get(key, state.clock);
            if (!store.isAlive(version, state.clock) || expiry != Version.expiry(version))
            {
                throw new CorruptStoreException("the expiry index does not match a version");
            }

            final long timestamp = ttlClock.isPaused() ? state.clock : Math.max(previousClock + 1, expiry + ttlClock.offset());
            bytes += TransactionValidator.replacementCost(key, version.capacity());
            keyCount++;
            previous = expiry;
            store.put(key, expiredMarker, timestamp, timestamp);
        }
    }
}
