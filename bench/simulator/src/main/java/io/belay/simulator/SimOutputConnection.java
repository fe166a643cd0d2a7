package io.belay.simulator;

import io.belay.client.BelayClient;
import io.belay.client.BelayException;
import io.belay.client.Market;
import io.belay.client.Outcome;
import io.belay.client.OutcomeHandler;
import io.belay.client.SimulatedClients;
import io.belay.client.log.MarketConnection;
import io.belay.runner.SimulatedReplica;
import org.agrona.concurrent.IdleStrategy;

import java.util.concurrent.TimeUnit;

/** A primary's connection to the output market, through the production client with the settings that a replica uses. */
final class SimOutputConnection implements MarketConnection
{
    private static final int RESEND_BUFFER_LENGTH = 4 * SimNode.FRAME_LENGTH_MAX;
    private static final long CONNECT_TIMEOUT_NS = 50_000_000L;
    private static final long RETRY_NS = 200_000_000L;
    private static final long WAIT_NS = 5_000_000L;

    private final SimWorld world;
    private final SimNode node;
    private final String marketName;
    private final long clientId;
    private final SimPorts ports;
    private OutcomeHandler handler = (outcome) -> { };
    private BelayClient client;
    private Market market;
    private boolean isWanted;
    private boolean isConnecting;
    private long retryNs;

    SimOutputConnection(final SimWorld world, final SimNode node, final String marketName, final long clientId)
    {
        this.world = world;
        this.node = node;
        this.marketName = marketName;
        this.clientId = clientId;
        ports = new SimPorts(world);
        world.ledger().addOutputClient(clientId);
    }

    /**
     * Does the work of a replica's background thread. It runs the world while it waits, so it must not be called from within a
     * duty cycle.
     */
    void connectIfWanted()
    {
        if (!isWanted || null != client || !node.isRunning() || world.nowNs() < retryNs)
        {
            return;
        }

        final BelayClient.Context context = new BelayClient.Context()
            .clientId(clientId)
            .clientName("outputs")
            .window(SimulatedReplica.OUTPUT_WINDOW)
            .resendBufferLength(RESEND_BUFFER_LENGTH)
            .batchAppends(true)
            .outcomeTimeoutNs(TimeUnit.DAYS.toNanos(365))
            .connectTimeoutNs(CONNECT_TIMEOUT_NS)
            .idleStrategy(new Waiting())
            .outcomeHandler(this::onOutcome);
        isConnecting = true;
        try
        {
            client = SimulatedClients.open(context, false, world::nowNs, ports, SimPorts.counter(node));
            market = client.market(marketName);
        }
        catch (final BelayException ex)
        {
            world.trace(() -> "the output writer at " + node + " cannot connect: " + ex.getMessage());
            retryNs = world.nowNs() + RETRY_NS;
        }

        isConnecting = false;
        if (null == market || !isWanted)
        {
            close();
        }
    }

    private final class Waiting implements IdleStrategy
    {
        @Override
        public void idle(final int workCount)
        {
            idle();
        }

        @Override
        public void idle()
        {
            Property.SANE.check(isConnecting, () -> "the output writer at " + node + " blocks its replica");
            ports.step();
            world.advance(WAIT_NS);
            world.round();
        }

        @Override
        public void reset()
        {
            // Stateless.
        }
    }

    private void onOutcome(final Outcome outcome)
    {
        world.trace(() -> "the output writer at " + node + " gets " + outcome);
        if (outcome.isDurable() && outcome.isRepeated())
        {
            world.tally().onRunnerEvent("output deduplicated");
        }

        handler.onOutcome(outcome);
    }

    @Override
    public Market market()
    {
        isWanted = true;
        return market;
    }

    @Override
    public void pollOutcomes(final OutcomeHandler newHandler)
    {
        handler = newHandler;
        if (null != market)
        {
            ports.step();
            client.poll();
            if (!client.isUsable())
            {
                close();
            }
        }
    }

    @Override
    public void flush()
    {
        if (null != market)
        {
            client.flush();
        }
    }

    @Override
    public String lastError()
    {
        return "";
    }

    @Override
    public void close()
    {
        isWanted = false;
        if (null != client && !isConnecting)
        {
            client.close();
            client = null;
            market = null;
            ports.step();
        }
    }

    /** Kills the process. Messages already sent may still arrive. */
    void die()
    {
        isWanted = false;
        ports.die();
    }
}
