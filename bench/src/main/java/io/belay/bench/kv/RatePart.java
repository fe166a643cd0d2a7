package io.belay.bench.kv;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.belay.bench.compare.AlternatingRunner;
import io.belay.bench.compare.PlainAppends;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.process.LoadProcessHandle;
import io.belay.bench.process.RunException;
import io.belay.bench.result.Goal;
import io.belay.bench.result.KvGoals;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;

/**
 * Measures put throughput with many requests in flight. Each system's turn is long, because with short turns the store's
 * checkpoints would run during etcd's turns.
 */
record RatePart(AlternatingRunner turns, int keys, long turnNs) implements Part<KvFixture>
{
    @Override
    public String name()
    {
        return "rate";
    }

    /** The store and two etcd clusters have a turn each, and plain appends a quarter of one. */
    @Override
    public double seconds(final int rounds)
    {
        return turns.seconds(3, 0, rounds) + Etcd.startSeconds(KvGoals.MEMBERS) +
            rounds * (3.25 * turnNs + turns.commitWaitNs()) / 1e9;
    }

    @Override
    public void measure(final KvFixture site, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        final LoadPlan plan = LoadPlan.closed(AlternatingRunner.IN_FLIGHT, Workload.VALUE_BYTES, turns.sliceNs(), turnNs);
        final LoadPlan brief = LoadPlan.closed(AlternatingRunner.IN_FLIGHT, Workload.VALUE_BYTES, turns.sliceNs(), turnNs / 4);
        notes.found().describe(name(), site.start(keys, turns.warmupNs() + rounds * plan.lengthNs()), turns.warmUp());
        try (StoreClient store = new StoreClient(site, keys); PlainAppends plain = site.plainAppends())
        {
            store.warmAndFill(turns);
            final Map<Integer, LoadProcessHandle> clusters =
                Etcd.start(site, notes, turns, keys, Workload.Request.PUT, KvGoals.MEMBERS);
            final AlternatingRunner.Loaded puts = store.puts();
            final AlternatingRunner.Loaded appends = plain.appends();
            final List<AlternatingRunner.Side> sides = new ArrayList<>();
            sides.add(new AlternatingRunner.Side(name() + KvGoals.FLOOR, "/s", plain.label() + ", 64 in flight",
                () -> rate(site, appends, brief)));
            sides.add(new AlternatingRunner.Side(name() + KvGoals.BELAY, "/s", "puts, 64 in flight", () ->
            {
                final double rate = rate(site, puts, plan);
                site.awaitIdle(store, turns.commitWaitNs());

                return rate;
            }));
            clusters.forEach((members, etcd) -> sides.add(new AlternatingRunner.Side(name() + KvGoals.ETCD + members, "/s",
                "puts of " + KvGoals.etcd(members) + ", 64 in flight", () -> rate(site, etcd::run, plan))));
            for (int round = 1; round <= rounds; round++)
            {
                AlternatingRunner.round(notes, round, 1, sides);
            }

            Etcd.end(clusters, notes, turns);
        }
    }

    private static double rate(final KvFixture site, final AlternatingRunner.Loaded system, final LoadPlan plan)
        throws RunException, IOException
    {
        site.awaitQuietDisk();

        return AlternatingRunner.requireNoFailures(system.run(plan)).rate();
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return KvGoals.rate(found.results());
    }
}
