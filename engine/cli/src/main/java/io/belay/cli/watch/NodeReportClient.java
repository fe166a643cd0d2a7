package io.belay.cli.watch;

import io.aeron.exceptions.AeronException;
import io.belay.coordination.server.StatusRequest;
import io.belay.driver.LinkCounters;
import io.belay.driver.seal.Refusal;
import io.belay.node.runtime.NodeReport;
import io.belay.sbe.group.StatePartDecoder;
import io.belay.support.internal.log.Loggers;
import io.belay.transport.AcceptedSecrets;
import io.belay.transport.AeronStreams;
import io.belay.transport.Channels;
import io.belay.transport.Connector;
import io.belay.transport.HostAddress;
import io.belay.transport.InboundStream;
import io.belay.transport.OutboundStream;
import io.belay.transport.RetryTimer;
import io.belay.transport.SourceListener;
import org.agrona.CloseHelper;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Requests status reports from nodes. Not thread-safe.
 * <p>
 * Releases up to 77afd287 do not subscribe to these requests. To distinguish such a node from a dead one, this client opens a
 * probe: a publication that carries no messages, on a stream to which every version subscribes.
 */
public final class NodeReportClient implements AutoCloseable
{
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(2);
    /**
     * The retry interval. A node that is still sending to an earlier client on this port may respond before this client has
     * joined the stream, and that response is lost.
     */
    private static final long RETRY_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(300);
    /**
     * A probe is opened after the timeout divided by this value, by which time a node of the current version has usually
     * connected.
     */
    private static final int PROBE_DELAY_DIVISOR = 8;

    private final AeronStreams streams;
    private final Map<String, NodeRequest> nodeRequests = new TreeMap<>();
    /** The response streams, keyed by the local address on which they listen. */
    private final Map<String, InboundStream> responseStreams = new HashMap<>();

    private static final class NodeRequest
    {
        private final String endpoint;
        private final RetryTimer retry = new RetryTimer(RETRY_INTERVAL_NS);
        private OutboundStream stream;
        private OutboundStream probe;
        private boolean isOldVersion;
        private StatusRequest request;
        private NodeReport report;

        NodeRequest(final String endpoint)
        {
            this.endpoint = endpoint;
        }
    }

    /**
     * Connects to the media driver.
     *
     * @param endpoints      the endpoint of each node, by node name.
     * @param aeronDirectory the directory of a media driver whose link encryption matches that of the nodes.
     */
    public NodeReportClient(final Map<String, String> endpoints, final String aeronDirectory)
    {
        streams = AeronStreams.connect(aeronDirectory, "belay-node-look", Connector.TIMEOUT_NS,
            Loggers.debugHandler(NodeReportClient.class));
        endpoints(endpoints);
    }

    /** Replaces the nodes to query, and closes the streams to those that have moved or are gone. */
    void endpoints(final Map<String, String> endpoints)
    {
        for (final String name : List.copyOf(nodeRequests.keySet()))
        {
            if (!nodeRequests.get(name).endpoint.equals(endpoints.get(name)))
            {
                CloseHelper.close(nodeRequests.remove(name).stream);
            }
        }
        endpoints.forEach((name, endpoint) -> nodeRequests.putIfAbsent(name, new NodeRequest(endpoint)));
    }

    /**
     * Requests a report from every node, and blocks until all have responded or the timeout expires.
     *
     * @param timeoutNs the maximum time to wait, in nanoseconds.
     * @return the reports of the nodes that responded, by node name.
     */
    public Map<String, NodeReport> query(final long timeoutNs)
    {
        poll(); // Discard late responses to the previous query, which are stale.
        nodeRequests.values().forEach(this::begin);
        final long startNs = System.nanoTime();
        while (System.nanoTime() - startNs < timeoutNs &&
            nodeRequests.values().stream().anyMatch((nodeRequest) -> null != nodeRequest.stream && null == nodeRequest.report))
        {
            nodeRequests.values().forEach(this::send);
            if (System.nanoTime() - startNs >= timeoutNs / PROBE_DELAY_DIVISOR)
            {
                nodeRequests.values().forEach(this::beginProbe);
            }

            LockSupport.parkNanos(POLL_INTERVAL_NS);
            poll();
        }

        nodeRequests.values().forEach(NodeReportClient::endProbe);
        final Map<String, NodeReport> reports = new TreeMap<>();
        nodeRequests.forEach((name, nodeRequest) -> reports.compute(name, (same, none) -> nodeRequest.report));

        return reports;
    }

    /** Makes the driver receive datagrams at another endpoint of this machine, if that is free. It accepts no stream there. */
    public void listenAt(final String endpoint)
    {
        try
        {
            streams.inbound(Channels.udp(endpoint), NodeReport.RESPONSE_STREAM_ID, SourceListener.NONE);
        }
        catch (final AeronException ignore)
        {
            // The node reports this when it starts.
        }
    }

    /** Returns how many datagrams the driver has rejected because of an unknown or missing secret. */
    public long wrongSecretCount()
    {
        final LinkCounters counters = new LinkCounters(streams.counters());

        return counters.refused(Refusal.FOREIGN) + counters.refused(Refusal.PLAIN);
    }

    /** Returns whether the last {@link #query} reached the node, but found that it runs a version that cannot send a report. */
    public boolean isOldVersion(final String name)
    {
        return nodeRequests.get(name).isOldVersion;
    }

    private void beginProbe(final NodeRequest nodeRequest)
    {
        if (null == nodeRequest.probe && null != nodeRequest.stream && !nodeRequest.stream.isConnected())
        {
            nodeRequest.probe = streams.ofThread(null).outboundSoon(
                Connector.requestChannel(nodeRequest.endpoint), NodeReport.PROBE_STREAM_ID,
                Loggers.debugHandler(NodeReportClient.class));
        }
    }

    /**
     * Evaluates and closes the probe. Each query uses a new one, because a publication remains connected for several seconds
     * after its node has died.
     */
    private static void endProbe(final NodeRequest nodeRequest)
    {
        nodeRequest.isOldVersion =
            null == nodeRequest.report && null != nodeRequest.probe && nodeRequest.probe.isConnected() &&
            !nodeRequest.stream.isConnected();
        CloseHelper.close(nodeRequest.probe);
        nodeRequest.probe = null;
    }

    /** Returns the secrets that a node reported during the last query, or null if it reported none. */
    public AcceptedSecrets secrets(final String node)
    {
        final StatusRequest request = nodeRequests.get(node).request;

        return null == request ? null : request.secrets();
    }

    private void begin(final NodeRequest nodeRequest)
    {
        nodeRequest.report = null;
        nodeRequest.retry.reset();
        if (null != nodeRequest.request)
        {
            nodeRequest.request.forgetSecrets();
            return;
        }

        try
        {
            final InboundStream replies =
                responseStreams.computeIfAbsent(HostAddress.localAddressFor(nodeRequest.endpoint), this::listen);
            final String replyEndpoint = streams.endpointOf(replies);
            nodeRequest.stream = streams.outbound(Connector.requestChannel(nodeRequest.endpoint), NodeReport.REQUEST_STREAM_ID);
            nodeRequest.request = new StatusRequest(nodeRequest.stream, replyEndpoint);
        }
        catch (final IOException | AeronException | IllegalArgumentException ignore)
        {
            // The node cannot be resolved or reached at the moment. The next query tries again.
        }
    }

    private InboundStream listen(final String address)
    {
        try
        {
            return streams.inbound(
                Channels.udp(address + StatusRequest.RESPONSE_PORT), NodeReport.RESPONSE_STREAM_ID, SourceListener.NONE);
        }
        catch (final AeronException ex)
        {
            return streams.inbound(Channels.udp(address + ":0"), NodeReport.RESPONSE_STREAM_ID, SourceListener.NONE);
        }
    }

    private void send(final NodeRequest nodeRequest)
    {
        final long nowNs = System.nanoTime();
        if (null != nodeRequest.request && null == nodeRequest.report && nodeRequest.retry.isDue(nowNs) &&
            nodeRequest.request.send())
        {
            nodeRequest.retry.onSent(nowNs);
        }
    }

    private void poll()
    {
        responseStreams.values().forEach((stream) -> StatusRequest.poll(stream, this::onPart, this::onSecrets));
    }

    private void onSecrets(final String node, final AcceptedSecrets secrets)
    {
        final NodeRequest nodeRequest = nodeRequests.get(node);
        if (null != nodeRequest && null != nodeRequest.request)
        {
            nodeRequest.request.onSecrets(secrets);
        }
    }

    private void onPart(final String node, final StatePartDecoder part)
    {
        final NodeRequest nodeRequest = nodeRequests.get(node);
        if (null != nodeRequest && null != nodeRequest.request && nodeRequest.request.onPart(part))
        {
            nodeRequest.report = NodeReport.decode(nodeRequest.request.status().byteArray(), nodeRequest.request.statusLength());
        }
    }

    @Override
    public void close()
    {
        streams.close();
    }
}
