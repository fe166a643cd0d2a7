package io.belay.bench.kv;

import io.belay.bench.compare.AlternatingRunner;
import io.belay.bench.compare.BlockingCallTarget;
import io.belay.bench.process.LoadProcessHandle;
import io.belay.bench.process.RunException;
import io.belay.bench.result.Goal;
import io.belay.bench.result.KvGoals;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;
import io.belay.kv.BelayStore;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Compares the time from the start of a put until another client has its watch event with that of etcd. */
record WatchPart(AlternatingRunner turns, int keys) implements Part<KvFixture>
{
    @Override
    public String name()
    {
        return "watch";
    }

    @Override
    public double seconds(final int rounds)
    {
        return turns.seconds(3, 2, rounds) + Etcd.startSeconds(KvGoals.ONE_MEMBER);
    }

    @Override
    public void measure(final KvFixture site, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        notes.found().describe(name(), site.start(keys, 2 * turns.warmupNs() + rounds * turns.sliceNs()), turns.warmUp());
        try (StoreClient writer = new StoreClient(site, keys); BelayStore watcher = site.connect(KvFixture.STORE))
        {
            writer.warmAndFill(turns);
            final AlternatingRunner.Loaded puts = BlockingCallTarget.guarded(
                () -> BlockingCallTarget.of(site.processes(), (listener) -> new WatchedPuts(listener, writer, watcher)));
            turns.warm(puts);
            final Map<Integer, LoadProcessHandle> clusters =
                Etcd.start(site, notes, turns, keys, Workload.Request.WATCHED_PUT, KvGoals.ONE_MEMBER);
            final List<AlternatingRunner.Side> sides =
                new ArrayList<>(List.of(side(name() + KvGoals.BELAY, "put to watch event", puts)));
            clusters.forEach((members, etcd) ->
                sides.add(side(name() + KvGoals.ETCD + members, KvGoals.etcd(members) + ": put to watch event", etcd::run)));
            turns.take(notes, rounds, sides);
            site.requireServing();
            Etcd.end(clusters, notes, turns);
        }
    }

    private AlternatingRunner.Side side(final String name, final String label, final AlternatingRunner.Loaded system)
    {
        return turns.latency(name, label, system, (slice) -> slice.stages().get(0).p50Ns());
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return KvGoals.watch(found.results());
    }
}
