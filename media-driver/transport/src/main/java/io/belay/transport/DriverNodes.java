package io.belay.transport;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.exceptions.AeronException;
import io.belay.support.internal.log.Loggers;
import io.belay.support.thread.Interrupts;
import io.belay.transport.NodeNotFoundException.Reason;
import io.belay.wake.Sleeper;
import io.belay.wake.WakeIdleStrategy;
import org.agrona.CloseHelper;
import org.agrona.concurrent.IdleStrategy;

/**
 * Finds and connects to the nodes that use one media driver, as another client of that driver.
 */
public final class DriverNodes implements Nodes
{
    /** The waiting thread parks between polls, to leave the CPU to a node that is starting. */
    private static final long POLL_INTERVAL_NS = 1_000_000;

    private static final int RESPONSE_STREAM_BIT = 0x4000_0000;

    private final AeronStreams streams;
    /** Null if the streams belong to the caller. */
    private final OwnStreamsListener ownStreams;
    private final long driverWaitNs;
    /** Created on first use, because it needs a slot of the wake table only if {@link #idleStrategy} is called. */
    private Sleeper sleeper;

    private static final class OwnStreamsListener implements DriverListener
    {
        private volatile BooleanSupplier isInUse = () -> false;

        @Override
        public void onDriverLost(final Throwable cause)
        {
            Loggers.debugHandler(DriverNodes.class).onError(cause);
        }

        @Override
        public boolean isAtWork()
        {
            return isInUse.getAsBoolean();
        }
    }

    private DriverNodes(final AeronStreams streams, final OwnStreamsListener ownStreams, final long driverWaitNs)
    {
        this.streams = streams;
        this.ownStreams = ownStreams;
        this.driverWaitNs = driverWaitNs;
    }

    /**
     * Connects to the driver. Blocks until it is running or the search times out.
     *
     * @param search specifies the driver and the timeout.
     * @return the nodes of that driver.
     * @throws NodeNotFoundException if no driver was found.
     */
    public static DriverNodes connect(final NodeSearch search)
    {
        return null == search.streams() ? connectToDriver(search) : new DriverNodes(search.streams(), null, 0);
    }

    /** Returns how long {@link #connect} has waited for the driver to start, in nanoseconds. */
    public long driverWaitNs()
    {
        return driverWaitNs;
    }

    /**
     * Finds a node and opens streams to it. Blocks until the node has subscribed to requests, or the timeout expires.
     *
     * @param search    specifies the node.
     * @param timeoutNs the remaining time in nanoseconds.
     * @param listener  notified during polling when the node's response stream becomes available or unavailable.
     * @return the streams, which the caller must close.
     * @throws NodeNotFoundException if the node could not be reached.
     */
    public NodeConnection connectToNode(final NodeSearch search, final long timeoutNs, final SourceListener listener)
    {
        final long deadlineNs = System.nanoTime() + timeoutNs;
        NodeConnection connection = null;
        try
        {
            while (true)
            {
                // Look the node up on each pass. If it restarts, it has a newer counter and possibly a different stream id.
                final NodeCounter newest = NodeCounter.newest(registeredNodes(), search.nodeName());
                if (null != newest && (null == connection || !newest.equals(connection.node())))
                {
                    CloseHelper.quietClose(connection);
                    connection = open(newest, listener);
                }
                if (null != newest && connection.requests().isConnected())
                {
                    return connection;
                }
                if (System.nanoTime() - deadlineNs > 0 || Interrupts.isPending())
                {
                    throw notFoundError(search, connection);
                }

                LockSupport.parkNanos(POLL_INTERVAL_NS);
            }
        }
        catch (final TransportException ex)
        {
            CloseHelper.quietClose(connection);
            throw new NodeNotFoundException(Reason.NO_DRIVER, ex.getMessage(), ex);
        }
        catch (final RuntimeException ex)
        {
            CloseHelper.quietClose(connection);
            throw ex;
        }
    }

    @Override
    public List<NodeCounter> available()
    {
        final Map<String, NodeCounter> newest = new TreeMap<>();
        try
        {
            for (final NodeCounter node : registeredNodes())
            {
                newest.merge(node.nodeName(), node, (a, b) -> a.registrationId() > b.registrationId() ? a : b);
            }
        }
        catch (final TransportException ignore)
        {
            return new ArrayList<>(); // The caller learns of the loss from isDriverAlive().
        }

        return new ArrayList<>(newest.values());
    }

    /** Reads the nodes from the driver's counters, which can become unavailable during the read if the driver is lost. */
    private List<NodeCounter> registeredNodes()
    {
        try
        {
            return NodeCounter.find(streams.counters());
        }
        catch (final RuntimeException ex)
        {
            if (isDriverAlive())
            {
                throw ex;
            }

            throw new TransportException(
                streams.describeLoss("the media driver in " + directory() + " is lost") + "; connect again", ex);
        }
    }

    /** Returns the remote nodes that the local nodes advertise, or an empty list once the driver is lost. */
    List<RemoteNode> remoteNodes()
    {
        try
        {
            return RemoteNode.find(streams.counters());
        }
        catch (final RuntimeException ex)
        {
            if (isDriverAlive())
            {
                throw ex;
            }

            return List.of();
        }
    }

    /** Returns the stream factory for the client's thread. */
    Streams callerStreams()
    {
        sleeper = null == sleeper ? Sleeper.ofPollingCaller(Path.of(directory())) : sleeper;

        return streams.ofCaller(sleeper);
    }

    @Override
    public NodeConnection open(final NodeCounter node, final SourceListener listener)
    {
        // Correlation ids are unique within a driver, so no two of its clients get the same response stream.
        try
        {
            final int responseStreamId =
                RESPONSE_STREAM_BIT | (int)(streams.aeron().nextCorrelationId() & (RESPONSE_STREAM_BIT - 1));
            final ServerConnection connection = Connector.connectLocal(callerStreams(), responseStreamId, listener,
                () -> callerStreams().outbound(Channels.ipc(Channels.REQUEST_TERM_BYTES), node.appendStreamId()));

            return new NodeConnection(node, connection.requests(), connection.replies(), responseStreamId);
        }
        catch (final AeronException ex)
        {
            throw new TransportException("the media driver in " + directory() + " did not open the streams to node '" +
                node.nodeName() + "': " + ex.getMessage(), ex);
        }
    }

    @Override
    public void delayUnmappingWhile(final BooleanSupplier isInUse)
    {
        if (null != ownStreams)
        {
            ownStreams.isInUse = isInUse;
        }
    }

    @Override
    public boolean isDriverAlive()
    {
        return streams.isDriverAlive();
    }

    @Override
    public boolean wasPaused()
    {
        return streams.wasPaused();
    }

    /**
     * Returns the idle strategy with which a client waits for outcomes. It sleeps if the driver does, and otherwise polls.
     * Call this before a stream is opened, or the strategy always polls.
     *
     * @param polling the strategy to use when the client does not sleep.
     */
    public IdleStrategy idleStrategy(final IdleStrategy polling)
    {
        sleeper = null == sleeper ? Sleeper.ofCaller(Path.of(directory())) : sleeper;

        return new WakeIdleStrategy(sleeper, polling, true);
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(null != ownStreams ? streams : null, sleeper);
    }

    private String directory()
    {
        return streams.aeron().context().aeronDirectoryName();
    }

    private NodeNotFoundException notFoundError(final NodeSearch search, final NodeConnection connection)
    {
        if (null != connection)
        {
            return new NodeNotFoundException(Reason.NOT_LISTENING, "node '" + connection.node().nodeName() +
                "' is registered in " + directory() + " but does not accept requests: it is starting, or has just died; check " +
                "'belay status' and connect again");
        }

        return new NodeNotFoundException(Reason.NO_NODE, (null == search.nodeName() ? "no node uses" : "node '" +
            search.nodeName() + "' does not use") + " the media driver in " + directory() +
            "; it may still be starting. Otherwise start it with 'belay node FILE', or specify the directory of the driver " +
            "that it uses" +
            otherNodesHint());
    }

    /** Suggests the other nodes of the driver, since the market may have been handed over to one of them. */
    private String otherNodesHint()
    {
        final List<String> names = available().stream().map(NodeCounter::nodeName).toList();

        return names.isEmpty() ? "" :
            ". Appends can go through " + String.join(" or ", names) + ", too: any node redirects a client to the owner of a " +
            "market";
    }

    /**
     * Returns the given driver directory, or Aeron's default directory if the argument is null.
     */
    public static String driverDirectory(final String name)
    {
        return null == name ? CommonContext.getAeronDirectoryName() : name;
    }

    private static DriverNodes connectToDriver(final NodeSearch search)
    {
        final String directory = driverDirectory(search.aeronDirectoryName());
        final Aeron.Context context = AeronStreams.daemonContext(directory, "belay-client");
        try
        {
            // Wait for the driver before connecting. Aeron's own connect timeout also serves as the driver liveness timeout.
            final DriverHeartbeatClock time = new DriverHeartbeatClock(context);
            final long startNs = System.nanoTime();
            long waitedNs = 0;
            while (!time.isDriverAlive())
            {
                waitedNs = System.nanoTime() - startNs;
                if (waitedNs > search.timeoutNs() || Interrupts.isPending())
                {
                    throw new NodeNotFoundException(Reason.NO_DRIVER, noDriverMessage(directory));
                }
                LockSupport.parkNanos(POLL_INTERVAL_NS);
            }

            final OwnStreamsListener listener = new OwnStreamsListener();

            return new DriverNodes(AeronStreams.connect(context, time, search.errorHandler(), listener), listener, waitedNs);
        }
        catch (final AeronException ex)
        {
            throw new NodeNotFoundException(Reason.NO_DRIVER, noDriverMessage(directory), ex);
        }
        catch (final UncheckedIOException ex)
        {
            throw new NodeNotFoundException(Reason.NO_DRIVER, ex.getMessage(), ex);
        }
    }

    private static String noDriverMessage(final String directory)
    {
        return "no media driver runs in " + directory +
            "; start one with 'belay dev', 'belay up' or 'belay driver', or specify the directory of the driver that the node " +
            "uses. A node with " +
            "belay.driver.embedded runs its own driver: start that node";
    }
}
