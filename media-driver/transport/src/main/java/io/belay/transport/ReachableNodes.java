package io.belay.transport;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.aeron.exceptions.AeronException;
import io.belay.transport.internal.DatagramSize;
import org.agrona.ErrorHandler;
import org.agrona.LangUtil;

/**
 * The nodes on this machine, plus the remote nodes that are either configured or advertised by local nodes. An advertised remote
 * node is remembered even after the local nodes have died. A node that only a service has reported is forgotten once it is
 * unreachable and no longer reported.
 */
public final class ReachableNodes implements Nodes
{
    private static final int FRAGMENT_HEADER_BYTES = 32;

    private final DriverNodes local;
    private final Map<String, RemoteEntry> remoteEntries = new TreeMap<>();
    private final Supplier<Map<String, String>> reported;
    private final Map<String, String> lastReported = new TreeMap<>();
    private final Set<String> configuredNames;
    private final ErrorHandler errorHandler;
    private long entryCount;

    /** A node on another machine. It has no local counter, so it is given a negative registration id. */
    private record RemoteEntry(NodeCounter node, String endpoint, HostAddress address, boolean isConfigured)
    {
    }

    /**
     * Creates the set of reachable nodes, to which no service reports others.
     *
     * @param local the nodes on this machine; closed with this object.
     * @param configured the configured endpoints of remote nodes by name. They take precedence over advertised endpoints.
     */
    public ReachableNodes(final DriverNodes local, final Map<String, String> configured)
    {
        this(local, configured, Map::of, LangUtil::rethrowUnchecked);
    }

    /**
     * Creates the set of reachable nodes.
     *
     * @param local the nodes on this machine; closed with this object.
     * @param configured the configured endpoints of remote nodes by name. They take precedence over advertised endpoints.
     * @param reported returns the endpoints that a service currently reports, which may include nodes that were added later.
     * @param errorHandler is told once of each reported endpoint that is invalid.
     */
    public ReachableNodes(
        final DriverNodes local,
        final Map<String, String> configured,
        final Supplier<Map<String, String>> reported,
        final ErrorHandler errorHandler)
    {
        this.local = local;
        this.reported = reported;
        this.errorHandler = errorHandler;
        configuredNames = Set.copyOf(configured.keySet());
        configured.forEach((name, endpoint) -> put(name, endpoint, true));
        addAdvertisedNodes();
    }

    private void put(final String name, final String endpoint, final boolean isConfigured)
    {
        entryCount++;
        remoteEntries.put(name, new RemoteEntry(
            new NodeCounter(0, RemoteNode.REQUEST_STREAM_ID, name, -entryCount), endpoint, new HostAddress(endpoint),
            isConfigured));
    }

    private void onReported(final String name, final String endpoint)
    {
        final boolean isNew = !endpoint.equals(lastReported.put(name, endpoint));
        final boolean isValid = HostAddress.isEndpoint(endpoint);
        final RemoteEntry known = remoteEntries.get(name);
        if (!isValid && isNew)
        {
            errorHandler.onError(new IllegalArgumentException("node '" + name + "' is reported with the invalid address '" +
                endpoint + "', which is ignored: specify host and port, as in 10.0.0.7:20125"));
        }
        else if (isValid && (null == known || !known.endpoint.equals(endpoint)))
        {
            put(name, endpoint, true);
        }
    }

    private void addAdvertisedNodes()
    {
        reported.get().forEach(this::onReported);
        for (final RemoteNode advertised : local.remoteNodes())
        {
            final RemoteEntry known = remoteEntries.get(advertised.name());
            if (null == known || !(known.isConfigured || known.endpoint.equals(advertised.endpoint())))
            {
                put(advertised.name(), advertised.endpoint(), false);
            }
        }
    }

    /**
     * Returns the names and endpoints of the remote nodes for display, or an empty string if none is known.
     */
    public String describeRemoteNodes()
    {
        addAdvertisedNodes();

        return String.join(", ", remoteEntries.values().stream()
            .map((entry) -> "'" + entry.node.nodeName() + "' at " + entry.endpoint).toList());
    }

    /** Returns local and remote nodes. A node that is both is reached locally. */
    @Override
    public List<NodeCounter> available()
    {
        addAdvertisedNodes();
        final List<NodeCounter> available = new ArrayList<>(local.available());
        for (final RemoteEntry entry : remoteEntries.values())
        {
            if (available.stream().noneMatch((node) -> node.nodeName().equals(entry.node.nodeName())))
            {
                available.add(entry.node);
            }
        }

        return available;
    }

    @Override
    public NodeConnection open(final NodeCounter node, final SourceListener listener)
    {
        final RemoteEntry entry = remoteEntries.get(node.nodeName());

        return null == entry || !node.equals(entry.node) ? local.open(node, listener) : open(entry, listener);
    }

    private NodeConnection open(final RemoteEntry entry, final SourceListener listener)
    {
        final Streams thread = local.callerStreams();
        try
        {
            final String endpoint = entry.address.endpoint();
            final String channel = Channels.udp(endpoint, DatagramSize.forClientLink(endpoint), Channels.REQUEST_TERM_BYTES);
            final ServerConnection connection = Connector.connect(thread, endpoint, RemoteNode.RESPONSE_STREAM_ID, listener,
                () -> thread.outbound(channel, RemoteNode.REQUEST_STREAM_ID));

            return new NodeConnection(
                entry.node, connection.requests(), connection.replies(), RemoteNode.RESPONSE_STREAM_ID,
                connection.replyEndpoint());
        }
        catch (final IOException | AeronException | TransportException ex)
        {
            throw new TransportException("node '" + entry.node.nodeName() + "' cannot be reached at " + entry.endpoint + ": " +
                ex.getMessage(), ex);
        }
    }

    /** A reachable node is kept, because the service's list may be outdated. An empty list means that it is not known. */
    @Override
    public void onUnreachable(final NodeCounter node)
    {
        final String name = node.nodeName();
        final Map<String, String> current = reported.get();
        if (!current.isEmpty() && !current.containsKey(name) && !configuredNames.contains(name) &&
            null != lastReported.remove(name))
        {
            remoteEntries.remove(name);
        }
    }

    @Override
    public int claimLengthMax()
    {
        return RemoteNode.MTU_BYTES - FRAGMENT_HEADER_BYTES;
    }

    @Override
    public void delayUnmappingWhile(final BooleanSupplier isInUse)
    {
        local.delayUnmappingWhile(isInUse);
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
