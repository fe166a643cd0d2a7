package io.belay.bench.engine;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.belay.bench.compare.AlternatingRunner;
import io.belay.bench.floor.DiskSpaceCheck;
import io.belay.bench.floor.PeerCommand;
import io.belay.bench.load.ChildSpec;
import io.belay.bench.load.LoadException;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.process.LoadProcessHandle;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.result.EngineGoals;
import io.belay.bench.result.Goal;
import io.belay.bench.result.Goals;
import io.belay.bench.result.Measurement;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;

/**
 * Compares the latency of sequential requests with Aeron Cluster, which runs as in {@code bench compare}. Each system is
 * suspended during the turns of the other.
 */
record ClusterPart(SharedSystem shared, AlternatingRunner turns) implements Part<LocalCluster>
{
    static final String NAME = "cluster";

    /** Aeron Cluster at file sync level 1. */
    private static final String PEER = Goals.CLUSTER_PREFIX + 1;
    /** Turns are long, because the threads of Aeron Cluster take up to 10 ms to wake up. */
    private static final int TURNS = 2;
    private static final int START_SECONDS = 6;
    private static final long FREE_BYTES = 4L << 30;

    @Override
    public String name()
    {
        return NAME;
    }

    @Override
    public double seconds(final int rounds)
    {
        return null != reasonToSkip() ? 0 : START_SECONDS + turns.seconds(1, 2, rounds);
    }

    /** Returns why Aeron Cluster is not available, or null if it is. */
    private static String reasonToSkip()
    {
        try
        {
            final Path _ = PeerCommand.jar();

            return null;
        }
        catch (final LoadException ex)
        {
            return ex.getMessage();
        }
    }

    @Override
    public void measure(final LocalCluster site, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        final String reason = reasonToSkip();
        if (null == reason)
        {
            shared.use((system, plain) -> compare(system, site, notes, rounds));
        }
        else
        {
            notes.found().warnings().add("Aeron Cluster is skipped: " + reason);
        }
    }

    private void compare(final EngineSystem system, final LocalCluster site, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        final ChildSpec spec = site.processes()
            .spec(PEER, 1, "yield", AlternatingRunner.REQUEST_BYTES, Map.of(EngineGoals.OPTION_COUNTER, "1"));
        DiskSpaceCheck.require(Path.of(spec.data()), FREE_BYTES);
        final LoadProcessHandle peer =
            new LoadProcessHandle(site.processes(), PEER, PeerCommand.pausable(PeerCommand.jar(), PEER), spec);
        turns.warm(peer::run);

        final long turnNs = Math.max(1, turns.durationNs() / TURNS);
        final LoadPlan plan = LoadPlan.closed(1, AlternatingRunner.REQUEST_BYTES, turnNs / 5, turnNs);
        final List<AlternatingRunner.Side> sides = List.of(
            new AlternatingRunner.Side(EngineGoals.CLUSTER_PEER, "us", "request to reply of Aeron Cluster with fsync, p50",
                () -> p50Us(peer::run, plan, system.cluster())),
            new AlternatingRunner.Side(EngineGoals.CLUSTER, "us", "request to reply, p50",
                () -> p50Us(system.client().requests(), plan, site)));
        turns.settle(notes, () ->
        {
            AlternatingRunner.round(notes, 0, TURNS, sides);
            return plan.lengthNs() * TURNS * sides.size();
        });
        for (int round = 1; round <= rounds; round++)
        {
            AlternatingRunner.round(notes, round, TURNS, sides);
        }

        notes.found().describe(PEER, peer.end().settings(), turns.warmUp());
    }

    private static double p50Us(final AlternatingRunner.Loaded system, final LoadPlan plan, final LocalCluster other)
        throws RunException, IOException
    {
        other.pause();
        final Measurement turn = AlternatingRunner.requireNoFailures(system.run(plan));
        other.processes().resume();

        return 0 == turn.count() ? Double.NaN : turn.p50Ns() / 1e3;
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return List.of(EngineGoals.cluster(found.results(), reasonToSkip()));
    }
}
