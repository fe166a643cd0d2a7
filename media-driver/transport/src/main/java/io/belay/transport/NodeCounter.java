package io.belay.transport;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntFunction;

import io.aeron.Aeron;
import io.aeron.Counter;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.CountersReader;

/**
 * The Aeron counter by which a node tells the clients of its driver where to send appends. Its key has this layout:
 * <pre>
 *   0        4                   8              12
 *  +--------+-------------------+--------------+-----------
 *  | int32  | int32             | int32        | node name
 *  | node id| append stream id  | name length  | in UTF-8
 *  +--------+-------------------+--------------+-----------
 * </pre>
 * All fields are little-endian. The counter exists for as long as the node's Aeron client does.
 *
 * @param nodeId         the node's id.
 * @param appendStreamId the id of the IPC stream on which the node accepts appends.
 * @param nodeName       the node's name.
 * @param registrationId the counter's registration id. Among counters with the same name, the highest id is the current one.
 */
public record NodeCounter(int nodeId, int appendStreamId, String nodeName, long registrationId)
{
    /** The Aeron counter type id. */
    public static final int TYPE_ID = 7400;

    private static final String LABEL_PREFIX = "belay-node: ";
    private static final int STREAM_OFFSET = 4;
    private static final int NAME_LENGTH_OFFSET = 8;
    private static final int NAME_OFFSET = 12;

    /** The maximum length of a node name in UTF-8 bytes, which is the space remaining in a counter's key. */
    public static final int NAME_LENGTH_MAX = CountersReader.MAX_KEY_LENGTH - NAME_OFFSET;

    /**
     * Returns whether the node is on another machine. It then has no counter, and its registration id is negative.
     */
    public boolean isRemote()
    {
        return registrationId < 0;
    }

    /** Written by hand, because a record's generated method is linked on first use, which delayed a hand-over by 50 ms. */
    @Override
    public boolean equals(final Object other)
    {
        return other instanceof NodeCounter node && registrationId == node.registrationId;
    }

    @Override
    public int hashCode()
    {
        return Long.hashCode(registrationId);
    }

    /**
     * Advertises a node to clients. Call this only after the node has subscribed to requests, and close the counter first when
     * the node stops.
     *
     * @param aeron          the node's Aeron client.
     * @param nodeId         the node's id.
     * @param appendStreamId the id of the IPC stream on which the node accepts requests.
     * @param nodeName       the node's name, of up to {@link #NAME_LENGTH_MAX} bytes.
     * @return the counter; closing it withdraws the advertisement.
     */
    public static Counter publish(
        final Aeron aeron, final int nodeId, final int appendStreamId, final String nodeName)
    {
        final UnsafeBuffer key = new UnsafeBuffer(new byte[CountersReader.MAX_KEY_LENGTH]);
        final int keyLength = write(key, nodeId, appendStreamId, nodeName);
        final UnsafeBuffer label = new UnsafeBuffer((LABEL_PREFIX + nodeName).getBytes(UTF_8));

        return aeron.addCounter(TYPE_ID, key, 0, keyLength, label, 0, label.capacity());
    }

    /**
     * Returns the path of the Unix socket on which a node identifies the callers of operator commands.
     *
     * @param aeronDirectory the directory of the node's media driver.
     * @param nodeId         the node's id.
     */
    public static Path operatorSocket(final String aeronDirectory, final int nodeId)
    {
        return Path.of(aeronDirectory, "belay-node-" + nodeId + ".sock");
    }

    /**
     * Finds the nodes that use a driver. Counters with a malformed key are skipped.
     *
     * @param counters the driver's counters.
     * @return the advertised nodes, in no particular order. A node that has died may be included for some seconds.
     */
    public static List<NodeCounter> find(final CountersReader counters)
    {
        return readAll(counters, TYPE_ID, (counterId) -> read(counters, counterId));
    }

    /** Applies the reader to the id of each counter of a type, and returns the results that are not null. */
    static <T> List<T> readAll(final CountersReader counters, final int typeId, final IntFunction<T> reader)
    {
        final List<T> found = new ArrayList<>();
        for (int i = 0; i <= counters.maxCounterId(); i++)
        {
            final int state = counters.getCounterState(i);
            if (CountersReader.RECORD_UNUSED == state)
            {
                break; // No later counter has ever been used.
            }

            final T node =
                CountersReader.RECORD_ALLOCATED == state && typeId == counters.getCounterTypeId(i) ? reader.apply(i) : null;
            if (null != node)
            {
                found.add(node);
            }
        }

        return found;
    }

    private static NodeCounter read(final CountersReader counters, final int counterId)
    {
        final DirectBuffer key = new UnsafeBuffer(
            counters.metaDataBuffer(),
            CountersReader.metaDataOffset(counterId) + CountersReader.KEY_OFFSET,
            CountersReader.MAX_KEY_LENGTH);
        final NodeCounter node = read(key, counters.getCounterRegistrationId(counterId));

        // The counter may have been freed and its slot reused while the key was being read.
        return null != node &&
            CountersReader.RECORD_ALLOCATED == counters.getCounterState(counterId) &&
            node.registrationId == counters.getCounterRegistrationId(counterId) ? node : null;
    }

    /**
     * Selects a node by name.
     *
     * @param nodes    the candidates.
     * @param nodeName the node's name, or null to select the only node.
     * @return the newest counter with that name, or null if there is none.
     * @throws NodeNotFoundException if no name was given and there are several nodes.
     */
    public static NodeCounter newest(final List<NodeCounter> nodes, final String nodeName)
    {
        NodeCounter newest = null;
        final Set<String> names = new TreeSet<>();
        for (final NodeCounter node : nodes)
        {
            if (null == nodeName || nodeName.equals(node.nodeName))
            {
                names.add(node.nodeName);
                newest = null == newest || node.registrationId > newest.registrationId ? node : newest;
            }
        }
        if (names.size() > 1)
        {
            throw new NodeNotFoundException(NodeNotFoundException.Reason.SEVERAL_NODES,
                "several nodes use the media driver: " + String.join(", ", names) + "; specify one by name");
        }

        return newest;
    }

    static int write(
        final MutableDirectBuffer key, final int nodeId, final int appendStreamId, final String nodeName)
    {
        final byte[] name = nodeName.getBytes(UTF_8);
        if (0 == name.length || name.length > NAME_LENGTH_MAX)
        {
            throw new IllegalArgumentException("node name '" + nodeName + "' has " + name.length +
                " bytes, but must have 1 to " + NAME_LENGTH_MAX);
        }
        key.putInt(0, nodeId, LITTLE_ENDIAN);
        key.putInt(STREAM_OFFSET, appendStreamId, LITTLE_ENDIAN);
        key.putInt(NAME_LENGTH_OFFSET, name.length, LITTLE_ENDIAN);
        key.putBytes(NAME_OFFSET, name);

        return NAME_OFFSET + name.length;
    }

    static NodeCounter read(final DirectBuffer key, final long registrationId)
    {
        final int length = key.getInt(NAME_LENGTH_OFFSET, LITTLE_ENDIAN);
        if (length < 1 || length > Math.min(NAME_LENGTH_MAX, key.capacity() - NAME_OFFSET))
        {
            return null;
        }
        final byte[] name = new byte[length];
        key.getBytes(NAME_OFFSET, name);

        return new NodeCounter(
            key.getInt(0, LITTLE_ENDIAN),
            key.getInt(STREAM_OFFSET, LITTLE_ENDIAN),
            new String(name, UTF_8),
            registrationId);
    }
}
