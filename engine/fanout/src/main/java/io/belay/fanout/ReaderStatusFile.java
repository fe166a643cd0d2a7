package io.belay.fanout;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

import io.belay.support.lock.LivenessLocks;
import io.belay.wake.SharedAccess;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The layout of a reader's status file. The file is in the media driver's directory, next to a lock that the reader holds while
 * it is alive.
 * <pre>
 *   0         4         8     16        24     32        40           48         56           64      128    384     1024
 *  +---------+---------+-----+---------+------+---------+------------+----------+------------+-------+------+-------+--------+-
 *  | version | markets | pid | node id | beat | at head | last frame | frames/s | reconnects | start | name | error | market |
 *  |         |         |     |         | ns   | ns      | ms         |          |            | ns    |      |       |        |
 *  +---------+---------+-----+---------+------+---------+------------+----------+------------+-------+------+-------+--------+-
 *
 *  market:  int64 id | int64 position and int64 txid of its last frame | int64 checksum of the three
 * </pre>
 * All numbers are little-endian. A second copy of all markets follows the first and is written after it, so one copy is intact
 * wherever the reader stops or dies. Releases up to 4599dc31 write and read only the first copy.
 * <p>
 * A reader of all markets appends its selection, which has the length in the int32 at offset 100; see {@link NamedReader}. The
 * file is replaced when the number of markets changes.
 * <p>
 * A reader writes its position but not its lag. Observers compute the lag, so it grows even while the reader is stalled.
 */
final class ReaderStatusFile
{
    static final int VERSION = 1;
    static final int HEADER_LENGTH = 1024;
    static final int MARKET_LENGTH = 4 * Long.BYTES;
    static final int MARKETS_MAX = 1 << 16;
    static final int MARKETS_OFFSET = 4;
    static final int PID_OFFSET = 8;
    static final int NODE_OFFSET = 16;
    static final int HEARTBEAT_OFFSET = 24;
    static final int HEAD_OFFSET = 32;
    static final int LAST_FRAME_OFFSET = 40;
    static final int RATE_OFFSET = 48;
    static final int RECONNECTS_OFFSET = 56;
    static final int START_OFFSET = 64;
    /** A byte that says which journal files the reader supports. Versions without stored batches leave it 0. */
    static final int READS_BATCHES_OFFSET = 96;
    static final byte READS_BATCHES = 1;
    /** Includes {@link #READS_BATCHES}. */
    static final byte READS_REUSED_FILES = 2;

    /** A byte that says what the reader needs in order to continue: one of the following values. */
    static final int NEEDS_OFFSET = 97;

    /** Versions up to 0.3.0 may need the last entry that they have read, and all later ones. */
    static final byte NEEDS_LAST_ENTRY = 0;
    static final byte NEEDS_NEXT_FRAME = 1;
    static final byte NEEDS_NEXT_ENTRY = 2;
    /** A byte with the length of the owner's name, which is the name of a client's secret. Versions up to 0.3.0 leave it 0. */
    static final int OWNER_LENGTH_OFFSET = 98;
    static final int SELECTION_LENGTH_OFFSET = 100;
    /** The owner's name takes the end of the error's field. */
    static final int OWNER_OFFSET = HEADER_LENGTH - 32;
    static final int NAME_OFFSET = 128;
    static final int ERROR_OFFSET = 384;

    /** The locks that show which readers are alive. */
    static final LivenessLocks LOCKS = new LivenessLocks(SharedAccess::grant);

    private static final String PREFIX = "belay-reader-";
    private static final String SUFFIX = ".row";
    private static final String LOCK_SUFFIX = ".lock";
    /** Marks anonymous readers. URL encoding never produces this character, so no name can collide with it. */
    private static final String ANONYMOUS = "~";
    private static final int KEY_LENGTH_MAX = 100;

    private ReaderStatusFile()
    {
    }

    static String nameOf(final String reader)
    {
        if (reader.isEmpty())
        {
            return PREFIX + ANONYMOUS + UUID.randomUUID() + SUFFIX;
        }

        final String encoded = URLEncoder.encode(reader, StandardCharsets.UTF_8);

        return PREFIX + (encoded.length() <= KEY_LENGTH_MAX ? encoded : encoded.substring(0, KEY_LENGTH_MAX / 2) +
            ANONYMOUS + UUID.nameUUIDFromBytes(reader.getBytes(StandardCharsets.UTF_8))) + SUFFIX;
    }

    /** Returns the reader's name as far as the file name contains it; empty for an anonymous reader. */
    static String readerOf(final String fileName)
    {
        final String encoded = fileName.substring(PREFIX.length(), fileName.length() - SUFFIX.length());
        try
        {
            return isAnonymous(fileName) ? "" : URLDecoder.decode(encoded, StandardCharsets.UTF_8);
        }
        catch (final IllegalArgumentException ex)
        {
            return encoded; // A long name was cut within an escape sequence.
        }
    }

    static boolean isReader(final String fileName)
    {
        return fileName.startsWith(PREFIX) && fileName.endsWith(SUFFIX);
    }

    static boolean isAnonymous(final String fileName)
    {
        return fileName.startsWith(PREFIX + ANONYMOUS);
    }

    static String lockOf(final String fileName)
    {
        return fileName.substring(0, fileName.length() - SUFFIX.length()) + LOCK_SUFFIX;
    }

    static int length(final int marketCount)
    {
        return HEADER_LENGTH + 2 * marketCount * MARKET_LENGTH;
    }

    static long checksum(final long marketId, final long position, final long txid)
    {
        return ~(marketId + 31 * (position + 31 * txid));
    }

    static void putOwner(final UnsafeBuffer buffer, final String owner)
    {
        final int length = Math.min(owner.length(), HEADER_LENGTH - OWNER_OFFSET);
        buffer.putStringWithoutLengthAscii(OWNER_OFFSET, owner, 0, length);
        buffer.putByte(OWNER_LENGTH_OFFSET, (byte)length);
    }

    static String owner(final UnsafeBuffer buffer)
    {
        return buffer.getStringWithoutLengthAscii(
            OWNER_OFFSET, Math.min(Byte.toUnsignedInt(buffer.getByte(OWNER_LENGTH_OFFSET)), HEADER_LENGTH - OWNER_OFFSET));
    }

    /** Writes a text, truncated to fit its field. */
    static void putText(final UnsafeBuffer buffer, final int offset, final int end, final String text)
    {
        final byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        final int length = Math.min(bytes.length, end - offset - Integer.BYTES);
        buffer.putBytes(offset + Integer.BYTES, bytes, 0, length);
        buffer.putInt(offset, length, LITTLE_ENDIAN);
    }

    /** Reads a text, and tolerates an invalid length. */
    static String text(final UnsafeBuffer buffer, final int offset, final int end)
    {
        final int length = Math.max(0, Math.min(buffer.getInt(offset, LITTLE_ENDIAN), end - offset - Integer.BYTES));
        final byte[] bytes = new byte[length];
        buffer.getBytes(offset + Integer.BYTES, bytes);

        return new String(bytes, StandardCharsets.UTF_8);
    }
}
