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
import io.belay.bench.network.HostLink;
import io.belay.bench.network.ReplicaNetwork;
import io.belay.bench.process.JavaCommand;
import io.belay.bench.process.LoadProcessHandle;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.result.ClusterThreads;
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
 * @param network  the network of Belay, the pairs and Aeron Cluster. The floors and BookKeeper use loopback.
 */
record Contenders(BelaySettings settings, Loads loads, boolean isCore, ReplicaNetwork network)
{
    private static final String BOOKKEEPER = "bookkeeper";

    /** The systems that need a baseline. */
    static final List<String> BASELINE_SYSTEMS =
        List.of(Goals.BASELINE, Goals.BASELINE_DEFAULTS, Goals.BASELINE_MARKETS, Goals.RELEASED_CLIENT);
    /** The systems that neither a goal nor the floor needs. */
    static final List<String> SYSTEMS_WITHOUT_GOAL =
        List.of(Goals.EARLY_ACK_SYSTEM, Goals.DEDICATED, Goals.NO_RETENTION, FloorMain.ECHO, BOOKKEEPER);

    /** Free disk space required for a system that retains everything it receives. */
    private static final long REQUIRED_FREE_BYTES = 6L << 30;

    /** Free disk space required for all systems together. It is checked at startup, when none has written much yet. */
    private static final long TOTAL_REQUIRED_FREE_BYTES = 16L << 30;

    /** Creates the systems on loopback. */
    Contenders(final BelaySettings settings, final Loads loads, final boolean isCore)
    {
        this(settings, loads, isCore, new ReplicaNetwork(HostLink.DEFAULT_MTU));
    }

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
        final List<Contender> all = new ArrayList<>(configurations().all());
        all.add(pair(Goals.PAIR, loads.withFirstOpenLoop(needed(1))));
        all.add(pair(Goals.KEEPING_PAIR, needed(64, Goals.IN_FLIGHT, Goals.BACKLOG_IN_FLIGHT)));
        for (final int level : clusterLevels)
        {
            ClusterThreads.systems(level).forEach((name) -> all.add(cluster(name)));
        }

        if (!isCore)
        {
            all.addAll(floors());
            all.add(withDriver(FloorMain.ECHO, pollingProfile(), "yield", loads.closedLoops()));
            all.add(peer(BOOKKEEPER));
        }

        return all;
    }

    BelayContenders configurations()
    {
        return new BelayContenders(settings, loads, isCore, network);
    }

    static boolean isPeer(final Contender contender)
    {
        return contender.name().startsWith(Goals.CLUSTER_PREFIX) || BOOKKEEPER.equals(contender.name());
    }

    /** Returns Belay on loopback, with exactly the given settings. */
    static Contender belay(final String name, final BelaySettings how, final List<LoadPlan> plans)
    {
        return new Contender(
            name, plans, (site, round) -> new BelaySystem(site, how).loadInTurns(name, plans, JavaCommand.ofThisProcess()));
    }

    private List<LoadPlan> needed(final Integer... coreInFlight)
    {
        return isCore ? loads.closedLoops(coreInFlight) : loads.closedLoops();
    }

    private Contender pair(final String name, final List<LoadPlan> plans)
    {
        return new Contender(name, plans, (site, round) -> new LinkCheck(withoutDriver(site, name, round, ""), network));
    }

    Contender cluster(final String name)
    {
        final Contender peer = peer(name);

        return new Contender(name, peer.plans(),
            (site, round) -> new LinkCheck(new TunedCluster(peer.starter().start(site, round), peer.plans()), network));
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
        final String idle = FloorMain.DISK.equals(name) ? "yield" : "wait";

        return new LoadProcessHandle(site.processes(), name + suffix, network.hosts().command(0, floorCommand()),
            site.processes().spec(name, round, idle, loads.bytes(), network.hosts().asOptions()));
    }

    private static List<String> floorCommand()
    {
        return JavaCommand.ofThisProcess().pausable().running(FloorMain.class, List.of());
    }

    private Contender peer(final String name)
    {
        return new Contender(name, needed(Goals.IN_FLIGHT), (site, round) ->
        {
            final ChildSpec spec = site.processes().spec(name, round, "yield", loads.bytes(), network.hosts().asOptions());
            DiskSpaceCheck.require(Path.of(spec.data()), TOTAL_REQUIRED_FREE_BYTES);

            return new LoadProcessHandle(site.processes(), name, PeerCommand.pausable(PeerCommand.jar(), name), spec);
        });
    }
}
