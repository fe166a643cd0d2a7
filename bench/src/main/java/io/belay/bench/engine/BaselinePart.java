package io.belay.bench.engine;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

import io.belay.bench.compare.AlternatingRunner;
import io.belay.bench.compare.Baseline;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.process.JavaCommand;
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
import io.belay.bench.system.BelaySettings;
import io.belay.bench.system.BelaySystem;

/**
 * Compares the latency and the throughput of requests with another build. Each build has its own media driver, nodes, replicas
 * and gateway process, which are suspended during the turns of the other.
 *
 * @param baseline null if none is given.
 */
record BaselinePart(SharedSystem shared, AlternatingRunner turns, BelaySettings settings, Baseline baseline)
    implements Part<LocalCluster>
{
    static final String NAME = "baseline";

    private static final int TURNS = 4;
    private static final int START_SECONDS = 20;

    /** The processes of one build. */
    private record Build(String name, LocalCluster cluster, List<ReplicaProcess> replicas, LoadProcessHandle gateway)
    {
        Measurement run(final LoadPlan plan) throws RunException, IOException, InterruptedException
        {
            cluster.processes().resume();
            final Measurement result = gateway.run(plan);
            cluster.await(name + ": the replicas have not counted the same requests", 1, EngineSystem.TIMEOUT_NS, () ->
                replicas.get(0).request(ReplicaProcess.Request.COUNT) == replicas.get(1).request(ReplicaProcess.Request.COUNT));
            cluster.pause();

            return result;
        }
    }

    @Override
    public String name()
    {
        return NAME;
    }

    @Override
    public double seconds(final int rounds)
    {
        return START_SECONDS + turns.seconds(2, 4, rounds);
    }

    @Override
    public void measure(final LocalCluster site, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        shared.close();
        final Path directory = notes.found().directory();
        final JavaCommand java = JavaCommand.ofThisProcess();
        try (LocalCluster other = new LocalCluster(directory.resolve("baseline-build"), false, baseline.nodes().pausable());
            LocalCluster own = new LocalCluster(directory.resolve("this-build"), false, java.pausable()))
        {
            compare(start(Goals.BASELINE, other, baseline.client()), start(Goals.BELAY, own, java), notes, rounds);
            other.discard();
            own.discard();
        }
    }

    /** @param library the command that runs this benchmark's classes on the build's library. */
    private Build start(final String name, final LocalCluster cluster, final JavaCommand library)
        throws RunException, IOException, InterruptedException
    {
        final JavaCommand java = library.pausable();
        final BelaySystem _ = new BelaySystem(cluster, settings);
        final List<ReplicaProcess> replicas = List.of(
            new ReplicaProcess(cluster, LocalCluster.OWNER, java), new ReplicaProcess(cluster, LocalCluster.STANDBY, java));
        for (final ReplicaProcess replica : replicas)
        {
            replica.awaitReady();
        }

        final LoadProcessHandle gateway = new LoadProcessHandle(cluster.processes(), "gateway",
            java.running(CounterClient.class, List.of()),
            cluster.processes().spec(name, 1, settings.clientIdle(), AlternatingRunner.REQUEST_BYTES, Map.of()));
        turns.warm(gateway::run);
        cluster.pause();

        return new Build(name, cluster, replicas, gateway);
    }

    private void compare(final Build other, final Build own, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        final List<AlternatingRunner.Side> sides = List.of(
            latency(EngineGoals.BASELINE_LATENCY_OTHER, other), latency(EngineGoals.BASELINE_LATENCY, own),
            rate(EngineGoals.BASELINE_RATE_OTHER, other), rate(EngineGoals.BASELINE_RATE, own));
        notes.found().describe(NAME, settings.describe(), turns.warmUp());
        turns.takeSuspended(notes, rounds, TURNS, sides, List.of(other.cluster.processes(), own.cluster.processes()));
    }

    private AlternatingRunner.Side latency(final String figure, final Build build)
    {
        return side(figure, "us", "request to reply, p50", build, 1, (turn) -> turn.p50Ns() / 1e3);
    }

    private AlternatingRunner.Side rate(final String figure, final Build build)
    {
        return side(figure, "/s", "requests, " + EngineGoals.IN_FLIGHT + " in flight", build, EngineGoals.IN_FLIGHT,
            Measurement::rate);
    }

    private AlternatingRunner.Side side(
        final String figure,
        final String unit,
        final String label,
        final Build build,
        final int inFlight,
        final ToDoubleFunction<Measurement> value)
    {
        final long turnNs = Math.max(1, turns.durationNs() / TURNS);
        final LoadPlan plan = LoadPlan.closed(inFlight, AlternatingRunner.REQUEST_BYTES, turnNs / 5, turnNs);

        return new AlternatingRunner.Side(figure, unit, build.name + ": " + label, () ->
        {
            final Measurement turn = AlternatingRunner.requireNoFailures(build.run(plan));

            return 0 == turn.count() ? Double.NaN : value.applyAsDouble(turn);
        });
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return List.of(EngineGoals.baselineLatency(found.results()), EngineGoals.baselineRate(found.results()));
    }
}
