package io.belay.runner;

import io.belay.client.BelayClient;
import io.belay.support.internal.log.Loggers;
import io.belay.support.thread.Daemons;
import io.belay.transport.AeronStreams;
import io.belay.transport.Channels;
import io.belay.transport.Connector;
import io.belay.transport.InboundStream;
import io.belay.transport.OutboundStream;
import io.belay.transport.ServiceStreams;
import io.belay.transport.SourceListener;
import io.belay.transport.Streams;
import io.belay.wake.Backoffs;
import io.belay.wake.Sleeper;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** What a replica beside a node has at its media driver. It is replaced as a whole when the driver is lost. */
final class DriverConnection implements AutoCloseable
{
    private static final long CLIENT_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(2);
    private static final int RESEND_BYTES = 4 << 20;
    private static final long OUTCOME_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);

    final AeronStreams aeron;
    /** Runs the connection attempts of the clients that share {@link #aeron}. */
    private final ExecutorService connector = Executors.newCachedThreadPool(Daemons.factory("belay-runner-connect"));
    private Streams streams;
    private InboundStream localHellos;
    private InboundStream remoteHellos;

    /** @throws TransportException if no media driver runs within the timeout. */
    DriverConnection(final String driverDirectory, final long timeoutNs)
    {
        aeron = AeronStreams.connect(driverDirectory, "belay-runner", timeoutNs, Loggers.debugHandler(DriverConnection.class));
    }

    /** Returns the id of the stream on which the replicas of a market receive hellos. */
    static int helloStreamId(final String market)
    {
        return ServiceStreams.requestStreamId("runner:" + market);
    }

    /** Returns the settings that all appenders of commands share. */
    static BelayClient.Context clientContext(final AeronStreams aeron, final String name, final String node)
    {
        return new BelayClient.Context().streams(aeron).aeronDirectoryName(aeron.directoryName()).node(node).clientName(name)
            .connectTimeoutNs(CLIENT_TIMEOUT_NS).resendBufferLength(RESEND_BYTES).outcomeTimeoutNs(OUTCOME_TIMEOUT_NS)
            .batchAppends(true).idleStrategy(Backoffs.parkAtOnce());
    }

    /** Stops the connection attempts, which must not read the driver's memory after the Aeron client has unmapped it. */
    static void stop(final ExecutorService connector)
    {
        Daemons.stop(connector, 2 * CLIENT_TIMEOUT_NS);
    }

    /**
     * Subscribes to the gateways' hellos.
     *
     * @param address the host and port for gateways on other machines, or null.
     */
    void listen(final String market, final String address, final Sleeper sleeper)
    {
        streams = aeron.ofThread(sleeper);

        // All replicas on this machine receive the same hellos. One that is blocked must not hold up the others.
        localHellos = Connector.limitToShortRequests(
            streams.inbound(Channels.ipc() + "?tether=false", helloStreamId(market), SourceListener.NONE));
        remoteHellos = null == address ? null : ServiceStreams.listen(streams, address, helloStreamId(market));
    }

    int pollHellos(final GatewayServer server, final long nowNs)
    {
        return server.poll(localHellos, true, nowNs) + (null == remoteHellos ? 0 : server.poll(remoteHellos, false, nowNs));
    }

    OutboundStream openReplies(final String endpoint, final int streamId, final ErrorHandler onRefusal)
    {
        return ServiceStreams.openReplies(streams, remoteHellos, endpoint, streamId, onRefusal);
    }

    void execute(final Runnable connectionAttempt)
    {
        connector.execute(connectionAttempt);
    }

    boolean isLost()
    {
        return !aeron.isDriverAlive() || aeron.hasEnded();
    }

    @Override
    public void close()
    {
        stop(connector);
        CloseHelper.quietClose(aeron);
    }
}
