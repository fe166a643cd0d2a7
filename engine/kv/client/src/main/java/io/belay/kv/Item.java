package io.belay.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

/** A key with one version of its value. The arrays are the caller's own. */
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

    /** With arrays that nobody else has. */
    Item copy()
    {
        return new Item(key.clone(), value.clone(), timestamp, expiry);
    }

    /**
     * @return the key.
     */
    public byte[] key()
    {
        return key;
    }

    /**
     * @return the key, read as UTF-8.
     */
    public String keyText()
    {
        return new String(key, UTF_8);
    }

    /**
     * @return the value; empty where only keys were asked for.
     */
    public byte[] value()
    {
        return value;
    }

    /**
     * @return the value, read as UTF-8.
     */
    public String text()
    {
        return new String(value, UTF_8);
    }

    /**
     * @return when it was written: Unix milliseconds, and a counter in the low 16 bits. 0 before its transaction has committed.
     */
    public long timestamp()
    {
        return timestamp;
    }

    /**
     * @return the first timestamp at which it is gone; 0 for never, and before its transaction has committed.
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
