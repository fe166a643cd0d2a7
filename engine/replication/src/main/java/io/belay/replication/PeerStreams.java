package io.belay.replication;

import io.belay.transport.OutboundStream;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/** The streams to each other node, so that a running node can move or close them. Only the control thread uses it. */
final class PeerStreams
{
    private final Map<Integer, List<Route>> byNodeId = new HashMap<>();

    /** A stream, how it is opened, and the thread that writes to it. */
    private record Route(ReplaceableStream stream, IntFunction<OutboundStream> opener, Executor thread)
    {
    }

    /** Opens a stream, and passes it on, on the thread that writes to it. */
    void open(
        final int nodeId, final IntFunction<OutboundStream> opener, final Executor thread, final Consumer<OutboundStream> user)
    {
        final ReplaceableStream stream = new ReplaceableStream(opener.apply(nodeId));
        byNodeId.computeIfAbsent(nodeId, (id) -> new ArrayList<>()).add(new Route(stream, opener, thread));
        thread.execute(() -> user.accept(stream));
    }

    boolean has(final int nodeId)
    {
        return byNodeId.containsKey(nodeId);
    }

    /** Opens all streams to a node again, at its current address. */
    void reopen(final int nodeId)
    {
        for (final Route route : byNodeId.get(nodeId))
        {
            final OutboundStream next = route.opener.apply(nodeId);
            route.thread.execute(() -> route.stream.replace(next));
        }
    }

    void close(final int nodeId)
    {
        byNodeId.get(nodeId).forEach((route) -> route.thread.execute(route.stream::close));
    }
}
