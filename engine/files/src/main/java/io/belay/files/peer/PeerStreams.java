package io.belay.files.peer;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.belay.files.store.Pace;
import io.belay.transport.AeronStreams;
import io.belay.transport.Channels;
import io.belay.transport.Connector;
import io.belay.transport.InboundStream;
import io.belay.transport.PatientNames;
import io.belay.transport.SourceListener;
import io.belay.transport.Streams;
import io.belay.transport.TransportException;
import io.belay.wake.Backoffs;
import io.belay.wake.Sleeper;
import io.belay.wake.WakeIdleStrategy;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;

/** The streams of one thread that pulls or serves, over the media driver of its machine, and its sleep. */
public final class PeerStreams implements AutoCloseable
{
    private static final long MOMENT_NS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final int REQUEST_STREAM_ID = 1201;
    private static final int ANSWER_STREAM_ID = 1202;
    /** Half of it is on the way to one machine at the most. */
    private static final int ANSWER_TERM_BYTES = 2 << 20;

    private final AeronStreams aeron;
    private final Sleeper sleeper;
    private final Streams streams;
    private final WakeIdleStrategy idle;
    private final ErrorHandler errors;

    /**
     * @param directory of the driver.
     * @param errors    of Aeron.
     * @throws TransportException when no driver runs there.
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
     * @param name     of the peer.
     * @param endpoint address and port of its server.
     * @throws IOException when there is no way to it.
     */
    public Peer connect(final String name, final String endpoint) throws IOException
    {
        return new Peer(name, Connector.connect(streams, endpoint, ANSWER_STREAM_ID, SourceListener.NONE,
            () -> streams.outboundSoon(Connector.requestChannel(endpoint), REQUEST_STREAM_ID, errors)));
    }

    /**
     * @param endpoint where it listens.
     * @param mtuBytes of its datagrams.
     */
    public FileServer listen(
        final String endpoint,
        final int mtuBytes,
        final FileServer.Source source,
        final Pace pace,
        final Consumer<String> troubles)
    {
        final InboundStream requests =
            PatientNames.open(() -> streams.inbound(Channels.udp(endpoint), REQUEST_STREAM_ID, SourceListener.NONE));

        return new FileServer(
            requests,
            (asker) -> streams.outboundSoon(
                requests.replyChannel(Channels.udp(asker, mtuBytes, ANSWER_TERM_BYTES)), ANSWER_STREAM_ID, errors),
            source, pace, troubles);
    }

    /**
     * Behind each duty cycle.
     *
     * @param work      that it has done.
     * @param timeoutNs for which it may sleep when that was none.
     * @throws TransportException when the driver is gone.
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
            throw new TransportException(aeron.describeLoss("the media driver of this machine is gone"), aeron.loss());
        }
    }

    /** For who waits for one answer, and has nothing else to do. */
    public void awaitAnswer()
    {
        idle(0, MOMENT_NS);
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(aeron, sleeper);
    }
}
