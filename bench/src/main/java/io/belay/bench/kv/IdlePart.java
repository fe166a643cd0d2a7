package io.belay.bench.kv;

import java.io.IOException;
import java.util.List;

import io.belay.bench.compare.AlternatingRunner;
import io.belay.bench.compare.BlockingCallTarget;
import io.belay.bench.compare.PlainAppends;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.result.Goal;
import io.belay.bench.result.KvGoals;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;

/**
 * Compares plain appends on two pairs of nodes, one of which has an idle key-value store. With a single pair, the store's
 * processes would have to restart for each measurement, which would put the measurements seconds apart.
 */
record IdlePart(AlternatingRunner turns, int keys) implements Part<KvFixture>
{
    @Override
    public String name()
    {
        return "idle";
    }

    @Override
    public double seconds(final int rounds)
    {
        return turns.seconds(3, 2, rounds) + turns.commitWaitNs() / 1e9;
    }

    @Override
    public void measure(final KvFixture site, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        notes.found().describe(name(), site.start(keys, turns.warmupNs()), turns.warmUp());
        try (StoreClient store = new StoreClient(site, keys))
        {
            store.warmAndFill(turns);
            site.awaitIdle(store, turns.commitWaitNs());
        }

        try (LocalCluster other = new LocalCluster(site.directory().resolve("without"), false);
            PlainAppends alone = site.withoutStore(other).plainAppends();
            PlainAppends beside = site.plainAppends())
        {
            turns.warm(alone.appends());
            turns.warm(beside.appends());
            turns.take(notes, rounds, List.of(
                turns.latency(name() + KvGoals.FLOOR, alone.label() + ", no store",
                    BlockingCallTarget.oneByOne(site.processes(), alone::append)),
                turns.latency(name() + KvGoals.BELAY, beside.label() + ", idle store",
                    BlockingCallTarget.oneByOne(site.processes(), beside::append))));
            site.requireServing();
        }
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return KvGoals.idle(found.results());
    }
}
