package io.belay.client;

import io.belay.transport.NodeCounter;
import io.belay.transport.Nodes;
import org.agrona.concurrent.NanoClock;

/**
 * Opens clients of production in a simulated world, where nodes are no processes and time is no clock's.
 */
public final class SimulatedClients
{
    private SimulatedClients()
    {
    }

    /**
     * Connects as {@link BelayClient#connect} does.
     *
     * @param context     of the client, with an idle strategy that moves the world on.
     * @param isNewClient whether no process has used its id before.
     * @param clock       of the world.
     * @param nodes       of the client's machine.
     * @param node        to connect to.
     * @return the client; the caller closes it.
     * @throws BelayException when the node does not take it in time.
     */
    public static BelayClient open(
        final BelayClient.Context context,
        final boolean isNewClient,
        final NanoClock clock,
        final Nodes nodes,
        final NodeCounter node)
    {
        context.isNewClient = isNewClient;
        final ResponseStreamMonitor source = new ResponseStreamMonitor();

        return BelayClient.open(context, clock, nodes, nodes.open(node, source), source, context.connectTimeoutNs);
    }
}
