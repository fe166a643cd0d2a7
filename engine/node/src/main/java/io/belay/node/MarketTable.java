package io.belay.node;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.io.File;
import java.nio.MappedByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.belay.journal.ReadPermission;
import io.belay.node.status.StatusFileMapper;
import io.belay.replication.log.OwnerState;
import io.belay.support.api.Internal;
import io.belay.transport.SharedFile;
import io.belay.wire.Epoch;
import org.agrona.BitUtil;
import org.agrona.IoUtil;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Publishes the status of a node's markets to other processes, in a memory-mapped file in the media driver's directory.
 * <pre>
 *   0         4      8          12          16         24          28          64
 *  +---------+------+----------+-----------+----------+-----------+-----------+-----+- - -+-------+--------+- - -
 *  | version | rows | row      | number of | instance | offset of | offset of | row |     | names | shadow |
 *  |         |      | length   | fields    |          | names     | shadows   |     |     |       |        |
 *  +---------+------+----------+-----------+----------+-----------+-----------+-----+- - -+-------+--------+- - -
 *
 *  32:     int32 number of follower slots | int32 offset of the sites, which are encoded as the names are; 0 for none
 *  row:    int64 value of each field | int64 market id | int32 length and UTF-8 of the market's name
 *  names:  int32 count | for each node or coordinator: int32 id | int32 length and UTF-8 of its name
 *  shadow: int64 value of each field | int64 sequence
 *  slot:   int64 node id, or 0 if unused | int64 state | int64 txid | int64 lag | int64 lag in ns | int64 silence in ns
 * </pre>
 * The follower slots are the last fields of a row, so that releases up to 0.3.0 skip them.
 * <p>
 * Each row is updated atomically, by a variant of a seqlock. The writer prepares the values in the row's shadow, makes the
 * sequence odd, copies the values to the row, and makes the sequence even. A reader reads the shadow if the sequence is odd and
 * the row if it is even, and retries if the sequence has changed. One of the two is always complete, so a reader never waits for
 * a writer that has paused or died. Releases up to 4599dc31 have no shadows and write 0 as their offset, as does a node's status
 * report.
 * <p>
 * All values are little-endian. Aeron counters are unsuitable, because a driver has only 8,192 of them and allocates each with a
 * round trip: a thousand markets would exhaust them and take twenty seconds to start. The file is not in the node directory,
 * because a write there could block while the journal fsyncs the same disk.
 */
@Internal
public final class MarketTable
{
    private static final int VERSION = 1;
    private static final int ROWS_OFFSET = 4;
    private static final int ROW_LENGTH_OFFSET = 8;
    private static final int FIELDS_OFFSET = 12;
    private static final int INSTANCE_OFFSET = 16;
    private static final int NAMES_OFFSET = 24;
    private static final int SHADOWS_OFFSET = 28;
    private static final int SLOTS_OFFSET = 32;
    private static final int SITES_OFFSET = 36;
    private static final int HEADER_LENGTH = 64;
    private static final int SLOT_FIELDS = 6;

    /** The values of {@link MarketField#FOLLOWERS} for a market that has followers. */
    public static final int HAS_FOLLOWERS = 1;
    public static final int IS_FOLLOWER = 2;
    public static final int IS_FOLLOWER_AND_STANDBY_RESPONDS = 3;
    /** The state code of a standby whose replication session is open, but which is not yet following the owner. */
    public static final int STANDBY_OPENED = 1;
    /** The code of a derived field. Its offset lies beyond the end of the table, so an attempt to set the field fails. */
    public static final int DERIVED = Integer.MAX_VALUE / Long.BYTES;
    private static final int FIELDS = (int)Stream.of(MarketField.values()).filter((field) -> DERIVED != field.code).count();

    private final UnsafeBuffer buffer;
    private final int rowLength;
    /** The length of the values in a row or a shadow, including the follower slots. */
    private final int valuesLength;
    private int rows;

    /**
     * The contents of the table, as read by another process.
     *
     * @param markets   the markets, sorted by name.
     * @param names     the names of nodes and coordinators by id; see {@link #create}.
     * @param sequences the sequence of each row by market name, which increases with each update; empty if the table has no
     *                  shadows.
     */
    public record Contents(List<NodeStatus.Market> markets, Map<Integer, String> names, Map<String, Long> sequences)
    {
        public static final Contents EMPTY = new Contents(List.of(), Map.of(), Map.of());
    }

    /** The row of one market. Only one thread at a time may write to it. */
    public final class Row
    {
        private final int index;
        private final int shadow;
        private int followerCount;

        private Row(final int index)
        {
            this.index = index;
            shadow = shadowOffset(buffer, index);
        }

        /** Sets a value, which readers see after the next {@link #publish}. */
        public void set(final MarketField field, final long value)
        {
            buffer.putLongRelease(shadow + field.code * Long.BYTES, value);
        }

        /** Removes the followers, like {@link #set}. */
        public void clearFollowers()
        {
            while (followerCount > 0)
            {
                buffer.putLongRelease(slotOffset(--followerCount), 0);
            }
        }

        /** Adds a follower, like {@link #set}. The values are those of {@link MarketFollower}. */
        public void addFollower(
            final int nodeId,
            final MarketFollower.State state,
            final long txid,
            final long lag,
            final long lagNs,
            final long silentNs)
        {
            final int offset = slotOffset(followerCount++);
            assert offset < shadow + valuesLength : "no slot for follower " + followerCount;
            buffer.putLongRelease(offset, nodeId);
            buffer.putLongRelease(offset + Long.BYTES, state.code);
            buffer.putLongRelease(offset + 2 * Long.BYTES, txid);
            buffer.putLongRelease(offset + 3 * Long.BYTES, lag);
            buffer.putLongRelease(offset + 4 * Long.BYTES, lagNs);
            buffer.putLongRelease(offset + 5 * Long.BYTES, silentNs);
        }

        private int slotOffset(final int slot)
        {
            return shadow + (FIELDS + slot * SLOT_FIELDS) * Long.BYTES;
        }

        /** Publishes the values atomically. The first call makes the row visible, and must precede the next {@link #add}. */
        public void publish()
        {
            final int offset = HEADER_LENGTH + index * rowLength;
            final long sequence = buffer.getLong(shadow + valuesLength);
            buffer.putLongRelease(shadow + valuesLength, sequence + 1);
            for (int i = 0; i < valuesLength; i += Long.BYTES)
            {
                buffer.putLongRelease(offset + i, buffer.getLong(shadow + i));
            }

            buffer.putLongRelease(shadow + valuesLength, sequence + 2);
            if (0 == sequence)
            {
                buffer.putIntRelease(ROWS_OFFSET, index + 1);
            }
        }
    }

    /** The garbage collector unmaps the file. Unmapping it explicitly would be unsafe while an agent can still set a value. */
    private MarketTable(final UnsafeBuffer buffer, final int rowLength)
    {
        this.buffer = buffer;
        this.rowLength = rowLength;
        valuesLength = buffer.getInt(FIELDS_OFFSET, LITTLE_ENDIAN) * Long.BYTES;
    }

    private static File file(final String aeronDirectory, final int nodeId)
    {
        return new File(aeronDirectory, "belay-node-" + nodeId + ".markets");
    }

    /**
     * Creates an empty table, replacing the table of an earlier run.
     *
     * @param names  the names of the markets that may be added.
     * @param peerNames the names of the nodes by id, and of the coordinators by -1, -2 and so on.
     */
    public static MarketTable create(
        final String aeronDirectory,
        final int nodeId,
        final long instance,
        final List<String> names,
        final Map<Integer, String> peerNames)
    {
        return create(aeronDirectory, nodeId, instance, names, peerNames, Map.of(), 0);
    }

    /**
     * Creates an empty table with room for followers.
     *
     * @param sites the sites of the nodes that have one, by id.
     * @param slots the highest number of followers in a row.
     */
    public static MarketTable create(
        final String aeronDirectory,
        final int nodeId,
        final long instance,
        final List<String> names,
        final Map<Integer, String> peerNames,
        final Map<Integer, String> sites,
        final int slots)
    {
        final int fields = FIELDS + slots * SLOT_FIELDS;
        final File file = file(aeronDirectory, nodeId);
        final int longest = names.stream().mapToInt((name) -> name.getBytes(StandardCharsets.UTF_8).length)
            .max().orElse(0);
        final int rowLength = BitUtil.align((fields + 1) * Long.BYTES + Integer.BYTES + longest, BitUtil.CACHE_LINE_LENGTH);
        final int namesOffset = HEADER_LENGTH + names.size() * rowLength;
        final int sitesOffset = namesOffset + lengthOf(peerNames);
        final int shadowsOffset = BitUtil.align(sitesOffset + lengthOf(sites), Long.BYTES);
        final UnsafeBuffer buffer =
            new UnsafeBuffer(StatusFileMapper.create(file, shadowsOffset + (long)names.size() * (fields + 1) * Long.BYTES));
        buffer.putInt(SHADOWS_OFFSET, shadowsOffset, LITTLE_ENDIAN);
        buffer.putInt(NAMES_OFFSET, namesOffset, LITTLE_ENDIAN);
        putNames(buffer, namesOffset, peerNames);
        buffer.putInt(SITES_OFFSET, sitesOffset, LITTLE_ENDIAN);
        putNames(buffer, sitesOffset, sites);
        buffer.putInt(SLOTS_OFFSET, slots, LITTLE_ENDIAN);
        buffer.putInt(ROW_LENGTH_OFFSET, rowLength, LITTLE_ENDIAN);
        buffer.putInt(FIELDS_OFFSET, fields, LITTLE_ENDIAN);
        buffer.putLong(INSTANCE_OFFSET, instance, LITTLE_ENDIAN);
        buffer.putIntRelease(0, VERSION);

        return new MarketTable(buffer, rowLength);
    }

    private static int lengthOf(final Map<Integer, String> names)
    {
        return Integer.BYTES +
            names.values().stream().mapToInt((name) -> 2 * Integer.BYTES + name.getBytes(StandardCharsets.UTF_8).length).sum();
    }

    private static void putNames(final UnsafeBuffer buffer, final int offset, final Map<Integer, String> names)
    {
        buffer.putInt(offset, names.size(), LITTLE_ENDIAN);
        int next = offset + Integer.BYTES;
        for (final Map.Entry<Integer, String> named : names.entrySet())
        {
            buffer.putInt(next, named.getKey(), LITTLE_ENDIAN);
            next += Integer.BYTES + buffer.putStringUtf8(next + Integer.BYTES, named.getValue(), LITTLE_ENDIAN);
        }
    }

    /** Reads the names or the sites that a header field locates. The result is empty for a node of an earlier version. */
    private static Map<Integer, String> names(final UnsafeBuffer buffer, final int headerOffset)
    {
        final Map<Integer, String> names = new HashMap<>();
        final int offset = buffer.getInt(headerOffset, LITTLE_ENDIAN);
        final int count = 0 == offset ? 0 : buffer.getInt(offset, LITTLE_ENDIAN);
        int next = offset + Integer.BYTES;
        for (int i = 0; i < count; i++)
        {
            names.put(buffer.getInt(next, LITTLE_ENDIAN), buffer.getStringUtf8(next + Integer.BYTES, LITTLE_ENDIAN));
            next += 2 * Integer.BYTES + buffer.getInt(next + Integer.BYTES, LITTLE_ENDIAN);
        }

        return Map.copyOf(names);
    }

    /** Adds the row of a market. Call this before the agents start. */
    public Row add(final long marketId, final String marketName)
    {
        final int offset = HEADER_LENGTH + rows * rowLength;
        buffer.putLong(offset + valuesLength, marketId, LITTLE_ENDIAN);
        buffer.putStringUtf8(offset + valuesLength + Long.BYTES, marketName, LITTLE_ENDIAN);

        return new Row(rows++);
    }

    /**
     * Reads the table of one run of a node. The result is empty if the file is missing, or is from another run or format version.
     */
    public static Contents read(final String aeronDirectory, final int nodeId, final long instance)
    {
        final MappedByteBuffer mapping = SharedFile.map(file(aeronDirectory, nodeId).toPath(), HEADER_LENGTH);
        if (null == mapping)
        {
            ReadPermission.require(file(aeronDirectory, nodeId).toPath()); // An unreadable table is not an empty one.

            return Contents.EMPTY;
        }

        try
        {
            final UnsafeBuffer buffer = new UnsafeBuffer(mapping);
            final boolean isCurrent =
                VERSION == buffer.getIntVolatile(0) && instance == buffer.getLong(INSTANCE_OFFSET, LITTLE_ENDIAN);

            return isCurrent ? contents(buffer) : Contents.EMPTY;
        }
        finally
        {
            IoUtil.unmap(mapping);
        }
    }

    /** Copies a consistent version of each row, without the shadows, and returns the length in bytes. Does not allocate. */
    public int copyTo(final MutableDirectBuffer target, final int offset)
    {
        final int length = buffer.getInt(SHADOWS_OFFSET, LITTLE_ENDIAN);
        target.putBytes(offset, buffer, 0, length);
        target.putInt(offset + SHADOWS_OFFSET, 0);
        for (int i = 0; i < rows; i++)
        {
            copyValues(buffer, i, target, offset + HEADER_LENGTH + i * rowLength);
        }

        return length;
    }

    private static int shadowOffset(final UnsafeBuffer table, final int index)
    {
        return table.getInt(SHADOWS_OFFSET, LITTLE_ENDIAN) +
            index * (table.getInt(FIELDS_OFFSET, LITTLE_ENDIAN) + 1) * Long.BYTES;
    }

    private static boolean hasShadows(final UnsafeBuffer table)
    {
        return 0 != table.getInt(SHADOWS_OFFSET);
    }

    /** Copies the values of a row. If the table has no shadows, the best available check is that two reads agree. */
    private static void copyValues(final UnsafeBuffer table, final int index, final MutableDirectBuffer target, final int to)
    {
        final int row = HEADER_LENGTH + index * table.getInt(ROW_LENGTH_OFFSET, LITTLE_ENDIAN);
        final int fields = table.getInt(FIELDS_OFFSET, LITTLE_ENDIAN);
        if (!hasShadows(table))
        {
            while (copyFields(table, row, fields, target, to))
            {
                Thread.onSpinWait();
            }

            return;
        }

        final int shadow = shadowOffset(table, index);
        long sequence;
        do
        {
            sequence = table.getLongVolatile(shadow + fields * Long.BYTES);
            copyFields(table, 0 == (sequence & 1) ? row : shadow, fields, target, to);
        }
        while (sequence != table.getLongVolatile(shadow + fields * Long.BYTES));
    }

    /** Returns whether the target has changed. */
    private static boolean copyFields(
        final UnsafeBuffer table, final int from, final int fields, final MutableDirectBuffer target, final int to)
    {
        boolean isChanged = false;
        for (int i = 0; i < fields; i++)
        {
            final long value = table.getLongVolatile(from + i * Long.BYTES);
            isChanged |= value != target.getLong(to + i * Long.BYTES);
            target.putLong(to + i * Long.BYTES, value);
        }

        return isChanged;
    }

    /**
     * Decodes the output of {@link #copyTo}.
     *
     * @throws IllegalArgumentException if the header is invalid.
     * @throws IndexOutOfBoundsException if the table is truncated or malformed.
     */
    public static Contents decode(final byte[] bytes)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(bytes);
        if (VERSION != buffer.getInt(0, LITTLE_ENDIAN) || buffer.getInt(ROW_LENGTH_OFFSET, LITTLE_ENDIAN) < HEADER_LENGTH)
        {
            throw new IllegalArgumentException("the data is not a valid market table");
        }

        return contents(buffer);
    }

    private static Contents contents(final UnsafeBuffer buffer)
    {
        final List<NodeStatus.Market> markets = new ArrayList<>();
        final int rows = buffer.getIntVolatile(ROWS_OFFSET);
        final int rowLength = buffer.getInt(ROW_LENGTH_OFFSET, LITTLE_ENDIAN);
        final int fields = buffer.getInt(FIELDS_OFFSET, LITTLE_ENDIAN);
        final Map<Integer, String> names = names(buffer, NAMES_OFFSET);
        final Map<Integer, String> sites = names(buffer, SITES_OFFSET);
        final int namedFields = fields - SLOT_FIELDS * buffer.getInt(SLOTS_OFFSET, LITTLE_ENDIAN);
        final Map<String, Long> sequences = new HashMap<>();
        final UnsafeBuffer copy = new UnsafeBuffer(new byte[Math.min(fields, buffer.capacity() / Long.BYTES) * Long.BYTES]);
        for (int i = 0; i < rows; i++)
        {
            final int offset = HEADER_LENGTH + i * rowLength;
            final long sequence = hasShadows(buffer) ? buffer.getLongVolatile(shadowOffset(buffer, i) + fields * Long.BYTES) : 0;
            copyValues(buffer, i, copy, 0);
            final Map<MarketField, Long> values = new EnumMap<>(MarketField.class);
            for (final MarketField field : MarketField.values())
            {
                if (field.code < Math.min(namedFields, FIELDS))
                {
                    values.put(field, copy.getLong(field.code * Long.BYTES));
                }
            }

            final int idOffset = offset + fields * Long.BYTES;
            final String name = buffer.getStringUtf8(idOffset + Long.BYTES, LITTLE_ENDIAN);
            final NodeStatus.Market market = new NodeStatus.Market(
                name, buffer.getLong(idOffset, LITTLE_ENDIAN), values, names, followers(copy, namedFields, names, sites));
            if (!hasShadows(buffer) && isPremature(market))
            {
                values.put(MarketField.STATE, (long)(market.isOwner() ? OwnerState.ESTABLISHING.code() : STANDBY_OPENED));
            }

            markets.add(market);
            if (0 != sequence)
            {
                sequences.put(name, sequence);
            }
        }

        markets.sort(Comparator.comparing(NodeStatus.Market::name));

        return new Contents(markets, names, sequences);
    }

    private static List<MarketFollower> followers(
        final UnsafeBuffer row, final int namedFields, final Map<Integer, String> names, final Map<Integer, String> sites)
    {
        final List<MarketFollower> followers = new ArrayList<>();
        for (int at = namedFields * Long.BYTES; at < row.capacity() && 0 != row.getLong(at); at += SLOT_FIELDS * Long.BYTES)
        {
            final int nodeId = (int)row.getLong(at);
            final String site = sites.getOrDefault(nodeId, "");
            final String ownerSite = sites.getOrDefault((int)row.getLong(MarketField.OWNER_NODE.code * Long.BYTES), "");
            followers.add(new MarketFollower(names.getOrDefault(nodeId, "id-" + nodeId), site, !site.equals(ownerSite),
                MarketFollower.State.of(row.getLong(at + Long.BYTES)), row.getLong(at + 2 * Long.BYTES),
                row.getLong(at + 3 * Long.BYTES), row.getLong(at + 4 * Long.BYTES), row.getLong(at + 5 * Long.BYTES)));
        }

        followers.sort(Comparator.comparing(MarketFollower::name));

        return List.copyOf(followers);
    }

    /** Releases up to 4599dc31 may publish a market as healthy one refresh before they publish the nodes of its epoch. */
    private static boolean isPremature(final NodeStatus.Market market)
    {
        return market.values().containsKey(MarketField.STANDBY_NODE) && !market.isSpare() && market.isWell() && 2 == market.w() &&
            (market.standby().isEmpty() || market.standby().equals(market.owner()) ||
            Epoch.nodeId(market.epoch()) != market.values().get(MarketField.OWNER_NODE));
    }
}
