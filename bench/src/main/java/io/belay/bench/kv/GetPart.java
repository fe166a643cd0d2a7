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

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Compares the latency of sequential linearizable gets with that of possibly stale gets, and with that of etcd. */
record GetPart(AlternatingRunner turns, int keys) implements Part<KvFixture>
{
    @Override
    public String name()
    {
        return "get";
    }

    @Override
    public double seconds(final int rounds)
    {
        return turns.seconds(3, 3, rounds) + Etcd.startSeconds(KvGoals.ONE_MEMBER);
    }

    @Override
    public void measure(final KvFixture site, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        notes.found().describe(name(), site.start(keys, turns.warmupNs()), turns.warmUp());
        try (StoreClient store = new StoreClient(site, keys))
        {
            store.warmAndFill(turns);
            turns.warmCalls(site.processes(), store::getApplied, store::getCurrent);
            final Map<Integer, LoadProcessHandle> clusters =
                Etcd.start(site, notes, turns, keys, Workload.Request.GET, KvGoals.ONE_MEMBER);
            final List<AlternatingRunner.Side> sides = new ArrayList<>(List.of(
                turns.latency(KvGoals.STALE_GET, "possibly stale get", BlockingCallTarget.oneByOne(site.processes(),
                    store::getApplied)),
                turns.latency(name() + KvGoals.BELAY, "linearizable get", BlockingCallTarget.oneByOne(site.processes(),
                    store::getCurrent))));
            clusters.forEach((members, etcd) -> sides.add(
                turns.latency(name() + KvGoals.ETCD + members, KvGoals.etcd(members) + ": linearizable get", etcd::run)));
            turns.settle(notes, sides);
            for (int round = 1; round <= rounds; round++)
            {
                final LeaseCounts before = store.leaseCounts();
                AlternatingRunner.round(notes, round, AlternatingRunner.SLICES, sides);
                final LeaseCounts reads = store.leaseCounts().minus(before);
                if (reads.total() > 0)
                {
                    notes.figure("get.leased", round, reads.hitPercent(), "%", "linearizable gets served under a read lease");
                }
            }

            site.requireServing();
            Etcd.end(clusters, notes, turns);
        }
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return KvGoals.get(found.results());
    }
}
