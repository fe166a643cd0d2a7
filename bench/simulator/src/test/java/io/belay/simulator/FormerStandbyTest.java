package io.belay.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;

import io.belay.replication.MarketDefinition;
import io.belay.replication.log.OwnerState;
import io.belay.sbe.client.Command;
import org.junit.jupiter.api.Test;

/** An owner with a new disk is resynchronised from a former standby, which has a frame that was never committed. */
class FormerStandbyTest
{
    private final SimWorld world = degradingWorld();
    private final MarketDefinition definition = world.markets().get(0);
    private final SimMarket market = world.ledger().market(definition.marketId());
    private final SimNode alpha = world.node(SimWorld.ALPHA);

    /** Returns a world whose first market lets the owner run degraded. */
    private static SimWorld degradingWorld()
    {
        long seed = 1;
        SimWorld world = new SimWorld(seed, Mix.LOST_DISKS, new Trace(false));
        while (!world.markets().get(0).degrades())
        {
            world = new SimWorld(++seed, Mix.LOST_DISKS, new Trace(false));
        }

        return world;
    }

    @Test
    void shouldNotMistakeNewDiskForReplicaOfEarlierEpoch()
    {
        world.becomeLossy();
        world.nodes().forEach(SimNode::start);
        final SimClient client = world.addClient(alpha);
        settle();
        final SimAppend first = client.append(definition.marketId());
        world.pass(SimNode.HEARTBEAT_NS);
        alpha.disk.journal().full(true);
        client.append(definition.marketId());
        for (int i = 0; i < 10_000 && OwnerState.LIVE == alpha.owned.get(definition.marketId()).state(); i++)
        {
            world.round();
        }

        world.network().cut(SimWorld.ALPHA, SimWorld.BETA, true);
        world.network().cut(SimWorld.BETA, SimWorld.ALPHA, true);
        alpha.disk.journal().full(false);
        client.command(Command.ASSIGN, definition, world.node(SimWorld.GAMMA), false);
        settle();
        final SimAppend append = client.append(definition.marketId());
        settle();
        assertTrue(append.isDurable(), append::toString);
        final SimEntry former = world.durable(SimWorld.BETA).frame(market, 2);
        assertEquals(append.entry.txid, former.txid);
        assertTrue(append.entry.epoch > former.epoch, "another one was committed under its txid");

        world.kill(alpha);
        alpha.replaceDisk();
        world.network().heal();
        new SimNetworkFaults(world).stop();
        alpha.start();
        settle();

        assertEquals(List.of(first.entry, append.entry), market.committed(world));
        assertSame(append.entry, world.durable(SimWorld.ALPHA).frame(market, 2));
        assertSame(append.entry, world.durable(SimWorld.GAMMA).frame(market, 2));
    }

    private void settle()
    {
        for (int i = 0; i < 60; i++)
        {
            world.pass(SimNode.HEARTBEAT_NS);
            world.check();
        }
    }
}
