package io.belay.bench.system;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.belay.bench.load.ChildResult;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.process.LoadProcessHandle;
import io.belay.bench.process.LoadedSystem;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.result.BenchFile.Figure;
import io.belay.bench.result.Goals;
import io.belay.bench.result.Measurement;

/**
 * Runs loads against Belay while checking that the driver and nodes are alive, and sampling their resource usage.
 */
final class MonitoredLoad implements LoadedSystem
{
    /**
     * Many samples are needed, because the owner allocates a connection for each of 16 readers when it first wakes that reader,
     * which can happen at any time.
     */
    private static final int SAMPLES_PER_WINDOW = 20;
    /** Each sample takes milliseconds of CPU time from the measured system. */
    private static final long SAMPLE_INTERVAL_NS_MIN = 100_000_000;

    private final boolean isCompared;
    /**
     * If true, allocation is sampled only in the closed loop. In an open loop, sampling would dominate the tail latency, and peer
     * systems are not sampled.
     */
    private final boolean hasClosedLoop;
    private final int round;
    private final LoadProcessHandle loader;
    private final LocalCluster cluster;
    private final BelaySettings settings;
    private final NodeAllocationMeter allocations;
    private final List<Figure> switches = new ArrayList<>();

    MonitoredLoad(
        final String name,
        final int round,
        final List<LoadPlan> plans,
        final LoadProcessHandle loader,
        final LocalCluster cluster,
        final BelaySettings settings)
    {
        hasClosedLoop = plans.stream().anyMatch((plan) -> plan.windowNs() > 0 && LoadPlan.Kind.CLOSED == plan.kind());
        isCompared = Goals.BELAY.equals(name);
        this.round = round;
        this.loader = loader;
        this.cluster = cluster;
        this.settings = settings;
        allocations = new NodeAllocationMeter(round, cluster);
    }

    @Override
    public Measurement run(final LoadPlan plan) throws RunException, IOException, InterruptedException
    {
        final ContextSwitches counter = new ContextSwitches(Path.of("/proc"), cluster.processes().pids());
        final long sampleIntervalNs = Math.max(SAMPLE_INTERVAL_NS_MIN, plan.windowNs() / SAMPLES_PER_WINDOW);
        loader.begin(plan);
        allocations.begin(plan.windowNs() > 0 && !(hasClosedLoop && LoadPlan.Kind.OPEN == plan.kind()));
        for (final long startNs = System.nanoTime(); System.nanoTime() - startNs + sampleIntervalNs <= plan.lengthNs(); )
        {
            TimeUnit.NANOSECONDS.sleep(sampleIntervalNs);
            cluster.requireAlive();
            allocations.recordSample();
        }

        final Measurement found = loader.await(plan);
        if (isCompared && ContextSwitches.areCountedIn(plan))
        {
            switches.add(ContextSwitches.perAppend(counter.count(), round + switches.size(), plan, found));
        }

        return found;
    }

    /** Returns what the nodes allocated in the loads so far. */
    List<Figure> nodeAllocations()
    {
        return allocations.figures();
    }

    @Override
    public ChildResult end() throws RunException, InterruptedException
    {
        final ChildResult client = loader.end();
        final List<Figure> figures = new ArrayList<>(client.figures());
        figures.addAll(allocations.figures());
        figures.addAll(switches);
        if (settings.markets() >= Goals.MANY_MARKETS)
        {
            figures.addAll(IdleNodes.measure(round, 1, cluster.nodePids()));
        }

        return new ChildResult(settings.describe(client), figures);
    }
}
