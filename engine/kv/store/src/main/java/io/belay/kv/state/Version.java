package io.belay.kv.state;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * A stored version: int64 timestamp, int64 expiry, its run in the {@link History} (int64 start, two int8 heights), an int32
 * checksum of key and value, an int32 hash of all these numbers, and the value. A tombstone is one that has expired when it was
 * written.
 */
public final class Version
{
    /** Where the value begins. */
    public static final int HEAD_LENGTH = 3 * Long.BYTES + 2 + 2 * Integer.BYTES;
    /** In place of an expiry. */
    public static final long NEVER = Long.MAX_VALUE;

    /** Odd, and with bits all over: a product with it spreads a change. */
    static final long MIXER = 0x9E37_79B9_7F4A_7C15L;
    static final int RUN_OFFSET = 2 * Long.BYTES;
    static final int CHECKSUM_OFFSET = HEAD_LENGTH - 2 * Integer.BYTES;

    private static final int HASH_OFFSET = HEAD_LENGTH - Integer.BYTES;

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

    /** Last of all that is written into a head. */
    static void putHash(final MutableDirectBuffer version)
    {
        version.putInt(HASH_OFFSET, hashOf(version), LITTLE_ENDIAN);
    }

    /**
     * Answers the version, which may be null. Cheap enough for each key of a scan, unlike a checksum of its value.
     *
     * @throws DamagedStoreException when its head is not what was written: a copy would decide unlike the others by that.
     */
    static DirectBuffer checked(final DirectBuffer version)
    {
        if (null != version &&
            (version.capacity() < HEAD_LENGTH || hashOf(version) != version.getInt(HASH_OFFSET, LITTLE_ENDIAN)))
        {
            throw new DamagedStoreException("the timestamps of a version do not match their hash");
        }

        return version;
    }

    private static int hashOf(final DirectBuffer version)
    {
        long mixed = (timestamp(version) * MIXER + expiry(version)) * MIXER;
        mixed = (mixed + version.getLong(RUN_OFFSET, LITTLE_ENDIAN)) * MIXER;
        mixed = (mixed + version.getLong(HASH_OFFSET - Long.BYTES, LITTLE_ENDIAN)) * MIXER;

        return (int)(mixed >>> Integer.SIZE);
    }

    static boolean isTombstone(final DirectBuffer version)
    {
        return expiry(version) == timestamp(version);
    }
}
