package io.belay.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;

import io.belay.replication.OwnerView;
import io.belay.replication.log.OwnerState;
import io.belay.sbe.client.Command;
import io.belay.wire.MarketId;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A hand-over in which neither replica stores the new epoch's EpochEstablished. */
class LostEstablishmentTest
{
    private static final long SEED = 1;
    private static final long MARKET = MarketId.of("BTC-EUR");

    private final SimWorld world = new SimWorld(SEED, Mix.CHANGES, new Trace(false));
    private final SimNode alpha = world.node(SimWorld.ALPHA);
    private final SimNode beta = world.node(SimWorld.BETA);

    @BeforeEach
    void handOverToAlpha()
    {
        world.nodes().forEach(SimNode::start);
        final SimClient operator = world.addClient(beta);
        settle();
        operator.command(Command.HANDOVER, world.markets().get(3), alpha, false);
        for (int i = 0; i < 10_000 && OwnerState.LIVE != alphas().state(); i++)
        {
            world.advance(10_000);
            beta.stepOwner();
            beta.stepJournal();
            alpha.stepJournal();
            alpha.stepOwner();
        }

        assertEquals(OwnerState.LIVE, alphas().state(), alphas()::problem);
        loseEpochEstablished();
    }

    /** Drops the message to beta, and fills alpha's disk. */
    private void loseEpochEstablished()
    {
        world.becomeLossy();
        world.network().walTo(SimWorld.BETA).lanes().forEach((lane) -> lane.loseTail(1));
        alpha.disk.journal().full(true);
        for (int i = 0; i < 10_000 && OwnerState.LIVE == alphas().state(); i++)
        {
            world.advance(10_000);
            alpha.stepJournal();
            alpha.stepOwner();
        }

        alpha.disk.journal().full(false);
        world.nodes().forEach((node) -> assertTrue(
            world.durable(node.nodeId).describe(world.ledger().market(MARKET)).endsWith("[1, 2]]"),
            "the last entry begins the epoch"));
    }

    @Test
    void shouldContinueAtHandoverTarget()
    {
        settle();

        assertLiveAt(alpha);
    }

    @Test
    void shouldContinueAtPreviousOwnerWhenNewOwnerDies()
    {
        world.kill(alpha);
        new SimNetworkFaults(world).stop();
        settle();
        alpha.start();
        settle();

        assertLiveAt(beta);
    }

    private void settle()
    {
        world.pass(6 * SimNode.RETRY_NS + 4 * SimNode.REPLICA_TIMEOUT_NS);
        world.check();
    }

    private OwnerView alphas()
    {
        return alpha.owned.get(MARKET);
    }

    private void assertLiveAt(final SimNode node)
    {
        final List<OwnerView> owners = world.ownersOf(MARKET);
        assertEquals(List.of(node.owned.get(MARKET)), owners, world.errors()::toString);
        assertEquals(OwnerState.LIVE, owners.get(0).state(), owners.get(0)::problem);
        assertEquals(2, owners.get(0).w());
    }
}
