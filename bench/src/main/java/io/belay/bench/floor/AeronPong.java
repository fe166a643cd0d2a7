package io.belay.bench.floor;

import java.nio.file.Path;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.Publication;
import io.aeron.Subscription;
import io.aeron.logbuffer.BufferClaim;
import io.aeron.logbuffer.ControlledFragmentHandler;
import io.aeron.logbuffer.Header;
import io.belay.bench.load.LoadIdleStrategies;
import io.belay.bench.process.ChildMain;
import io.belay.wake.Sleeper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;

/**
 * The remote process of the Aeron echo, which sends each message back unchanged.
 * <p>
 * The process prints {@code READY} with the endpoint that it listens on, and exits when its parent does.
 */
public final class AeronPong implements ControlledFragmentHandler
{
    private static final int FRAGMENT_LIMIT = 256;

    private final BufferClaim claim = new BufferClaim();
    private final ExclusivePublication publication;
    private final EchoIdler waiting;

    private AeronPong(final ExclusivePublication publication, final EchoIdler waiting)
    {
        this.publication = publication;
        this.waiting = waiting;
        if (null != waiting)
        {
            waiting.writes(publication);
        }
    }

    /**
     * Runs the echo.
     *
     * @param args the media driver's directory, {@code udp} or {@code ipc}, the term length in bytes, {@code wait} or another
     *             idle strategy, and the endpoint for responses.
     */
    public static void main(final String[] args) throws InterruptedException
    {
        ChildMain.run((parent) -> listen(args));
    }

    private static void listen(final String[] args) throws InterruptedException
    {
        final EchoChannels channels = new EchoChannels("udp".equals(args[1]), Integer.parseInt(args[2]));
        try (EchoIdler waiting = EchoIdler.NAME.equals(args[3]) ?
            new EchoIdler(Sleeper.ofAgent(Path.of(args[0]))) : null;
            Aeron aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(args[0]));
            Subscription subscription = aeron.addSubscription(
                channels.at(EchoChannels.ANY_PORT), EchoChannels.PING_STREAM_ID, EchoIdler.listener(waiting), null);
            ExclusivePublication publication =
                aeron.addExclusivePublication(channels.to(args[4]), EchoChannels.PONG_STREAM_ID))
        {
            System.out.println(ChildMain.READY + channels.endpoint(subscription));
            final AeronPong pong = new AeronPong(publication, waiting);
            final IdleStrategy idle = null == waiting ? LoadIdleStrategies.of(args[3]) : waiting.idle();
            while (!subscription.isClosed())
            {
                idle.idle(subscription.controlledPoll(pong, FRAGMENT_LIMIT));
            }
        }
    }

    @Override
    public Action onFragment(final DirectBuffer buffer, final int offset, final int length, final Header header)
    {
        long result = publication.tryClaim(length, claim);
        while (Publication.ADMIN_ACTION == result)
        {
            result = publication.tryClaim(length, claim);
        }
        if (result < 0)
        {
            return Action.ABORT;
        }

        claim.buffer().putBytes(claim.offset(), buffer, offset, length);
        claim.commit();
        if (null != waiting)
        {
            waiting.wrote();
        }

        return Action.CONTINUE;
    }
}
