package io.belay.bench.redis;

import java.io.IOException;
import java.util.List;

import io.belay.bench.compare.AlternatingRunner;
import io.belay.bench.compare.BlockingCallTarget;
import io.belay.bench.kv.StoreClient;
import io.belay.bench.process.RunException;
import io.belay.bench.result.Goal;
import io.belay.bench.result.RedisGoals;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;

/** Compares the latency of sequential SETs with that of puts by the Java client, in the same store. */
record LatencyPart(AlternatingRunner turns) implements Part<RedisFixture>
{
    @Override
    public String name()
    {
        return "latency";
    }

    @Override
    public double seconds(final int rounds)
    {
        return turns.seconds(2, 2, rounds);
    }

    @Override
    public void measure(final RedisFixture site, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        site.start(name(), notes, turns, 2 * turns.warmupNs() + rounds * turns.sliceNs());
        try (StoreClient store = new StoreClient(site.store(), site.keys());
            RespLoad sets = site.connect(RespRequest.set(), 1, 1))
        {
            store.warmAndFill(turns);
            try (RespLoad warmUp = site.connect(RespRequest.set(), RedisGoals.CONNECTIONS, 1))
            {
                turns.warm(warmUp.loaded(site.processes()));
            }

            turns.take(notes, rounds, List.of(
                turns.latency(
                    RedisGoals.LATENCY_JAVA, "BelayStore.put", BlockingCallTarget.oneByOne(site.processes(), store::put)),
                turns.latency(RedisGoals.LATENCY, "SET at the gateway", sets.loaded(site.processes()))));
            site.requireServing();
        }
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return List.of(RedisGoals.latency(found.results()));
    }
}
