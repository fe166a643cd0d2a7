package io.belay.fanout;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

import io.belay.support.internal.log.Loggers;
import io.belay.support.thread.Interrupts;
import io.belay.transport.AeronStreams;
import io.belay.transport.CachingNameResolver;
import io.belay.transport.Channels;
import io.belay.transport.Connector;
import io.belay.transport.DriverNodes;
import io.belay.transport.ServerConnection;
import io.belay.transport.SourceListener;
import io.belay.transport.Streams;
import io.belay.transport.TransportException;
import io.belay.transport.internal.DatagramSize;
import io.belay.wake.Sleeper;
import io.belay.wake.WakeIdleStrategy;
import org.agrona.BitUtil;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.SystemNanoClock;

/** Reads frames from servers on other machines, through a media driver on this machine. */
final class RemoteLink implements FrameSource
{
    static final int REQUEST_STREAM_ID = 1101;
    static final int FRAME_STREAM_ID = 1102;
    /** The term length of the request stream. A message may use an eighth of it, which is enough for about 15,000 markets. */
    static final int REQUEST_TERM_BYTES = 8 << 20;

    static final String NO_RESPONSE_ADVICE = "Run 'belay serve' on that node's machine, and allow UDP in both directions. If " +
        "links are encrypted, the server responds only to readers that have the same secret (belay.link.secret.file) and a " +
        "clock within 5 minutes of its own";

    private static final int TERM_BYTES_MIN = 64 << 10;
    private static final int TERM_BYTES_PER_MARKET = 1024;

    /** A server that is listening gets more time. On a busy machine, its first session can take several seconds. */
    static final long CONNECTED_TIMEOUT_NS = 3 * Connector.TIMEOUT_NS;
    private static final long IDLE_NS = 20_000_000L;
    private static final long DOWNLOAD_IDLE_NS = 1_000_000L;

    private final List<String> servers;
    private final Sleeper sleeper;
    private final WakeIdleStrategy idle;
    private final AeronStreams streams;
    private final RoutedFrames frames;

    private RemoteLink(final BelayReader.Context context, final AeronStreams streams, final Sleeper sleeper)
    {
        servers = List.of(context.server.split(",", -1));
        this.streams = streams;
        this.sleeper = sleeper;
        idle = LocalFrames.idleStrategy(sleeper);
        final Streams thread = streams.ofCaller(sleeper);
        frames = new RoutedFrames(
            context, servers.stream().map((server) -> connectTo(thread, server)).toList(),
            (index) -> connectTo(thread, servers.get(index), surveyTermBytes()), SystemNanoClock.INSTANCE,
            () -> ThreadLocalRandom.current().nextLong());
    }

    /** All readers survey at once during a failover, and each stream takes three terms of a server's shared memory. */
    private int surveyTermBytes()
    {
        final int needed = TERM_BYTES_MIN / 2 + TERM_BYTES_PER_MARKET * frames.positions().size();

        return Math.min(REQUEST_TERM_BYTES, Math.max(TERM_BYTES_MIN, BitUtil.findNextPositivePowerOfTwo(needed)));
    }

    private static ServerConnection connectTo(final Streams thread, final String server)
    {
        return connectTo(thread, server, REQUEST_TERM_BYTES);
    }

    private static ServerConnection connectTo(final Streams thread, final String server, final int termBytes)
    {
        try
        {
            return Connector.connect(thread, server, FRAME_STREAM_ID, SourceListener.NONE, () ->
                CachingNameResolver.openWithRetries(
                () -> thread.outbound(
                    Channels.udp(server, DatagramSize.forClientLink(server), termBytes), REQUEST_STREAM_ID)));
        }
        catch (final IOException | IllegalArgumentException ex)
        {
            throw new ReaderException(ReaderException.Code.NO_NODE, "server '" + server +
                "' cannot be reached. Specify its host and port, as in 10.0.0.7:40500", ex);
        }
    }

    /** Connects, and blocks until a server has confirmed the start positions. */
    static RemoteLink open(final BelayReader.Context context)
    {
        final String directory = DriverNodes.driverDirectory(context.aeronDirectoryName);
        final AeronStreams streams = connect(directory, "belay-reader", Loggers.debugHandler(RemoteLink.class));
        final Sleeper sleeper = Sleeper.ofAgent(Path.of(directory));
        try
        {
            final RemoteLink link = new RemoteLink(context, streams, sleeper);
            link.awaitStart();

            return link;
        }
        catch (final RuntimeException ex)
        {
            CloseHelper.quietCloseAll(streams, sleeper);
            if (Interrupts.isPending())
            {
                throw ReaderException.interrupted(ex);
            }

            throw ex instanceof ReaderException readerException ? readerException : new ReaderException(
                ReaderException.Code.REFUSED, "server " + context.server + " cannot be contacted: " + ex.getMessage(), ex);
        }
    }

    /** Downloads the newest snapshot of a market. Returns null if it has none. */
    static MarketSnapshot newestSnapshot(final BelayReader.Context context, final String market)
    {
        final String directory = DriverNodes.driverDirectory(context.aeronDirectoryName);
        final AeronStreams streams = connect(directory, "belay-reader", Loggers.debugHandler(RemoteLink.class));
        final Sleeper sleeper = Sleeper.ofAgent(Path.of(directory));
        try
        {
            final WakeIdleStrategy idle = LocalFrames.idleStrategy(sleeper);
            final Streams thread = streams.ofCaller(sleeper);

            return new RemoteSnapshots((server) -> connectTo(thread, server), SystemNanoClock.INSTANCE,
                () -> ThreadLocalRandom.current().nextLong(), (work) -> idleAfter(work, idle)).newest(context, market);
        }
        catch (final TransportException ex)
        {
            throw new ReaderException(ReaderException.Code.NO_NODE,
                streams.describeLoss("server " + context.server + " cannot be contacted: " + ex.getMessage()), ex);
        }
        finally
        {
            CloseHelper.quietCloseAll(streams, sleeper);
        }
    }

    private static void idleAfter(final int work, final WakeIdleStrategy idle)
    {
        if (work > 0)
        {
            idle.reset();
        }
        else
        {
            idle.idle(DOWNLOAD_IDLE_NS);
        }
    }

    static AeronStreams connect(final String directory, final String clientName, final ErrorHandler errors)
    {
        try
        {
            return AeronStreams.connect(directory, clientName, Connector.TIMEOUT_NS, errors);
        }
        catch (final TransportException ex)
        {
            throw new ReaderException(ReaderException.Code.NO_NODE, ex.getMessage() +
                "; start one with 'belay driver', or specify the directory of a running driver", ex);
        }
    }

    private void awaitStart()
    {
        final long startNs = System.nanoTime();
        while (true)
        {
            frames.poll((frame) -> frame.refuse(), 1);
            if (frames.isStarted())
            {
                return;
            }

            final boolean isConnected = frames.isAnyServerConnected();
            final long timeoutNs = servers.size() * (isConnected ? CONNECTED_TIMEOUT_NS : Connector.TIMEOUT_NS);
            if (System.nanoTime() - startNs > timeoutNs || Interrupts.isPending())
            {
                throw new ReaderException(ReaderException.Code.NO_NODE, "no server responds at " + String.join(" or ", servers) +
                    ". " + (isConnected ? "A server is listening, but may be overloaded. " : "") + NO_RESPONSE_ADVICE);
            }

            idle.idle(IDLE_NS);
        }
    }

    @Override
    public int poll(final FrameHandler handler, final int limit)
    {
        try
        {
            return frames.poll(handler, limit);
        }
        catch (final TransportException ex)
        {
            throw new ReaderException(ReaderException.Code.NO_NODE,
                streams.describeLoss("the media driver of this machine is gone: " + ex.getMessage()), ex);
        }
    }

    @Override
    public void idle(final long leftNs)
    {
        idle.idle(Math.min(leftNs, IDLE_NS));
    }

    @Override
    public boolean isBehind()
    {
        return false;
    }

    @Override
    public void reset()
    {
        idle.reset();
    }

    @Override
    public void wake()
    {
        sleeper.wake();
    }

    @Override
    public boolean isAtHead()
    {
        return frames.isAtHead();
    }

    @Override
    public long lagFrames()
    {
        return frames.lagFrames();
    }

    @Override
    public Map<String, ReadPosition> positions()
    {
        return frames.positions();
    }

    @Override
    public String nodeName()
    {
        return frames.nodeName();
    }

    @Override
    public long reconnectCount()
    {
        return frames.reconnectCount();
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(streams, sleeper);
    }
}
