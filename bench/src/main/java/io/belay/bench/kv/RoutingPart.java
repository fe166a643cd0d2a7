package io.belay.bench.kv;

import java.lang.management.ThreadMXBean;
import io.belay.bench.compare.AlternatingRunner;
import io.belay.bench.compare.BlockingCallTarget;
import io.belay.bench.kv.ShardedStores.Layout;
import io.belay.bench.kv.ShardedStores.Placement;
import io.belay.bench.load.LoadException;
import io.belay.bench.process.RunException;
import io.belay.bench.result.Goal;
import io.belay.bench.result.KvGoals;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;
import io.belay.kv.BelayStore;
import io.belay.kv.StoreException;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.stream.LongStream;

/**
 * Compares a client of a store with many shards with one of a store with a sixteenth of them. All shards are real, but have only
 * one replica, so that they fit on a small machine. Each client has used every shard of its store. It is then timed on gets from
 * the first shard, so that the figure contains its own work and not the scheduling of hundreds of replicas.
 */
record RoutingPart(AlternatingRunner turns, int shards) implements Part<KvFixture>
{
    static final String NAME = "routing";

    private static final byte[] FIRST_KEY = Workload.key(0);
    /** The typical time that a new client takes to use one more shard. */
    private static final double CONNECT_SECONDS = 0.04;
    /** The serial collector removes all garbage only in every fourth full collection. */
    private static final int COLLECTIONS = 4;

    @Override
    public String name()
    {
        return NAME;
    }

    @Override
    public double seconds(final int rounds)
    {
        return turns.seconds(1, 2, rounds) + shards * (ShardedStores.SPLIT_SECONDS + rounds * CONNECT_SECONDS);
    }

    @Override
    public void measure(final KvFixture site, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        final Layout few = new Layout("few", shards / KvGoals.ROUTING_FACTOR, 0, Placement.ONE_NODE);
        final Layout many = new Layout("many", shards, 0, Placement.ONE_NODE);
        notes.found().describe(
            NAME, ShardedStores.start(site, List.of(few, many)), turns.warmupNs() / 1_000_000 + " ms of sequential gets");
        ShardedStores.divide(site, few, few.markets());
        ShardedStores.divide(site, many, many.markets());
        try (BelayStore first = connectToAll(site, few))
        {
            // Also loads the classes, whose objects are not a client's.
            turns.warmCalls(site.processes(), () -> first.get(FIRST_KEY));
        }

        for (int round = 1; round <= rounds; round++)
        {
            final long emptyBytes = heapBytes();
            try (BelayStore small = connectToAll(site, few))
            {
                final long smallBytes = heapBytes();
                try (BelayStore large = connectToAll(site, many))
                {
                    noteHeap(notes, round, KvGoals.SMALL, few, smallBytes - emptyBytes);
                    noteHeap(notes, round, KvGoals.LARGE, many, heapBytes() - smallBytes);
                    AlternatingRunner.round(notes, round, AlternatingRunner.SLICES,
                        List.of(cpuTime(KvGoals.SMALL, few, small), cpuTime(KvGoals.LARGE, many, large)));
                }
            }
        }

        site.requireServing();
    }

    /** Returns a new client that has written and read a key in every shard. */
    private static BelayStore connectToAll(final KvFixture site, final Layout layout)
    {
        final BelayStore store = site.connect(layout.name());
        try
        {
            for (int i = 0; i < layout.markets(); i++)
            {
                store.put(Workload.key(i), new byte[Workload.VALUE_BYTES]);
                StoreClient.requireFound(store.get(Workload.key(i)));
            }

            return store;
        }
        catch (final StoreException ex)
        {
            store.close();
            throw new LoadException(ex.getMessage(), ex);
        }
    }

    private static long heapBytes()
    {
        return LongStream.generate(ImportProcess::liveHeapBytes).limit(COLLECTIONS).min().orElseThrow();
    }

    private static void noteHeap(final PartRecorder notes, final int round, final String side, final Layout layout,
        final long bytes)
    {
        notes.figure(KvGoals.ROUTING_HEAP + side, round, bytes / 1024.0, "KiB", layout.markets() + " shards: heap of a client");
    }

    private AlternatingRunner.Side cpuTime(final String side, final Layout layout, final BelayStore store)
    {
        return new AlternatingRunner.Side(KvGoals.ROUTING_CPU + side, "us",
            layout.markets() + " shards: CPU time of the calling thread per get",
            () -> BlockingCallTarget.guarded(() -> cpuMicrosPerGet(store)));
    }

    private double cpuMicrosPerGet(final BelayStore store)
    {
        final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        final long startCpuNs = threads.getCurrentThreadCpuTime();
        final long startNs = System.nanoTime();
        long count = 0;
        do
        {
            StoreClient.requireFound(store.get(FIRST_KEY));
            count++;
        }
        while (System.nanoTime() - startNs < turns.sliceNs());

        return (threads.getCurrentThreadCpuTime() - startCpuNs) / 1e3 / count;
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return KvGoals.routing(found.results(), shards);
    }
}
