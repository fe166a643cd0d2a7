package io.belay.bench.compare;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import io.belay.bench.floor.PeerCommand;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.network.ReplicaNetwork;
import io.belay.bench.process.LoadedSystem;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.result.ClusterThreads;
import io.belay.bench.result.Goals;
import io.belay.bench.run.Duration;
import io.belay.bench.run.Findings;

/**
 * Compares the throughput of one system with each thread layout of Aeron Cluster, by the method of {@code bench compare}.
 *
 * @param level  Aeron Cluster's file sync level.
 * @param warmup the time limit of each system's warm-up.
 */
public record ClusterComparison(ReplicaNetwork network, int level, Duration warmup, Duration duration)
{
    /** Starts the compared system in an empty cluster, whose processes tolerate pauses. */
    @FunctionalInterface
    public interface Starter
    {
        LoadedSystem start(LocalCluster site, List<LoadPlan> plans) throws RunException, IOException, InterruptedException;
    }

    public double seconds(final int rounds)
    {
        return new Comparison(null, warmup.ns()).seconds(contenders("", null), rounds);
    }

    public void run(final Findings found, final String name, final Starter starter, final int rounds)
        throws IOException, InterruptedException
    {
        PeerCommand.jar(); // Fails early if the peers are not built.
        new Comparison(found, warmup.ns()).run(contenders(name, starter), 1, rounds);
    }

    private List<Contender> contenders(final String name, final Starter starter)
    {
        final Loads loads = new Loads(List.of(Goals.BYTES), List.of(Goals.IN_FLIGHT), List.of(), duration.ns());
        final Contenders peers = new Contenders(null, loads, true, network);
        final List<LoadPlan> plans = loads.closedLoops();

        return new ArrayList<>(Stream.concat(
            Stream.of(new Contender(name, plans, (site, round) -> new LinkCheck(starter.start(site, plans), network))),
            ClusterThreads.systems(level).stream().map(peers::cluster)).toList());
    }
}
