package io.belay.journal;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

import io.belay.journal.disk.BackgroundThread;
import io.belay.support.api.PublicApi;

/**
 * An immutable SHA-256 digest.
 *
 * @param hex the 32 bytes of the digest as 64 lower-case hexadecimal digits.
 */
@PublicApi
public record Sha256(String hex)
{
    /** The length of a digest in bytes. */
    public static final int LENGTH = 32;

    private static final int SLICE_BYTES = 64 << 10;

    /** The digest of empty input. */
    public static final Sha256 OF_NOTHING = digest(ByteBuffer.allocate(0));

    /**
     * Wraps a digest that has already been computed.
     *
     * @param bytes the 32 bytes of the digest; the array is not retained.
     * @return the digest.
     */
    public static Sha256 of(final byte[] bytes)
    {
        return new Sha256(HexFormat.of().formatHex(bytes));
    }

    /**
     * Computes a digest. The calling thread may yield after every 64 KiB, because on a machine with few CPUs it could otherwise
     * delay an acknowledgement by a whole scheduler tick.
     *
     * @param bytes the input, from the buffer's position to its limit. The position is not changed.
     * @return the digest.
     */
    public static Sha256 digest(final ByteBuffer bytes)
    {
        return new Running().end(bytes);
    }

    /**
     * Returns the 32 bytes of the digest in a new array.
     */
    public byte[] bytes()
    {
        return HexFormat.of().parseHex(hex);
    }

    /** Computes a digest incrementally. Not thread-safe. */
    public static final class Running
    {
        private final MessageDigest digest;

        /** Starts with empty input. */
        public Running()
        {
            try
            {
                digest = MessageDigest.getInstance("SHA-256");
            }
            catch (final NoSuchAlgorithmException ex)
            {
                throw new IllegalStateException("SHA-256 is not available in this JVM", ex);
            }
        }

        /**
         * Adds input to the digest.
         *
         * @param bytes the input, from the buffer's position to its limit. The position is not changed.
         */
        public void update(final ByteBuffer bytes)
        {
            final ByteBuffer slice = bytes.duplicate();
            while (slice.hasRemaining())
            {
                slice.limit(Math.min(bytes.limit(), slice.position() + SLICE_BYTES));
                digest.update(slice);
                slice.limit(bytes.limit());
                BackgroundThread.yieldCpu();
            }
        }

        /**
         * Adds the final input, completes the digest, and resets this object for reuse.
         *
         * @param bytes the final input, which may be empty. The position is not changed.
         * @return the digest of all input since the last reset.
         */
        public Sha256 end(final ByteBuffer bytes)
        {
            update(bytes);

            return of(digest.digest());
        }
    }
}
