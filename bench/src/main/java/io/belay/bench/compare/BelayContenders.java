package io.belay.bench.compare;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

import io.belay.bench.load.LoadPlan;
import io.belay.bench.network.ReplicaNetwork;
import io.belay.bench.process.JavaCommand;
import io.belay.bench.process.LoadedSystem;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunSecrets;
import io.belay.bench.result.Goals;
import io.belay.bench.result.LinkGoals;
import io.belay.bench.system.BelaySettings;
import io.belay.bench.system.BelaySystem;
import io.belay.bench.system.BelayTarget;
import io.belay.driver.DriverProfile;
import io.belay.driver.SecretFile;

/**
 * Creates the configurations of Belay that {@code bench compare} can measure.
 *
 * @param settings the settings from the command line, which override those of a configuration.
 * @param loads    the loads to apply.
 * @param isCore   whether systems get only the loads that {@link Goals#rows} needs.
 * @param network  the network between the nodes.
 */
record BelayContenders(BelaySettings settings, Loads loads, boolean isCore, ReplicaNetwork network)
{
    private static final String RETENTION_LINE = "belay.journal.retention.bytes=" + SteadyJournals.RETENTION_BYTES;
    private static final int DEFAULT_CLIENT_WINDOW = 1024;

    /** How a configuration differs from the defaults. */
    private enum Trait
    {
        BATCHING_CLIENT, RETENTION, ENCRYPTED, IDLE_TIME
    }

    /** Returns the configurations of this build. */
    List<Contender> all()
    {
        final List<LoadPlan> rate = loads.closedLoops(Goals.IN_FLIGHT);
        final String profile = DriverProfile.DEV.profileName();
        final BelaySettings dedicated = new BelaySettings(profile, settings.clientIdle(), 1, settings.nodeLines())
            .with(List.of("belay.driver.profile=" + profile));

        return List.of(
            own(Goals.BELAY, settings, mainPlans(), Trait.BATCHING_CLIENT, Trait.RETENTION),
            own(Goals.DEFAULTS, settings, rate),
            own(Goals.DEFAULTS_POOL, settings, rate, Trait.IDLE_TIME),
            own(LinkGoals.ENCRYPTED, settings, rate, Trait.BATCHING_CLIENT, Trait.RETENTION, Trait.ENCRYPTED),
            own(Goals.BELAY_MARKETS, settings.withMarkets(Goals.MANY_MARKETS), manyMarketsPlans(), Trait.BATCHING_CLIENT),
            own(Goals.NO_RETENTION, settings, rate, Trait.BATCHING_CLIENT),
            own(Goals.DEDICATED, dedicated, loads.closedLoops(), Trait.BATCHING_CLIENT, Trait.RETENTION),
            own(Goals.EARLY_ACK_SYSTEM, settings, List.of(loads.closed(1)), Trait.BATCHING_CLIENT, Trait.RETENTION));
    }

    /** Returns the systems that run the baseline's client: on the baseline's nodes, and on this build's. */
    List<Contender> of(final Baseline baseline)
    {
        final List<LoadPlan> rate = loads.closedLoops(Goals.IN_FLIGHT);
        final List<LoadPlan> plans = isCore ? rate : loads.all();
        // The target for the released client was set without retention, with which only this build would reuse files.
        final Set<Trait> traits =
            baseline.isSpeedUpReference() ? Set.of(Trait.BATCHING_CLIENT) : Set.of(Trait.BATCHING_CLIENT, Trait.RETENTION);

        return List.of(
            create(Goals.BASELINE_DEFAULTS, settings, rate, Set.of(), baseline.nodes(), baseline.client()),
            create(Goals.BASELINE, settings, plans, traits, baseline.nodes(), baseline.client()),
            create(Goals.BASELINE_MARKETS, settings.withMarkets(Goals.MANY_MARKETS), manyMarketsPlans(),
                Set.of(Trait.BATCHING_CLIENT), baseline.nodes(), baseline.client()),
            create(Goals.RELEASED_CLIENT, settings, plans, traits, JavaCommand.ofThisProcess(), baseline.client()));
    }

    /** Returns {@link Goals#BELAY} with additional node settings. */
    Contender variant(final List<String> nodeLines)
    {
        return own(Goals.VARIANT, settings.with(nodeLines), mainPlans(), Trait.BATCHING_CLIENT, Trait.RETENTION);
    }

    private List<LoadPlan> mainPlans()
    {
        return isCore ? loads.withFirstOpenLoop(loads.closedLoops()) : loads.all();
    }

    private List<LoadPlan> manyMarketsPlans()
    {
        return List.of(loads.closed(Goals.IN_FLIGHT).over(Goals.MANY_MARKETS));
    }

    private Contender own(final String name, final BelaySettings given, final List<LoadPlan> plans, final Trait... traits)
    {
        return create(name, given, plans, Set.of(traits), JavaCommand.ofThisProcess(), JavaCommand.ofThisProcess());
    }

    private Contender create(
        final String name,
        final BelaySettings given,
        final List<LoadPlan> plans,
        final Set<Trait> traits,
        final JavaCommand nodes,
        final JavaCommand client)
    {
        return new Contender(name, plans, (site, round) ->
        {
            final BelaySettings all = given.withDefaults(nodeLines(site, plans, traits));
            final LoadedSystem system = new BelaySystem(site, all, network.hosts())
                .loadInTurns(name, plans, client, traits.contains(Trait.BATCHING_CLIENT));

            return new LinkCheck(new SteadyJournals(name, system, site, stateOf(given, traits), loads.bytes()), network);
        }, nodes);
    }

    private static SteadyJournals.State stateOf(final BelaySettings given, final Set<Trait> traits)
    {
        if (given.nodeLines().stream().anyMatch((line) -> line.startsWith("belay.journal.retention.")))
        {
            return SteadyJournals.State.AS_CONFIGURED;
        }

        return traits.contains(Trait.RETENTION) ? SteadyJournals.State.RETIRING :
            traits.contains(Trait.IDLE_TIME) ? SteadyJournals.State.POOL_FILLED : SteadyJournals.State.POOL_EMPTY;
    }

    private List<String> nodeLines(final LocalCluster site, final List<LoadPlan> plans, final Set<Trait> traits)
        throws IOException
    {
        final List<String> lines = new ArrayList<>(List.of("belay.wal.mtu=" + network.hosts().datagramBytes()));
        final int inFlight =
            plans.stream().filter((plan) -> LoadPlan.Kind.CLOSED == plan.kind()).mapToInt(LoadPlan::inFlight).max().orElse(1);
        if (inFlight > DEFAULT_CLIENT_WINDOW)
        {
            lines.add("belay.client.window=" + BelayTarget.windowFor(inFlight));
        }

        if (traits.contains(Trait.RETENTION))
        {
            lines.add(RETENTION_LINE);
        }

        if (traits.contains(Trait.ENCRYPTED))
        {
            lines.addAll(new RunSecrets(site.directories(), "secret", SecretFile.newSecret()).nodeLines());
        }

        return lines;
    }
}
