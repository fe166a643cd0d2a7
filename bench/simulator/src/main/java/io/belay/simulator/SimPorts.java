package io.belay.simulator;

import io.belay.sbe.client.MessageHeaderDecoder;
import io.belay.sbe.client.OpenMarketDecoder;
import io.belay.transport.NodeConnection;
import io.belay.transport.NodeCounter;
import io.belay.transport.Nodes;
import io.belay.transport.SourceListener;
import io.belay.wire.Entry;
import io.belay.wire.MarketId;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.List;

/**
 * A trading process's view of the nodes on its machine, and its streams to and from them. These model IPC: no message is lost,
 * but the death of a node is noticed late.
 */
final class SimPorts implements Nodes
{
    private static final long DEATH_NOTICED_NS_MAX = 3_000_000_000L;

    private final SimWorld world;
    private final List<Port> ports = new ArrayList<>();

    /** The request and response streams for one node. */
    private static final class Port
    {
        private final SimNode node;
        private final SimStream requests;
        private final SimChannel answers;
        private final SimReceiver receiver;
        private SimStream response;
        private long diedNs = Long.MAX_VALUE;
        private long deathNoticedNs = Long.MAX_VALUE;

        Port(final SimNode node, final SimStream requests, final SimChannel answers, final SimReceiver receiver)
        {
            this.node = node;
            this.requests = requests;
            this.answers = answers;
            this.receiver = receiver;
        }
    }

    SimPorts(final SimWorld world)
    {
        this.world = world;
    }

    @Override
    public List<NodeCounter> available()
    {
        return world.nodes().stream().filter(SimNode::isRunning).map(SimPorts::counter).toList();
    }

    /** Returns the counter by which a running node advertises itself. */
    static NodeCounter counter(final SimNode node)
    {
        return new NodeCounter(node.nodeId, node.nodeId, "n" + node.nodeId, node.instance);
    }

    @Override
    public NodeConnection open(final NodeCounter counter, final SourceListener listener)
    {
        final SimNode node = world.node(counter.nodeId());
        final int streamId = world.add(this);
        final SimChannel answers = world.network().answersTo(streamId);
        final Port port = new Port(
            node,
            world.network().appendsTo(node.nodeId).open(node.nodeId, (message) -> {}),
            answers,
            answers.listen(node.nodeId, listener, SimReceiver.ALL_SOURCES));
        if (world.mix().dropsFeatureProbes())
        {
            port.requests.drop(SimPorts::isFeatureProbe);
        }

        ports.add(port);
        world.trace(() -> "a trading process opens stream " + port.requests.sourceId() + " to " + node);

        return new NodeConnection(counter, port.requests, port.receiver, streamId);
    }

    private static boolean isFeatureProbe(final byte[] message)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(message);

        return OpenMarketDecoder.TEMPLATE_ID == Entry.templateId(buffer, 0) &&
            MarketId.NONE == new OpenMarketDecoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder()).marketId();
    }

    /** Opens the stream on which a node sends the client's outcomes. */
    SimStream openResponse(final SimNode node, final int streamId)
    {
        final SimChannel answers = world.network().answersTo(streamId);
        final SimStream response = answers.open(node.nodeId, (message) -> {});
        for (final Port port : ports)
        {
            if (port.answers == answers)
            {
                port.response = response;

                return response;
            }
        }

        response.disconnect(); // The client has closed the connection meanwhile.

        return response;
    }

    void onNodeDied(final SimNode node)
    {
        for (final Port port : ports)
        {
            if (port.node == node)
            {
                port.diedNs = Math.min(port.diedNs, world.nowNs());
                port.deathNoticedNs =
                    Math.min(port.deathNoticedNs, world.nowNs() + world.random().nextLong(DEATH_NOTICED_NS_MAX));
            }
        }
    }

    /** Makes the simulated media driver notice all dead nodes immediately. */
    void noticeDeaths()
    {
        ports.forEach((port) -> port.deathNoticedNs = Math.min(port.deathNoticedNs, port.diedNs));
    }

    /** Acts as the media driver: ends the streams whose other end is gone. */
    void step()
    {
        for (int i = ports.size() - 1; i >= 0; i--)
        {
            final Port port = ports.get(i);
            if (port.requests.isClosed())
            {
                ports.remove(i);
                close(port);
            }
            else if (null != port.response && (port.response.isClosed() || world.nowNs() >= port.deathNoticedNs))
            {
                final SimReceiver.Lane lane = port.receiver.lane(port.response.sourceId());
                if (null != lane)
                {
                    lane.end();
                }
            }
        }
    }

    /** Closes all streams because the trading process was killed. */
    void die()
    {
        ports.forEach(this::close);
        ports.clear();
    }

    private void close(final Port port)
    {
        world.trace(() -> "stream " + port.requests.sourceId() + " to " + port.node + " is closed");
        world.network().appendsTo(port.node.nodeId).sourceDied(port.requests);
        port.answers.removeReceiver(port.receiver);
        if (null != port.response)
        {
            port.response.disconnect();
        }
    }

    @Override
    public boolean isDriverAlive()
    {
        return true;
    }

    @Override
    public void close()
    {
        step();
    }
}
