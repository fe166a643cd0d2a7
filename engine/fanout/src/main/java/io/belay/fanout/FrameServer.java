package io.belay.fanout;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;

import io.belay.support.api.Internal;
import io.belay.support.lock.LivenessLocks;
import io.belay.transport.AeronStreams;
import io.belay.transport.Channels;
import io.belay.transport.DriverNodes;
import io.belay.transport.InboundStream;
import io.belay.transport.SourceListener;
import io.belay.transport.Streams;
import io.belay.transport.TransportException;
import io.belay.transport.internal.DatagramSize;
import io.belay.transport.internal.SenderNames;
import io.belay.wake.Sleeper;
import io.belay.wake.WakeIdleStrategy;
import org.agrona.BitUtil;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.SystemNanoClock;

/**
 * Serves the frames of this machine's nodes to readers on other machines; see {@link BelayReader.Context#from}. The server is
 * itself a reader and runs in its own process, so it does not affect the nodes. Not thread-safe.
 */
@Internal
public final class FrameServer implements AutoCloseable
{
    /** Longer than a node or an exporter holds the lock in order to test it. */
    private static final long LOCK_WAIT_NS = 200_000_000;
    private static final long IDLE_NS = 20_000_000L;
    private static final long BEHIND_NS = 200_000L;
    private static final int MESSAGES_PER_TERM = 8;

    private final AeronStreams streams;
    private final Sleeper sleeper;
    private final WakeIdleStrategy idle;
    private final ReadServer server;
    private final String endpoint;
    private final LivenessLocks.LockedFile lock;

    private FrameServer(
        final BelayReader.Context context,
        final String listen,
        final AeronStreams streams,
        final Sleeper sleeper,
        final ErrorHandler errors)
    {
        this.streams = streams;
        this.sleeper = sleeper;
        idle = LocalFrames.idleStrategy(sleeper);
        final Streams thread = streams.ofThread(sleeper);
        final InboundStream requests =
            thread.inbound(SenderNames.enforcing(Channels.udp(listen)), RemoteLink.REQUEST_STREAM_ID, SourceListener.NONE);
        endpoint = streams.endpointOf(requests);
        lock = lock(Path.of(streams.directoryName()), endpoint);
        server = new ReadServer(
            requests,
            (reader, length) -> thread.outboundSoon(
                requests.replyChannel(channelTo(reader, length)), RemoteLink.FRAME_STREAM_ID, errors),
            (wanted) -> new LocalFrames(
                wanted.aeronDirectoryName(context.aeronDirectoryName).node(context.node), sleeper),
            SystemNanoClock.INSTANCE,
            errors);
        server.serveSnapshots((market) -> OpenSnapshot.atLocalNode(context, market));
        server.onReaderAtOtherServer((name, positions) ->
            ReaderStatusWriter.publishAtOtherServer(Path.of(streams.directoryName()), name, requests.senderName(), positions));
        final long startNs = System.nanoTime();
        server.recordedOwners(
            (name) -> ownerOf(Path.of(streams.directoryName()), name, requests.senderMarkets().isEmpty(), startNs));
    }

    /**
     * Returns the owner of a reader's name, or null if the name is free. The names of a node's own services are taken even before
     * those have started: retention relies on their positions.
     * <p>
     * A server up to 0.3.0 has recorded no owners. The positions that it may have left are free, or else their readers would
     * continue under other names, and the node would retain files for both. It has admitted no secret that is limited to markets.
     */
    static String ownerOf(final Path directory, final String name, final boolean isUnlimited, final long startNs)
    {
        final Path file = directory.resolve(ReaderStatusFile.nameOf(name));
        final String recorded = isUnlimited && ObservedReader.predatesOwners(file, startNs) ? null : ObservedReader.ownerOf(file);

        return null == recorded && isOfService(directory, name) ? "" : recorded;
    }

    /** Backups read as {@code files-NODE}, stores as {@code kv-STORE-NODE}, and state machines as {@code MARKET@NODE}. */
    private static boolean isOfService(final Path directory, final String name)
    {
        if (!name.startsWith("files-") && !name.startsWith("kv-") && !name.contains("@"))
        {
            return false;
        }

        try
        {
            final List<LiveLog> logs = new LocalNodes(directory, null, List.of(), null).logs();
            final boolean isOfNode = logs.stream().map(LiveLog::nodeName).anyMatch((node) -> name.equals("files-" + node) ||
                name.endsWith("@" + node) || (name.startsWith("kv-") && name.endsWith("-" + node)));
            logs.forEach(LiveLog::unmap);

            return isOfNode;
        }
        catch (final ReaderException ex)
        {
            return false; // The driver is gone, so no position can be recorded.
        }
    }

    /** Returns the name of the file that the server at a port locks in the media driver's directory. */
    public static String lockName(final String port)
    {
        return "belay-reader-~serve-" + port + ".lock";
    }

    /** Locks the port. The media driver would otherwise let several servers share it, and each of them would respond. */
    private static LivenessLocks.LockedFile lock(final Path directory, final String endpoint)
    {
        final String port = endpoint.substring(endpoint.lastIndexOf(':') + 1);
        try
        {
            final LivenessLocks.LockedFile acquired =
                ReaderStatusFile.LOCKS.tryLock(directory.resolve(lockName(port)), LOCK_WAIT_NS);
            if (null == acquired)
            {
                throw new ReaderException(
                    ReaderException.Code.REFUSED, "another 'belay serve' is already listening on port " + port);
            }

            return acquired;
        }
        catch (final IOException ex)
        {
            throw new ReaderException(ReaderException.Code.REFUSED, directory + " cannot be written to: " + ex.getMessage(), ex);
        }
    }

    private static String channelTo(final String reader, final int length)
    {
        return Channels.udp(
            reader, DatagramSize.forClientLink(reader), BitUtil.findNextPositivePowerOfTwo(MESSAGES_PER_TERM * length));
    }

    /**
     * Creates a server and starts listening.
     *
     * @param context supplies the media driver's directory and the node's name.
     * @param listen  the {@code host:port} for readers' requests; port 0 selects a free port.
     * @param errors  receives the errors caused by readers and their messages.
     * @return the server, which serves readers only during {@link #run}.
     * @throws ReaderException if there is no media driver, or the address cannot be bound.
     */
    public static FrameServer launch(final BelayReader.Context context, final String listen, final ErrorHandler errors)
    {
        final String directory = DriverNodes.driverDirectory(context.aeronDirectoryName);
        final AeronStreams streams = RemoteLink.connect(directory, "belay-serve", errors);
        final Sleeper sleeper = Sleeper.ofAgent(Path.of(directory));
        try
        {
            reportUnknownNode(Path.of(directory), context.node, errors);

            return new FrameServer(context, listen, streams, sleeper, errors);
        }
        catch (final RuntimeException ex)
        {
            CloseHelper.quietCloseAll(streams, sleeper);
            throw ex instanceof ReaderException readerException ? readerException : new ReaderException(
                ReaderException.Code.REFUSED, "cannot listen at " + listen + ": " + ex.getMessage(), ex);
        }
    }

    /**
     * Reports a node that is not running. This is not fatal: the node may start later, although its name may also be mistyped.
     */
    private static void reportUnknownNode(final Path directory, final String node, final ErrorHandler errors)
    {
        if (null != node)
        {
            try
            {
                new LocalNodes(directory, node, List.of(), null).choose().unmap();
            }
            catch (final ReaderException ex)
            {
                errors.onError(ex);
            }
        }
    }

    /**
     * Serves readers on the calling thread until told to stop.
     *
     * @param shouldStop checked in every duty cycle; returns true to stop.
     * @throws ReaderException if the media driver is lost.
     */
    public void run(final BooleanSupplier shouldStop)
    {
        try
        {
            while (!shouldStop.getAsBoolean())
            {
                if (server.doWork() > 0)
                {
                    idle.idle(1);
                }
                else
                {
                    idle.idle(server.isBehind() ? BEHIND_NS : IDLE_NS);
                }

                if (!streams.isDriverAlive())
                {
                    throw new TransportException("the connection was lost", streams.loss());
                }
            }
        }
        catch (final TransportException ex)
        {
            throw new ReaderException(ReaderException.Code.NO_NODE,
                streams.describeLoss("the media driver of this machine is gone: " + ex.getMessage()), ex);
        }
    }

    /**
     * Returns the {@code host:port} at which the server receives requests.
     */
    public String endpoint()
    {
        return endpoint;
    }

    @Override
    public void close()
    {
        server.onClose();
        CloseHelper.quietCloseAll(streams, sleeper, lock);
    }
}
