package io.belay.driver.seal;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import org.agrona.DirectBuffer;

/**
 * The layout of a sealed datagram, little-endian. The header is authenticated and can be read; the frame is encrypted.
 * <pre>
 * 0 second of sending | 4 version | 5 id of the secret | 8 life | 16 count | 24 frame | tag
 * </pre>
 */
public final class Datagram
{
    /** What Aeron's pollers take. */
    public static final int LENGTH_MAX = 65_504;
    /** Header and tag. */
    public static final int OVERHEAD = 40;
    /** The longest frame that can be sealed, a multiple of 32 as each MTU is. */
    public static final int MTU_MAX = (LENGTH_MAX - OVERHEAD) & -32;
    /** Of the number that a sender is known by. */
    public static final int LIFE_OFFSET = 8;

    static final int SECOND_OFFSET = 0;
    /** Where Aeron's frames have their version, which is 0: a driver without a secret drops what is sealed. */
    static final int VERSION_OFFSET = 4;
    static final int COUNT_OFFSET = 16;
    static final int HEADER_LENGTH = 24;
    static final byte VERSION = (byte)0x81;

    private Datagram()
    {
    }

    /** Version and id of the secret share a word. */
    static int versionAndId(final int secretId)
    {
        return secretId << Byte.SIZE | (VERSION & 0xFF);
    }

    static int secretId(final DirectBuffer datagram)
    {
        return datagram.getInt(VERSION_OFFSET, LITTLE_ENDIAN) >>> Byte.SIZE;
    }
}
