package io.belay.bench.compare;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.belay.bench.floor.DiskSpaceCheck;
import io.belay.bench.floor.FloorMain;
import io.belay.bench.floor.PeerCommand;
import io.belay.bench.load.ChildSpec;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.process.JavaCommand;
import io.belay.bench.process.LoadProcessHandle;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.result.FanoutGoals;
import io.belay.bench.result.Goals;
import io.belay.bench.system.BelaySettings;
import io.belay.bench.system.BelaySystem;
import io.belay.driver.DriverProfile;

/**
 * Creates the systems that a comparison can measure.
 *
 * @param settings Belay's settings.
 * @param loads    the loads to apply.
 * @param isCore   whether systems get only the loads that {@link Goals#rows} needs.
 */
record Contenders(BelaySettings settings, Loads loads, boolean isCore)
{
    static final List<String> BASELINE_SYSTEMS = List.of(Goals.BASELINE, Goals.BASELINE_MARKETS, Goals.RELEASED_CLIENT);

    private static final String BOOKKEEPER = "bookkeeper";
    private static final int RATE_IN_FLIGHT = 256;

    /** Neither a goal nor the floor needs these systems, and startup dominates a system's time in a quick run. */
    static final List<String> SYSTEMS_NOT_IN_QUICK_RUN = List.of(Goals.EARLY_ACK_SYSTEM, FloorMain.ECHO, BOOKKEEPER);

    /** Free disk space required for a system that retains everything it receives. */
    private static final long REQUIRED_FREE_BYTES = 6L << 30;

    /** Free disk space required for all systems together. It is checked at startup, when none has written much yet. */
    private static final long TOTAL_REQUIRED_FREE_BYTES = 16L << 30;

    /** Returns the disk, network and shared memory floors, each measured with one request in flight and at a fixed rate. */
    List<Contender> floors()
    {
        final List<LoadPlan> one = loads.withFirstOpenLoop(List.of(loads.closed(1)));

        return List.of(
            new Contender(FloorMain.DISK, one, (site, round) ->
                new DiskFloor(withoutDriver(site, FloorMain.DISK, round, "-1"),
                withoutDriver(site, FloorMain.DISK, round, "-2"))),
            withDriver(FloorMain.UDP, pollingProfile(), "yield", one),
            withDriver(FloorMain.IPC, pollingProfile(), "yield", one));
    }

    /** Returns all systems that need no baseline. */
    List<Contender> all(final List<Integer> clusterLevels)
    {
        final List<Contender> all = new ArrayList<>();
        all.add(belay(Goals.BELAY, settings, belayPlans()));
        all.add(belay(Goals.BELAY_MARKETS, settings.withMarkets(Goals.MANY_MARKETS), manyMarketsPlans()));
        all.add(pair(Goals.PAIR, loads.withFirstOpenLoop(needed(loads.closedLoops(), 1))));
        all.add(pair(Goals.KEEPING_PAIR, needed(loads.closedLoops(), 64, RATE_IN_FLIGHT)));
        clusterLevels.forEach((level) -> all.add(peer(Goals.CLUSTER_PREFIX + level)));
        if (!isCore)
        {
            all.addAll(floors());
            all.add(belay(Goals.EARLY_ACK_SYSTEM, settings, List.of(loads.closed(1))));
            all.add(withDriver(FloorMain.ECHO, pollingProfile(), "yield", loads.closedLoops()));
            all.add(peer(BOOKKEEPER));
        }

        return all;
    }

    /** Returns the systems that run the baseline's client: on the baseline's nodes, and on this build's. */
    List<Contender> of(final Baseline baseline)
    {
        final List<LoadPlan> plans = needed(loads.all(), RATE_IN_FLIGHT);

        return List.of(
            belay(Goals.BASELINE, settings, plans, baseline.nodes(), baseline.client()),
            belay(Goals.BASELINE_MARKETS, settings.withMarkets(Goals.MANY_MARKETS), manyMarketsPlans(),
                baseline.nodes(), baseline.client()),
            belay(Goals.RELEASED_CLIENT, settings, plans, JavaCommand.ofThisProcess(), baseline.client()));
    }

    static boolean isPeer(final Contender contender)
    {
        return contender.name().startsWith(Goals.CLUSTER_PREFIX) || BOOKKEEPER.equals(contender.name());
    }

    /** Returns Belay with the same loads and additional node settings. */
    Contender variant(final List<String> nodeLines)
    {
        return belay(Goals.VARIANT, settings.with(nodeLines), belayPlans());
    }

    static Contender belay(final String name, final BelaySettings how, final List<LoadPlan> plans)
    {
        return belay(name, how, plans, JavaCommand.ofThisProcess(), JavaCommand.ofThisProcess());
    }

    private static Contender belay(
        final String name, final BelaySettings how, final List<LoadPlan> plans, final JavaCommand nodes, final JavaCommand client)
    {
        return new Contender(name, plans, (site, round) -> new BelaySystem(site, how).loadInTurns(name, plans, client), nodes);
    }

    private List<LoadPlan> belayPlans()
    {
        return isCore ? loads.withFirstOpenLoop(loads.closedLoops()) : loads.all();
    }

    private List<LoadPlan> manyMarketsPlans()
    {
        return List.of(loads.closed(RATE_IN_FLIGHT).over(Goals.MANY_MARKETS));
    }

    private List<LoadPlan> needed(final List<LoadPlan> plans, final Integer... coreInFlight)
    {
        return plans.stream().filter((plan) -> !isCore || List.of(coreInFlight).contains(plan.inFlight())).toList();
    }

    private Contender pair(final String name, final List<LoadPlan> plans)
    {
        return new Contender(name, plans, (site, round) -> withoutDriver(site, name, round, ""));
    }

    /** Returns a driver profile that polls, because the echo processes send no wake-up signals. */
    private String pollingProfile()
    {
        return DriverProfile.FRUGAL.profileName().equals(settings.profile()) ?
            DriverProfile.DEV.profileName() : settings.profile();
    }

    /** Returns a floor benchmark that uses Belay's media driver. */
    static Contender withDriver(final String name, final String profile, final String idle, final List<LoadPlan> plans)
    {
        return new Contender(name, plans, (site, round) ->
        {
            site.prepare(profile, List.of(), List.of());
            final ChildSpec spec = site.processes().spec(name, round, idle, plans.get(0).bytes(), Map.of("profile", profile));
            DiskSpaceCheck.require(Path.of(spec.data()), FanoutGoals.ARCHIVE.equals(name) ? REQUIRED_FREE_BYTES : 0);

            return new LoadProcessHandle(site.processes(), name, floorCommand(), spec);
        });
    }

    /** Starts a floor benchmark that needs no media driver. The NIO pair blocks while idle. */
    private LoadProcessHandle withoutDriver(final LocalCluster site, final String name, final int round,
        final String suffix) throws RunException
    {
        return new LoadProcessHandle(site.processes(), name + suffix, floorCommand(),
            site.processes().spec(name, round, FloorMain.DISK.equals(name) ? "yield" : "wait", loads.bytes(), Map.of()));
    }

    private static List<String> floorCommand()
    {
        return JavaCommand.ofThisProcess().pausable().running(FloorMain.class, List.of());
    }

    private Contender peer(final String name)
    {
        return new Contender(name, needed(loads.closedLoops(), RATE_IN_FLIGHT), (site, round) ->
        {
            final ChildSpec spec = site.processes().spec(name, round, "yield", loads.bytes(), Map.of());
            DiskSpaceCheck.require(Path.of(spec.data()), TOTAL_REQUIRED_FREE_BYTES);

            return new LoadProcessHandle(site.processes(), name, PeerCommand.pausable(PeerCommand.jar(), name), spec);
        });
    }
}
