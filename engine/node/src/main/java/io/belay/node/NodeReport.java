package io.belay.node;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

import io.belay.node.NodeCounters.NodeField;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * What a node says of itself to another machine: int64 start in ms, int64 how long one of its agents has not run in ms, int32 how
 * many counters, of each int32 number and int64 value, then its table of markets. All little-endian.
 *
 * @param startMs  when it was started.
 * @param silentMs as {@link NodeStatus#silentMs}.
 * @param values   of the whole node.
 * @param markets  by name.
 */
public record NodeReport(long startMs, long silentMs, Map<NodeField, Long> values, List<NodeStatus.Market> markets)
{
    /** At a node's endpoint. The messages are those by which a coordinator is asked. */
    public static final int REQUEST_STREAM_ID = 1007;
    /** At the address that a request names. */
    public static final int ANSWER_STREAM_ID = 1008;

    private static final int COUNT_OFFSET = 2 * Long.BYTES;
    private static final int FIELDS_OFFSET = COUNT_OFFSET + Integer.BYTES;
    private static final int FIELD_LENGTH = Integer.BYTES + Long.BYTES;
    private static final NodeField[] FIELDS = NodeField.values();

    /** Answers the length. Allocates nothing once the target has grown. */
    static int encode(
        final MutableDirectBuffer target, final NodeMarkFile mark, final NodeGauges gauges, final MarketTable table)
    {
        target.putLong(0, mark.startMs(), LITTLE_ENDIAN);
        target.putLong(Long.BYTES, mark.silentMs(), LITTLE_ENDIAN);
        target.putInt(COUNT_OFFSET, FIELDS.length, LITTLE_ENDIAN);
        int offset = FIELDS_OFFSET;
        for (final NodeField field : FIELDS)
        {
            target.putInt(offset, field.code, LITTLE_ENDIAN);
            target.putLong(offset + Integer.BYTES, gauges.get(field), LITTLE_ENDIAN);
            offset += FIELD_LENGTH;
        }

        return offset + table.copyTo(target, offset);
    }

    /**
     * @param bytes  from 0 on.
     * @param length of the report.
     * @return null when it is none.
     */
    public static NodeReport decode(final byte[] bytes, final int length)
    {
        try
        {
            final UnsafeBuffer buffer = new UnsafeBuffer(bytes, 0, length);
            final Map<NodeField, Long> values = new EnumMap<>(NodeField.class);
            int offset = FIELDS_OFFSET;
            for (int left = buffer.getInt(COUNT_OFFSET, LITTLE_ENDIAN); left > 0; left--, offset += FIELD_LENGTH)
            {
                final NodeField field = NodeField.of(buffer.getInt(offset, LITTLE_ENDIAN));
                if (null != field)
                {
                    values.put(field, buffer.getLong(offset + Integer.BYTES, LITTLE_ENDIAN));
                }
            }

            return new NodeReport(buffer.getLong(0, LITTLE_ENDIAN), buffer.getLong(Long.BYTES, LITTLE_ENDIAN), values,
                MarketTable.decode(Arrays.copyOfRange(bytes, offset, length)).markets());
        }
        catch (final IndexOutOfBoundsException | IllegalArgumentException | NegativeArraySizeException ex)
        {
            return null;
        }
    }

    /**
     * @param field of the whole node.
     * @return its value, 0 when the node does not show it.
     */
    public long value(final NodeField field)
    {
        return values.getOrDefault(field, 0L);
    }

    /**
     * @return as {@link NodeStatus#isStalled}.
     */
    public boolean isStalled()
    {
        return silentMs >= NodeStatus.STALLED_MS;
    }
}
