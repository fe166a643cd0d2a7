package io.belay.node;

import java.nio.MappedByteBuffer;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.ObjLongConsumer;

import io.aeron.CncFileDescriptor;
import io.belay.node.NodeCounters.NodeField;
import io.belay.node.status.NodeMarkFile;
import io.belay.support.api.Internal;
import io.belay.transport.SharedFile;
import org.agrona.DirectBuffer;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.CountersReader;

/**
 * The values of one node's Aeron counters, as read by another process.
 * <p>
 * The media driver keeps the counters of a killed node for several seconds, during which a new instance may already have its own.
 * Only the counters of the instance that is named in the mark file are included.
 */
@Internal
public final class NodeCounterValues
{
    private final Map<NodeField, Long> node = new EnumMap<>(NodeField.class);

    /**
     * Reads the counters of the node that wrote the mark file. Ignores them if the mark file shows that the node was closed: the
     * CnC file of a killed driver still contains the counters, as if the node were running.
     */
    static NodeCounterValues of(final NodeMarkFile mark)
    {
        final NodeCounterValues result = new NodeCounterValues();
        forEach(mark.aeronDirectory(), (key, value) ->
        {
            final NodeField field = NodeField.of(NodeCounters.field(key));
            if (null != field && mark.nodeId() == NodeCounters.nodeId(key) && mark.instance() == NodeCounters.instance(key))
            {
                result.node.put(field, value);
            }
        });
        if (0 != result.value(NodeField.STARTED) && mark.activityMs() == mark.startMs())
        {
            result.node.clear();
        }

        return result;
    }

    /**
     * Passes the key and value of every node counter to the consumer, including the counters of dead nodes. Does nothing if the
     * driver is missing or still starting.
     */
    public static void forEach(final String aeronDirectory, final ObjLongConsumer<DirectBuffer> consumer)
    {
        final MappedByteBuffer mapping = SharedFile.map(
            Path.of(aeronDirectory, CncFileDescriptor.CNC_FILE), CncFileDescriptor.END_OF_METADATA_OFFSET);
        if (null == mapping)
        {
            return;
        }

        try
        {
            final UnsafeBuffer metaData = CncFileDescriptor.createMetaDataBuffer(mapping);
            if (0 != metaData.getIntVolatile(CncFileDescriptor.cncVersionOffset(0)) &&
                CncFileDescriptor.isCncFileLengthSufficient(metaData, mapping.capacity()))
            {
                final CountersReader counters = new CountersReader(
                    CncFileDescriptor.createCountersMetaDataBuffer(mapping, metaData),
                    CncFileDescriptor.createCountersValuesBuffer(mapping, metaData));
                counters.forEach((counterId, typeId, key, label) ->
                {
                    if (NodeCounters.NODE_TYPE_ID == typeId)
                    {
                        consumer.accept(key, counters.getCounterValue(counterId));
                    }
                });
            }
        }
        finally
        {
            IoUtil.unmap(mapping);
        }
    }

    boolean isEmpty()
    {
        return node.isEmpty();
    }

    long value(final NodeField field)
    {
        return node.getOrDefault(field, 0L);
    }

    Map<NodeField, Long> node()
    {
        return Map.copyOf(node);
    }
}
