package io.belay.bench.kv;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.belay.bench.compare.AlternatingRunner;
import io.belay.bench.compare.BlockingCallTarget;
import io.belay.bench.compare.PlainAppends;
import io.belay.bench.process.LoadProcessHandle;
import io.belay.bench.process.RunException;
import io.belay.bench.result.Goal;
import io.belay.bench.result.KvGoals;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;

/**
 * Compares the latency of sequential transactions with that of puts, and with that of etcd. Belay's transaction reads first, so
 * it needs one more round trip than etcd's.
 */
record TxnPart(AlternatingRunner turns, int keys) implements Part<KvFixture>
{
    @Override
    public String name()
    {
        return "txn";
    }

    @Override
    public double seconds(final int rounds)
    {
        return turns.seconds(4, 6, rounds) + Etcd.startSeconds(KvGoals.MEMBERS);
    }

    @Override
    public void measure(final KvFixture site, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        notes.found().describe(name(), site.start(keys, turns.warmupNs() + rounds * turns.durationNs()), turns.warmUp());
        try (StoreClient store = new StoreClient(site, keys); PlainAppends plain = site.plainAppends())
        {
            store.warmAndFill(turns);
            turns.warmCalls(site.processes(), store::put, store::transaction);
            final Map<Integer, LoadProcessHandle> clusters =
                Etcd.start(site, notes, turns, keys, Workload.Request.TRANSACTION, KvGoals.MEMBERS);
            final List<AlternatingRunner.Side> sides = new ArrayList<>(List.of(
                turns.latency(name() + KvGoals.FLOOR, plain.label(), BlockingCallTarget.oneByOne(site.processes(),
                    plain::append)),
                turns.latency("txn.expect", "batch: one expect, two puts",
                    BlockingCallTarget.oneByOne(site.processes(), store::expectAndPut)),
                turns.latency(KvGoals.ONE_PUT, "put", BlockingCallTarget.oneByOne(site.processes(), store::put)),
                turns.latency(name() + KvGoals.BELAY, "transaction: one get, two puts",
                    BlockingCallTarget.oneByOne(site.processes(), store::transaction))));
            clusters.forEach((members, etcd) -> sides.add(turns.latency(
                name() + KvGoals.ETCD + members, KvGoals.etcd(members) + ": one comparison, two puts", etcd::run)));
            turns.take(notes, rounds, sides);
            site.requireServing();
            Etcd.end(clusters, notes, turns);
        }
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return KvGoals.txn(found.results());
    }
}
