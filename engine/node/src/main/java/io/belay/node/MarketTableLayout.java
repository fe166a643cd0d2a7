package io.belay.node;

import io.belay.replication.log.OwnerState;
import io.belay.wire.Epoch;
import org.agrona.BitUtil;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * The format of a {@link MarketTable}, in its file and in a report. All values are little-endian.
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
 * A row whose {@link MarketField#LIST_STATE} is -1 is hidden: it has not been published yet, or has been removed.
 */
record MarketTableLayout(
    int room, int slots, int nameLength, Map<Integer, String> nodeNames, Map<Integer, String> nodeSites)
{
    static final int HEADER_LENGTH = 64;
    static final int SLOT_FIELDS = 6;
    static final int FIELDS =
        (int)Stream.of(MarketField.values()).filter((field) -> MarketTable.DERIVED != field.code).count();

    private static final int VERSION = 1;
    private static final int ROWS_OFFSET = 4;
    private static final int ROW_LENGTH_OFFSET = 8;
    private static final int FIELDS_OFFSET = 12;
    private static final int INSTANCE_OFFSET = 16;
    private static final int NAMES_OFFSET = 24;
    private static final int SHADOWS_OFFSET = 28;
    private static final int SLOTS_OFFSET = 32;
    private static final int SITES_OFFSET = 36;
    private static final long HIDDEN = -1;
    private static final long NO_ROLE = 3;

    private int fields()
    {
        return FIELDS + slots * SLOT_FIELDS;
    }

    private int rowLength()
    {
        return BitUtil.align((fields() + 1) * Long.BYTES + Integer.BYTES + nameLength, BitUtil.CACHE_LINE_LENGTH);
    }

    int length(final boolean withShadows)
    {
        return BitUtil.align(HEADER_LENGTH + room * rowLength() + lengthOf(nodeNames) + lengthOf(nodeSites), Long.BYTES) +
            (withShadows ? room * (fields() + 1) * Long.BYTES : 0);
    }

    /** Writes a table without rows into a buffer of zeros. */
    void format(final UnsafeBuffer buffer, final long instance, final boolean withShadows)
    {
        final int namesOffset = HEADER_LENGTH + room * rowLength();
        final int sitesOffset = namesOffset + lengthOf(nodeNames);
        buffer.putInt(SHADOWS_OFFSET, withShadows ? length(false) : 0, LITTLE_ENDIAN);
        buffer.putInt(NAMES_OFFSET, namesOffset, LITTLE_ENDIAN);
        putNames(buffer, namesOffset, nodeNames);
        buffer.putInt(SITES_OFFSET, sitesOffset, LITTLE_ENDIAN);
        putNames(buffer, sitesOffset, nodeSites);
        buffer.putInt(SLOTS_OFFSET, slots, LITTLE_ENDIAN);
        buffer.putInt(ROW_LENGTH_OFFSET, rowLength(), LITTLE_ENDIAN);
        buffer.putInt(FIELDS_OFFSET, fields(), LITTLE_ENDIAN);
        buffer.putLong(INSTANCE_OFFSET, instance, LITTLE_ENDIAN);
        buffer.putIntRelease(0, VERSION);
    }

    static boolean isValid(final UnsafeBuffer table)
    {
        return VERSION == table.getInt(0, LITTLE_ENDIAN) && table.getInt(ROW_LENGTH_OFFSET, LITTLE_ENDIAN) >= HEADER_LENGTH &&
            fieldsOf(table) >= 0;
    }

    static boolean isOf(final UnsafeBuffer table, final long instance)
    {
        return VERSION == table.getIntVolatile(0) && instance == table.getLong(INSTANCE_OFFSET, LITTLE_ENDIAN);
    }

    /** Names the row after the last one, and counts it. */
    static void append(final UnsafeBuffer table, final int index, final long marketId, final byte[] name)
    {
        final int offset = rowOffset(table, index) + fieldsOf(table) * Long.BYTES;
        table.putLong(offset, marketId, LITTLE_ENDIAN);
        table.putInt(offset + Long.BYTES, name.length, LITTLE_ENDIAN);
        table.putBytes(offset + Long.BYTES + Integer.BYTES, name);
        table.putIntRelease(ROWS_OFFSET, index + 1);
    }

    static void hide(final UnsafeBuffer table, final int index)
    {
        final long[] values = new long[FIELDS];
        values[MarketField.ROLE.code] = NO_ROLE;
        values[MarketField.LIST_STATE.code] = HIDDEN;
        publish(table, index, values, FIELDS);
    }

    static void publish(final UnsafeBuffer table, final int index, final long[] values, final int count)
    {
        final int sequenceOffset = sequenceOffset(table, index);
        final long sequence = table.getLong(sequenceOffset);
        putValues(table, shadowOffset(table, index), values, count);
        table.putLongRelease(sequenceOffset, sequence + 1);
        putValues(table, rowOffset(table, index), values, count);
        table.putLongRelease(sequenceOffset, sequence + 2);
    }

    private static void putValues(final UnsafeBuffer table, final int offset, final long[] values, final int count)
    {
        final int fields = fieldsOf(table);
        for (int i = 0; i < fields; i++)
        {
            table.putLongRelease(offset + i * Long.BYTES, i < count ? values[i] : 0);
        }
    }

    /** Copies the values and the sequence of a row that is not being written. */
    static void move(final UnsafeBuffer table, final int index, final UnsafeBuffer target, final int targetIndex)
    {
        copyRow(table, index, target, targetIndex);
        target.putLongRelease(sequenceOffset(target, targetIndex), table.getLong(sequenceOffset(table, index)));
    }

    /** Copies the values of a row to another table, and returns whether the row is visible. */
    static boolean copyRow(final UnsafeBuffer table, final int index, final UnsafeBuffer target, final int targetIndex)
    {
        final int to = rowOffset(target, targetIndex);
        copyValues(table, index, Math.min(fieldsOf(table), fieldsOf(target)), target, to);

        return HIDDEN != target.getLong(to + MarketField.LIST_STATE.code * Long.BYTES);
    }

    private static int fieldsOf(final UnsafeBuffer table)
    {
        return table.getInt(FIELDS_OFFSET, LITTLE_ENDIAN);
    }

    private static int rowOffset(final UnsafeBuffer table, final int index)
    {
        return HEADER_LENGTH + index * table.getInt(ROW_LENGTH_OFFSET, LITTLE_ENDIAN);
    }

    private static int sequenceOffset(final UnsafeBuffer table, final int index)
    {
        return shadowOffset(table, index) + fieldsOf(table) * Long.BYTES;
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
    private static void copyValues(
        final UnsafeBuffer table, final int index, final int fields, final MutableDirectBuffer target, final int to)
    {
        final int row = rowOffset(table, index);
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
            sequence = table.getLongVolatile(sequenceOffset(table, index));
            copyFields(table, 0 == (sequence & 1) ? row : shadow, fields, target, to);
        }
        while (sequence != table.getLongVolatile(sequenceOffset(table, index)));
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

    static MarketTable.Contents contents(final UnsafeBuffer buffer)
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
            copyValues(buffer, i, fields, copy, 0);
            final Map<MarketField, Long> values = new EnumMap<>(MarketField.class);
            for (final MarketField field : MarketField.values())
            {
                if (field.code < Math.min(namedFields, FIELDS))
                {
                    values.put(field, copy.getLong(field.code * Long.BYTES));
                }
            }

            if (HIDDEN == values.getOrDefault(MarketField.LIST_STATE, 0L))
            {
                continue;
            }

            final int idOffset = offset + fields * Long.BYTES;
            final String name = buffer.getStringUtf8(idOffset + Long.BYTES, LITTLE_ENDIAN);
            final NodeStatus.Market market = new NodeStatus.Market(
                name, buffer.getLong(idOffset, LITTLE_ENDIAN), values, names, followers(copy, namedFields, names, sites));
            if (!hasShadows(buffer) && isPremature(market))
            {
                values.put(MarketField.STATE, (long)(market.isOwner() ? OwnerState.ESTABLISHING.code() :
                    MarketTable.STANDBY_OPENED));
            }

            markets.add(market);
            if (0 != sequence)
            {
                sequences.put(name, sequence);
            }
        }

        markets.sort(Comparator.comparing(NodeStatus.Market::name));

        return new MarketTable.Contents(markets, names, sequences);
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
                MarketTable.followerState(row.getLong(at + Long.BYTES)), row.getLong(at + 2 * Long.BYTES),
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
