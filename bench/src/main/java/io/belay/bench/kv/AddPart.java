package io.belay.bench.kv;

import io.belay.bench.compare.AlternatingRunner;
import io.belay.bench.compare.BlockingCallTarget;
import io.belay.bench.load.LoadException;
import io.belay.bench.process.RunException;
import io.belay.bench.result.Goal;
import io.belay.bench.result.KvGoals;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;
import io.belay.kv.BelayStore;
import io.belay.kv.Item;
import io.belay.support.thread.Daemons;
import org.agrona.CloseHelper;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.LongAdder;

/**
 * Compares the rate at which clients add to one key with the rate at which each of them overwrites a key of its own. Each client
 * has its own thread and connection, and one request in flight. A put's value is a short number, like the result of an add.
 */
record AddPart(AlternatingRunner turns) implements Part<KvFixture>
{
    private static final byte[] COUNTER = Workload.key(KvGoals.ADD_CLIENTS);
    private static final byte[] VALUE = "100000".getBytes(StandardCharsets.US_ASCII);

    @Override
    public String name()
    {
        return "add";
    }

    @Override
    public double seconds(final int rounds)
    {
        return turns.seconds(2, 2, rounds) + 2; // The clients connect.
    }

    @Override
    public void measure(final KvFixture site, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        notes.found().describe(name(), site.start(KvGoals.ADD_CLIENTS + 1, turns.warmupNs() + rounds * turns.durationNs()),
            turns.warmupNs() / 1_000_000 + " ms of each load");
        final List<BelayStore> clients = new ArrayList<>();
        final ExecutorService threads = Executors.newFixedThreadPool(KvGoals.ADD_CLIENTS, Daemons.factory("store-client"));
        try
        {
            final LongAdder addCount = new LongAdder();
            final List<Runnable> puts = new ArrayList<>();
            final List<Runnable> adds = new ArrayList<>();
            for (int i = 0; i < KvGoals.ADD_CLIENTS; i++)
            {
                final BelayStore client = site.connect(KvFixture.STORE);
                final byte[] key = Workload.key(i);
                clients.add(client);
                puts.add(() -> client.put(key, VALUE));
                adds.add(() ->
                {
                    client.add(COUNTER, 1);
                    addCount.increment();
                });
            }

            rate(threads, puts, turns.warmupNs());
            rate(threads, adds, turns.warmupNs());
            final String label = KvGoals.ADD_CLIENTS + " clients: ";
            turns.take(notes, rounds, List.of(
                new AlternatingRunner.Side(KvGoals.SEPARATE_PUTS, "/s", label + "puts on separate keys",
                    () -> rate(threads, puts, turns.sliceNs())),
                new AlternatingRunner.Side(name() + KvGoals.BELAY, "/s", label + "adds on one key",
                    () -> rate(threads, adds, turns.sliceNs()))));
            requireSum(clients.get(0), addCount.sum());
            site.requireServing();
        }
        finally
        {
            threads.shutdownNow();
            CloseHelper.closeAll(clients);
        }
    }

    /** Repeats each call on its own thread, and returns the calls per second. The time in which the threads start is skipped. */
    private static double rate(final ExecutorService threads, final List<Runnable> calls, final long windowNs)
        throws InterruptedException
    {
        final long startNs = System.nanoTime() + windowNs / 10;
        final List<Callable<Long>> tasks =
            calls.stream().<Callable<Long>>map((call) -> () -> repeat(call, startNs, windowNs)).toList();
        long count = 0;
        for (final Future<Long> task : threads.invokeAll(tasks))
        {
            try
            {
                count += task.get();
            }
            catch (final ExecutionException ex)
            {
                throw new LoadException("a client failed: " + ex.getCause(), ex);
            }
        }

        return count * 1e9 / windowNs;
    }

    /** Returns the number of calls that have completed within the window. */
    private static long repeat(final Runnable call, final long startNs, final long windowNs)
    {
        long count = 0;
        long elapsedNs;
        do
        {
            call.run();
            elapsedNs = System.nanoTime() - startNs;
            count += elapsedNs >= 0 && elapsedNs < windowNs ? 1 : 0;
        }
        while (elapsedNs < windowNs);

        return count;
    }

    private static void requireSum(final BelayStore client, final long addCount)
    {
        final Item counter = BlockingCallTarget.guarded(() -> client.get(COUNTER));
        if (null == counter || !Long.toString(addCount).equals(counter.text()))
        {
            throw new LoadException(addCount + " adds of 1 have completed, but the store has " + counter);
        }
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return KvGoals.add(found.results());
    }
}
