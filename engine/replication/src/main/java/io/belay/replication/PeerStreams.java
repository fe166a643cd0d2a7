package io.belay.replication;

import io.belay.transport.OutboundStream;
import org.agrona.CloseHelper;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * The streams to each other node, so that a running node can move or close them. Only the control thread uses it. That thread
 * also closes them, because an agent would wait for Aeron's lock while the next stream is being opened.
 */
final class PeerStreams
{
    private final Map<Integer, Map<String, Route>> byNodeId = new HashMap<>();
    private final Executor control;

    /** A stream, how it is opened, and the thread that writes to it. */
    private record Route(ReplaceableStream stream, IntFunction<OutboundStream> opener, Executor thread)
    {
    }

    PeerStreams(final Executor control)
    {
        this.control = control;
    }

    /** Opens a stream unless the node has one for that purpose, and passes it on, on the thread that writes to it. */
    void open(
        final int nodeId,
        final String purpose,
        final IntFunction<OutboundStream> opener,
        final Executor thread,
        final Consumer<OutboundStream> user)
    {
        if (!routesTo(nodeId).containsKey(purpose))
        {
            final ReplaceableStream stream = new ReplaceableStream(opener.apply(nodeId));
            routesTo(nodeId).put(purpose, new Route(stream, opener, thread));
            thread.execute(() -> user.accept(stream));
        }
    }

    private Map<String, Route> routesTo(final int nodeId)
    {
        return byNodeId.computeIfAbsent(nodeId, (id) -> new LinkedHashMap<>());
    }

    /** Opens all streams to a node again, at its current address. */
    void reopen(final int nodeId)
    {
        routesTo(nodeId).values().forEach((route) -> replace(route, route.opener.apply(nodeId)));
    }

    void close(final int nodeId)
    {
        routesTo(nodeId).values().forEach((route) -> replace(route, null));
    }

    private void replace(final Route route, final OutboundStream next)
    {
        route.thread.execute(() ->
        {
            final OutboundStream previous = route.stream.replace(next);
            control.execute(() -> CloseHelper.quietClose(previous));
        });
    }
}
