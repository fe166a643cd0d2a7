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

import io.belay.transport.SharedFile;
import org.agrona.BitUtil;
import org.agrona.IoUtil;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * What a node shows of its markets to other processes: a file in the media driver's directory, beside the counters.
 * <pre>
 *   0         4      8          12            16         24          64
 *  +---------+------+----------+-------------+----------+-----------+-----+-----+- - -+-------+
 *  | version | rows | length   | number of   | instance | offset of | row | row |     | names |
 *  |         |      | of a row | fields      |          | names     |     |     |     |       |
 *  +---------+------+----------+-------------+----------+-----------+-----+-----+- - -+-------+
 *
 *  row:    int64 value of each field | int64 market id | int32 length and UTF-8 of the market's name
 *  names:  int32 how many | of each node or coordinator: int32 id | int32 length and UTF-8 of its name
 * </pre>
 * All little-endian. They are no Aeron counters, for a driver has room for 8,192 of those and takes each one by a round
 * trip: a thousand markets filled it, and took twenty seconds to start. Nor is the file in the node's directory: setting
 * a value there could wait for the disk that the journal forces.
 */
final class MarketTable
{
    private static final int VERSION = 1;
    private static final int ROWS_OFFSET = 4;
    private static final int ROW_LENGTH_OFFSET = 8;
    private static final int FIELDS_OFFSET = 12;
    private static final int INSTANCE_OFFSET = 16;
    private static final int NAMES_OFFSET = 24;
    private static final int HEADER_LENGTH = 64;
    /** Of a figure that follows from others: behind all rows, so that it cannot be set. */
    static final int NO_PLACE = Integer.MAX_VALUE / Long.BYTES;
    private static final int FIELDS = (int)Stream.of(MarketField.values()).filter((field) -> NO_PLACE != field.code).count();
    private static final int ID_OFFSET = FIELDS * Long.BYTES;
    private static final int NAME_LENGTH_OFFSET = ID_OFFSET + Long.BYTES;
    private static final int NAME_OFFSET = NAME_LENGTH_OFFSET + Integer.BYTES;

    private final UnsafeBuffer buffer;
    private final int rowLength;
    private int rows;

    /**
     * What another process sees of it.
     *
     * @param markets by name.
     * @param names   of nodes and coordinators, see {@link #create}.
     */
    record Contents(List<NodeStatus.Market> markets, Map<Integer, String> names)
    {
        static final Contents NOTHING = new Contents(List.of(), Map.of());
    }

    /** One market. Of the thread of the agent that it shows. */
    static final class Row
    {
        private final UnsafeBuffer buffer;
        private final int offset;

        private Row(final UnsafeBuffer buffer, final int offset)
        {
            this.buffer = buffer;
            this.offset = offset;
        }

        void set(final MarketField field, final long value)
        {
            buffer.putLongRelease(offset + field.code * Long.BYTES, value);
        }
    }

    /** The mapping is let go by the collector, not by hand: an agent may set a value as long as it lives. */
    private MarketTable(final UnsafeBuffer buffer, final int rowLength)
    {
        this.buffer = buffer;
        this.rowLength = rowLength;
    }

    private static File file(final String aeronDirectory, final int nodeId)
    {
        return new File(aeronDirectory, "belay-node-" + nodeId + ".markets");
    }

    /**
     * Makes an empty one in place of that of an earlier run.
     *
     * @param names of the markets that may be added.
     * @param others names of the nodes by their ids, and of the coordinators by -1, -2 and so on.
     */
    static MarketTable create(
        final String aeronDirectory,
        final int nodeId,
        final long instance,
        final List<String> names,
        final Map<Integer, String> others)
    {
        final File file = file(aeronDirectory, nodeId);
        final int longest = names.stream().mapToInt((name) -> name.getBytes(StandardCharsets.UTF_8).length)
            .max().orElse(0);
        final int rowLength = BitUtil.align(NAME_OFFSET + longest, BitUtil.CACHE_LINE_LENGTH);
        final int namesOffset = HEADER_LENGTH + names.size() * rowLength;
        final UnsafeBuffer buffer = new UnsafeBuffer(NewMapping.of(file, namesOffset + Integer.BYTES + others.values().stream()
            .mapToLong((name) -> 2 * Integer.BYTES + name.getBytes(StandardCharsets.UTF_8).length).sum()));
        buffer.putInt(NAMES_OFFSET, namesOffset, LITTLE_ENDIAN);
        putNames(buffer, namesOffset, others);
        buffer.putInt(ROW_LENGTH_OFFSET, rowLength, LITTLE_ENDIAN);
        buffer.putInt(FIELDS_OFFSET, FIELDS, LITTLE_ENDIAN);
        buffer.putLong(INSTANCE_OFFSET, instance, LITTLE_ENDIAN);
        buffer.putIntRelease(0, VERSION);

        return new MarketTable(buffer, rowLength);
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

    /** A node of an older version names none. */
    private static Map<Integer, String> names(final UnsafeBuffer buffer)
    {
        final Map<Integer, String> names = new HashMap<>();
        final int offset = buffer.getInt(NAMES_OFFSET, LITTLE_ENDIAN);
        final int count = 0 == offset ? 0 : buffer.getInt(offset, LITTLE_ENDIAN);
        int next = offset + Integer.BYTES;
        for (int i = 0; i < count; i++)
        {
            names.put(buffer.getInt(next, LITTLE_ENDIAN), buffer.getStringUtf8(next + Integer.BYTES, LITTLE_ENDIAN));
            next += 2 * Integer.BYTES + buffer.getInt(next + Integer.BYTES, LITTLE_ENDIAN);
        }

        return Map.copyOf(names);
    }

    /** Before the agents start. */
    Row add(final long marketId, final String marketName)
    {
        final int offset = HEADER_LENGTH + rows * rowLength;
        buffer.putLong(offset + ID_OFFSET, marketId, LITTLE_ENDIAN);
        buffer.putStringUtf8(offset + NAME_LENGTH_OFFSET, marketName, LITTLE_ENDIAN);
        rows++;
        buffer.putIntRelease(ROWS_OFFSET, rows);

        return new Row(buffer, offset);
    }

    /**
     * Reads what a run of a node shows. Nothing is seen where there is no file, or one of another run or version.
     */
    static Contents read(final String aeronDirectory, final int nodeId, final long instance)
    {
        final MappedByteBuffer mapping = SharedFile.map(file(aeronDirectory, nodeId).toPath(), HEADER_LENGTH);
        if (null == mapping)
        {
            return Contents.NOTHING;
        }

        try
        {
            final UnsafeBuffer buffer = new UnsafeBuffer(mapping);
            final boolean isSeen =
                VERSION == buffer.getIntVolatile(0) && instance == buffer.getLong(INSTANCE_OFFSET, LITTLE_ENDIAN);

            return isSeen ? contents(buffer) : Contents.NOTHING;
        }
        finally
        {
            IoUtil.unmap(mapping);
        }
    }

    /** Answers its length. */
    int copyTo(final MutableDirectBuffer target, final int offset)
    {
        target.putBytes(offset, buffer, 0, buffer.capacity());
        return buffer.capacity();
    }

    /** @throws IllegalArgumentException or IndexOutOfBoundsException when the bytes are no copy of one. */
    static Contents decode(final byte[] bytes)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(bytes);
        if (VERSION != buffer.getInt(0, LITTLE_ENDIAN) || buffer.getInt(ROW_LENGTH_OFFSET, LITTLE_ENDIAN) < HEADER_LENGTH)
        {
            throw new IllegalArgumentException("no table of markets");
        }

        return contents(buffer);
    }

    private static Contents contents(final UnsafeBuffer buffer)
    {
        final List<NodeStatus.Market> markets = new ArrayList<>();
        final int rows = buffer.getIntVolatile(ROWS_OFFSET);
        final int rowLength = buffer.getInt(ROW_LENGTH_OFFSET, LITTLE_ENDIAN);
        final int fields = buffer.getInt(FIELDS_OFFSET, LITTLE_ENDIAN);
        final Map<Integer, String> names = names(buffer);
        for (int i = 0; i < rows; i++)
        {
            final int offset = HEADER_LENGTH + i * rowLength;
            final Map<MarketField, Long> values = new EnumMap<>(MarketField.class);
            for (final MarketField field : MarketField.values())
            {
                if (field.code < fields)
                {
                    values.put(field, buffer.getLongVolatile(offset + field.code * Long.BYTES));
                }
            }

            final int idOffset = offset + fields * Long.BYTES;
            final String name = buffer.getStringUtf8(idOffset + Long.BYTES, LITTLE_ENDIAN);
            markets.add(new NodeStatus.Market(name, buffer.getLong(idOffset, LITTLE_ENDIAN), values, names));
        }

        markets.sort(Comparator.comparing(NodeStatus.Market::name));

        return new Contents(markets, names);
    }
}
