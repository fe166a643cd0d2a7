package io.belay.bench.compare;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.belay.bench.floor.DiskRoom;
import io.belay.bench.floor.FloorMain;
import io.belay.bench.floor.PeerCommand;
import io.belay.bench.load.ChildSpec;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.process.JavaCommand;
import io.belay.bench.process.Loader;
import io.belay.bench.process.RunException;
import io.belay.bench.result.FanoutGoals;
import io.belay.bench.result.Goals;
import io.belay.bench.system.BelaySettings;
import io.belay.bench.system.BelaySystem;
import io.belay.bench.system.Site;
import io.belay.driver.DriverProfile;

/**
 * Everything that is measured in a round, by name.
 *
 * @param settings of Belay.
 * @param sizes    of frames in bytes, the first is the one that goals are about.
 * @param inFlight of the closed loops.
 * @param windowNs of each measurement.
 */
record Contenders(BelaySettings settings, List<Integer> sizes, List<Integer> inFlight, long windowNs)
{
    static final String BELAY_MARKETS = "belay-1000-markets";
    static final String CLUSTER = "aeron-cluster-";
    static final String BOOKKEEPER = "bookkeeper";

    private static final int MARKETS = Goals.MANY_MARKETS;
    private static final int LOAD_IN_FLIGHT = 64;
    private static final int RATE_IN_FLIGHT = 256;
    private static final double OPEN_RATE = 5000;
    private static final double LIGHT_RATE = 1000;
    private static final long SECOND_NS = 1_000_000_000L;
    /** On the disk, for a system that keeps all that it is sent. */
    private static final long ROOM_BYTES = 6L << 30;
    /** The same for all that are up at once, of which none has written much when the last one starts. */
    private static final long ROOM_BYTES_OF_ALL = 16L << 30;
    private static final long SETTLE_NS = SECOND_NS / 2;
    /** Of systems with several processes: on few cores their compilers take that long, and share the cores with them. */
    private static final long WARMUP_NS = 10 * SECOND_NS;

    /** The floor at 1 in flight and at a fixed rate: disk, network, shared memory. */
    List<Contender> floors()
    {
        final List<LoadPlan> one = List.of(warmup(SECOND_NS, sizes.get(0)), closed(1, sizes.get(0)), openLoop());

        return List.of(
            new Contender(FloorMain.DISK, List.of(closed(1, sizes.get(0)), openLoop()), (site, round) ->
                new DiskFloor(bare(site, FloorMain.DISK, round, "-1"), bare(site, FloorMain.DISK, round, "-2"))),
            besideDriver(FloorMain.UDP, pollingProfile(), "yield", one),
            besideDriver(FloorMain.IPC, pollingProfile(), "yield", one));
    }

    /** All of them, in the order of the report. */
    List<Contender> all(final List<Integer> clusterLevels)
    {
        final List<Contender> all = new ArrayList<>(floors());
        all.add(belay(Goals.BELAY, settings, belayPlans()));
        all.add(belay(Goals.HELD_SYSTEM, settings, List.of(warmup(WARMUP_NS, sizes.get(0)), closed(1, sizes.get(0)))));
        all.add(belay(BELAY_MARKETS, settings.withMarkets(MARKETS), List.of(
            LoadPlan.closed(RATE_IN_FLIGHT, sizes.get(0), WARMUP_NS, 0).over(MARKETS),
            closed(RATE_IN_FLIGHT, sizes.get(0)).over(MARKETS))));
        all.add(besideDriver(FloorMain.ECHO, pollingProfile(), "yield", loops(sizes.get(0), 2 * SECOND_NS)));
        all.add(new Contender(FloorMain.NIO_PAIR, pairPlans(), (site, round) -> bare(site, FloorMain.NIO_PAIR, round, "")));
        clusterLevels.forEach((level) -> all.add(peer(CLUSTER + level)));
        all.add(peer(BOOKKEEPER));

        return all;
    }

    /** Whether a contender polls while it rests, and so is not up beside others. */
    static boolean isRestless(final Contender contender)
    {
        return Set.of(FloorMain.UDP, FloorMain.IPC, FloorMain.ECHO).contains(contender.name());
    }

    static boolean isPeer(final Contender contender)
    {
        return contender.name().startsWith(CLUSTER) || BOOKKEEPER.equals(contender.name());
    }

    /** Belay under the same loads, with other lines in the configuration of its nodes. */
    Contender variant(final List<String> nodeLines)
    {
        return belay(Goals.VARIANT, settings.with(nodeLines), belayPlans());
    }

    static Contender belay(final String name, final BelaySettings how, final List<LoadPlan> plans)
    {
        return new Contender(name, plans, (site, round) -> new BelaySystem(site, how).load(name, round, plans, null));
    }

    private List<LoadPlan> belayPlans()
    {
        final List<LoadPlan> plans = new ArrayList<>(List.of(warmup(WARMUP_NS, sizes.get(0))));
        for (final int size : sizes)
        {
            for (final int each : inFlight)
            {
                plans.add(closed(each, size));
            }
        }
        plans.add(LoadPlan.openWarmup(sizes.get(0), 3 * SECOND_NS));
        plans.add(openLoop());
        plans.add(LoadPlan.open(LIGHT_RATE, sizes.get(0), SETTLE_NS, Math.max(windowNs, 2 * SECOND_NS)));

        return plans;
    }

    private LoadPlan openLoop()
    {
        return LoadPlan.open(OPEN_RATE, sizes.get(0), SETTLE_NS, Math.max(windowNs, 2 * SECOND_NS));
    }

    private List<LoadPlan> pairPlans()
    {
        final List<LoadPlan> plans = loops(sizes.get(0), 2 * SECOND_NS);
        plans.add(openLoop());

        return plans;
    }

    private List<LoadPlan> loops(final int bytes, final long warmupNs)
    {
        final List<LoadPlan> plans = new ArrayList<>(List.of(warmup(warmupNs, bytes)));
        for (final int each : inFlight)
        {
            plans.add(closed(each, bytes));
        }

        return plans;
    }

    private static LoadPlan warmup(final long ns, final int bytes)
    {
        return LoadPlan.closed(LOAD_IN_FLIGHT, bytes, ns, 0);
    }

    private LoadPlan closed(final int count, final int bytes)
    {
        return LoadPlan.closed(count, bytes, SETTLE_NS, windowNs);
    }

    /** The processes of an echo poll, and wake nobody. */
    private String pollingProfile()
    {
        return DriverProfile.FRUGAL.profileName().equals(settings.profile()) ?
            DriverProfile.DEV.profileName() : settings.profile();
    }

    /** A floor with Belay's media driver. */
    static Contender besideDriver(final String name, final String profile, final String idle, final List<LoadPlan> plans)
    {
        return new Contender(name, plans, (site, round) ->
        {
            site.prepare(profile, List.of(), List.of());
            final ChildSpec spec = site.processes().spec(name, round, idle, plans.get(0).bytes(), Map.of("profile", profile));
            DiskRoom.require(Path.of(spec.data()), FanoutGoals.ARCHIVE.equals(name) ? ROOM_BYTES : 0);

            return new Loader(site.processes(), name, floorCommand(), spec);
        });
    }

    /** A floor without a driver. The pair blocks while it waits. */
    private Loader bare(final Site site, final String name, final int round, final String suffix) throws RunException
    {
        return new Loader(site.processes(), name + suffix, floorCommand(),
            site.processes().spec(name, round, FloorMain.NIO_PAIR.equals(name) ? "wait" : "yield", sizes.get(0), Map.of()));
    }

    private static List<String> floorCommand()
    {
        return JavaCommand.ofThisProcess().running(FloorMain.class, List.of());
    }

    private Contender peer(final String name)
    {
        return new Contender(name, loops(sizes.get(0), WARMUP_NS), (site, round) ->
        {
            final ChildSpec spec = site.processes().spec(name, round, "yield", sizes.get(0), Map.of());
            DiskRoom.require(Path.of(spec.data()), ROOM_BYTES_OF_ALL);

            return new Loader(site.processes(), name, PeerCommand.of(PeerCommand.jar(), name), spec);
        });
    }
}
