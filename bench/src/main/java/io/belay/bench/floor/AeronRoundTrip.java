package io.belay.bench.floor;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.Publication;
import io.aeron.Subscription;
import io.aeron.logbuffer.BufferClaim;
import io.aeron.logbuffer.FragmentHandler;
import io.aeron.logbuffer.Header;
import io.belay.bench.load.ChildSpec;
import io.belay.bench.load.CompletionListener;
import io.belay.bench.load.LoadException;
import io.belay.bench.load.Target;
import io.belay.bench.process.ChildMain;
import io.belay.bench.process.LineProtocol;
import io.belay.bench.process.Until;
import io.belay.support.child.ChildProcess;
import io.belay.wake.Sleeper;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * Measures the transport alone: each message goes to another process and back, with no disk I/O. Belay's media driver runs as a
 * separate process, with Belay's profile, buffer lengths and idle strategies.
 */
final class AeronRoundTrip implements Target, FragmentHandler
{
    private static final int TERM_BYTES = 16 << 20;
    private static final int FRAGMENT_LIMIT = 256;
    private static final int HEADER_BYTES = 32;
    private static final long CONNECT_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(30);

    private final Map<String, String> settings = new LinkedHashMap<>();
    private final BufferClaim claim = new BufferClaim();
    private final int messageBytes;
    private final CompletionListener listener;
    private final EchoChannels channels;
    private final String idle;

    private EchoIdler waiting;
    private Aeron aeron;
    private Subscription subscription;
    private ChildProcess pong;
    private ExclusivePublication publication;

    /**
     * Starts the remote process and connects to it.
     *
     * @param isUdp    true for UDP over loopback, false for shared memory.
     * @param spec     has the options {@code profile} (of the driver) and {@code term.bytes}. With the idle strategy
     *                 {@code wait}, which needs shared memory, both sides idle as Belay does.
     * @param listener receives the responses.
     */
    AeronRoundTrip(final boolean isUdp, final ChildSpec spec, final CompletionListener listener) throws InterruptedException
    {
        this.listener = listener;
        messageBytes = spec.bytesUpTo(EchoChannels.MTU_BYTES - HEADER_BYTES);
        channels = new EchoChannels(isUdp, (int)spec.number("term.bytes", TERM_BYTES));
        idle = EchoIdler.NAME.equals(spec.idle()) ? EchoIdler.NAME : "adaptive";
        settings.put("medium", channels.isUdp() ? "udp loopback" : "ipc");
        settings.put("message", messageBytes + " bytes, claimed and written in place, both ways");
        settings.put("mtu", EchoChannels.MTU_BYTES + " bytes");
        settings.put("term", channels.termBytes() + " bytes");
        settings.put("idle strategy of pong", idle);
        settings.put("media driver", "belay driver, profile " + spec.options().get("profile") + ", a process of its own");
        start(spec.aeron());
    }

    private void start(final Path driver) throws InterruptedException
    {
        try
        {
            final String directory = driver.toString();
            waiting = EchoIdler.NAME.equals(idle) ? new EchoIdler(Sleeper.ofCaller(driver)) : null;
            aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(directory));
            subscription = aeron.addSubscription(
                channels.at(EchoChannels.ANY_PORT), EchoChannels.PONG_STREAM_ID, EchoIdler.listener(waiting), null);
            pong = LineProtocol.start("pong", AeronPong.class, List.of(
                directory,
                channels.isUdp() ? "udp" : "ipc",
                Integer.toString(channels.termBytes()),
                idle,
                channels.endpoint(subscription)));
            final String endpoint = LineProtocol.await(pong, ChildMain.READY, CONNECT_TIMEOUT_NS);
            publication = aeron.addExclusivePublication(channels.to(endpoint), EchoChannels.PING_STREAM_ID);
            if (null != waiting)
            {
                waiting.writes(publication);
            }

            if (!Until.holds(1, CONNECT_TIMEOUT_NS, () -> publication.isConnected() && subscription.isConnected()))
            {
                throw new LoadException("the echo processes did not connect within " +
                    TimeUnit.NANOSECONDS.toSeconds(CONNECT_TIMEOUT_NS) + " s");
            }
        }
        catch (final RuntimeException | InterruptedException ex)
        {
            close();
            throw ex;
        }
    }

    @Override
    public Map<String, String> settings()
    {
        return settings;
    }

    @Override
    public boolean send(final long id)
    {
        long result = publication.tryClaim(messageBytes, claim);
        while (Publication.ADMIN_ACTION == result)
        {
            result = publication.tryClaim(messageBytes, claim);
        }
        if (result > 0)
        {
            claim.buffer().putLong(claim.offset(), id);
            claim.commit();
            if (null != waiting)
            {
                waiting.wrote();
            }

            return true;
        }
        if (Publication.BACK_PRESSURED != result)
        {
            throw new LoadException("the connection to the echo process was lost: " + Publication.errorString(result));
        }

        return false;
    }

    @Override
    public int poll()
    {
        return subscription.poll(this, FRAGMENT_LIMIT);
    }

    @Override
    public void await(final long timeoutNs)
    {
        if (null == waiting)
        {
            Target.super.await(timeoutNs);
        }
        else
        {
            waiting.idle(timeoutNs);
        }
    }

    @Override
    public void onFragment(final DirectBuffer buffer, final int offset, final int length, final Header header)
    {
        if (null != waiting)
        {
            waiting.reset();
        }

        listener.onCompleted(buffer.getLong(offset));
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(pong, publication, subscription, aeron, waiting);
    }
}
