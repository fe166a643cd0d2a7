package io.belay.transport;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.aeron.exceptions.AeronException;

/**
 * The nodes on this machine, plus the remote nodes that are either configured or advertised by local nodes. An advertised remote
 * node is remembered even after the local nodes have died.
 */
public final class ReachableNodes implements Nodes
{
    private static final int FRAGMENT_HEADER_BYTES = 32;

    private final DriverNodes local;
    private final Map<String, Place> places = new TreeMap<>();
    private long placeCount;

    /** A node on another machine. It has no local counter, so it is given a negative registration id. */
    private record Place(NodeCounter node, String endpoint, HostAddress address, boolean isNamed)
    {
    }

    /**
     * Creates the set of reachable nodes.
     *
     * @param local the nodes on this machine; closed with this object.
     * @param named the configured endpoints of remote nodes by name. They take precedence over advertised endpoints.
     */
    public ReachableNodes(final DriverNodes local, final Map<String, String> named)
    {
        this.local = local;
        named.forEach((name, endpoint) -> put(name, endpoint, true));
        learn();
    }

    private void put(final String name, final String endpoint, final boolean isNamed)
    {
        placeCount++;
        places.put(name, new Place(
            new NodeCounter(0, RemoteNode.REQUEST_STREAM_ID, name, -placeCount), endpoint, new HostAddress(endpoint), isNamed));
    }

    private void learn()
    {
        for (final RemoteNode told : local.remoteNodes())
        {
            final Place known = places.get(told.name());
            if (null == known || !(known.isNamed || known.endpoint.equals(told.endpoint())))
            {
                put(told.name(), told.endpoint(), false);
            }
        }
    }

    /**
     * Returns the names and endpoints of the remote nodes for display, or an empty string if none is known.
     */
    public String remoteInWords()
    {
        learn();

        return String.join(", ", places.values().stream()
            .map((place) -> "'" + place.node.nodeName() + "' at " + place.endpoint).toList());
    }

    /** Returns local and remote nodes. A node that is both is reached locally. */
    @Override
    public List<NodeCounter> present()
    {
        learn();
        final List<NodeCounter> present = new ArrayList<>(local.present());
        for (final Place place : places.values())
        {
            if (present.stream().noneMatch((node) -> node.nodeName().equals(place.node.nodeName())))
            {
                present.add(place.node);
            }
        }

        return present;
    }

    @Override
    public NodeConnection open(final NodeCounter node, final SourceListener listener)
    {
        final Place place = places.get(node.nodeName());

        return null == place || !node.equals(place.node) ? local.open(node, listener) : open(place, listener);
    }

    private NodeConnection open(final Place place, final SourceListener listener)
    {
        final Streams thread = local.ofThread();
        try
        {
            final String endpoint = place.address.endpoint();
            final String channel = Channels.udp(endpoint, RemoteNode.MTU_BYTES, Channels.REQUEST_TERM_BYTES);
            final ServerConnection connection = Connector.connect(thread, endpoint, RemoteNode.RESPONSE_STREAM_ID, listener,
                () -> thread.outbound(channel, RemoteNode.REQUEST_STREAM_ID));

            return new NodeConnection(
                place.node, connection.requests(), connection.replies(), RemoteNode.RESPONSE_STREAM_ID,
                connection.replyEndpoint());
        }
        catch (final IOException | AeronException | TransportException ex)
        {
            throw new TransportException("node '" + place.node.nodeName() + "' cannot be reached at " + place.endpoint + ": " +
                ex.getMessage(), ex);
        }
    }

    @Override
    public int claimLengthMax()
    {
        return RemoteNode.MTU_BYTES - FRAGMENT_HEADER_BYTES;
    }

    @Override
    public boolean isDriverAlive()
    {
        return local.isDriverAlive();
    }

    @Override
    public boolean wasPaused()
    {
        return local.wasPaused();
    }

    @Override
    public void close()
    {
        local.close();
    }
}
