package io.belay.bench.kv;

import io.belay.bench.compare.AlternatingRunner;
import io.belay.bench.compare.BlockingCallTarget;
import io.belay.bench.kv.ShardedStores.Layout;
import io.belay.bench.kv.ShardedStores.Placement;
import io.belay.bench.process.RunException;
import io.belay.bench.result.Goal;
import io.belay.bench.result.KvGoals;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;

import java.io.IOException;
import java.util.List;

/** Compares the latency of sequential puts and gets in a store of several shards with that in a store of one shard. */
record ShardsPart(AlternatingRunner turns, int keys) implements Part<KvFixture>
{
    static final String NAME = "shards";

    @Override
    public String name()
    {
        return NAME;
    }

    @Override
    public double seconds(final int rounds)
    {
        return turns.seconds(3, 4, rounds) + KvGoals.SHARD_COUNT * ShardedStores.SPLIT_SECONDS;
    }

    @Override
    public void measure(final KvFixture site, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        final long versions = keys + ShardedStores.versionsIn(turns.warmupNs() + rounds * turns.sliceNs());
        final Layout single = new Layout("one", 1, versions, Placement.ONE_PAIR);
        final Layout sharded = new Layout("many", KvGoals.SHARD_COUNT, versions / KvGoals.SHARD_COUNT, Placement.ONE_PAIR);
        notes.found().describe(NAME, ShardedStores.start(site, List.of(single, sharded)), turns.warmUp());
        ShardedStores.divide(site, sharded, Math.max(keys, KvGoals.SHARD_COUNT));
        try (StoreClient one = new StoreClient(site, single.name(), keys);
            StoreClient many = new StoreClient(site, sharded.name(), keys))
        {
            one.warmAndFill(turns);
            many.warmAndFill(turns);
            turns.warmCalls(site.processes(), one::getCurrent, many::getCurrent);
            final String label = ", " + KvGoals.SHARD_COUNT + " shards";
            turns.take(notes, rounds, List.of(
                turns.latency(KvGoals.SHARDS_PUT + KvGoals.SMALL, "put, one shard", BlockingCallTarget.oneByOne(site.processes(),
                    one::put)),
                turns.latency(KvGoals.SHARDS_PUT + KvGoals.LARGE, "put" + label, BlockingCallTarget.oneByOne(site.processes(),
                    many::put)),
                turns.latency(KvGoals.SHARDS_GET + KvGoals.SMALL, "linearizable get, one shard",
                    BlockingCallTarget.oneByOne(site.processes(), one::getCurrent)),
                turns.latency(KvGoals.SHARDS_GET + KvGoals.LARGE, "linearizable get" + label,
                    BlockingCallTarget.oneByOne(site.processes(), many::getCurrent))));
            site.requireServing();
        }
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return KvGoals.shards(found.results());
    }
}
