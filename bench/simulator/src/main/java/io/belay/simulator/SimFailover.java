package io.belay.simulator;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

import io.belay.replication.MarketDefinition;
import io.belay.replication.OwnerView;
import io.belay.replication.log.OwnerState;

/**
 * The final phase of a run with automatic failover, after all faults are healed. One node crashes, or its disk stalls or fills
 * up. Every market that may fail over must do so within a time limit.
 */
final class SimFailover
{
    /** A running owner must first detect the stall, and the coordinators may have to be asked twice. */
    private static final long BOUND_NS = SimNode.DISK_TIMEOUT_NS + 6 * SimWorld.FAILOVER_NS;
    private static final long HANG_NS = 10 * BOUND_NS;
    private static final int JOIN_BEATS = 5;

    private final SimWorld world;

    SimFailover(final SimWorld world)
    {
        this.world = world;
    }

    void run()
    {
        final SimNode lost = world.random().any(world.nodes());
        final List<MarketDefinition> orphans = world.markets().stream()
            .filter((market) -> lost.owns(market.marketId()) && mayFailOver(lost.owned.get(market.marketId()), market))
            .toList();
        final Fault way = List.of(Fault.PROCESS_DEATH, Fault.SLOW_DISK, Fault.FULL_DISK).get(world.random().nextInt(3));
        if (Fault.PROCESS_DEATH == way)
        {
            world.kill(lost);
        }
        else if (Fault.FULL_DISK == way)
        {
            world.inject(Fault.FULL_DISK, () -> "the disk of " + lost + " is nearly full");
            lost.disk.journal().room(false);
        }
        else
        {
            world.inject(Fault.SLOW_DISK, () -> "the disk of " + lost + " stalls");
            lost.pauseJournal(HANG_NS);
            world.addClient(lost); // Gives the journal a write that it cannot complete.
            world.pass(SimNode.HEARTBEAT_NS);
            orphans.forEach((market) -> world.clients().get(world.clients().size() - 1).append(market.marketId()));
        }

        final Set<MarketDefinition> failedOver = new HashSet<>();
        for (long passedNs = 0; passedNs < BOUND_NS; passedNs += SimNode.HEARTBEAT_NS)
        {
            world.passChecked(SimNode.HEARTBEAT_NS);
            orphans.stream().filter((market) -> isLiveElsewhere(lost, market)).forEach(failedOver::add);
        }

        // A spare replaces the lost node at about this time, and the market is not live while it joins.
        world.passUntil(world.mix().replacesStandbys() ? JOIN_BEATS : 0,
            () -> failedOver.stream().allMatch((market) -> isLiveElsewhere(lost, market)));
        orphans.forEach((market) -> Property.GOES_ON.check(
            failedOver.contains(market) && isLiveElsewhere(lost, market),
            () -> market.name() + " did not fail over from " + lost + " after: " + way.describe()));
        lost.wake();
        lost.disk.journal().room(true);
        if (!lost.isRunning())
        {
            lost.start();
        }
    }

    /** Returns whether a market can fail over. If the owner has the degraded-mode permit, an operator is needed. */
    private boolean mayFailOver(final OwnerView owner, final MarketDefinition market)
    {
        return OwnerState.LIVE == owner.state() && 2 == owner.w() && (world.mix().isArbitrated() || !market.degrades());
    }

    private boolean isLiveElsewhere(final SimNode lost, final MarketDefinition market)
    {
        return world.nodes().stream().anyMatch((node) -> node != lost && isLive(node, market));
    }

    private static boolean isLive(final SimNode node, final MarketDefinition market)
    {
        return node.owns(market.marketId()) && OwnerState.LIVE == node.owned.get(market.marketId()).state();
    }
}
