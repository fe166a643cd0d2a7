package io.belay.simulator;

import java.util.function.BooleanSupplier;

import io.belay.replication.MarketDefinition;
import io.belay.replication.log.OwnerState;
import io.belay.sbe.client.Command;

/**
 * The steps of the {@link Scenario}s about read leases, applied to the first market of a world. Each scenario disturbs the owner
 * just after a renewal, when its lease has the longest time to run.
 */
final class SimLeaseScript
{
    private static final long MS = 1_000_000L;
    private static final long WAIT_MS_MAX = 5_000;

    private final SimWorld world;
    private final SimNode alpha;
    private final SimNode beta;
    private final MarketDefinition market;

    SimLeaseScript(final SimWorld world)
    {
        this.world = world;
        alpha = world.node(SimWorld.ALPHA);
        beta = world.node(SimWorld.BETA);
        market = world.markets().get(0);
    }

    void promoteInAPartition()
    {
        alpha.driftClock(-SimLeases.DRIFT_PER_MILLE_MAX);
        beta.driftClock(SimLeases.DRIFT_PER_MILLE_MAX);
        awaitRenewal();
        alpha.stopWallClock(); // Otherwise the wall clock would end the lease first.
        partition();
        promote();
        alpha.wake();
    }

    void restartStandby(final boolean areLeasesEnabled)
    {
        awaitRenewal();
        partition();
        world.kill(beta);
        world.leases().configure(beta, areLeasesEnabled);
        beta.start();
        promote();
    }

    void restartOwner()
    {
        awaitRenewal();
        world.kill(alpha);
        new SimNetworkFaults(world).stop();
        alpha.start();
        await("the restarted owner has a lease", () -> isHeldAt(alpha));
    }

    void handOver()
    {
        sendPass();
        // The previous owner's journal accepts the next owner while its owner agent is not running.
        for (int i = 0; i < 100; i++)
        {
            world.advance(MS / 10);
            beta.stepOwner();
            beta.stepJournal();
            alpha.stepJournal();
        }

        Property.ALIVE.check(isIn(OwnerState.LIVE, beta), () -> "a promise delays the hand-over");
        await("the next owner has a lease", () -> isHeldAt(beta));
    }

    void deliverPassLate()
    {
        sendPass();
        setPaused(world.network().peersTo(SimWorld.BETA), true);
        await("the owner resumes with a lease", () -> isIn(OwnerState.LIVE, alpha) && isHeldAt(alpha));
        awaitRenewal();
        setPaused(world.network().peersTo(SimWorld.BETA), false);
        await("the standby begins a term", () -> beta.owns(market.marketId()));
        await("the standby abandons that term", () -> !beta.owns(market.marketId()));
        partition();
        promote();
    }

    /** The readers at the owner do not run either, until the standby has taken over. */
    void pauseOwner()
    {
        awaitRenewal();
        world.check();
        alpha.pause(WAIT_MS_MAX * MS);
        awaitFailover();
        world.check();
        alpha.wake();
    }

    void suspendOwner()
    {
        awaitRenewal();
        alpha.driftClock(-1_000);
        alpha.pause(WAIT_MS_MAX * MS);
        awaitFailover();
        alpha.driftClock(0);
        alpha.wake();
    }

    void setWallClockBack()
    {
        awaitRenewal();
        alpha.jump(-10_000);
        partition();
        awaitFailover();
        world.network().heal();
    }

    /** The follower still reports to the owner, which hears nothing else of the failover. */
    void failOverBesideAFollower()
    {
        runFor(SimNode.REPLICA_TIMEOUT_NS);
        awaitRenewal();
        partition();
        awaitFailover();
        world.check();
        world.network().heal();
    }

    void deliverGrantLate()
    {
        awaitRenewal();
        setPaused(world.network().acksTo(SimWorld.ALPHA), true);
        setPaused(world.network().walTo(SimWorld.ALPHA), true);
        runFor(SimNode.HEARTBEAT_NS * 5 / 4);
        world.network().cut(SimWorld.ALPHA, SimWorld.BETA, true);
        awaitFailover();
        Property.ALIVE.check(isIn(OwnerState.LIVE, alpha), () -> "the owner has noticed the failover too early for this test");
        setPaused(world.network().acksTo(SimWorld.ALPHA), false);
        runFor(2 * SimNode.HEARTBEAT_NS);
        new SimNetworkFaults(world).stop();
    }

    private void sendPass()
    {
        final SimClient operator = world.addClient(alpha);
        awaitRenewal();
        operator.command(Command.HANDOVER, market, beta, false);
        await("the owner passes the market", () -> isIn(OwnerState.PASSING, alpha));
        alpha.stepOwner();
    }

    /** Promotes the standby, lets it acknowledge an append, and heals the network. */
    private void promote()
    {
        final SimClient operator = world.addClient(beta);
        await("the operator is connected", operator::isReady);
        operator.command(Command.PROMOTE, market, beta, false);
        awaitFailover();
        new SimNetworkFaults(world).stop();
    }

    private void awaitFailover()
    {
        await("the standby takes over", () -> isIn(OwnerState.LIVE, beta));
        final SimClient client = world.addClient(beta);
        await("a client is connected", client::isReady);
        final SimAppend append = client.append(market.marketId());
        await("the new owner acknowledges an append", append::isDurable);
    }

    private void partition()
    {
        world.network().cut(SimWorld.ALPHA, SimWorld.BETA, true);
        world.network().cut(SimWorld.BETA, SimWorld.ALPHA, true);
    }

    private void awaitRenewal()
    {
        final SimLeases.Published lease = world.leases().publishedAt(alpha, market.marketId());
        final long expiryNs = lease.expiryNs();
        await("the lease is renewed", () -> lease.expiryNs() != expiryNs && lease.isHeld());
    }

    /** Runs all agents once per millisecond, but no reader. */
    private void await(final String event, final BooleanSupplier condition)
    {
        for (int i = 0; i < WAIT_MS_MAX && !condition.getAsBoolean(); i++)
        {
            world.advance(MS);
            world.round();
        }

        Property.ALIVE.check(condition.getAsBoolean(), () -> "timed out waiting until " + event);
    }

    private void runFor(final long durationNs)
    {
        final long endNs = world.nowNs() + durationNs;
        await("the time has passed", () -> world.nowNs() >= endNs);
    }

    private boolean isHeldAt(final SimNode node)
    {
        return world.leases().publishedAt(node, market.marketId()).isHeld();
    }

    private boolean isIn(final OwnerState state, final SimNode node)
    {
        return state == node.owned.get(market.marketId()).state();
    }

    private static void setPaused(final SimChannel channel, final boolean isPaused)
    {
        channel.lanes().forEach((lane) -> lane.isPaused = isPaused);
    }
}
