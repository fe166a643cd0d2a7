package io.belay.files.peer;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.belay.files.store.RateLimiter;
import io.belay.support.internal.log.Loggers;
import io.belay.transport.AeronStreams;
import io.belay.transport.CachingNameResolver;
import io.belay.transport.Channels;
import io.belay.transport.Connector;
import io.belay.transport.InboundStream;
import io.belay.transport.SourceListener;
import io.belay.transport.Streams;
import io.belay.transport.TransportException;
import io.belay.transport.internal.SenderNames;
import io.belay.wake.Backoffs;
import io.belay.wake.Sleeper;
import io.belay.wake.WakeIdleStrategy;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;

/** The Aeron streams and the idle strategy of one thread that downloads or serves files through the local media driver. */
public final class PeerStreams implements AutoCloseable
{
    private static final long RESPONSE_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final int REQUEST_STREAM_ID = 1201;
    private static final int RESPONSE_STREAM_ID = 1202;
    /** The term length of a response stream. At most half of it is in flight to one machine. */
    private static final int RESPONSE_TERM_BYTES = 2 << 20;

    private final AeronStreams aeron;
    private final Sleeper sleeper;
    private final Streams streams;
    private final WakeIdleStrategy idle;
    private final ErrorHandler errors;

    /**
     * Connects to the media driver.
     *
     * @param directory the media driver's directory.
     * @param errors    receives Aeron errors.
     * @throws TransportException if no media driver is running in that directory.
     */
    public PeerStreams(final String directory, final ErrorHandler errors)
    {
        this.errors = errors;
        aeron = AeronStreams.connect(directory, "belay-files", Connector.TIMEOUT_NS, errors);
        sleeper = Sleeper.ofAgent(Path.of(directory));
        streams = aeron.ofThread(sleeper);
        idle = new WakeIdleStrategy(sleeper, Backoffs.spinBriefly(), true);
    }

    /**
     * Opens the streams to a peer.
     *
     * @param name     the name of the peer.
     * @param endpoint the address and port of the peer's server.
     * @throws IOException if the address cannot be resolved or there is no route to it.
     */
    public Peer connect(final String name, final String endpoint) throws IOException
    {
        return new Peer(name, Connector.connect(streams, endpoint, RESPONSE_STREAM_ID, SourceListener.NONE,
            () -> streams.outboundSoon(Connector.requestChannel(endpoint), REQUEST_STREAM_ID, errors)));
    }

    /**
     * Opens a file server.
     *
     * @param endpoint the address and port to listen on.
     * @param mtuBytes the maximum length of the datagrams that the server sends.
     */
    public FileServer listen(
        final String endpoint,
        final int mtuBytes,
        final FileServer.Source source,
        final RateLimiter rateLimiter,
        final System.Logger errorLog)
    {
        final InboundStream requests =
            CachingNameResolver.openWithRetries(
            () -> streams.inbound(SenderNames.enforcing(Channels.udp(endpoint)), REQUEST_STREAM_ID, SourceListener.NONE));

        return new FileServer(
            requests,
            (clientEndpoint) -> streams.outboundSoon(
                requests.replyChannel(Channels.udp(clientEndpoint, mtuBytes, RESPONSE_TERM_BYTES)), RESPONSE_STREAM_ID, errors),
            source, rateLimiter, errorLog);
    }

    /** The signature of release 0.3.0, which logs on the calling thread. */
    public FileServer listen(
        final String endpoint,
        final int mtuBytes,
        final FileServer.Source source,
        final RateLimiter rateLimiter,
        final Consumer<String> errorLog)
    {
        return listen(endpoint, mtuBytes, source, rateLimiter, Loggers.to(errorLog));
    }

    /**
     * Idles after a duty cycle.
     *
     * @param work      the amount of work done in the duty cycle.
     * @param timeoutNs the maximum time to sleep if no work was done.
     * @throws TransportException if the media driver has stopped.
     */
    public void idle(final int work, final long timeoutNs)
    {
        if (work > 0)
        {
            idle.idle(work);
        }
        else
        {
            idle.idle(timeoutNs);
        }

        if (!aeron.isDriverAlive())
        {
            throw new TransportException(aeron.describeLoss("the connection to the local media driver was lost"), aeron.loss());
        }
    }

    /** Idles briefly. For callers that have nothing to do but wait for a response. */
    public void awaitResponse()
    {
        idle(0, RESPONSE_WAIT_NS);
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(aeron, sleeper);
    }
}
