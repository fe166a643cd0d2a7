package io.belay.fanout;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.nio.MappedByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

import org.agrona.BitUtil;
import org.agrona.IoUtil;
import org.agrona.concurrent.AtomicBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.broadcast.BroadcastBufferDescriptor;

/**
 * What a node shows to the readers of its machine: a file in shared memory, in the media driver's directory.
 * <pre>
 *   0         4         8            12       16         64         128     192       256         8192
 *  +---------+---------+------------+--------+----------+----------+-------+---------+-----------+-----+- - -+------+
 *  | version | markets | length of  | node   | instance | last     | pulse | readers | names of  | row |     | ring |
 *  |         |         | a row      | id     |          | sequence |       | ask     | node and  |     |     |      |
 *  |         |         |            |        |          |          |       |         | journal   |     |     |      |
 *  +---------+---------+------------+--------+----------+----------+-------+---------+-----------+-----+- - -+------+
 *
 *  row:  int64 market id | int64 committed position | int64 committed txid | int32 length and UTF-8 of the name
 * </pre>
 * Where the int32 at 24 is 1, a reader sets the last byte of a row to be woken for that market alone.
 * A reader adds 2^32 to the int64 at 192; one of a version that cannot read stored batches adds 1.
 * The ring holds the entries that the node has appended to its journal last, each with the end of its sequence as its type.
 * Nobody waits for its readers: who is overtaken goes on in the journal's files.
 */
final class LiveLog
{
    static final int VERSION = 1;
    /** Of entries, without their counters. An eighth of it is the longest entry; longer ones are read from the files. */
    static final int RING_BYTES = 8 << 20;
    /** Types are positive, and begin anew behind this many sequences. */
    static final long TYPES = Integer.MAX_VALUE;

    /** Appended to the journal's path to reject old readers; see {@link LiveLogWriter#rejectOldReaders}. */
    static final String REJECTION_SUFFIX = "-has-stored-batches--upgrade-this-reader-or-use-belay-serve";

    private static final String FILE_PREFIX = "belay-node-";
    private static final String FILE_SUFFIX = ".live";
    private static final int MARKETS_OFFSET = 4;
    private static final int ROW_LENGTH_OFFSET = 8;
    private static final int NODE_OFFSET = 12;
    private static final int INSTANCE_OFFSET = 16;
    private static final int WAKES_BY_MARKET_OFFSET = 24;
    /** Each on a line of its own: the journal's thread, the node's pulse and its readers write them. */
    private static final int APPENDED_OFFSET = 64;
    private static final int PULSE_OFFSET = 128;
    private static final int READERS_OFFSET = 192;
    private static final int NAME_OFFSET = 256;
    private static final int HEADER_LENGTH = 8192;
    private static final int COMMITTED_POSITION_OFFSET = 8;
    private static final int COMMITTED_TXID_OFFSET = 16;
    private static final int ROW_NAME_OFFSET = 24;

    /** In place of what is let go. */
    static final byte[] NOTHING = {};

    final AtomicBuffer buffer;

    LiveLog(final AtomicBuffer buffer)
    {
        this.buffer = buffer;
    }

    /** Of a reader's own journal: no node has one below 1. */
    static int copyId(final long journalId)
    {
        return (int)journalId | Integer.MIN_VALUE;
    }

    boolean isCopy()
    {
        return nodeId() < 0;
    }

    static String fileName(final int nodeId)
    {
        return FILE_PREFIX + nodeId + FILE_SUFFIX;
    }

    static boolean isLiveLog(final Path file)
    {
        final String name = file.getFileName().toString();

        return name.startsWith(FILE_PREFIX) && name.endsWith(FILE_SUFFIX);
    }

    private static int rowLength(final List<String> marketNames)
    {
        final int longest = marketNames.stream().mapToInt((name) -> name.getBytes(StandardCharsets.UTF_8).length)
            .max().orElse(0);

        return BitUtil.align(ROW_NAME_OFFSET + Integer.BYTES + longest + 1, BitUtil.CACHE_LINE_LENGTH);
    }

    static int length(final List<String> marketNames)
    {
        return HEADER_LENGTH + marketNames.size() * rowLength(marketNames) + RING_BYTES +
            BroadcastBufferDescriptor.TRAILER_LENGTH;
    }

    /** Names all that does not change; whoever maps the file sees it once the version is there. */
    void describe(
        final int nodeId, final String nodeName, final long instance, final Path journal, final List<String> marketNames)
    {
        buffer.putInt(MARKETS_OFFSET, marketNames.size(), LITTLE_ENDIAN);
        buffer.putInt(ROW_LENGTH_OFFSET, rowLength(marketNames), LITTLE_ENDIAN);
        buffer.putInt(NODE_OFFSET, nodeId, LITTLE_ENDIAN);
        buffer.putLong(INSTANCE_OFFSET, instance, LITTLE_ENDIAN);
        final int next = putText(NAME_OFFSET, nodeName);
        putText(next, journal + REJECTION_SUFFIX);
        showRejection(false);
    }

    /** Changes only the length of the path, so a concurrent reader sees it either with or without the suffix. */
    void showRejection(final boolean isShown)
    {
        final String path = journal() + (isShown ? REJECTION_SUFFIX : "");
        buffer.putInt(journalOffset(), path.getBytes(StandardCharsets.UTF_8).length, LITTLE_ENDIAN);
    }

    /** Lets the file go; whoever asks anything later gets an exception. */
    void unmap()
    {
        if (buffer.byteBuffer() instanceof MappedByteBuffer mapping)
        {
            buffer.wrap(NOTHING);
            IoUtil.unmap(mapping);
        }
    }

    void publish()
    {
        buffer.putIntRelease(0, VERSION);
    }

    boolean isPublished()
    {
        return VERSION == buffer.getIntVolatile(0);
    }

    private int putText(final int offset, final String text)
    {
        final byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        buffer.putInt(offset, bytes.length, LITTLE_ENDIAN);
        buffer.putBytes(offset + Integer.BYTES, bytes);

        return offset + Integer.BYTES + bytes.length;
    }

    private String text(final int offset)
    {
        final byte[] bytes = new byte[buffer.getInt(offset, LITTLE_ENDIAN)];
        buffer.getBytes(offset + Integer.BYTES, bytes);

        return new String(bytes, StandardCharsets.UTF_8);
    }

    AtomicBuffer ring()
    {
        final int length = RING_BYTES + BroadcastBufferDescriptor.TRAILER_LENGTH;

        return new UnsafeBuffer(buffer, buffer.capacity() - length, length);
    }

    int nodeId()
    {
        return buffer.getInt(NODE_OFFSET, LITTLE_ENDIAN);
    }

    String nodeName()
    {
        return text(NAME_OFFSET);
    }

    Path journal()
    {
        final String path = text(journalOffset());

        return Path.of(path.endsWith(REJECTION_SUFFIX) ? path.substring(0, path.length() - REJECTION_SUFFIX.length()) : path);
    }

    private int journalOffset()
    {
        return NAME_OFFSET + Integer.BYTES + buffer.getInt(NAME_OFFSET, LITTLE_ENDIAN);
    }

    long instance()
    {
        return buffer.getLong(INSTANCE_OFFSET, LITTLE_ENDIAN);
    }

    /** By the journal's thread. */
    void appended(final long sequence)
    {
        buffer.putLongRelease(APPENDED_OFFSET, sequence);
    }

    /** The last sequence in the journal. */
    long appended()
    {
        return buffer.getLongVolatile(APPENDED_OFFSET);
    }

    /** The node lives. */
    void beat()
    {
        buffer.putLongRelease(PULSE_OFFSET, buffer.getLong(PULSE_OFFSET) + 1);
    }

    long pulse()
    {
        return buffer.getLongVolatile(PULSE_OFFSET);
    }

    /** A reader lives: nothing is written into the ring where none does. One that may only look goes without the ring. */
    void ask()
    {
        if (isWritable())
        {
            buffer.getAndAddLong(READERS_OFFSET, 1L << Integer.SIZE);
        }
    }

    void wakesByMarket()
    {
        buffer.putInt(WAKES_BY_MARKET_OFFSET, 1, LITTLE_ENDIAN);
    }

    /** Answers whether the node will do so: one of an earlier version does not, and not for a reader that may only look. */
    boolean askToBeWoken(final int row)
    {
        final boolean isHeard = 1 == buffer.getInt(WAKES_BY_MARKET_OFFSET, LITTLE_ENDIAN) && isWritable();
        if (isHeard)
        {
            buffer.putByteVolatile(lastByteOf(row), (byte)1);
        }

        return isHeard;
    }

    boolean isToWake(final int row)
    {
        return 0 != buffer.getByteVolatile(lastByteOf(row));
    }

    private int lastByteOf(final int row)
    {
        return row + buffer.getInt(ROW_LENGTH_OFFSET, LITTLE_ENDIAN) - 1;
    }

    private boolean isWritable()
    {
        return null == buffer.byteBuffer() || !buffer.byteBuffer().isReadOnly();
    }

    long asked()
    {
        return buffer.getLongVolatile(READERS_OFFSET);
    }

    int marketCount()
    {
        return buffer.getInt(MARKETS_OFFSET, LITTLE_ENDIAN);
    }

    int row(final int index)
    {
        return HEADER_LENGTH + index * buffer.getInt(ROW_LENGTH_OFFSET, LITTLE_ENDIAN);
    }

    void market(final int row, final long marketId, final String name)
    {
        buffer.putLong(row, marketId, LITTLE_ENDIAN);
        putText(row + ROW_NAME_OFFSET, name);
    }

    long marketId(final int row)
    {
        return buffer.getLong(row, LITTLE_ENDIAN);
    }

    String marketName(final int row)
    {
        return text(row + ROW_NAME_OFFSET);
    }

    /** By the owner's thread; 0 where another node owns the market. */
    void committedPosition(final int row, final long position)
    {
        buffer.putLongRelease(row + COMMITTED_POSITION_OFFSET, position);
    }

    long committedPosition(final int row)
    {
        return buffer.getLongVolatile(row + COMMITTED_POSITION_OFFSET);
    }

    /** By the journal's thread. */
    void committedTxid(final int row, final long txid)
    {
        buffer.putLongRelease(row + COMMITTED_TXID_OFFSET, txid);
    }

    long committedTxid(final int row)
    {
        return buffer.getLongVolatile(row + COMMITTED_TXID_OFFSET);
    }

    /** The end of a sequence, as the type of its record. */
    static int type(final long sequence)
    {
        return (int)(sequence % TYPES) + 1;
    }

    /** How far a record is ahead of a sequence; negative when it lies behind. */
    static long ahead(final int type, final long sequence)
    {
        final long distance = (type - 1 - sequence % TYPES + TYPES) % TYPES;

        return distance > TYPES / 2 ? distance - TYPES : distance;
    }
}
