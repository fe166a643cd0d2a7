package io.belay.bench.kv;

import io.belay.bench.compare.AlternatingRunner;
import io.belay.bench.compare.Baseline;
import io.belay.bench.process.JavaCommand;
import io.belay.bench.process.LoadProcessHandle;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.result.Goal;
import io.belay.bench.result.KvGoals;
import io.belay.bench.result.KvGoals.Call;
import io.belay.bench.result.Measurement;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Compares calls that meet no contention with another build. Each build has its own media driver, nodes, replicas and client
 * process, which are suspended during the turns of the other.
 *
 * @param baseline null if the part does not run.
 */
record BaselinePart(AlternatingRunner turns, int keys, Baseline baseline) implements Part<KvFixture>
{
    static final String NAME = "baseline";

    private static final int TURNS = 4;
    private static final int START_SECONDS = 20;

    /** The processes of one build. */
    private record Build(String suffix, String label, KvFixture site, LoadProcessHandle client)
    {
        AlternatingRunner.Side side(final Call call, final long turnNs)
        {
            final boolean isRate = Call.SUBMIT == call;

            return new AlternatingRunner.Side(call.metric() + suffix, isRate ? "/s" : "us", label + ": " + call.label(), () ->
            {
                site.processes().resume();
                final Measurement turn =
                    AlternatingRunner.requireNoFailures(client.run(StoreCaller.plan(call, turnNs / 5, turnNs)));
                site.cluster().pause();

                return 0 == turn.count() ? Double.NaN : isRate ? turn.rate() : turn.p50Ns() / 1e3;
            });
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
        return START_SECONDS + turns.seconds(2, 2 * Call.values().length, rounds);
    }

    @Override
    public void measure(final KvFixture site, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        final Path directory = site.cluster().directories().out();
        final JavaCommand java = JavaCommand.ofThisProcess();
        try (LocalCluster other = new LocalCluster(directory.resolve("baseline-build"), false, baseline.nodes().pausable());
            LocalCluster own = new LocalCluster(directory.resolve("this-build"), false, java.pausable()))
        {
            compare(List.of(start(KvGoals.OTHER_BUILD, "baseline", site.in(other), baseline.client(), notes, rounds),
                start(KvGoals.BELAY, "this build", site.in(own), java, notes, rounds)), notes, rounds);
            other.discard();
            own.discard();
        }
    }

    /** @param library the command that runs this benchmark's classes on the build's library. */
    private Build start(
        final String suffix,
        final String label,
        final KvFixture site,
        final JavaCommand library,
        final PartRecorder notes,
        final int rounds)
        throws RunException, IOException, InterruptedException
    {
        final long loadNs = turns.warmupNs() + rounds * turns.durationNs();
        notes.found().describe(NAME, site.start(keys, loadNs, List.of(FastMovePart.ETHERNET_DATAGRAMS)), turns.warmUp());
        final LoadProcessHandle client = new LoadProcessHandle(site.processes(), "client",
            library.pausable().running(StoreCaller.class, List.of()), site.processes().spec(
            label, 1, "wait", Workload.VALUE_BYTES, Map.of(Workload.OPTION_KEYS, Integer.toString(keys))));
        for (final Call call : Call.values())
        {
            client.run(StoreCaller.plan(call, turns.warmupNs() / Call.values().length, 0));
        }

        site.cluster().pause();

        return new Build(suffix, label, site, client);
    }

    private void compare(final List<Build> builds, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        final List<AlternatingRunner.Side> sides = new ArrayList<>();
        for (final Call call : Call.values())
        {
            builds.forEach((build) -> sides.add(build.side(call, Math.max(1, turns.durationNs() / TURNS))));
        }

        turns.takeSuspended(notes, rounds, TURNS, sides, builds.stream().map((build) -> build.site.processes()).toList());
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return KvGoals.baseline(found.results());
    }
}
