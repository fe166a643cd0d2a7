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

/** Compares the latency of sequential transactions over two shards with that of puts in the same store. */
record CrossPart(AlternatingRunner turns, int keys) implements Part<KvFixture>
{
    static final String NAME = "cross";

    @Override
    public String name()
    {
        return NAME;
    }

    @Override
    public double seconds(final int rounds)
    {
        return turns.seconds(2, 3, rounds);
    }

    @Override
    public void measure(final KvFixture site, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        final Layout layout = new Layout(KvFixture.STORE, 2,
            keys + ShardedStores.versionsIn(turns.warmupNs() + rounds * turns.sliceNs()), Placement.ONE_PAIR);
        notes.found().describe(NAME, ShardedStores.start(site, List.of(layout)), turns.warmUp());
        ShardedStores.divide(site, layout, keys);
        try (StoreClient store = new StoreClient(site, keys))
        {
            store.warmAndFill(turns);
            turns.warmCalls(site.processes(), store::transferBetweenHalves, store::putInBothHalves);
            turns.take(notes, rounds, List.of(
                turns.latency("cross.batch", "batch over two shards: two puts",
                    BlockingCallTarget.oneByOne(site.processes(), store::putInBothHalves)),
                turns.latency(KvGoals.CROSS_PUT, "put", BlockingCallTarget.oneByOne(site.processes(), store::put)),
                turns.latency(NAME + KvGoals.BELAY, "transaction over two shards: two gets, two puts",
                    BlockingCallTarget.oneByOne(site.processes(), store::transferBetweenHalves))));
            site.requireServing();
        }
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return KvGoals.cross(found.results());
    }
}
