package io.belay.journal.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

import io.belay.wire.Crc32c;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A small checksummed file of 64-bit numbers, which is replaced atomically.
 * <pre>
 *   0            8                   8 + 8 n  12 + 8 n
 *  +------------+-------------------+--------+
 *  | "BELAYMRK" | n numbers         | CRC32C |
 *  +------------+-------------------+--------+
 * </pre>
 * All fields are little-endian.
 */
public final class NumberFile
{
    private static final long MAGIC = 0x4B524D59414C4542L;

    private NumberFile()
    {
    }

    /** Reads the numbers. Returns null if the file is missing, is corrupt, or has more than {@code countMax} numbers. */
    public static long[] read(final Path path, final int countMax) throws IOException
    {
        final int lengthMax = (1 + countMax) * Long.BYTES + Integer.BYTES;
        final byte[] bytes;
        try
        {
            bytes = RegularFile.read(path, lengthMax);
        }
        catch (final NoSuchFileException ex)
        {
            return null;
        }

        final ByteBuffer file = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        final int crcOffset = bytes.length - Integer.BYTES;
        if (bytes.length > lengthMax || crcOffset < Long.BYTES || 0 != crcOffset % Long.BYTES ||
            MAGIC != file.getLong(0) || crc(bytes) != file.getInt(crcOffset))
        {
            return null;
        }

        final long[] numbers = new long[crcOffset / Long.BYTES - 1];
        file.position(Long.BYTES).asLongBuffer().get(numbers);

        return numbers;
    }

    /** Replaces the file atomically, and blocks until it is fsynced. */
    public static void write(final Path path, final Disk disk, final long... numbers) throws IOException
    {
        final byte[] bytes = new byte[(1 + numbers.length) * Long.BYTES + Integer.BYTES];
        final ByteBuffer file = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        file.putLong(MAGIC).asLongBuffer().put(numbers);
        file.putInt(bytes.length - Integer.BYTES, crc(bytes)).rewind();

        disk.replace(path, (temporary, channel) -> disk.write(temporary, channel, file, 0));
    }

    private static int crc(final byte[] bytes)
    {
        return new Crc32c().compute(new UnsafeBuffer(bytes), 0, bytes.length - Integer.BYTES);
    }
}
