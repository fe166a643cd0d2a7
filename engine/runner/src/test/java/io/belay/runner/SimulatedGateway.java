package io.belay.runner;

import io.belay.client.log.LogAppender;
import io.belay.transport.ServerConnection;
import org.agrona.DirectBuffer;

import java.util.SortedMap;

/** Gives the simulator access to the duty cycle of a gateway. */
public final class SimulatedGateway
{
    private final GatewayCycle cycle;

    /** The connections are keyed by the ids of their streams of replies. The first leads to the gateway's own machine. */
    public SimulatedGateway(
        final Gateway.Context config,
        final SortedMap<Integer, ServerConnection> connections,
        final LogAppender log,
        final long instance,
        final long startNs)
    {
        cycle = new GatewayCycle(
            config,
            connections.entrySet().stream().map((each) -> new GatewayCycle.Streams(each.getValue(), each.getKey())).toList(),
            log,
            config.replyHandler,
            instance,
            startNs);
    }

    public void poll(final long nowNs)
    {
        cycle.poll(nowNs);
    }

    public boolean isOpened()
    {
        return cycle.isOpened();
    }

    public long nextSequence()
    {
        return cycle.commands().nextSequence();
    }

    public long offer(final DirectBuffer command)
    {
        return cycle.offer(command, 0, command.capacity());
    }

    /** Returns why the gateway has ended, or null. */
    public StateMachineException failure()
    {
        return cycle.failure();
    }

    public void sendClose()
    {
        cycle.sendClose();
    }

    public long query(final DirectBuffer query)
    {
        return cycle.query(query, 0, query.capacity());
    }
}
