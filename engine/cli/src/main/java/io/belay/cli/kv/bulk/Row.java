package io.belay.cli.kv.bulk;

import io.belay.clock.Hlc;

/** A key and its value, as read from a file. At most one of the expiry and the TTL is set. */
public final class Row
{
    /** The default names of the columns. */
    static final String KEY = "key";
    static final String VALUE = "value";
    static final String EXPIRY = "expiry";
    static final String TTL = "ttl";

    /** The line on which the row begins, from 1. The rows of a JSON array may share a line. */
    final long line;
    final byte[] key;
    final byte[] value;
    /** The timestamp at which the key expires, or 0. */
    final long expiry;
    /** The TTL in milliseconds, or 0. */
    final long ttlMs;

    Row(final long line, final byte[] key, final byte[] value, final long expiry, final long ttlMs)
    {
        this.line = line;
        this.key = key;
        this.value = value;
        this.expiry = expiry;
        this.ttlMs = ttlMs;
    }

    int length()
    {
        return key.length + value.length;
    }

    boolean isPermanent()
    {
        return 0 == expiry && 0 == ttlMs;
    }

    boolean hasExpired(final long nowMs)
    {
        return 0 != expiry && Hlc.millis(expiry) < nowMs;
    }
}
