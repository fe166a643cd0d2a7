package io.belay.driver.seal;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import org.agrona.DirectBuffer;

/**
 * The layout of an encrypted datagram, in little-endian byte order. The header is authenticated but not encrypted. The Aeron
 * frame is encrypted.
 * <pre>
 *  0 send time (s) | 4 version | 5 secret id | 8 sender session id | 16 sequence number | 24 frame | tag
 * </pre>
 */
public final class Datagram
{
    /** The longest datagram that Aeron's pollers accept. */
    public static final int LENGTH_MAX = 65_504;
    /** The combined length of the header and the authentication tag. */
    public static final int OVERHEAD = 40;
    /** The longest frame that can be encrypted, rounded down to a multiple of 32 as Aeron requires of an MTU. */
    public static final int MTU_MAX = (LENGTH_MAX - OVERHEAD) & -32;
    /** The offset of the sender session id, which identifies the sender. It is unrelated to Aeron's session id. */
    public static final int SENDER_SESSION_OFFSET = 8;

    static final int SEND_TIME_OFFSET = 0;
    /** Aeron frames have their version, 0, at this offset. A driver without a secret therefore drops encrypted datagrams. */
    static final int VERSION_OFFSET = 4;
    static final int SEQUENCE_OFFSET = 16;
    static final int HEADER_LENGTH = 24;
    static final byte VERSION = (byte)0x81;

    private Datagram()
    {
    }

    /** Returns whether the datagram at the start of a buffer is marked as encrypted. */
    public static boolean isEncrypted(final DirectBuffer buffer, final int length)
    {
        return length > VERSION_OFFSET && VERSION == buffer.getByte(VERSION_OFFSET);
    }

    /**
     * Returns the length of the first of several encrypted datagrams of one sender. The next header has the same sender session
     * id, or an adjacent one if the keys were rotated. Ciphertext matches that and the version with a probability of 2^-70, and
     * would then be lost like any datagram that fails authentication. The lengths of a publication's frames are multiples of 8.
     */
    public static int firstLength(final DirectBuffer buffer, final int length)
    {
        for (int offset = OVERHEAD; offset <= length - OVERHEAD; offset += Long.BYTES)
        {
            if (VERSION == buffer.getByte(offset + VERSION_OFFSET))
            {
                final long rotations = buffer.getLong(offset + SENDER_SESSION_OFFSET, LITTLE_ENDIAN) -
                    buffer.getLong(SENDER_SESSION_OFFSET, LITTLE_ENDIAN);
                if (-1 <= rotations && rotations <= 1)
                {
                    return offset;
                }
            }
        }

        return length;
    }

    /** Packs the version and the secret id into one 32-bit word. */
    static int versionAndId(final int secretId)
    {
        return secretId << Byte.SIZE | (VERSION & 0xFF);
    }

    static int secretId(final DirectBuffer datagram)
    {
        return datagram.getInt(VERSION_OFFSET, LITTLE_ENDIAN) >>> Byte.SIZE;
    }
}
