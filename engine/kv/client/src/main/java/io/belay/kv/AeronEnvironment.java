package io.belay.kv;

import io.belay.client.BelayClient;
import io.belay.client.log.LogAppender;
import io.belay.driver.BelayDriver;
import io.belay.driver.DriverRefusedException;
import io.belay.kv.wire.NodeAddresses;
import io.belay.kv.wire.StoreStreams;
import io.belay.transport.AeronStreams;
import io.belay.transport.DriverNodes;
import io.belay.transport.ServerConnection;
import io.belay.transport.ServiceStreams;
import io.belay.transport.Streams;
import io.belay.transport.TransportException;
import io.belay.wake.Backoffs;
import io.belay.wake.Sleeper;
import io.belay.wake.WakeIdleStrategy;
import org.agrona.CloseHelper;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** The Aeron side of a client: its media driver connection, its idle strategy, and its streams and logs. */
final class AeronEnvironment implements ClientEnvironment
{
    /**
     * Connect timeout for the node that a replica reports. It is short because that node may have died, and the replicas must
     * then be asked again.
     */
    static final long NODE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(2);

    private final BelayStore.Context context;
    private final BelayDriver driver;
    private final Path directory;
    private final AeronStreams aeron;
    private final Sleeper sleeper;
    private final WakeIdleStrategy idle;
    private final SharedShardLogs logs = new SharedShardLogs(this::clientContext);

    AeronEnvironment(final BelayStore.Context context)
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
    public long nanoTime()
    {
        return System.nanoTime();
    }

    @Override
    public long epochMs()
    {
        return System.currentTimeMillis();
    }

    @Override
    public long randomSeed()
    {
        return new SecureRandom().nextLong();
    }

    @Override
    public ReplicaSelector.Dialer dialer(final String shard)
    {
        return new ShardDialer(shard);
    }

    /** Opens the streams to the replicas of one shard. A store process listens for all shards that its configuration names. */
    private final class ShardDialer implements ReplicaSelector.Dialer
    {
        private final String shard;
        private String dialError = "";

        ShardDialer(final String shard)
        {
            this.shard = shard;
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
                final int streamId = ServiceStreams.newReplyStreamId(aeron, isLocal);
                final ServerConnection connection = ServiceStreams.connect(streams, isLocal ? "" : nodeOrAddress,
                    StoreStreams.requestStreamId(StoreStreams.shardName(context.store, shard), isLocal ? nodeOrAddress : ""),
                    streamId);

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
                String.join(", ", context.addresses)) + dialError + ". Start 'belay kv serve' on the node's machine, with " +
                (shard.isEmpty() ? "" : "'" + shard + "' in ") + "belay.kv." + context.store + ".markets in its configuration" +
                (others.isEmpty() ? "" : "; stores here: " + String.join(", ", others)) + (context.addresses.isEmpty() ? "" :
                "; remote clients also need belay.node.NAME.kv to be set, and the same secret if links are encrypted");
        }
    }

    @Override
    public LogAppender log(final ReplicaSelector replicas)
    {
        return logs.logOf(replicas);
    }

    /** Returns a context for the client that appends commands, which shares this connection to the media driver. */
    private BelayClient.Context clientContext(final ReplicaSelector replicas)
    {
        final BelayClient.Context client = new BelayClient.Context().streams(aeron).aeronDirectoryName(directory.toString())
            .connectTimeoutNs(Math.min(NODE_TIMEOUT_NS, context.timeoutNs))
            .outcomeTimeoutNs(context.timeoutNs).node(replicas.lastStatus().node()).errorHandler(context.errorHandler);

        return !context.isRemote ? client : client.remote(!NodeAddresses.appendEndpoints(replicas.nodes()).isEmpty())
            .reportedNodes(() -> logs.appendEndpoints(replicas));
    }

    @Override
    public void idle(final int work, final long remainingNs)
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

    @Override
    public void sleep(final long ns)
    {
        LockSupport.parkNanos(ns);
    }

    @Override
    public void wake()
    {
        sleeper.wake();
    }

    @Override
    public String describeLoss(final TransportException cause)
    {
        return aeron.describeLoss("the media driver is lost: " + cause.getMessage());
    }

    @Override
    public void closeLogs()
    {
        logs.close();
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(aeron, sleeper, driver);
    }
}
