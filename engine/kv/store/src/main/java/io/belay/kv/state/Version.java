package io.belay.kv.state;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import org.agrona.DirectBuffer;

/**
 * A stored version: int64 timestamp, int64 expiry, its run in the {@link History} (int64 start, two int8 heights), an int32
 * checksum of key and value, and the value. A tombstone is one that has expired when it was written.
 */
public final class Version
{
    /** Where the value begins. */
    public static final int HEAD_LENGTH = 3 * Long.BYTES + 2 + Integer.BYTES;
    /** In place of an expiry. */
    public static final long NEVER = Long.MAX_VALUE;

    static final int RUN_OFFSET = 2 * Long.BYTES;
    static final int CHECKSUM_OFFSET = HEAD_LENGTH - Integer.BYTES;

    private Version()
    {
    }

    public static long timestamp(final DirectBuffer version)
    {
        return version.getLong(0, LITTLE_ENDIAN);
    }

    public static long expiry(final DirectBuffer version)
    {
        return version.getLong(Long.BYTES, LITTLE_ENDIAN);
    }

    /** Of the newest version up to that timestamp, which may be null: it hides older ones even when it has expired. */
    public static boolean isAlive(final DirectBuffer version, final long at)
    {
        return null != version && at < expiry(version);
    }

    static boolean isTombstone(final DirectBuffer version)
    {
        return expiry(version) == timestamp(version);
    }
}
