package io.belay.bench.followers;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.belay.bench.floor.DiskSpaceCheck;
import io.belay.bench.floor.PeerCommand;
import io.belay.bench.load.ChildResult;
import io.belay.bench.load.ChildSpec;
import io.belay.bench.network.Hosts;
import io.belay.bench.process.JavaCommand;
import io.belay.bench.process.RunException;
import io.belay.bench.process.RunProcesses;
import io.belay.bench.result.FollowerGoals;
import io.belay.bench.result.Goal;
import io.belay.bench.result.Goals;
import io.belay.bench.run.Duration;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;

/** Kills the leader and a follower of Aeron Cluster in turn, with the hosts, load, timeout and JVM defaults of a KillPart. */
record ClusterPausePart(Duration timeout, Duration warmup) implements Part<Trio>
{
    private static final double ROUND_SECONDS = 15;
    private static final long FREE_BYTES = 4L << 30;

    @Override
    public String name()
    {
        return "cluster";
    }

    @Override
    public double seconds(final int rounds)
    {
        return warmup.seconds() + rounds * ROUND_SECONDS;
    }

    /** The figures are for comparison, and have no target. */
    @Override
    public List<Goal> goals(final Findings found)
    {
        return List.of();
    }

    @Override
    public void measure(final Trio trio, final PartRecorder notes, final int rounds) throws RunException, InterruptedException
    {
        final RunProcesses processes = trio.cluster().processes();
        final Hosts hosts = trio.network().hosts();
        final Map<String, String> options = new HashMap<>(hosts.asOptions());
        options.put("rounds", Integer.toString(rounds));
        options.put("rate", Integer.toString(Trio.RATE));
        options.put("warmupNs", Long.toString(warmup.ns()));
        final ChildSpec spec = processes.spec(FollowerGoals.CLUSTER, 1, "adaptive", Goals.BYTES, options);
        DiskSpaceCheck.require(Path.of(spec.data()), FREE_BYTES);
        final JavaCommand java = JavaCommand.ofThisProcess().with(
            List.of("-D" + FollowerGoals.CLUSTER_TIMEOUT_PROPERTY + "=" + TimeUnit.NANOSECONDS.toMillis(timeout.ns())),
            PeerCommand.jar().toString());

        final ChildResult result = processes.result(
            processes.startWithArgument(FollowerGoals.CLUSTER, hosts.command(0, java.with(List.of())), spec), ChildResult.class,
            warmup.ns() + (rounds + 1) * Trio.TIMEOUT_NS);
        result.figures().forEach((each) -> notes.figure(each.name(), each.round(), each.value(), each.unit(), each.label()));
        notes.found().describe(FollowerGoals.CLUSTER, result.settings(), warmup.toString());
        if (result.figures().size() < 2 * rounds)
        {
            notes.failures().add(name() + ": Aeron Cluster failed before the last kill: " + result.settings().get("ended early"));
        }
    }
}
