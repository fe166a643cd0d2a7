package io.belay.kv.state;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * The layout of a stored version: int64 timestamp, int64 expiry, its run in the {@link VersionHistory} (int64 start and two int8
 * heights), an int32 checksum of key and value, an int32 hash of all preceding fields, and the value. A tombstone is a version
 * whose expiry equals its timestamp. Its value is empty if the key was deleted, and one byte if the key has expired.
 */
public final class Version
{
    /** The length of the header, and thus the offset of the value. */
    public static final int HEAD_LENGTH = 3 * Long.BYTES + 2 + 2 * Integer.BYTES;
    /** The expiry of a version without a TTL. */
    public static final long NEVER = Long.MAX_VALUE;

    /** The constant for multiplicative hashing: odd, and with well-distributed bits. */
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

    /** Writes the header's hash. Must be called after all other header fields are written. */
    static void putHash(final MutableDirectBuffer version)
    {
        version.putInt(HASH_OFFSET, hashOf(version), LITTLE_ENDIAN);
    }

    /**
     * Verifies the header and returns the version, which may be null. Unlike verifying the value, this is cheap enough for every
     * key of a scan.
     *
     * @throws CorruptStoreException if the header is corrupt, which could make this replica decide differently from the others.
     */
    static DirectBuffer checked(final DirectBuffer version)
    {
        if (null != version &&
            (version.capacity() < HEAD_LENGTH || hashOf(version) != version.getInt(HASH_OFFSET, LITTLE_ENDIAN)))
        {
            throw new CorruptStoreException("the timestamps of a version do not match their hash");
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

    public static boolean isTombstone(final DirectBuffer version)
    {
        return expiry(version) == timestamp(version);
    }

    /** Returns whether the version is a tombstone that the store has written because the key's TTL had ended. */
    public static boolean isExpiryTombstone(final DirectBuffer version)
    {
        return isTombstone(version) && version.capacity() > HEAD_LENGTH;
    }
}
