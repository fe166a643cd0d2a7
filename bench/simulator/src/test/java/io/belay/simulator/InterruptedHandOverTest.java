package io.belay.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.function.BooleanSupplier;

import io.belay.replication.OwnerView;
import io.belay.replication.log.OwnerState;
import io.belay.sbe.client.Command;
import io.belay.wire.MarketId;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Hand-overs in which the new owner cannot take over immediately. */
class InterruptedHandOverTest
{
    private static final long SEED = 5;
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
        world.becomeLossy();
        operator.command(Command.HANDOVER, world.markets().get(3), alpha, false);
    }

    /** The next attempt begins after the first attempt's EpochStart, which the other replica has stored. */
    @Test
    void shouldTakeOverAtTheThirdTryWhenItsDiskFailsTwice()
    {
        fillDiskWhileEstablishing();
        fillDiskWhileEstablishing();
        settle();

        assertLiveAt(alpha);
    }

    /** This node may run degraded, but the term that was handed over needs the dead node's replica. */
    @Test
    void shouldBePromotedWhenTheOwnerDiesBeforeItHasFollowed()
    {
        assertFalse(world.markets().get(3).degrades(), "the standby may run degraded");
        runUntil(() -> alphas().isOwner());
        world.kill(beta);
        new SimNetworkFaults(world).stop();
        world.pass(11_000_000_000L);
        assertEquals(OwnerState.FOLLOWING, alphas().state(), "it would claim the market though it was taken back");

        final SimClient operator = world.addClient(alpha);
        world.pass(SimNode.HEARTBEAT_NS);
        operator.command(Command.PROMOTE, world.markets().get(3), alpha, false);
        settle();

        assertEquals(OwnerState.LIVE, alphas().state(), () -> alphas().problem() + world.errors());
        assertEquals(1, alphas().w());
    }

    private void fillDiskWhileEstablishing()
    {
        runUntil(() -> OwnerState.ESTABLISHING == alphas().state());
        alpha.disk.journal().full(true);
        runUntil(() -> OwnerState.ESTABLISHING != alphas().state());
        alpha.disk.journal().full(false);
        assertEquals(OwnerState.OPENING_OWN, alphas().state());
    }

    private void runUntil(final BooleanSupplier condition)
    {
        for (int i = 0; i < 100_000 && !condition.getAsBoolean(); i++)
        {
            world.advance(10_000);
            beta.stepOwner();
            beta.stepJournal();
            alpha.stepJournal();
            alpha.stepOwner();
        }

        assertTrue(condition.getAsBoolean(), () -> alphas().state() + ": " + alphas().problem());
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
