package io.belay.bench.kv;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.DoubleStream;

import io.belay.bench.process.RunException;
import io.belay.bench.result.Goal;
import io.belay.bench.result.KvGoals;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Notes;
import io.belay.bench.run.Part;

/**
 * Plain appends at one pair. The store's processes are started for each round, since a stopped one would still be a reader of its
 * node. That takes seconds, so the slices without them lie half before and half behind those with them.
 */
record IdlePart(Turns turns, int keys) implements Part<StoreSite>
{
    /** A copy that has just begun makes a checkpoint, and compiles. */
    private static final long START_NS = TimeUnit.SECONDS.toNanos(2);

    @Override
    public String name()
    {
        return "idle";
    }

    @Override
    public void measure(final StoreSite site, final Notes notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        notes.found().describe(name(), site.start(keys, turns.warmupNs()), turns.warmUp());
        try (StoreClient store = new StoreClient(site, keys))
        {
            store.warmAndFill(turns);
        }

        site.endServing();
        try (PlainAppends plain = new PlainAppends(site))
        {
            final Turns.Loaded appends = Calls.oneByOne(site, plain::append);
            final Turns.Side alone = turns.latency(name() + KvGoals.FLOOR, PlainAppends.LABEL + ", no store", appends);
            final Turns.Side beside = turns.latency(name() + KvGoals.BELAY, PlainAppends.LABEL + ", idle store", appends);
            Turns.round(notes, 0, Turns.SLICES, List.of(alone));
            for (int round = 1; round <= rounds; round++)
            {
                final double[] before = slices(site, alone, Turns.SLICES / 2);
                serve(site);
                Turns.note(notes, round, beside, slices(site, beside, Turns.SLICES));
                site.endServing();
                final double[] behind = slices(site, alone, Turns.SLICES / 2);
                Turns.note(notes, round, alone, DoubleStream.concat(DoubleStream.of(before), DoubleStream.of(behind)).toArray());
            }
        }
    }

    private void serve(final StoreSite site) throws RunException, IOException, InterruptedException
    {
        site.serve();
        try (StoreClient store = new StoreClient(site, keys))
        {
            site.awaitRest(store, START_NS);
        }
    }

    private static double[] slices(final StoreSite site, final Turns.Side side, final int count)
        throws RunException, IOException, InterruptedException
    {
        site.awaitQuietDisk();
        final double[] values = new double[count];
        for (int i = 0; i < count; i++)
        {
            values[i] = side.slice().measure();
        }

        return values;
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return KvGoals.idle(found.figures());
    }
}
