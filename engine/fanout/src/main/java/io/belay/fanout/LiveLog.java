package io.belay.fanout;

import io.belay.journal.ReadLease;
import org.agrona.BitUtil;
import org.agrona.IoUtil;
import org.agrona.concurrent.AtomicBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.broadcast.BroadcastBufferDescriptor;

import java.lang.invoke.VarHandle;
import java.nio.MappedByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * The shared memory file through which a node publishes its log to the readers on its machine. The file is in the media driver's
 * directory.
 * <pre>
 *   0         4         8            12       16         64         128     192       256         8192
 *  +---------+---------+------------+--------+----------+----------+-------+---------+-----------+-----+- - -+------+
 *  | version | markets | length of  | node   | instance | last     | heart | reader  | names of  | row |     | ring |
 *  |         |         | a row      | id     |          | sequence | beat  | signals | node and  |     |     |      |
 *  |         |         |            |        |          |          |       |         | journal   |     |     |      |
 *  +---------+---------+------------+--------+----------+----------+-------+---------+-----------+-----+- - -+------+
 *
 *  row:  int64 market id | int64 committed position | int64 committed txid | int32 length and UTF-8 of the name
 * </pre>
 * If the int32 at offset 24 is 1, a reader can set the last byte of a row to be woken for that market alone. A reader signals its
 * presence by adding 2^32 to the int64 at offset 192; a version that cannot read stored batches adds 1.
 * <p>
 * If the int32 at offset 32 is 1, the node repairs damaged files, and a reader reports an unreadable sequence in the int64 at
 * offset 200.
 * <p>
 * Between the last row and the ring there is one {@link ReadLease} per market, in the order of the rows. The int32 at offset 28
 * is the offset of the first one, or 0 if the node's version has no leases. Readers of those versions locate the ring from the
 * end of the file, and so are not affected.
 * <p>
 * One byte per market follows the leases. Its bit 0 is set while the node receives the market's new frames, and bit 1 while the
 * node is a follower. The int32 at offset 36 is the offset of the first byte, or 0 if the writer does not maintain them.
 * <p>
 * No entry after the sequence in the int64 at offset 48 supersedes committed frames; see {@link DiscardedEntries}.
 * <p>
 * If the int64 at offset 56 is not 0, markets come and go, and it increases after each change. The int32 at offset 40 then counts
 * the rows that have ever been used, and the int64 at offset 96 of a row is its generation, which is odd while it has a market.
 * Versions up to 0.3.0 check no generation, so the count at offset 4 includes only rows that are never reused; see
 * {@link LiveRows}.
 * <p>
 * The ring contains the entries that the node has most recently appended to its journal. Each record's type encodes the entry's
 * sequence modulo {@link #TYPES}. The node never waits for readers: a reader that is lapped continues in the journal files.
 */
final class LiveLog
{
    static final int VERSION = 1;
    static final int HEADER_LENGTH = 8192;
    static final int ROW_LENGTH = 128;
    static final int INSTANCE_OFFSET = 16;
    /** The ring's capacity, excluding its trailer. An entry longer than an eighth of this is read from the files instead. */
    static final int RING_BYTES = 8 << 20;
    /** The number of distinct record types. Types must be positive, so they wrap around after this many sequences. */
    static final long TYPES = Integer.MAX_VALUE;

    /** Appended to the journal's path to reject old readers; see {@link LiveLogWriter#rejectOldReaders}. */
    static final String REJECTION_SUFFIX = "-has-stored-batches--upgrade-this-reader-or-use-belay-serve";

    private static final String FILE_PREFIX = "belay-node-";
    private static final String FILE_SUFFIX = ".live";
    private static final int MARKETS_OFFSET = 4;
    private static final int ROW_LENGTH_OFFSET = 8;
    private static final int NODE_OFFSET = 12;
    private static final int WAKES_BY_MARKET_OFFSET = 24;
    private static final int LEASES_OFFSET = 28;
    private static final int REPAIRS_OFFSET = 32;
    private static final int RECEIVING_OFFSET = 36;
    private static final int ROWS_OFFSET = 40;
    private static final int DISCARD_OFFSET = 48;
    private static final int CHANGES_OFFSET = 56;
    private static final int RECEIVING_BIT = 1;
    private static final int FOLLOWER_BIT = 2;
    /** These three have separate cache lines, because the appends, the heartbeat and the readers write them independently. */
    private static final int APPENDED_OFFSET = 64;
    private static final int HEARTBEAT_OFFSET = 128;
    private static final int READERS_OFFSET = 192;
    private static final int UNREADABLE_OFFSET = 200;
    private static final int NAME_OFFSET = 256;
    private static final int COMMITTED_POSITION_OFFSET = 8;
    private static final int COMMITTED_TXID_OFFSET = 16;
    private static final int ROW_NAME_OFFSET = 24;
    private static final int GENERATION_OFFSET = 96;

    /** Wrapped in place of unmapped memory, so that a late access throws instead of crashing the JVM. */
    static final byte[] EMPTY = {};

    final AtomicBuffer buffer;

    /** A market, and the row that it has for as long as the row has this generation. */
    record Market(long id, String name, int index, int row, long generation)
    {
    }

    LiveLog(final AtomicBuffer buffer)
    {
        this.buffer = buffer;
    }

    /** Returns the id under which a reader publishes its own journal. It is negative, whereas node ids start at 1. */
    static int dropCopyId(final long journalId)
    {
        return (int)journalId | Integer.MIN_VALUE;
    }

    boolean isDropCopy()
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

    static int length(final int rowsMax)
    {
        return statesOffset(rowsMax) + BitUtil.align(rowsMax, BitUtil.CACHE_LINE_LENGTH) + RING_BYTES +
            BroadcastBufferDescriptor.TRAILER_LENGTH;
    }

    static int statesOffset(final int rowsMax)
    {
        return HEADER_LENGTH + rowsMax * (ROW_LENGTH + ReadLease.LENGTH);
    }

    /** Writes the immutable header fields. Readers see them only after {@link #publish} has written the version. */
    void describe(final int nodeId, final String nodeName, final long instance, final Path journal, final int rowsMax)
    {
        buffer.putLong(CHANGES_OFFSET, 1);
        buffer.putInt(ROW_LENGTH_OFFSET, ROW_LENGTH, LITTLE_ENDIAN);
        buffer.putInt(NODE_OFFSET, nodeId, LITTLE_ENDIAN);
        buffer.putLong(INSTANCE_OFFSET, instance, LITTLE_ENDIAN);
        buffer.putInt(LEASES_OFFSET, row(rowsMax), LITTLE_ENDIAN);
        final int next = putText(NAME_OFFSET, nodeName);
        putText(next, journal + REJECTION_SUFFIX);
        publishRejection(false);
    }

    /** Changes only the length of the path, so a concurrent reader sees it either with or without the suffix. */
    void publishRejection(final boolean isRejected)
    {
        final String path = journal() + (isRejected ? REJECTION_SUFFIX : "");
        buffer.putInt(journalOffset(), path.getBytes(StandardCharsets.UTF_8).length, LITTLE_ENDIAN);
    }

    /** Unmaps the file. Any later access throws an exception. */
    void unmap()
    {
        if (buffer.byteBuffer() instanceof MappedByteBuffer mapping)
        {
            buffer.wrap(EMPTY);
            IoUtil.unmap(mapping);
        }
    }

    void publish()
    {
        buffer.putInt(MARKETS_OFFSET, rowCount(), LITTLE_ENDIAN);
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

    /** Publishes a sequence after which no entry supersedes committed frames. */
    void discardBound(final long sequence)
    {
        buffer.putLongRelease(DISCARD_OFFSET, sequence);
    }

    long discardBound()
    {
        return buffer.getLongVolatile(DISCARD_OFFSET);
    }

    /** Publishes the last sequence in the journal. Called on the journal's thread. */
    void appended(final long sequence)
    {
        buffer.putLongRelease(APPENDED_OFFSET, sequence);
    }

    /** Returns the last sequence in the journal. */
    long appended()
    {
        return buffer.getLongVolatile(APPENDED_OFFSET);
    }

    /** Increments the node's heartbeat counter. */
    void heartbeat()
    {
        buffer.putLongRelease(HEARTBEAT_OFFSET, buffer.getLong(HEARTBEAT_OFFSET) + 1);
    }

    long heartbeatCount()
    {
        return buffer.getLongVolatile(HEARTBEAT_OFFSET);
    }

    /** Signals that a reader is alive; the node writes to the ring only while one is. A read-only reader cannot signal. */
    void signalPresence()
    {
        if (isWritable())
        {
            buffer.getAndAddLong(READERS_OFFSET, 1L << Integer.SIZE);
        }
    }

    void enableWakeUpsByMarket()
    {
        buffer.putInt(WAKES_BY_MARKET_OFFSET, 1, LITTLE_ENDIAN);
    }

    /** Requests wake-ups for one market. Returns false if the node's version lacks support, or the mapping is read-only. */
    boolean requestWakeUps(final int row)
    {
        final boolean isSupported = 1 == buffer.getInt(WAKES_BY_MARKET_OFFSET, LITTLE_ENDIAN) && isWritable();
        if (isSupported)
        {
            buffer.putByteVolatile(lastByteOf(row), (byte)1);
        }

        return isSupported;
    }

    boolean wantsWakeUps(final int row)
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

    void enableStaleness(final int rowsMax)
    {
        buffer.putInt(RECEIVING_OFFSET, statesOffset(rowsMax), LITTLE_ENDIAN);
    }

    void state(final int index, final boolean isStale, final boolean isFollower)
    {
        if (isStale != isStale(index) || isFollower != isFollower(index))
        {
            buffer.putByteVolatile(buffer.getInt(RECEIVING_OFFSET, LITTLE_ENDIAN) + index,
                (byte)((isStale ? 0 : RECEIVING_BIT) | (isFollower ? FOLLOWER_BIT : 0)));
        }
    }

    boolean isStale(final int index)
    {
        final int first = buffer.getInt(RECEIVING_OFFSET, LITTLE_ENDIAN);

        return 0 != first && 0 == (buffer.getByteVolatile(first + index) & RECEIVING_BIT);
    }

    boolean isFollower(final int index)
    {
        final int first = buffer.getInt(RECEIVING_OFFSET, LITTLE_ENDIAN);

        return 0 != first && 0 != (buffer.getByteVolatile(first + index) & FOLLOWER_BIT);
    }

    void announceRepairs()
    {
        buffer.putInt(REPAIRS_OFFSET, 1, LITTLE_ENDIAN);
    }

    /** Asks the node to repair a sequence. Returns false if the node does not repair, or the mapping is read-only. */
    boolean reportUnreadable(final long sequence)
    {
        final boolean isSupported = 1 == buffer.getInt(REPAIRS_OFFSET, LITTLE_ENDIAN) && isWritable();
        if (isSupported)
        {
            buffer.putLongVolatile(UNREADABLE_OFFSET, sequence);
        }

        return isSupported;
    }

    long takeUnreadable()
    {
        return 0 == buffer.getLongVolatile(UNREADABLE_OFFSET) ? 0 : buffer.getAndSetLong(UNREADABLE_OFFSET, 0);
    }

    long readerSignals()
    {
        return buffer.getLongVolatile(READERS_OFFSET);
    }

    /** Returns the number of rows that readers up to version 0.3.0 see. */
    int releasedRowCount()
    {
        return buffer.getIntVolatile(MARKETS_OFFSET);
    }

    /** Returns the number of rows that have ever had a market. Later rows may have no memory, and must not even be read. */
    int rowCount()
    {
        return 0 == changeCount() ? releasedRowCount() : buffer.getIntVolatile(ROWS_OFFSET);
    }

    /** Returns a number that increases after a market has been added or removed; 0 if the node's version does neither. */
    long changeCount()
    {
        return buffer.getLongVolatile(CHANGES_OFFSET);
    }

    private long generation(final int row)
    {
        return 0 == changeCount() ? 1 : buffer.getLongVolatile(row + GENERATION_OFFSET);
    }

    /** Returns whether a market still has its row, so that whatever was read from the row before this call is its own. */
    boolean has(final Market market)
    {
        return generation(market.row) == market.generation;
    }

    /** Returns the market in a row, or null if the row is free. */
    Market market(final int index)
    {
        final int row = row(index);
        final long generation = generation(row);
        if (0 == (generation & 1))
        {
            return null;
        }

        final Market market = new Market(marketId(row), marketName(row), index, row, generation);
        VarHandle.acquireFence();

        return has(market) ? market : null;
    }

    List<Market> markets()
    {
        return IntStream.range(0, rowCount()).mapToObj(this::market).filter(Objects::nonNull).toList();
    }

    int row(final int index)
    {
        return HEADER_LENGTH + index * buffer.getInt(ROW_LENGTH_OFFSET, LITTLE_ENDIAN);
    }

    void addMarket(final int index, final long marketId, final String name)
    {
        final int row = row(index);
        buffer.putLong(row, marketId, LITTLE_ENDIAN);
        putText(row + ROW_NAME_OFFSET, name);
        committedPosition(row, 0);
        committedTxid(row, 0);
        buffer.putByte(lastByteOf(row), (byte)0);
        if (0 != buffer.getInt(RECEIVING_OFFSET, LITTLE_ENDIAN))
        {
            state(index, true, false);
        }

        buffer.putIntRelease(ROWS_OFFSET, Math.max(rowCount(), index + 1));
        advanceGeneration(row);
    }

    /** Frees a row. It keeps its content, so readers up to version 0.3.0 see an idle market. */
    void removeMarket(final int index)
    {
        readLease(index).revoke();
        advanceGeneration(row(index));
    }

    private void advanceGeneration(final int row)
    {
        buffer.getAndAddLong(row + GENERATION_OFFSET, 1);
        buffer.getAndAddLong(CHANGES_OFFSET, 1);
    }

    long marketId(final int row)
    {
        return buffer.getLong(row, LITTLE_ENDIAN);
    }

    String marketName(final int row)
    {
        return text(row + ROW_NAME_OFFSET);
    }

    /** Publishes the committed position, or 0 if another node owns the market. Called on the owner's thread. */
    void committedPosition(final int row, final long position)
    {
        buffer.putLongRelease(row + COMMITTED_POSITION_OFFSET, position);
    }

    long committedPosition(final int row)
    {
        return buffer.getLongVolatile(row + COMMITTED_POSITION_OFFSET);
    }

    /** Publishes the committed txid. Called on the journal's thread. */
    void committedTxid(final int row, final long txid)
    {
        buffer.putLongRelease(row + COMMITTED_TXID_OFFSET, txid);
    }

    long committedTxid(final int row)
    {
        return buffer.getLongVolatile(row + COMMITTED_TXID_OFFSET);
    }

    /** Returns the read lease of the market with the given index, or null if the node's version has no leases. */
    ReadLease readLease(final int index)
    {
        final int first = buffer.getInt(LEASES_OFFSET, LITTLE_ENDIAN);

        return 0 == first ? null : new ReadLease(buffer, first + index * ReadLease.LENGTH);
    }

    /** Returns the record type that encodes a sequence. */
    static int type(final long sequence)
    {
        return (int)(sequence % TYPES) + 1;
    }

    /** Returns how many entries a record is ahead of a sequence; negative if it is behind. */
    static long ahead(final int type, final long sequence)
    {
        final long distance = (type - 1 - sequence % TYPES + TYPES) % TYPES;

        return distance > TYPES / 2 ? distance - TYPES : distance;
    }
}
