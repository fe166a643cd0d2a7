package io.belay.simulator;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;

import org.junit.jupiter.api.Test;

/** Each process of a node has its own instance number, from which its session ids are derived. */
class SimNodeTest
{
    private static final long SESSIONS_MAX = 1_000_000;

    @Test
    void shouldUseDistinctSessionIdsPerNodeWhenRandomValuesRepeat()
    {
        final SimWorld world = new SimWorld(1, Mix.CHANGES, new Trace(false));
        final SimNode alpha = world.node(SimWorld.ALPHA);
        final SimNode beta = world.node(SimWorld.BETA);
        world.random().seed(1);
        alpha.start();
        world.random().seed(1);
        beta.start();
        assertTrue(Math.abs(alpha.instance - beta.instance) > SESSIONS_MAX, alpha.instance + " " + beta.instance);

        final long before = alpha.instance;
        world.kill(alpha);
        world.random().seed(1);
        alpha.start();
        assertTrue(Math.abs(alpha.instance - before) > SESSIONS_MAX, alpha.instance + " " + before);
    }

    /** Otherwise only worlds with snapshots would cover renewals, and those have no changes of owner. */
    @Test
    void shouldRenewCeilingsOfIdleMarketsWithAndWithoutSnapshots()
    {
        for (final Mix mix : List.of(Mix.SNAPSHOTS, Mix.HEIRS))
        {
            try (SimWorld world = new SimWorld(1, mix, new Trace(false)))
            {
                world.nodes().forEach(SimNode::start);
                world.addClient(world.node(SimWorld.ALPHA));
                world.passChecked(100 * SimNode.HEARTBEAT_NS);
                world.refreshDurable();

                final SimMarket market = world.ledger().market(world.markets().get(0).marketId());
                assertTrue(world.durable(SimWorld.BETA).ceilingMs(market) > world.wallMs(), mix::name);
            }
        }
    }
}
