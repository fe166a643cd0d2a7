package io.belay.bench.system;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import io.belay.bench.load.ChildResult;
import io.belay.bench.load.LoadException;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.process.LoadProcessHandle;
import io.belay.bench.process.LoadedSystem;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.result.BenchFile.Figure;
import io.belay.bench.result.Goals;
import io.belay.bench.result.Measurement;

/**
 * Runs the loads of a comparison against Belay. Reading a node's counters costs CPU time that no peer system pays, so nothing is
 * read during a timed load. Allocation and device I/O are counted in additional loads after the last round.
 */
final class ComparedLoad implements LoadedSystem
{
    private static final Set<String> COUNTED_SYSTEMS = Set.of(Goals.BELAY, Goals.BELAY_MARKETS, Goals.VARIANT);
    private static final int COUNTED_IN_FLIGHT = 256;
    private static final long COUNTED_NS = 1_000_000_000;
    /** A node with 1,000 markets publishes its counters only every 400 ms. */
    private static final long COUNTED_WITH_MARKETS_NS = 4_000_000_000L;

    private final String name;
    private final List<LoadPlan> plans;
    private final LoadProcessHandle loader;
    private final LocalCluster cluster;
    private final BelaySettings settings;
    private final List<Figure> figures = new ArrayList<>();
    private final List<Integer> allocationRounds = new ArrayList<>();
    private int warmUpLoads;
    private int rounds;

    ComparedLoad(
        final String name, final List<LoadPlan> plans, final LoadProcessHandle loader, final LocalCluster cluster,
        final BelaySettings settings)
    {
        this.name = name;
        this.plans = plans;
        this.loader = loader;
        this.cluster = cluster;
        this.settings = settings;
    }

    @Override
    public Measurement run(final LoadPlan plan) throws RunException, InterruptedException
    {
        try
        {
            return loader.run(plan);
        }
        finally
        {
            cluster.requireAlive(); // A dead node is a more useful error than the client's timeout.
        }
    }

    @Override
    public List<Measurement> turn(final LoadPlan plan, final int round) throws RunException, InterruptedException
    {
        warmUpLoads += 0 == round ? 1 : 0;
        if (0 == round || !ContextSwitches.areCountedIn(plan))
        {
            return Stream.ofNullable(run(plan)).toList();
        }

        final ContextSwitches switches = new ContextSwitches(Path.of("/proc"), cluster.processes().pids());
        final Measurement found = run(plan);
        add(ContextSwitches.perAppend(switches.count(), round, plan, found), round);

        return List.of(found);
    }

    @Override
    public void countResources(final int count) throws RunException, IOException, InterruptedException
    {
        rounds = count;
        if (!COUNTED_SYSTEMS.contains(name) || plans.stream().noneMatch((plan) -> COUNTED_IN_FLIGHT == plan.inFlight()))
        {
            return;
        }

        final long countedNs = Goals.BELAY_MARKETS.equals(name) ? COUNTED_WITH_MARKETS_NS : COUNTED_NS;
        final LoadPlan plan = LoadPlan.closed(COUNTED_IN_FLIGHT, plans.get(0).bytes(), 0, countedNs).over(settings.markets());
        final DeviceBytes device = new DeviceBytes(Path.of("/proc"), cluster.nodePids());
        device.awaitQuiet();
        device.begin();
        final NodeAllocationMeter.Total allocated = new NodeAllocationMeter(1, cluster).total();
        for (int round = 1; round <= rounds; round++)
        {
            final MonitoredLoad watched = new MonitoredLoad(name, round, List.of(plan), loader, cluster, settings);
            final Measurement found = watched.run(plan);
            if (!found.valid())
            {
                throw new LoadException(name + ": " + found.invalidReason());
            }

            device.endRound(found.count() * plan.bytes());
            final List<Figure> allocations = watched.nodeAllocations();
            allocations.forEach((each) -> add(each, each.round()));
            if (!allocations.isEmpty())
            {
                allocationRounds.add(round);
            }
        }

        device.awaitQuiet();
        add(new Figure(Goals.ALLOCATION_MEAN, 1, allocated.perAppend(), "B/append",
            "mean of the worst node thread, including new journal files and growing tables"), 1);
        device.figures().forEach((each) -> add(each, each.round()));
    }

    @Override
    public ChildResult end() throws RunException, InterruptedException
    {
        final ChildResult client = loader.end();
        for (final Figure each : client.figures())
        {
            if (!Goals.EARLY_ACK_P50.equals(each.name()))
            {
                // One value covers all of the client's loads. It is repeated for every round, or the median would hide it.
                allocationRounds.forEach((round) -> add(each, round));
            }
            else if (each.round() > warmUpLoads)
            {
                figures.add(new Figure(each.name(), each.round() - warmUpLoads, each.value(), each.unit(), each.label()));
            }
        }

        if (Goals.BELAY_MARKETS.equals(name))
        {
            figures.addAll(IdleNodes.measure(1, rounds, cluster.nodePids()));
        }

        return new ChildResult(settings.describe(client), figures);
    }

    /** Adds a metric, prefixed with the system's name unless the system is {@link Goals#BELAY}. */
    private void add(final Figure figure, final int round)
    {
        final boolean isBelay = Goals.BELAY.equals(name);
        figures.add(new Figure((isBelay ? "" : name + ".") + figure.name(), round, figure.value(), figure.unit(),
            (isBelay ? "" : name + ": ") + figure.label()));
        if (Goals.BELAY_MARKETS.equals(name) && figure.name().startsWith(Goals.ALLOCATED_PREFIX))
        {
            // Released versions report it without the system's name.
            figures.add(new Figure(figure.name(), round, figure.value(), figure.unit(), name + ": " + figure.label()));
        }
    }
}
