package io.belay.kv;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

import io.belay.client.BelayClient;
import io.belay.driver.BelayDriver;
import io.belay.driver.DriverRefusedException;
import io.belay.kv.wire.StoreStreams;
import io.belay.transport.AeronStreams;
import io.belay.transport.Connector;
import io.belay.transport.DriverNodes;
import io.belay.transport.OutboundStream;
import io.belay.transport.ServerConnection;
import io.belay.transport.SourceListener;
import io.belay.transport.Streams;
import io.belay.transport.TransportException;
import io.belay.wake.Backoffs;
import io.belay.wake.Sleeper;
import io.belay.wake.WakeIdleStrategy;
import org.agrona.CloseHelper;

/** The Aeron side of a client: its media driver connection, its idle strategy, and the streams that it opens to replicas. */
final class AeronDialer implements ReplicaSelector.Dialer, AutoCloseable
{
    private final BelayStore.Context context;
    private final BelayDriver driver;
    private final Path directory;
    private final AeronStreams aeron;
    private final Sleeper sleeper;
    private final WakeIdleStrategy idle;
    private String dialError = "";

    AeronDialer(final BelayStore.Context context)
    {
        this.context = context;
        BelayDriver embeddedDriver = null;
        try
        {
            // Without configured addresses, remote replicas are discovered through a local one, which needs a running driver.
            embeddedDriver = !context.isRemote ? null : BelayDriver.launchWhereNoneRuns(context.addresses.isEmpty() ?
                DriverNodes.driverDirectory(context.aeronDirectoryName) : context.aeronDirectoryName, context.link);
            directory = Path.of(null == embeddedDriver ? DriverNodes.driverDirectory(context.aeronDirectoryName) :
                embeddedDriver.aeronDirectoryName());
            aeron = AeronStreams.connect(directory.toString(), "belay-kv-client", context.connectTimeoutNs, context.errorHandler);
        }
        catch (final TransportException | DriverRefusedException | UncheckedIOException ex)
        {
            CloseHelper.quietClose(embeddedDriver);
            throw new StoreException(Result.NO_DRIVER, ex.getMessage() + (ex instanceof TransportException ?
                "; start one with 'belay driver', or specify the directory of the driver that the node uses" : ""), null, ex);
        }

        driver = embeddedDriver;
        sleeper = Sleeper.ofCaller(directory);
        idle = new WakeIdleStrategy(sleeper, Backoffs.yieldLong(), true);
    }

    @Override
    public List<String> localNodes()
    {
        return StoreStreams.replicasAt(directory).getOrDefault(context.store, List.of());
    }

    @Override
    public boolean isRemote()
    {
        return context.isRemote;
    }

    @Override
    public StoreReplicaConnection dial(final String nodeOrAddress, final boolean isLocal)
    {
        final Streams streams = aeron.ofCaller(sleeper);
        try
        {
            // The correlation id is unique per driver, so no two of its clients subscribe to the same stream.
            final int streamId = StoreStreams.responseStreamId(aeron.aeron().nextCorrelationId());
            final Supplier<OutboundStream> requests = () -> streams.outbound(
                StoreStreams.toReplica(isLocal ? "" : nodeOrAddress),
                StoreStreams.requestStreamId(context.store, isLocal ? nodeOrAddress : ""));
            final ServerConnection connection = isLocal ?
                Connector.connectLocal(streams, streamId, SourceListener.NONE, requests) :
                Connector.connect(streams, nodeOrAddress, streamId, SourceListener.NONE, requests);

            return new StoreReplicaConnection(nodeOrAddress, connection.requests(), connection.replies(), streamId,
                connection.replyEndpoint());
        }
        catch (final IOException | RuntimeException ex)
        {
            dialError = "; " + nodeOrAddress + " cannot be reached: " + ex.getMessage();
            return null;
        }
    }

    @Override
    public String describeSearch()
    {
        final Set<String> others = StoreStreams.replicasAt(directory).keySet();
        others.remove(context.store);

        return " at the media driver in " + directory + (context.addresses.isEmpty() ? "" : " or at " +
            String.join(", ", context.addresses)) + dialError + ". Start 'belay kv serve' on the node's machine, with belay.kv." +
            context.store + ".markets in its configuration" + (others.isEmpty() ? "" : "; stores here: " +
            String.join(", ", others)) + (context.addresses.isEmpty() ? "" : "; remote clients also need belay.node.NAME.kv to " +
            "be set, and the same secret if links are encrypted");
    }

    /** Returns a context for the client that appends commands, which shares this connection to the media driver. */
    BelayClient.Context clientContext()
    {
        return new BelayClient.Context().streams(aeron).aeronDirectoryName(directory.toString());
    }

    /**
     * Idles for at most {@code remainingNs} if no work was done.
     *
     * @throws TransportException if the connection to the media driver is lost.
     */
    void idle(final int work, final long remainingNs)
    {
        if (work > 0)
        {
            idle.reset();
        }
        else if (aeron.isDriverAlive())
        {
            idle.idle(remainingNs);
        }
        else
        {
            throw new TransportException("the driver has exited or has timed out this client", aeron.loss());
        }
    }

    /** Ends the current or the next sleep in {@link #idle}. Any thread may call this. */
    void wake()
    {
        sleeper.wake();
    }

    String describeLoss(final TransportException cause)
    {
        return aeron.describeLoss("the media driver is lost: " + cause.getMessage());
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(aeron, sleeper, driver);
    }
}
