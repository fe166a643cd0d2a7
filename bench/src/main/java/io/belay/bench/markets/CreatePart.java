package io.belay.bench.markets;

import io.belay.bench.change.RecoveryRun;
import io.belay.bench.change.RecoveryRun.Traffic;
import io.belay.bench.process.RunException;
import io.belay.bench.result.Goal;
import io.belay.bench.result.Goals;
import io.belay.bench.result.MarketGoals;
import io.belay.bench.result.PerRound;
import io.belay.bench.run.Duration;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;
import io.belay.client.BelayException;
import io.belay.node.cli.ExitCodes;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Creates markets while another market has a steady load. Single creations follow each other without a pause, so no idle time
 * dilutes their effect on its latency. Deletions are not measured, but must not change its epoch either.
 */
record CreatePart(int singles, Duration warmup, Duration duration) implements Part<DynamicPair>
{
    private static final int RATE = 5_000;
    private static final long SETTLE_NS = TimeUnit.SECONDS.toNanos(1);
    private static final double ROUND_SECONDS = 6;
    private static final double SINGLE_SECONDS = 0.03;

    @Override
    public String name()
    {
        return "create";
    }

    @Override
    public double seconds(final int rounds)
    {
        return warmup.seconds() + rounds * duration.seconds() + (rounds + 1) * (ROUND_SECONDS + singles * SINGLE_SECONDS);
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return MarketGoals.create(found.results());
    }

    @Override
    public void measure(final DynamicPair pair, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        pair.start();
        final long epoch = pair.awaitOnlyConfiguredMarket().epoch();
        try (ListingClient client = new ListingClient(pair.cluster()))
        {
            new RecoveryRun(pair.cluster(), Goals.BYTES).tradeInSlices(RATE, (slices) ->
            {
                warmUp(client, notes);
                for (int turn = 0; turn < 2 * rounds; turn++)
                {
                    final int round = turn / 2 + 1;
                    if (0 == (turn + round) % 2)
                    {
                        measureSingles(client, slices, notes, round);
                        measureBatch(client, slices, notes, round);
                    }
                    else
                    {
                        beginSlice(client, slices);
                        client.idle(duration.ns());
                        slices.get().addTo(notes.found(), MarketGoals.NO_CREATIONS, round, "no creations");
                    }
                }
            });
        }
        catch (final BelayException ex)
        {
            throw new RunException(ExitCodes.NOT_DURABLE, "a client failed: " + ex.getMessage(), ex);
        }

        notes.figure(MarketGoals.NEW_EPOCH, 1, epoch == pair.awaitOnlyConfiguredMarket().epoch() ? 0 : 1, "",
            "other markets with a new epoch, in all rounds");
    }

    private void warmUp(final ListingClient client, final PartRecorder notes) throws RunException, InterruptedException
    {
        client.idle(warmup.ns());
        notes.figure(MarketGoals.SINGLE + ".first", 1, client.create(1).durableMs(), "ms", "warm-up: the first creation");
        for (int i = 1; i < singles; i++)
        {
            client.create(1);
        }

        client.deleteAll();
        notes.figure(MarketGoals.BATCH + ".first", 1, client.create(Goals.MANY_MARKETS).durableMs(), "ms",
            "warm-up: the first 1,000 at once");
        client.deleteAll();
    }

    private void measureSingles(
        final ListingClient client, final Supplier<Traffic> slices, final PartRecorder notes, final int round)
        throws RunException, InterruptedException
    {
        final double[] timesMs = new double[singles];
        beginSlice(client, slices);
        for (int i = 0; i < singles; i++)
        {
            timesMs[i] = client.create(1).durableMs();
        }

        slices.get().addTo(notes.found(), MarketGoals.DURING_SINGLES, round, "single creations");
        notes.figure(MarketGoals.SINGLE, round, PerRound.median(timesMs), "ms", "creation to the first DURABLE, median");
        notes.figure(MarketGoals.SLOWEST, round, Arrays.stream(timesMs).max().orElseThrow(), "ms",
            "creation to the first DURABLE, slowest");
        client.deleteAll();
    }

    private static void measureBatch(
        final ListingClient client, final Supplier<Traffic> slices, final PartRecorder notes, final int round)
        throws RunException, InterruptedException
    {
        beginSlice(client, slices);
        final ListingClient.Creation batch = client.create(Goals.MANY_MARKETS);
        slices.get().addTo(notes.found(), MarketGoals.DURING_BATCH, round, "1,000 creations at once");
        notes.figure(MarketGoals.BATCH + ".call", round, batch.returnedMs(), "ms", "1,000 at once, until the call returns");
        notes.figure(MarketGoals.BATCH, round, batch.durableMs(), "ms", "1,000 at once, to the first DURABLE of each");
        client.deleteAll();
    }

    /** Lets the nodes finish the last deletion, and discards the latencies so far. */
    private static void beginSlice(final ListingClient client, final Supplier<Traffic> slices) throws InterruptedException
    {
        client.idle(SETTLE_NS);
        slices.get().times().reset();
    }
}
