package io.belay.client;

import io.belay.transport.NodeCounter;
import io.belay.transport.Nodes;
import org.agrona.concurrent.NanoClock;

/** Opens real clients with the simulator's nodes and clock. */
public final class SimulatedClients
{
    private SimulatedClients()
    {
    }

    /**
     * Connects as {@link BelayClient#connect} does.
     *
     * @param context the client's context, whose idle strategy must advance the simulation.
     * @param isNewClient whether the client id has never been used.
     * @param clock the simulated clock.
     * @param nodes the nodes on the client's machine.
     * @param node the node to connect to.
     * @return the client, which the caller must close.
     * @throws BelayException if the node does not accept the session in time.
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
