package io.belay.client;

import java.util.ArrayList;
import java.util.List;

import io.belay.transport.MemoryStreams;
import io.belay.transport.NodeConnection;
import io.belay.transport.OutboundStream;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A client and a scripted node on one thread, connected by in-memory streams. Whenever the client idles, the clock advances by a
 * millisecond and the node runs a duty cycle.
 */
final class SessionRig
{
    static final long MILLISECOND_NS = 1_000_000;

    final MemoryStreams streams = new MemoryStreams(256 * 1024, 1376);
    final FakeNodes nodes = new FakeNodes(streams);
    final FakeNode node = new FakeNode(streams, "alpha", FakeNode.APPEND_STREAM_ID);
    final List<FakeNode> others = new ArrayList<>();
    final List<Outcome> outcomes = new ArrayList<>();
    final List<Long> parkedNs = new ArrayList<>();
    final UnsafeBuffer bytes = new UnsafeBuffer(new byte[64 * 1024]);
    final BelayClient.Context context = new BelayClient.Context()
        .clientId(4242)
        .clientName("test")
        .window(8)
        .idleStrategy(new Idling())
        .outcomeHandler((outcome) -> outcomes.add(outcome.copy()));
    long nowNs = 50 * MILLISECOND_NS;
    boolean isNodePaused;
    Runnable onIdle = () -> {};
    OutboundStream requests;
    BelayClient client;

    SessionRig connect()
    {
        context.park = this::park;
        final ResponseStreamMonitor source = new ResponseStreamMonitor();
        final NodeConnection connection =
            nodes.open(nodes.register("alpha", FakeNode.APPEND_STREAM_ID), source);
        requests = connection.requests();
        client = BelayClient.open(context, () -> nowNs, nodes, connection, source, context.connectTimeoutNs);

        return this;
    }

    /** Adds another node on the same host. It owns no market, and responds to appends immediately. */
    FakeNode addNode(final String name)
    {
        final FakeNode other = new FakeNode(streams, name, FakeNode.APPEND_STREAM_ID + 1 + others.size());
        other.isOwner = false;
        other.answersAtOnce = true;
        other.owner = node.name;
        others.add(other);
        nodes.register(name, other.appendStreamId);

        return other;
    }

    /** Polls the client while the clock advances. */
    void pollFor(final int milliseconds)
    {
        for (int i = 0; i < milliseconds; i++)
        {
            client.poll();
            context.idleStrategy.idle();
        }
        client.poll();
    }

    Market market()
    {
        return client.market("BTC-USD");
    }

    long append(final Market market, final int length)
    {
        return market.append(bytes, 0, length);
    }

    private void park(final long ns)
    {
        parkedNs.add(ns);
        nowNs += ns;
        work();
        onIdle.run();
    }

    private void work()
    {
        if (!isNodePaused)
        {
            node.doWork();
        }
        others.forEach(FakeNode::doWork);
    }

    private final class Idling implements IdleStrategy
    {
        @Override
        public void idle(final int workCount)
        {
            idle();
        }

        @Override
        public void idle()
        {
            nowNs += MILLISECOND_NS;
            work();
            onIdle.run();
        }

        @Override
        public void reset()
        {
            // There is no state to reset.
        }
    }
}
