package io.belay.bench.kv;

import io.belay.bench.compare.AlternatingRunner;
import io.belay.bench.kv.ShardedStores.Layout;
import io.belay.bench.kv.ShardedStores.Placement;
import io.belay.bench.load.LoadException;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.result.Goal;
import io.belay.bench.result.KvGoals;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;
import io.belay.kv.BelayStore;
import io.belay.support.thread.Daemons;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Splits a shard while one client writes to the range that moves, and another to the keys that stay in the same shard. Each round
 * gets new nodes and a new store, so that no round deletes what an earlier one has left behind.
 *
 * @param keys      the number of keys that stay.
 * @param movedKeys the number of keys that move.
 * @param beforeNs  how long the load is measured before the move.
 */
record MovePart(AlternatingRunner turns, int keys, int movedKeys, long beforeNs) implements Part<KvFixture>
{
    static final String NAME = "move";

    /** The typical time to start and stop the processes, and the typical rate of writing the keys and then moving them. */
    private static final int START_SECONDS = 7;
    private static final double KEYS_PER_SECOND = 20_000;

    @Override
    public String name()
    {
        return NAME;
    }

    @Override
    public double seconds(final int rounds)
    {
        return rounds * (START_SECONDS + (turns.warmupNs() + turns.settleNs() / 3 + beforeNs) / 1e9 +
            movedKeys / KEYS_PER_SECOND);
    }

    @Override
    public void measure(final KvFixture site, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        for (int round = 1; round <= rounds; round++)
        {
            // The logs are outside the fixture's data directory, so that they are kept after a failure.
            try (LocalCluster cluster = new LocalCluster(site.cluster().directories().out().resolve("store"), false))
            {
                measureMove(site.in(cluster), notes, round);
                cluster.discard();
            }
        }
    }

    private void measureMove(final KvFixture site, final PartRecorder notes, final int round)
        throws RunException, IOException, InterruptedException
    {
        final long loadNs = turns.warmupNs() + turns.settleNs() / 2 + beforeNs + (long)(movedKeys / KEYS_PER_SECOND * 1e9);
        final Layout layout =
            new Layout(KvFixture.STORE, 2, ShardedStores.versionsIn(loadNs) + keys + movedKeys, Placement.ONE_PAIR);
        notes.found().describe(NAME, ShardedStores.start(site, List.of(layout)), turns.warmUp());
        try (StoreClient elsewhere = new StoreClient(site, keys);
            StoreClient inRange = new StoreClient(site, layout.name(), keys, movedKeys);
            BelayStore operator = site.connect(layout.name()))
        {
            inRange.fill();
            try (LongestCall writer = new LongestCall(inRange::put))
            {
                elsewhere.warmAndFill(turns);
                final AlternatingRunner.Loaded puts = elsewhere.puts();
                turns.settle(notes, () ->
                {
                    rateUntil(puts, turns.durationNs(), () -> true);
                    return turns.durationNs();
                });
                writer.takeMs();
                final long beforeStartNs = System.nanoTime();
                final double before = rateUntil(puts, turns.durationNs(), () -> System.nanoTime() - beforeStartNs > beforeNs);
                notes.figure(KvGoals.MOVE_RATE_BEFORE, round, before, "/s", "before: puts elsewhere, 64 in flight");
                notes.figure("move.pause.before", round, writer.takeMs(), "ms", "before: longest put in the range");

                final CompletableFuture<Double> move = startSplit(operator, keys, layout.market(1));
                final double during = rateUntil(puts, turns.durationNs(), move::isDone);
                notes.figure("move.time", round, LongestCall.join(move), "s",
                    String.format(Locale.ROOT, "move of %,d keys", movedKeys));
                notes.figure(KvGoals.MOVE_RATE, round, during, "/s", "meanwhile: puts elsewhere, 64 in flight");
                notes.figure(KvGoals.MOVE_PAUSE, round, writer.takeMs(), "ms", "meanwhile: longest put in the range");
            }

            requireKeys(elsewhere.countFrom(keys), movedKeys);
            site.requireServing();
        }
    }

    /** Starts a split on another thread. The result is its duration in seconds. */
    static CompletableFuture<Double> startSplit(final BelayStore operator, final int firstKey, final String market)
    {
        final long startNs = System.nanoTime();

        return CompletableFuture.supplyAsync(() ->
        {
            ShardedStores.split(operator, firstKey, market);

            return PartRecorder.secondsSince(startNs);
        }, (task) -> Daemons.create("bench-split", task::run).start());
    }

    static void requireKeys(final long found, final int moved)
    {
        if (moved != found)
        {
            throw new LoadException("the store has " + found + " of the " + moved + " keys that were moved");
        }
    }

    /** Returns the mean rate of consecutive loads. The one during which the end came counts only if it is the only one. */
    static double rateUntil(final AlternatingRunner.Loaded puts, final long loadNs, final BooleanSupplier hasEnded)
        throws RunException
    {
        final LoadPlan plan = LoadPlan.closed(AlternatingRunner.IN_FLIGHT, Workload.VALUE_BYTES, 0, loadNs);
        final List<Double> rates = new ArrayList<>();
        do
        {
            rates.add(AlternatingRunner.requireNoFailures(puts.run(plan)).rate());
        }
        while (!hasEnded.getAsBoolean());

        return rates.stream().limit(Math.max(1, rates.size() - 1)).mapToDouble(Double::doubleValue).average().orElseThrow();
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return KvGoals.move(found.results(), movedKeys);
    }
}
