package io.belay.node.runtime;

import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

import io.belay.coordination.server.StatusServer;
import io.belay.support.internal.log.Loggers;
import io.belay.transport.AcceptedSecrets;
import io.belay.transport.Channels;
import io.belay.transport.InboundStream;
import io.belay.transport.Streams;
import io.belay.transport.internal.DatagramSize;
import io.belay.wake.TwoRateIdleStrategy;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SystemNanoClock;

/**
 * Serves status requests at the node's endpoint, by copying the values that the other agents publish. It has its own thread, so
 * that it does not delay those agents, and still responds when one of them hangs.
 */
final class NodeReportAgent implements Agent
{
    private static final StatusServer.Limits LIMITS = new StatusServer.Limits(16, TimeUnit.SECONDS.toNanos(5), 16 << 10);
    private static final int TERM_BYTES = 256 << 10;
    /** How long the agent polls at the fast rate while a response is back pressured. */
    private static final long FAST_POLL_DURATION_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long BUSY_PARK_NS = TimeUnit.MILLISECONDS.toNanos(2);

    private final StatusServer server;

    /**
     * Creates the agent.
     *
     * @param report encodes a report at offset 0 of a buffer, and returns its length.
     */
    NodeReportAgent(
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
                streams.outboundSoon(Channels.udp(endpoint, DatagramSize.forClientLink(endpoint), TERM_BYTES),
                    NodeReport.RESPONSE_STREAM_ID, Loggers.debugHandler(NodeReportAgent.class)),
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

    /** Returns an idle strategy that polls. No wake-up signal is needed, because a client can wait for 100 ms. */
    IdleStrategy idleStrategy()
    {
        return new TwoRateIdleStrategy(BUSY_PARK_NS, GaugedAgent.INTERVAL_NS)
        {
            @Override
            protected boolean isWorkExpected(final long parkNumber)
            {
                return server.hasPendingResponse(FAST_POLL_DURATION_NS);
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
