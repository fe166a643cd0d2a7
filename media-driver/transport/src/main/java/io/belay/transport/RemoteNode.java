package io.belay.transport;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;

import io.aeron.Aeron;
import io.aeron.Counter;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.CountersReader;

/**
 * A node that takes appends of other machines. A node that knows it shows it to the clients of its driver, by a counter with
 * the name in its key and the endpoint as the last word of its label.
 *
 * @param name     of the node.
 * @param endpoint host and UDP port where it hears clients of other machines.
 */
public record RemoteNode(String name, String endpoint)
{
    /** Type id of the counter. */
    public static final int TYPE_ID = 7410;
    /** Of what such clients ask. */
    public static final int REQUEST_STREAM_ID = 1005;
    /** Of what they are answered, each at an endpoint of its own. */
    public static final int RESPONSE_STREAM_ID = 1006;
    /** Of a datagram either way: no network divides it. */
    public static final int MTU_BYTES = 1408;

    private static final int NAME_OFFSET = 4;
    private static final int LABEL_LENGTH_MAX = CountersReader.MAX_LABEL_LENGTH;

    /**
     * Shows the node to clients.
     *
     * @param aeron client of the node that knows it.
     * @return the counter; closing it hides the node from clients that come later.
     */
    public Counter publish(final Aeron aeron)
    {
        final byte[] bytes = name.getBytes(UTF_8);
        final byte[] label = ("belay-node " + name + " for other machines: " + endpoint).getBytes(UTF_8);
        if (bytes.length > CountersReader.MAX_KEY_LENGTH - NAME_OFFSET || label.length > LABEL_LENGTH_MAX)
        {
            throw new IllegalArgumentException("node '" + name + "' at " + endpoint + " has too long a name");
        }

        final UnsafeBuffer key = new UnsafeBuffer(new byte[NAME_OFFSET + bytes.length]);
        key.putInt(0, bytes.length);
        key.putBytes(NAME_OFFSET, bytes);

        return aeron.addCounter(TYPE_ID, key, 0, key.capacity(), new UnsafeBuffer(label), 0, label.length);
    }

    /**
     * @param counters of a driver.
     * @return the nodes that are shown there.
     */
    static List<RemoteNode> find(final CountersReader counters)
    {
        return NodeCounter.readAll(counters, TYPE_ID, (counterId) -> read(counters, counterId));
    }

    /** Its owner may free the counter meanwhile: returns null if it then describes no node. */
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
