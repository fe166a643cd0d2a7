package io.belay.simulator;

import io.belay.coordination.DegradedPermit;
import io.belay.journal.internal.markets.MarketRecord;
import io.belay.replication.MarketDefinition;
import io.belay.replication.OwnerView;
import io.belay.replication.log.OwnerState;
import io.belay.sbe.client.OutcomeKind;
import io.belay.wire.Epoch;

import java.util.ArrayList;
import java.util.List;

/**
 * One complete simulation run. It executes the steps of a schedule, heals all faults, and then checks that every market accepts
 * appends again and that its journals are equal.
 */
final class SimRun
{
    private static final long HEAL_NS = 6 * SimNode.RETRY_NS + 2 * SimNode.REPLICA_TIMEOUT_NS;
    private static final long FILES_STEP_NS = 300_000_000L;
    private static final int FILL_BEATS_MAX = 600;
    /** {@link SimIoThread} completes an fsync in one of three duty cycles, so a long campaign sees one that takes over 40. */
    private static final int ANSWER_ROUNDS_MAX = 200;

    private final Schedule schedule;
    private final Trace trace;
    private final SimWorld world;
    private Violation violation;

    private SimRun(final Schedule schedule, final boolean isTraced)
    {
        this.schedule = schedule;
        trace = new Trace(isTraced);
        world = new SimWorld(schedule.seed(), schedule.mix(), trace);
    }

    /** Runs a schedule to its end or to the first violation. */
    static SimRun of(final Schedule schedule, final boolean isTraced)
    {
        final SimRun run = new SimRun(schedule, isTraced);
        try (SimWorld world = run.world)
        {
            run.violation = violationOf(run::play);
            world.tally().seeds = 1;
            world.tally().bases = world.ledger().baseCount();
            world.tally().simulatedNs = world.nowNs();
        }

        return run;
    }

    /** Runs a scenario, and returns the first violation, or null. */
    static Violation of(final Scenario scenario, final Trace trace)
    {
        return violationOf(() -> scenario.play(trace));
    }

    private static Violation violationOf(final Runnable play)
    {
        try
        {
            play.run();

            return null;
        }
        catch (final Violation ex)
        {
            return ex;
        }
        catch (final AssertionError ex)
        {
            return new Violation(Property.ASSERTED, ex.getMessage() + ", at " + ex.getStackTrace()[0], ex);
        }
        catch (final RuntimeException ex)
        {
            return new Violation(Property.SANE, ex.toString(), ex);
        }
    }

    /** Returns the violation, or null if all properties held. */
    Violation violation()
    {
        return violation;
    }

    Tally tally()
    {
        return world.tally();
    }

    long hash()
    {
        return trace.hash();
    }

    List<String> traceLines()
    {
        return trace.traceLines();
    }

    private void play()
    {
        if (Mix.FILES == world.mix())
        {
            playFiles();

            return;
        }

        if (Mix.LEADERS == world.mix())
        {
            playLeaders();

            return;
        }

        if (Mix.PULLS == world.mix())
        {
            playPulls();

            return;
        }

        world.nodes().forEach(SimNode::start);
        if (null != world.store())
        {
            world.store().start();
        }
        if (null != world.shardedStore())
        {
            world.shardedStore().start();
        }

        if (null != world.runner())
        {
            world.runner().startAll();
        }

        final SimActs acts = new SimActs(world);
        for (final Schedule.Step step : schedule.steps())
        {
            acts.run(step);
            world.check();
        }

        world.trace(() -> "all faults are healed");
        acts.stop();
        if (null != world.shardedStore())
        {
            world.shardedStore().heal();
            return; // Other mixes check the markets themselves.
        }

        if (null != world.runner())
        {
            world.runner().heal();
            return;
        }

        if (world.mix().changesMarkets())
        {
            acts.markets().heal();
        }

        checkHealed();
        if (world.mix().storesSnapshots())
        {
            final SimRestoreDrill drill = new SimRestoreDrill(world);
            drill.checkFilesKnown();
            drill.run();
            checkHealed();
            drill.repeatOldAppends();
            drill.checkFilesKnown();
        }

        if (Mix.REPAIRS == world.mix())
        {
            acts.damage().checkRepaired();
        }

        if (world.mix().failsOver())
        {
            new SimFailover(world).run();
            checkHealed();
        }

        if (world.mix().changesMarkets())
        {
            acts.markets().deleteAll();
        }

        if (null != acts.cold())
        {
            new SimDisaster(world, acts.cold()).run();
        }
    }

    /** Runs the FILES mix, which has no nodes. Each power cut is checked as soon as the journal is reopened. */
    private void playFiles()
    {
        final SimActs acts = new SimActs(world);
        try (SimFiles files = acts.files())
        {
            for (final Schedule.Step step : schedule.steps())
            {
                world.advance(FILES_STEP_NS);
                world.tally().steps++;
                acts.run(step);
            }

            files.cut();
        }
    }

    private void playLeaders()
    {
        final SimActs acts = new SimActs(world);
        playWithoutNodes(acts);
        acts.leaders().heal();
    }

    private void playPulls()
    {
        final SimActs acts = new SimActs(world);
        try (SimPulls pulls = acts.pulls())
        {
            playWithoutNodes(acts);
            pulls.heal();
        }
    }

    private void playWithoutNodes(final SimActs acts)
    {
        for (final Schedule.Step step : schedule.steps())
        {
            world.tally().steps++;
            acts.run(step);
        }

        world.trace(() -> "all faults are healed");
    }

    private void checkHealed()
    {
        if (null != world.store())
        {
            world.store().heal();
        }

        final long healedNs = world.nowNs();
        world.passChecked(HEAL_NS);
        // A hand-over from a lost disk must time out first, so the limit counts from the last answer to a command.
        world.passUntil((int)((world.commandEndedNs() - healedNs) / SimNode.HEARTBEAT_NS), this::areAllLiveWithAllReplicas);
        if (world.mix().storesSnapshots())
        {
            // A failed snapshot transfer is retried after up to ten seconds, and another may follow it.
            world.passUntil(FILL_BEATS_MAX, this::areAllLive);
        }

        world.markets().forEach(this::checkAlive);
        world.leases().checkHeld();
        if (world.mix().isArbitrated())
        {
            world.markets().stream().filter((market) -> 2 == market.w()).forEach(this::checkKnownToCoordinators);
        }

        Property.S9.checkEqual(List.of(), world.ledger().unanswered(), () -> "appends without an outcome");
        appendAgain();
        List.copyOf(world.traders()).forEach(SimTrader::checkHealed);
        world.markets().forEach((market) -> checkJournals(world.ledger().market(market.marketId())));
        SimFollowers.checkCaughtUp(world);
    }

    private boolean areAllLive()
    {
        return world.markets().stream().allMatch((market) ->
        {
            final List<OwnerView> owners = world.ownersOf(market.marketId());

            return 1 == owners.size() && OwnerState.LIVE == owners.get(0).state();
        });
    }

    private boolean areAllLiveWithAllReplicas()
    {
        return areAllLive() &&
            world.markets().stream().allMatch((market) -> market.w() == world.ownersOf(market.marketId()).get(0).w());
    }

    private void checkAlive(final MarketDefinition market)
    {
        final List<OwnerView> owners = world.ownersOf(market.marketId());
        Property.ALIVE.check(1 == owners.size(), () -> market.name() + " does not have exactly one owner: " +
            world.nodes().stream().map((node) -> node.owned.get(market.marketId()))
                .map((view) -> Epoch.toString(view.epoch()) + " " + view.state() + " " + view.problem()).toList() +
            ", journals " + world.nodes().stream()
                .map((node) -> world.durable(node.nodeId).describe(world.ledger().market(market.marketId()))).toList());
        final OwnerView owner = owners.get(0);
        Property.ALIVE.check(OwnerState.LIVE == owner.state() && market.w() == owner.w(),
            () -> market.name() + " is " + owner.state() + ", W=" + owner.w() + ": " + owner.problem());
    }

    /**
     * Checks that the coordinators know both replicas of a market; otherwise the survivor of a crash could not run at W=1. A node
     * reports nothing during a promotion that will fail, so this check waits.
     */
    private void checkKnownToCoordinators(final MarketDefinition market)
    {
        world.passUntil(FILL_BEATS_MAX, () -> isKnownToCoordinators(market));

        Property.TOLD.check(isKnownToCoordinators(market), () -> market.name() + " has two replicas in epoch " +
            Epoch.toString(world.ownersOf(market.marketId()).get(0).epoch()) + ", but the coordinators have " +
            world.coordinators().state().permits().get(market.name()));
    }

    private boolean isKnownToCoordinators(final MarketDefinition market)
    {
        final DegradedPermit degradedPermit = world.coordinators().state().permits().get(market.name());

        return null != degradedPermit && !degradedPermit.isHeld() && degradedPermit.replicaSet().isReportedByBoth() &&
            world.ownersOf(market.marketId()).get(0).epoch() == degradedPermit.replicaSet().epoch();
    }

    /** Checks that old and new clients can fill their whole window, and that open markets make all of it durable. */
    private void appendAgain()
    {
        world.nodes().forEach(world::addClient);
        world.passChecked(SimNode.HEARTBEAT_NS);
        for (final SimClient client : world.clients())
        {
            if (client.isReady())
            {
                client.node.ownedNow().forEach((marketId) -> appendWindow(client, marketId));
            }
        }
    }

    private void appendWindow(final SimClient client, final long marketId)
    {
        final List<SimAppend> appends = new ArrayList<>();
        for (int i = 0; i < SimNode.CLIENT_WINDOW; i++)
        {
            appends.add(client.append(marketId));
        }

        world.roundsUntil(ANSWER_ROUNDS_MAX, appends.get(SimNode.CLIENT_WINDOW - 1)::isAnswered);

        final MarketRecord stored = client.node.disk.marketRecords.get(marketId);
        final OutcomeKind expected = null == stored || stored.isOpen() ? OutcomeKind.DURABLE : OutcomeKind.REFUSED;
        appends.forEach((append) -> Property.ALIVE.check(expected == append.outcome || client.isOutlived(), append::toString));
    }

    private void checkJournals(final SimMarket market)
    {
        final OwnerView owner = world.ownersOf(market.definition.marketId()).get(0);
        final List<SimHistory> holders =
            market.epoch(owner.epoch()).start().holders.stream().map(world::durable).toList();
        for (final SimHistory holder : holders)
        {
            world.ledger().assertAcknowledgedIn(holder, market);
            world.earlyAcks().checkKeptIn(holder, market);
            Property.S3.check(holders.get(0).frames(market).equals(holder.frames(market)),
                () -> "two journals of " + market + " differ");
        }

        for (final SimNode node : world.nodes())
        {
            if (owner.equals(node.owned.get(market.definition.marketId())))
            {
                world.readers().forEach((reader) -> reader.check(holders.get(0), market, node));
            }
        }
    }
}
