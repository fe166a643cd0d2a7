package io.belay.bench.engine;

import java.io.IOException;
import java.util.List;

import io.belay.bench.compare.AlternatingRunner;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.result.EngineGoals;
import io.belay.bench.result.Goal;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;
import io.belay.bench.system.BelaySettings;

/**
 * Kills the primary and its node together with requests in flight, once per round, on a pair of nodes that fail over
 * automatically. The pause ends with the reply to a request that was sent after both had exited, which only the new primary can
 * have answered.
 */
record FailoverPart(SharedSystem shared, AlternatingRunner turns, BelaySettings settings) implements Part<LocalCluster>
{
    static final String NAME = "failover";

    /** The typical time from a kill until the node and its replica have caught up again. */
    private static final int KILL_SECONDS = 7;

    @Override
    public String name()
    {
        return NAME;
    }

    @Override
    public double seconds(final int rounds)
    {
        return turns.seconds(1, 0, rounds) + rounds * (KILL_SECONDS + turns.durationNs() / 1e9);
    }

    @Override
    public void measure(final LocalCluster site, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        shared.close();
        final BelaySettings own =
            settings.withMarkets(1).with(List.of("belay.market.failover.after=" + EngineGoals.FAILOVER_AFTER_MS + "ms"));
        notes.found().describe(NAME, own.describe(), turns.warmUp());
        try (EngineSystem system = new EngineSystem(site, own))
        {
            turns.warm(system.client().requests());
            for (int round = 1; round <= rounds; round++)
            {
                system.client().requests()
                    .run(LoadPlan.closed(AlternatingRunner.IN_FLIGHT, AlternatingRunner.REQUEST_BYTES, turns.durationNs(), 0));
                system.verifyCounts();
                final String victim = system.awaitPrimary();
                notes.figure(EngineGoals.FAILOVER, round, pauseMs(system, victim), "ms",
                    "kill -9 of the primary and its node, to the new primary's reply");
                if (round < rounds)
                {
                    site.start(victim);
                    system.startReplicas(List.of(victim));
                    system.verifyCounts();
                }
            }
        }
    }

    private static double pauseMs(final EngineSystem system, final String victim) throws RunException, InterruptedException
    {
        final CounterClient client = system.client();
        for (int i = 0; i < AlternatingRunner.IN_FLIGHT; i++)
        {
            client.offer();
        }

        client.poll();
        final long killNs = system.cluster().kill(victim, ReplicaProcess.name(victim));
        client.call();

        return PartRecorder.secondsSince(killNs) * 1e3;
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return List.of(EngineGoals.failover(found.results()));
    }
}
