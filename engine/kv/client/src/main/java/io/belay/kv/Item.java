package io.belay.kv;

import io.belay.support.api.PublicApi;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * A key and one version of its value, as returned by a read. The arrays belong to the caller: the store does not retain them, and
 * the accessors do not copy them. An item can be shared between threads as long as its arrays are not modified.
 */
@PublicApi
public final class Item
{
    private final byte[] key;
    private final byte[] value;
    private final long timestamp;
    private final long expiry;

    Item(final byte[] key, final byte[] value, final long timestamp, final long expiry)
    {
        this.key = key;
        this.value = value;
        this.timestamp = timestamp;
        this.expiry = expiry;
    }

    /** Returns a deep copy. */
    Item copy()
    {
        return new Item(key.clone(), value.clone(), timestamp, expiry);
    }

    /**
     * Returns the key.
     *
     * @return the bytes of the key.
     */
    public byte[] key()
    {
        return key;
    }

    /**
     * Returns the key as text.
     *
     * @return the key, decoded as UTF-8.
     */
    public String keyText()
    {
        return new String(key, UTF_8);
    }

    /**
     * Returns the value.
     *
     * @return the bytes of the value; empty for a {@linkplain Range#keysOnly keys-only} scan.
     */
    public byte[] value()
    {
        return value;
    }

    /**
     * Returns the value as text.
     *
     * @return the value, decoded as UTF-8.
     */
    public String text()
    {
        return new String(value, UTF_8);
    }

    /**
     * Returns the commit timestamp of this version, which corresponds to the modification revision in etcd. It can be passed to
     * {@link Batch#expect} and {@link BelayStore#at(long)}.
     *
     * @return the {@linkplain Timestamps timestamp}, or 0 if a transaction has read its own uncommitted write.
     */
    public long timestamp()
    {
        return timestamp;
    }

    /**
     * Returns when this version expires. A TTL is a minimum in real time, so a failover or a change of the owner's clock can move
     * this timestamp.
     *
     * @return the first {@linkplain Timestamps timestamp} at which the key has no value, or 0 if it has no TTL or a transaction
     *         has read its own uncommitted write.
     */
    public long expiry()
    {
        return expiry;
    }

    @Override
    public String toString()
    {
        return keyText() + '=' + text();
    }
}
