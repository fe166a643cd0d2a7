package io.belay.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HexFormat;

import io.belay.support.api.PublicApi;

/** The locks that an unfinished transaction across shards holds in one shard. Immutable. */
@PublicApi
public final class StoreLock
{
    /** The id of the transaction; null if the lock was only met, not listed. */
    final byte[] id;
    private final String shard;
    private final String primary;
    private final byte[] key;
    private final long ageMs;
    private final int count;

    StoreLock(final byte[] id, final String shard, final String primary, final byte[] key, final long ageMs, final int count)
    {
        this.id = id;
        this.shard = shard;
        this.primary = primary;
        this.key = key;
        this.ageMs = ageMs;
        this.count = count;
    }

    /**
     * Returns the id of the transaction, which is the same in all of its shards.
     *
     * @return the id in hexadecimal if the lock is from {@link Shards#locks}, otherwise an empty string.
     */
    public String transaction()
    {
        return null == id ? "" : HexFormat.of().formatHex(id);
    }

    /**
     * Returns the shard that has the lock.
     *
     * @return the name of its market.
     */
    public String shard()
    {
        return shard;
    }

    /**
     * Returns the shard that decides the transaction. The lock cannot be released while that shard is unavailable.
     *
     * @return the name of its market.
     */
    public String primary()
    {
        return primary;
    }

    /**
     * Returns a locked key, or the start of a locked range.
     *
     * @return a copy of the key.
     */
    public byte[] key()
    {
        return key.clone();
    }

    /**
     * Returns how long the lock had been held when it was reported.
     *
     * @return the age in milliseconds, by the shard's timestamps.
     */
    public long ageMs()
    {
        return ageMs;
    }

    /**
     * Returns the number of keys and ranges that the transaction has locked in the shard.
     *
     * @return that number if the lock is from {@link Shards#locks}, otherwise 1.
     */
    public int count()
    {
        return count;
    }

    @Override
    public String toString()
    {
        return "key '" + new String(key, UTF_8) + "' in shard '" + shard + "' has been locked for " + ageMs +
            " ms by a transaction whose primary is shard '" + primary + "'";
    }
}
