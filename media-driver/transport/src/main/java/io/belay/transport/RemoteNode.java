package io.belay.transport;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.aeron.Aeron;
import io.aeron.Counter;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.CountersReader;

import java.util.List;
import java.util.stream.Stream;

/**
 * A node that accepts appends from other machines. Each node that knows of it advertises it to the clients of its own driver,
 * through a counter whose key contains the name and whose label ends with the endpoint.
 *
 * @param name     the node's name.
 * @param endpoint the host and UDP port on which the node listens for remote clients.
 */
public record RemoteNode(String name, String endpoint)
{
    /** The Aeron counter type id. */
    public static final int TYPE_ID = 7410;
    /** The stream id for the requests of remote clients. */
    public static final int REQUEST_STREAM_ID = 1005;
    /** The stream id for responses. Each remote client receives them at its own endpoint. */
    public static final int RESPONSE_STREAM_ID = 1006;
    /** The largest MTU in either direction. It is used on loopback, and limits the length of a claim on every path. */
    public static final int MTU_BYTES = 1408;

    /** The type id of the counter with a node's own address. Clients ignore it, because they reach that node locally. */
    private static final int OWN_TYPE_ID = 7411;
    private static final int NAME_OFFSET = 4;
    private static final int LABEL_LENGTH_MAX = CountersReader.MAX_LABEL_LENGTH;

    /**
     * Advertises the node to the clients of the local driver.
     *
     * @param aeron the Aeron client of the advertising node.
     * @return the counter; closing it hides the node from clients that connect later.
     */
    public Counter publish(final Aeron aeron)
    {
        return publish(aeron, TYPE_ID);
    }

    /**
     * Publishes the address of a node on its own driver, so that services there can pass it on to their remote clients.
     *
     * @param aeron the Aeron client of the node.
     * @return the counter.
     */
    public Counter publishOwn(final Aeron aeron)
    {
        return publish(aeron, OWN_TYPE_ID);
    }

    /**
     * Returns the addresses for remote clients that the nodes of a driver know, including their own.
     *
     * @param streams a client of the driver.
     * @return the nodes, each once.
     */
    public static List<RemoteNode> findAll(final AeronStreams streams)
    {
        final CountersReader counters = streams.counters();

        return Stream.concat(find(counters).stream(),
            NodeCounter.readAll(counters, OWN_TYPE_ID, (counterId) -> read(counters, counterId)).stream()).distinct().toList();
    }

    private Counter publish(final Aeron aeron, final int typeId)
    {
        final byte[] bytes = name.getBytes(UTF_8);
        final byte[] label = ("belay-node " + name + " for other machines: " + endpoint).getBytes(UTF_8);
        if (bytes.length > CountersReader.MAX_KEY_LENGTH - NAME_OFFSET || label.length > LABEL_LENGTH_MAX)
        {
            throw new IllegalArgumentException("the name of node '" + name + "' at " + endpoint + " is too long");
        }

        final UnsafeBuffer key = new UnsafeBuffer(new byte[NAME_OFFSET + bytes.length]);
        key.putInt(0, bytes.length);
        key.putBytes(NAME_OFFSET, bytes);

        return aeron.addCounter(typeId, key, 0, key.capacity(), new UnsafeBuffer(label), 0, label.length);
    }

    /**
     * Returns the remote nodes that are advertised in a driver's counters.
     */
    static List<RemoteNode> find(final CountersReader counters)
    {
        return NodeCounter.readAll(counters, TYPE_ID, (counterId) -> read(counters, counterId));
    }

    /** Reads one counter. Returns null if it does not describe a node, because it may be freed during the read. */
    private static RemoteNode read(final CountersReader counters, final int counterId)
    {
        final int keyOffset = CountersReader.metaDataOffset(counterId) + CountersReader.KEY_OFFSET;
        final int length = counters.metaDataBuffer().getInt(keyOffset);
        final String label = counters.getCounterLabel(counterId);
        final String endpoint = label.substring(label.lastIndexOf(' ') + 1);
        if (length > 0 && length <= CountersReader.MAX_KEY_LENGTH - NAME_OFFSET && HostAddress.isEndpoint(endpoint))
        {
            return new RemoteNode(
                counters.metaDataBuffer().getStringWithoutLengthUtf8(keyOffset + NAME_OFFSET, length), endpoint);
        }

        return null;
    }
}
