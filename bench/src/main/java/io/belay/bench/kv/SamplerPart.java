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

/** Compares the latency of sequential gets in a store that samples its keys for the heat map with that in one that does not. */
record SamplerPart(AlternatingRunner turns, int keys) implements Part<KvFixture>
{
    static final String NAME = "sampler";

    @Override
    public String name()
    {
        return NAME;
    }

    @Override
    public double seconds(final int rounds)
    {
        return turns.seconds(1, 2, rounds);
    }

    @Override
    public void measure(final KvFixture site, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        final Layout sampled = new Layout("sampled", 1, keys, Placement.ONE_PAIR);
        final Layout plain = new Layout("plain", 1, keys, Placement.ONE_PAIR);
        notes.found().describe(NAME, ShardedStores.start(site, List.of(sampled, plain), plain.setting("heat", "false")),
            turns.warmupNs() / 1_000_000 + " ms of sequential gets");
        try (StoreClient with = new StoreClient(site, sampled.name(), keys);
            StoreClient without = new StoreClient(site, plain.name(), keys))
        {
            with.fill();
            without.fill();
            turns.warmCalls(site.processes(), with::getCurrent, without::getCurrent);
            turns.take(notes, rounds, List.of(
                turns.latency(NAME + KvGoals.FLOOR, "linearizable get without the sampler",
                    BlockingCallTarget.oneByOne(site.processes(), without::getCurrent)),
                turns.latency(NAME + KvGoals.BELAY, "linearizable get with the sampler",
                    BlockingCallTarget.oneByOne(site.processes(), with::getCurrent))));
            site.requireServing();
        }
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return KvGoals.sampler(found.results());
    }
}
