package io.belay.node.runtime;

import io.aeron.exceptions.RegistrationException;
import io.aeron.logbuffer.FrameDescriptor;
import io.belay.node.NodeConfig;
import io.belay.node.NodeConfig.NodeAddress;
import io.belay.node.NodeFailure;
import io.belay.node.NodeRefusedException;
import io.belay.node.config.Endpoint;
import io.belay.replication.MarketDefinition;
import io.belay.replication.ReplicationStreams;
import io.belay.replication.internal.follower.FollowerStreams;
import io.belay.transport.AeronStreams;
import io.belay.transport.Channels;
import io.belay.transport.Connector;
import io.belay.transport.HostAddress;
import io.belay.transport.InboundStream;
import io.belay.transport.OutboundStream;
import io.belay.transport.RemoteNode;
import io.belay.transport.SourceListener;
import io.belay.transport.Streams;
import io.belay.transport.TransportException;
import io.belay.transport.internal.DatagramSize;
import io.belay.transport.internal.SenderNames;
import io.belay.wake.Sleeper;
import org.agrona.BitUtil;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;

import java.io.IOException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.Map;

/**
 * Opens a node's Aeron streams, and defines their channels and stream ids.
 * <p>
 * UDP streams between nodes are distinguished by their endpoint, so all nodes use the same stream ids. IPC streams include the
 * node id in the stream id, because several nodes may share a driver.
 * <p>
 * The streams of local and remote clients use the machine's shared driver. All other streams use the {@link LinkDriver}.
 */
public final class NodeStreams implements ReplicationStreams, FollowerStreams, AutoCloseable
{
    public static final int WAL_STREAM_ID = 1001;
    public static final int ACK_STREAM_ID = 1002;
    public static final int PEER_STREAM_ID = 1003;
    public static final int SNAPSHOT_STREAM_ID = 1004;
    public static final int REPAIR_STREAM_ID = 1010;
    static final int FOLLOWER_STATUS_STREAM_ID = 1011;
    static final int FOLLOWER_ENTRIES_STREAM_ID = 1012;
    /** Half a term is in flight at most, so a repair queues little in front of live appends. */
    private static final int REPAIR_TERM_BYTES = 256 << 10;
    private static final int SNAPSHOT_TERM_BYTES = 1 << 20;
    private static final int PEER_TERM_BYTES = 1 << 16;
    /** Unlike a standby's acknowledgement stream, the local one never carries an entry. */
    private static final int OWN_ACK_TERM_BYTES = 512 << 10;
    private static final int SOLO_WAL_STREAM_BASE = 0x10_0000;
    private static final int OWN_ACK_STREAM_BASE = 0x20_0000;
    public static final int APPEND_STREAM_BASE = 0x30_0000;
    private static final int OUTCOME_BYTES = 192;
    private static final int IPC_MTU_BYTES_MAX = 65_504;

    private final AeronStreams streams;
    private final Streams clientStreams;
    private final Streams ownerStreams;
    private final Streams journalStreams;
    private final Streams snapshotStreams;
    private final Streams repairStreams;
    private final Streams feedStreams;
    private final int mtuBytes;
    private final ErrorHandler errorHandler;
    private final Map<Endpoint, HostLookup> hosts = new HashMap<>();
    private final Map<String, String> unconnectedChannels = new HashMap<>();
    private final Map<Integer, Integer> walSessionIds = new HashMap<>();
    private volatile NodeConfig config;
    private InboundStream remoteAppends;

    NodeStreams(
        final AeronStreams machine,
        final LinkDriver links,
        final NodeSleepers sleepers,
        final NodeConfig config,
        final ErrorHandler errorHandler)
    {
        streams = links.streams();
        clientStreams = machine.ofThread(sleepers.owner());
        final Sleeper driverThread = links.isPrivate() ? sleepers.owner() : null;
        ownerStreams = streams.ofThread(sleepers.owner(), driverThread);
        journalStreams = streams.ofThread(sleepers.journal(), driverThread);
        snapshotStreams = streams.ofThread(sleepers.snapshots(), driverThread);
        repairStreams = streams.ofThread(sleepers.repairs(), driverThread);
        feedStreams = streams.ofThread(sleepers.followers(), driverThread);
        this.config = config;
        mtuBytes = links.mtuBytes(config);
        this.errorHandler = errorHandler;
        config.nodes().values().forEach((node) -> hosts.put(node.forPeers(), new HostLookup(node.forPeers(), errorHandler)));
        if (!config.self().clients().isEmpty())
        {
            hosts.put(config.self().forClients(), new HostLookup(config.self().forClients(), errorHandler));
        }
    }

    /** Stops the host name lookups. The streams are closed by the agents that use them. */
    @Override
    public void close()
    {
        CloseHelper.closeAll(hosts.values());
    }

    int appendStreamId()
    {
        return APPEND_STREAM_BASE + config.self().id();
    }

    /** Uses the addresses of another configuration for the streams that are opened from now on. */
    void onReloaded(final NodeConfig next)
    {
        config.nodes().values().stream().map(NodeAddress::forPeers)
            .filter((old) -> next.nodes().values().stream().map(NodeAddress::forPeers).noneMatch(old::equals))
            .forEach((old) -> CloseHelper.close(hosts.remove(old)));
        config = next;
        next.nodes().values().forEach((node) -> hosts.computeIfAbsent(node.forPeers(), (at) -> new HostLookup(at, errorHandler)));
    }

    private NodeAddress peerOf(final int nodeId)
    {
        return config.nodes().values().stream().filter((node) -> nodeId == node.id()).findFirst().orElseThrow();
    }

    @Override
    public OutboundStream wal(final int nodeId)
    {
        if (MarketDefinition.NOBODY == nodeId)
        {
            return ownerStreams.outbound(ipc(), SOLO_WAL_STREAM_BASE + config.self().id());
        }

        walSessionIds.put(nodeId, new SecureRandom().nextInt());

        return openToPeer(ownerStreams, peerOf(nodeId), walChannel(nodeId), WAL_STREAM_ID);
    }

    @Override
    public InboundStream localWal(final int nodeId, final SourceListener listener)
    {
        if (MarketDefinition.NOBODY == nodeId)
        {
            return journalStreams.inbound(ipc(), SOLO_WAL_STREAM_BASE + config.self().id(), listener);
        }

        final String channel = walChannel(nodeId);

        return journalStreams.inbound(
            Channels.spy(unconnectedChannels.getOrDefault(channel, channel)), WAL_STREAM_ID, listener);
    }

    private String walChannel(final int nodeId)
    {
        return Channels.wal(
            peerOf(nodeId).endpoint(), walSessionIds.get(nodeId), mtuBytes, config.walTermBytes());
    }

    /** Opens a stream to a peer. A peer without an address or a route is treated as down, so that only its markets wait. */
    private OutboundStream openToPeer(
        final Streams thread, final NodeAddress peer, final String channel, final int streamId)
    {
        final HostLookup host = hosts.get(peer.forPeers());
        if (host.awaitResponse())
        {
            if (lacksRoute(peer))
            {
                return openUnconnected(thread, peer, channel, streamId);
            }

            try
            {
                return thread.outbound(channel, streamId);
            }
            catch (final RegistrationException ex)
            {
                if (!AeronStreams.isHostUnknown(ex))
                {
                    throw refusal(peer.forPeers(), ex.getMessage(), ex);
                }
            }
        }

        host.markNeeded();

        return openUnconnected(thread, peer, channel, streamId);
    }

    /** Reports a missing route, for which the driver would refuse an ordinary stream, because it cannot connect the socket. */
    private boolean lacksRoute(final NodeAddress peer)
    {
        try
        {
            HostAddress.localAddressFor(peer.endpoint());
            return false;
        }
        catch (final UnknownHostException ex)
        {
            return false; // The driver has its own resolver.
        }
        catch (final IOException ex)
        {
            errorHandler.onError(new NoRouteToHostException(peer.forPeers() + ": there is no route to this address (" +
                ex.getMessage() + "); the node will connect when there is one"));
            return true;
        }
    }

    /** Opens a stream on an unconnected socket, which reaches the peer as soon as that has an address and a route. */
    private OutboundStream openUnconnected(final Streams thread, final NodeAddress peer, final String channel, final int streamId)
    {
        final OutboundStream stream = unconnected(thread, channel, streamId);
        hosts.get(peer.forPeers()).whenResponded(() -> streams.addEndpoint(stream, peer.endpoint()));

        return stream;
    }

    /** Opens a stream without a destination. The address family is not yet known, so this prefers a dual-stack IPv6 socket. */
    private OutboundStream unconnected(final Streams thread, final String channel, final int streamId)
    {
        try
        {
            return unconnected(thread, channel, streamId, "[::]:0");
        }
        catch (final RegistrationException ex)
        {
            return unconnected(thread, channel, streamId, "0.0.0.0:0");
        }
    }

    private OutboundStream unconnected(
        final Streams thread, final String channel, final int streamId, final String local)
    {
        final String unconnected = Channels.withoutEndpoint(channel, streams.aeron().nextCorrelationId(), local);
        final OutboundStream stream = thread.outbound(unconnected, streamId);
        unconnectedChannels.put(channel, unconnected);

        return stream;
    }

    /** Creates the exception for an endpoint that the driver rejects. The message names the setting. */
    static NodeRefusedException refusal(final Endpoint endpoint, final String why, final Throwable cause)
    {
        return new NodeRefusedException(NodeFailure.Kind.NOT_USABLE, endpoint + " cannot be used: " + why, cause);
    }

    @Override
    public InboundStream walFromOthers(final SourceListener listener)
    {
        return fromPeers(journalStreams, WAL_STREAM_ID, listener);
    }

    @Override
    public InboundStream acksFromOthers()
    {
        return fromPeers(ownerStreams, ACK_STREAM_ID, SourceListener.NONE);
    }

    /** Opens the stream of status requests. */
    InboundStream reportRequests()
    {
        return fromPeers(streams, NodeReport.REQUEST_STREAM_ID, SourceListener.NONE);
    }

    private InboundStream fromPeers(final Streams thread, final int streamId, final SourceListener listener)
    {
        return listen(config.self().forPeers(), thread, streamId, listener);
    }

    private InboundStream listen(
        final Endpoint self, final Streams thread, final int streamId, final SourceListener listener)
    {
        final LocalEndpoint endpoint = new LocalEndpoint(self, hosts.get(self), errorHandler);
        endpoint.awaitNameService();
        while (true)
        {
            try
            {
                final String channel = Channels.udp(self.value());

                return thread.inbound(
                    RemoteNode.REQUEST_STREAM_ID == streamId ? SenderNames.enforcing(channel) : channel, streamId, listener);
            }
            catch (final RegistrationException ex)
            {
                endpoint.awaitRetry(ex);
            }
        }
    }

    @Override
    public OutboundStream acks(final int nodeId)
    {
        if (config.self().id() == nodeId)
        {
            return journalStreams.outbound(ipc(OWN_ACK_TERM_BYTES), OWN_ACK_STREAM_BASE + nodeId);
        }

        final NodeAddress peer = peerOf(nodeId);

        return openToPeer(
            journalStreams, peer, Channels.udp(peer.endpoint(), mtuBytes, config.walTermBytes()), ACK_STREAM_ID);
    }

    @Override
    public OutboundStream peer(final int nodeId)
    {
        final NodeAddress peer = peerOf(nodeId);
        final int peerMtuBytes = Math.min(mtuBytes, DatagramSize.ANY_PATH_BYTES);

        return openToPeer(
            ownerStreams, peer, Channels.udp(peer.endpoint(), peerMtuBytes, PEER_TERM_BYTES), PEER_STREAM_ID);
    }

    @Override
    public InboundStream peers()
    {
        return fromPeers(ownerStreams, PEER_STREAM_ID, SourceListener.NONE);
    }

    @Override
    public OutboundStream snapshots(final int nodeId)
    {
        final NodeAddress peer = peerOf(nodeId);

        return openToPeer(
            snapshotStreams, peer, Channels.udp(peer.endpoint(), mtuBytes, SNAPSHOT_TERM_BYTES),
            SNAPSHOT_STREAM_ID);
    }

    @Override
    public InboundStream snapshotsFromOthers()
    {
        return fromPeers(snapshotStreams, SNAPSHOT_STREAM_ID, SourceListener.NONE);
    }

    @Override
    public OutboundStream statusTo(final int nodeId)
    {
        final NodeAddress peer = peerOf(nodeId);
        final String channel = Channels.udp(peer.endpoint(), Math.min(mtuBytes, DatagramSize.ANY_PATH_BYTES), PEER_TERM_BYTES);

        return openToPeer(journalStreams, peer, channel, FOLLOWER_STATUS_STREAM_ID);
    }

    @Override
    public InboundStream statusFromOthers()
    {
        return fromPeers(feedStreams, FOLLOWER_STATUS_STREAM_ID, SourceListener.NONE);
    }

    @Override
    public OutboundStream entriesTo(final int nodeId)
    {
        final NodeAddress peer = peerOf(nodeId);

        return openToPeer(
            feedStreams, peer, Channels.udp(peer.endpoint(), mtuBytes, config.walTermBytes()), FOLLOWER_ENTRIES_STREAM_ID);
    }

    @Override
    public InboundStream entriesFromOthers()
    {
        return fromPeers(journalStreams, FOLLOWER_ENTRIES_STREAM_ID, SourceListener.NONE);
    }

    InboundStream repairsFromOthers()
    {
        return fromPeers(repairStreams, REPAIR_STREAM_ID, SourceListener.NONE);
    }

    OutboundStream repairs(final int nodeId)
    {
        final NodeAddress peer = peerOf(nodeId);

        return openToPeer(repairStreams, peer, repairChannel(peer.endpoint(), config), REPAIR_STREAM_ID);
    }

    @Override
    public InboundStream localAcks()
    {
        return ownerStreams.inbound(ipc(), OWN_ACK_STREAM_BASE + config.self().id(), SourceListener.NONE);
    }

    @Override
    public InboundStream appends(final SourceListener listener)
    {
        return Connector.limitToLongRequests(clientStreams.inbound(ipc(), appendStreamId(), listener));
    }

    /**
     * Opens the outcome stream to one client, large enough to buffer the outcomes of the client's whole window. The stream is
     * opened asynchronously, so other clients' appends do not wait for the driver.
     */
    @Override
    public OutboundStream outcomes(final int responseStreamId)
    {
        return clientStreams.outboundSoon(ipc(outcomeTermBytes()), responseStreamId, this::onClientRefused);
    }

    private int outcomeTermBytes()
    {
        return BitUtil.findNextPositivePowerOfTwo(Math.max(1 << 16, 4 * OUTCOME_BYTES * config.clientWindow()));
    }

    private void onClientRefused(final Throwable cause)
    {
        errorHandler.onError(new TransportException(
            "a client was rejected because its response stream cannot be opened: " + cause.getMessage(), cause));
    }

    @Override
    public InboundStream remoteAppends(final SourceListener listener)
    {
        remoteAppends = config.self().clients().isEmpty() ? null : Connector.limitToLongRequests(
            listen(config.self().forClients(), clientStreams, RemoteNode.REQUEST_STREAM_ID, listener));

        return remoteAppends;
    }

    @Override
    public OutboundStream remoteOutcomes(final String endpoint)
    {
        return clientStreams.outboundSoon(
            remoteAppends.replyChannel(Channels.udp(endpoint, DatagramSize.forClientLink(endpoint), outcomeTermBytes())),
            RemoteNode.RESPONSE_STREAM_ID, this::onClientRefused);
    }

    private String ipc()
    {
        return ipc(config.walTermBytes());
    }

    /** Returns the channel of a repair stream. Aeron refuses an MTU above the longest message that the term length allows. */
    public static String repairChannel(final String endpoint, final NodeConfig config)
    {
        final int mtuBytesMax = FrameDescriptor.computeMaxMessageLength(REPAIR_TERM_BYTES);

        return Channels.udp(endpoint, Math.min(config.walMtuBytes(), mtuBytesMax), REPAIR_TERM_BYTES);
    }

    /**
     * Returns an IPC channel whose MTU, which limits the length of a claim, is the maximum message length up to Aeron's limit.
     */
    private static String ipc(final int termBytes)
    {
        return Channels.ipc(termBytes, Math.min(IPC_MTU_BYTES_MAX, FrameDescriptor.computeMaxMessageLength(termBytes)));
    }
}
