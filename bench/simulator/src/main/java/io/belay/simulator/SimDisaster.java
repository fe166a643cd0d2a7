package io.belay.simulator;

import java.util.ArrayList;
import java.util.List;

import io.belay.files.cold.RebuildGoal;
import io.belay.journal.MemoryJournal;
import io.belay.replication.MarketDefinition;
import io.belay.replication.log.ForcedEpoch;
import io.belay.replication.log.OwnerState;
import io.belay.sbe.client.Command;
import io.belay.wire.Epoch;

/**
 * The final phase of a run with a cold tier, after all faults are healed. An operator forces a promotion that discards part of
 * the first market's history. Then the site is lost and rebuilt, and one of its nodes returns. Acknowledged appends are lost here
 * by design, so the checks use the journals instead of the ledger.
 */
final class SimDisaster
{
    private static final int BEATS_MAX = 200;
    private static final long MEETING_NS = 6 * SimNode.RETRY_NS;

    private final SimWorld world;
    private final SimCold cold;
    private final SimRandom random;
    private final MarketDefinition market;

    SimDisaster(final SimWorld world, final SimCold cold)
    {
        this.world = world;
        this.cold = cold;
        random = world.random();
        market = world.markets().get(0);
    }

    void run()
    {
        cold.heal();
        append(owner(market), 3);
        for (final MarketDefinition each : world.markets())
        {
            cold.checkEqual(each, owner(each));
            cold.checkOnce(each);
        }

        world.acceptLoss();
        // Only a standby can be promoted, so the owner must be the one that runs at W=1.
        if (market.degrades() && !random.oneIn(4))
        {
            discardAHistory();
        }

        loseTheSite();
    }

    private void discardAHistory()
    {
        final SimNode alone = leaveOneAlone();
        final SimNode other = otherThan(alone);
        append(alone, 4);
        end(alone);
        other.start();
        promote(other, true);
        append(other, 4);
        cold.checkEqual(market, other);

        alone.start();
        checkOneOwner(other, List.of(market));
    }

    private void loseTheSite()
    {
        final SimNode survivor = leaveOneAlone();
        final SimNode rebuilt = otherThan(survivor);
        append(survivor, 2);
        cold.checkEqual(market, survivor);
        world.nodes().forEach(cold::kill);
        for (int i = random.nextInt(4); i > 0; i--) // Epochs and frames that never reach the object store.
        {
            end(survivor);
            survivor.start();
            appendUnstored(survivor);
        }

        world.network().cut(survivor.nodeId, rebuilt.nodeId, true);
        world.network().cut(rebuilt.nodeId, survivor.nodeId, true);
        rebuild(rebuilt);
        rebuilt.start();
        append(rebuilt, 2);
        appendUnstored(survivor);
        cold.settle();

        world.trace(() -> survivor + " of the lost site returns");
        if (random.nextBoolean())
        {
            end(survivor);
            survivor.start();
        }

        world.network().heal();
        checkOneOwner(rebuilt, world.markets().stream().filter((each) -> 2 == each.w()).toList());
    }

    /**
     * Rebuilds all markets on a node, sometimes only up to a random past timestamp, which may fall within the start of an epoch.
     */
    private void rebuild(final SimNode node)
    {
        node.replaceDisk();
        final MemoryJournal journal = node.disk.journal();
        for (final MarketDefinition each : world.markets())
        {
            final long hlc = random.oneIn(3) ? random.any(cold.rebuilt(each)).hlc : RebuildGoal.ALL;
            final long epoch = ForcedEpoch.append(
                journal, each.marketId(), node.nodeId, cold.rebuild(each, journal, hlc), world.wallMs());
            world.inject(Fault.OPERATOR, () -> each.name() + " is rebuilt for " + node + ", in epoch " + Epoch.toString(epoch));
        }

        journal.sync();
    }

    /** Checks that the returning node steps down on its own, and discards its diverged entries on an operator's command. */
    private void checkOneOwner(final SimNode owner, final List<MarketDefinition> markets)
    {
        final List<List<SimEntry>> before = markets.stream().map((each) -> live(owner, each)).toList();
        world.pass(MEETING_NS);
        for (final MarketDefinition each : markets)
        {
            Property.FOLLOWS.check(owner.owns(each.marketId()) && !otherThan(owner).owns(each.marketId()), () -> describe(each));
            if (!isPaired(owner, each))
            {
                clientAt(owner).command(Command.ASSIGN, each, otherThan(owner), true);
            }
        }

        world.passUntil(BEATS_MAX, () -> markets.stream().allMatch((each) -> isPaired(owner, each)));
        for (int i = 0; i < markets.size(); i++)
        {
            final MarketDefinition each = markets.get(i);
            Property.FOLLOWS.check(isPaired(owner, each), () -> describe(each));
            Property.FOLLOWS.checkEqual(before.get(i).size(), SimCold.common(before.get(i), live(otherThan(owner), each)),
                () -> "entries of " + each.name() + " that both nodes have");
        }

        append(owner, 2);
        markets.forEach((each) -> cold.checkEqual(each, owner));
    }

    private String describe(final MarketDefinition of)
    {
        return of.name() + " is " + world.nodes().stream().map((node) -> node.owned.get(of.marketId()))
            .map((view) -> view.state() + " in " + Epoch.toString(view.epoch()) + " " + view.problem()).toList();
    }

    private boolean isPaired(final SimNode owner, final MarketDefinition of)
    {
        return isLive(owner, of) && 2 == owner.owned.get(of.marketId()).w() && 1 == world.ownersOf(of.marketId()).size();
    }

    private static boolean isLive(final SimNode node, final MarketDefinition of)
    {
        return OwnerState.LIVE == node.owned.get(of.marketId()).state();
    }

    private static List<SimEntry> live(final SimNode node, final MarketDefinition of)
    {
        return SimCold.live(node.disk.journal(), of);
    }

    /** Kills one node, and waits until the node with the degraded-mode permit runs at W=1. */
    private SimNode leaveOneAlone()
    {
        final SimNode left = market.degrades() ? owner(market) : otherThan(owner(market));
        end(otherThan(left));
        if (!market.degrades())
        {
            promote(left, false);
        }

        world.passUntil(BEATS_MAX, () -> isLive(left, market) && 1 == left.owned.get(market.marketId()).w());

        return left;
    }

    private void end(final SimNode node)
    {
        world.kill(node);
        new SimNetworkFaults(world).stop();
    }

    private void promote(final SimNode node, final boolean isForced)
    {
        clientAt(node).command(Command.PROMOTE, market, node, isForced);
    }

    private SimClient clientAt(final SimNode node)
    {
        final SimClient client = world.addClient(node);
        world.pass(2 * SimNode.HEARTBEAT_NS);

        return client;
    }

    /** Appends up to {@code timesMax} groups of frames, and waits for each to be uploaded. */
    private void append(final SimNode node, final int timesMax)
    {
        for (int i = random.nextInt(timesMax); i >= 0; i--)
        {
            appendUnstored(node);
            cold.settle();
        }
    }

    private void appendUnstored(final SimNode node)
    {
        world.passUntil(BEATS_MAX, () -> isLive(node, market));
        final SimClient client = clientAt(node);
        final List<SimAppend> appends = new ArrayList<>();
        for (int i = random.nextInt(SimNode.CLIENT_WINDOW); i >= 0; i--)
        {
            appends.add(client.append(market.marketId()));
        }

        world.passUntil(BEATS_MAX, () -> appends.stream().allMatch(SimAppend::isAnswered));
        Property.ALIVE.check(appends.stream().allMatch(SimAppend::isDurable),
            () -> node + " accepts no appends: " + appends + " " + node.owned.get(market.marketId()).problem());
    }

    private SimNode owner(final MarketDefinition of)
    {
        return world.nodes().stream().filter((node) -> node.owns(of.marketId())).findFirst().orElseThrow();
    }

    private SimNode otherThan(final SimNode node)
    {
        return world.node(SimWorld.ALPHA + SimWorld.BETA - node.nodeId);
    }
}
