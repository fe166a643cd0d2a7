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
import io.belay.node.NodeCounters.NodeField;
import io.belay.node.NodeStatus;
import org.agrona.collections.MutableLong;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/**
 * Compares what a put costs the first owner's machine in two stores of two shards each. One store is on that node's pair alone,
 * and the other has its second shard on another pair. Costs are divided by all puts of a store, whichever shard they go to.
 */
record PairsPart(AlternatingRunner turns, int keys) implements Part<KvFixture>
{
    static final String NAME = "pairs";

    /** The turns of each store in a round. */
    private static final int TURNS = 2;
    private static final int SECOND_PAIR_SECONDS = 7;
    private static final long SETTLE_MS = 150;

    /** What a number of puts has cost the first owner's machine. */
    private record Usage(long puts, long journalBytes, long cpuNs)
    {
        static final Usage NONE = new Usage(0, 0, 0);

        Usage plus(final Usage other)
        {
            return new Usage(puts + other.puts, journalBytes + other.journalBytes, cpuNs + other.cpuNs);
        }
    }

    @Override
    public String name()
    {
        return NAME;
    }

    @Override
    public double seconds(final int rounds)
    {
        return turns.seconds(2, 2 * TURNS, rounds) + SECOND_PAIR_SECONDS;
    }

    @Override
    public void measure(final KvFixture site, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        final long loadNs = turns.warmupNs() + turns.settleNs() / 2 + (rounds + 1L) * TURNS * turns.durationNs();
        final long versions = (keys + ShardedStores.versionsIn(loadNs)) / 2;
        final Layout onOne = new Layout("one", 2, versions, Placement.ONE_PAIR);
        final Layout onTwo = new Layout("two", 2, versions, Placement.TWO_PAIRS);
        notes.found().describe(NAME, ShardedStores.start(site, List.of(onOne, onTwo)), turns.warmUp());
        ShardedStores.divide(site, onOne, keys);
        ShardedStores.divide(site, onTwo, keys);
        try (StoreClient one = new StoreClient(site, onOne.name(), keys);
            StoreClient two = new StoreClient(site, onTwo.name(), keys))
        {
            one.warmAndFill(turns);
            two.warmAndFill(turns);
            turns.settle(notes, () ->
            {
                runRound(site, 0, one, two);
                return 2 * TURNS * turns.durationNs();
            });

            for (int round = 1; round <= rounds; round++)
            {
                final Usage[] totals = runRound(site, round, one, two);
                note(notes, round, totals[0], KvGoals.SMALL, "one pair: ");
                note(notes, round, totals[1], KvGoals.LARGE, "two pairs: ");
            }

            site.requireServing();
        }
    }

    /** Returns the usage of each client's store. */
    private Usage[] runRound(final KvFixture site, final int round, final StoreClient... clients)
        throws RunException, InterruptedException
    {
        final Usage[] totals = {Usage.NONE, Usage.NONE};
        for (int turn = 0; turn < 2 * TURNS; turn++)
        {
            final int side = (round + (turn + 1) / 2) % 2; // The order is A, B, B, A.
            totals[side] = totals[side].plus(load(site, clients[side]));
        }

        return totals;
    }

    private Usage load(final KvFixture site, final StoreClient client) throws RunException, InterruptedException
    {
        final LocalCluster cluster = site.cluster();
        final long bytes = settledJournalBytes(cluster);
        final long cpuNs = cpuNs(cluster);
        final long completed = client.completedCount();
        AlternatingRunner.requireNoFailures(
            client.puts().run(LoadPlan.closed(AlternatingRunner.IN_FLIGHT, Workload.VALUE_BYTES, 0, turns.durationNs())));
        final long usedNs = cpuNs(cluster) - cpuNs;

        return new Usage(client.completedCount() - completed, settledJournalBytes(cluster) - bytes, usedNs);
    }

    /** The node publishes its counters periodically, so the value is read until it stops changing. */
    private static long settledJournalBytes(final LocalCluster cluster) throws RunException, InterruptedException
    {
        final MutableLong bytes = new MutableLong(-1);
        cluster.await("the owner's journal is still growing", SETTLE_MS, KvFixture.TIMEOUT_NS, () ->
        {
            final long before = bytes.get();
            bytes.set(NodeStatus.read(cluster.directories().node(LocalCluster.OWNER)).value(NodeField.JOURNAL_BYTES));

            return before == bytes.get();
        });

        return bytes.get();
    }

    private static long cpuNs(final LocalCluster cluster)
    {
        return Stream.of(LocalCluster.OWNER, LocalCluster.storeName(LocalCluster.OWNER))
            .mapToLong((name) -> ProcessHandle.of(cluster.process(name).pid()).flatMap((each) -> each.info().totalCpuDuration())
                .orElseThrow(() -> new LoadException("the CPU time of " + name + " is not available")).toNanos())
            .sum();
    }

    private static void note(final PartRecorder notes, final int round, final Usage usage, final String side, final String label)
    {
        notes.figure(KvGoals.PAIRS_BYTES + side, round, usage.journalBytes() / (double)usage.puts(), "B",
            label + "journal bytes of one node per put");
        notes.figure(KvGoals.PAIRS_CPU + side, round, usage.cpuNs() / 1e3 / usage.puts(), "us",
            label + "CPU time of one node and its store process per put");
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return KvGoals.pairs(found.results());
    }
}
