package io.belay.node.runtime;

import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

import io.belay.coordination.server.StatusServer;
import io.belay.transport.AcceptedSecrets;
import io.belay.transport.Channels;
import io.belay.transport.InboundStream;
import io.belay.transport.Streams;
import io.belay.wake.TwoRateIdleStrategy;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SystemNanoClock;

/**
 * Tells who asks at the node's endpoint how the node is. An agent with a thread of its own, so that it holds up no other and
 * answers for one that hangs. It copies what the others show anyway.
 */
final class ReportDesk implements Agent
{
    private static final StatusServer.Limits LIMITS = new StatusServer.Limits(16, TimeUnit.SECONDS.toNanos(5), 16 << 10);
    private static final int MTU_BYTES = 1408;
    private static final int TERM_BYTES = 256 << 10;
    /** So long it looks often for room in a stream. */
    private static final long HURRY_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long BUSY_PARK_NS = TimeUnit.MILLISECONDS.toNanos(2);

    private final StatusServer server;

    /** @param report writes one from 0 on, and answers its length. */
    ReportDesk(
        final String name,
        final Streams streams,
        final InboundStream requests,
        final Supplier<AcceptedSecrets> secrets,
        final ToIntFunction<MutableDirectBuffer> report)
    {
        server = new StatusServer(
            name,
            LIMITS,
            requests,
            (endpoint) ->
                streams.outboundSoon(Channels.udp(endpoint, MTU_BYTES, TERM_BYTES), NodeReport.ANSWER_STREAM_ID, (error) -> { }),
            secrets,
            (target, requestedNs) -> new StatusServer.Status(report.applyAsInt(target), true, name),
            SystemNanoClock.INSTANCE);
    }

    @Override
    public int doWork()
    {
        server.doWork();

        return 0;
    }

    /** It is not woken: a client can wait for a tenth of a second. */
    IdleStrategy idleStrategy()
    {
        return new TwoRateIdleStrategy(BUSY_PARK_NS, GaugedAgent.INTERVAL_NS)
        {
            @Override
            protected boolean isWorkExpected(final long parkNumber)
            {
                return server.owesAnswer(HURRY_NS);
            }
        };
    }

    @Override
    public void onClose()
    {
        server.close();
    }

    @Override
    public String roleName()
    {
        return "belay-reports";
    }
}
