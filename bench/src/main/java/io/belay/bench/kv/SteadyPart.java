package io.belay.bench.kv;

import io.belay.bench.floor.DiskSpaceCheck;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.process.RunException;
import io.belay.bench.result.Goal;
import io.belay.bench.result.KvGoals;
import io.belay.bench.result.Measurement;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Overwrites a small set of keys at a fixed rate for a long time, in a store with default settings. It has only one round. */
record SteadyPart(long warmupNs, long durationNs) implements Part<KvFixture>
{
    static final String NAME = "steady";

    private static final int KEYS = 1000;
    /** Both replicas of the default size, and their snapshots. */
    private static final long STORE_BYTES = 4L << 30;
    /** The size of a put in both journals together. By default, no journal file is deleted. */
    private static final long JOURNAL_BYTES_PER_PUT = 800;

    @Override
    public String name()
    {
        return NAME;
    }

    @Override
    public double seconds(final int rounds)
    {
        return (warmupNs + durationNs) / 1e9;
    }

    @Override
    public void measure(final KvFixture site, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        final LoadPlan plan = LoadPlan.open(KvGoals.STEADY_RATE, Workload.VALUE_BYTES, warmupNs, durationNs);
        DiskSpaceCheck.require(site.directory(), STORE_BYTES + (long)(JOURNAL_BYTES_PER_PUT * plan.rate() * seconds(rounds)));
        notes.found().describe(NAME, site.start(List.of()), LoadPlan.warmUp(List.of(plan)));
        try (StoreClient store = new StoreClient(site, KEYS))
        {
            store.put(); // Connects to the owner, which would otherwise delay the first puts of the schedule.
            final Measurement load = store.puts().run(plan);
            notes.found().add(load);
            notes.figure(KvGoals.STEADY_REFUSED, 1, (double)load.failed(), "puts", "puts that were refused or failed");
            notes.figure(KvGoals.STEADY_ACHIEVED, 1, load.rate(), "/s", "achieved rate");
            notes.figure("steady.p50", 1, load.p50Ns() / 1e3, "us", "put, p50");
            notes.figure("steady.p99", 1, load.p99Ns() / 1e3, "us", "put, p99");
            notes.figure("steady.max", 1, load.maxNs() / 1e3, "us", "put, maximum");
            notes.figure("steady.history", 1, store.effectiveHistoryMs() / 1e3, "s", "effective history at the end");
            site.awaitIdle(store, 0);
        }
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return KvGoals.steady(found.results(), TimeUnit.NANOSECONDS.toSeconds(durationNs), KEYS);
    }
}
