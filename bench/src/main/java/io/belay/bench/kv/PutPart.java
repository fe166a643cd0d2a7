package io.belay.bench.kv;

import java.io.IOException;
import java.util.List;

import io.belay.bench.compare.AlternatingRunner;
import io.belay.bench.compare.BlockingCallTarget;
import io.belay.bench.compare.PlainAppends;
import io.belay.bench.process.RunException;
import io.belay.bench.result.Goal;
import io.belay.bench.result.KvGoals;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;

/** Compares the latency of sequential puts with plain appends on the same nodes, and also measures gets. */
record PutPart(AlternatingRunner turns, int keys) implements Part<KvFixture>
{
    @Override
    public String name()
    {
        return "put";
    }

    @Override
    public double seconds(final int rounds)
    {
        return turns.seconds(1, 4, rounds);
    }

    @Override
    public void measure(final KvFixture site, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        notes.found().describe(name(), site.start(keys, turns.warmupNs() + rounds * turns.sliceNs()), turns.warmUp());
        try (StoreClient store = new StoreClient(site, keys); PlainAppends plain = site.plainAppends())
        {
            store.warmAndFill(turns);
            turns.take(notes, rounds, List.of(
                turns.latency("put.applied", "applied get", BlockingCallTarget.oneByOne(site.processes(), store::getApplied)),
                turns.latency(name() + KvGoals.FLOOR, plain.label(), BlockingCallTarget.oneByOne(site.processes(),
                    plain::append)),
                turns.latency(name() + KvGoals.BELAY, "put", BlockingCallTarget.oneByOne(site.processes(), store::put)),
                turns.latency("put.current", "current get", BlockingCallTarget.oneByOne(site.processes(), store::getCurrent))));
            site.requireServing();
        }
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return KvGoals.put(found.results());
    }
}
