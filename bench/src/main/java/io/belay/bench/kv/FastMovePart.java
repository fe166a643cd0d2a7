package io.belay.bench.kv;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.belay.bench.compare.AlternatingRunner;
import io.belay.bench.compare.Baseline;
import io.belay.bench.kv.ShardedStores.Layout;
import io.belay.bench.kv.ShardedStores.Placement;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.result.Goal;
import io.belay.bench.result.KvGoals;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;
import io.belay.kv.BelayStore;

/**
 * Moves ranges at the fastest pace while a client writes to other keys of the source, alternately in this build and in a
 * baseline, which has its default pace. Each round moves another range to the same shard, after one that is not recorded.
 *
 * @param keys      the number of keys that stay.
 * @param movedKeys the number of keys that move in all recorded rounds together.
 * @param baseline  null if the part does not run.
 */
record FastMovePart(AlternatingRunner turns, int keys, int movedKeys, Baseline baseline) implements Part<KvFixture>
{
    static final String NAME = "fast-move";
    static final String ETHERNET_DATAGRAMS = "belay.wal.mtu=1408";

    /** Much shorter than a move, so that little of the last load falls after it. */
    private static final long LOAD_NS = 100_000_000;
    private static final long BEFORE_NS = 500_000_000;
    /** The typical rate of writing and moving the keys in both builds. */
    private static final double KEYS_PER_SECOND = 8_000;

    @Override
    public String name()
    {
        return NAME;
    }

    @Override
    public double seconds(final int rounds)
    {
        return 2 * (turns.warmupNs() + rounds * BEFORE_NS) / 1e9 + movedKeys / KEYS_PER_SECOND;
    }

    @Override
    public void measure(final KvFixture site, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        baseline.identifyForDefaults(notes.found(), rounds);
        final int rangeKeys = Math.max(1, movedKeys / rounds);
        final long versions = ShardedStores.versionsIn((long)(seconds(rounds) * 1e9 / 4)) + keys + movedKeys + rangeKeys;
        final Layout layout = new Layout(KvFixture.STORE, 2, versions, Placement.ONE_PAIR);
        final String fastest = layout.setting("move.pace.percent", "100");
        try (LocalCluster cluster =
            new LocalCluster(site.cluster().directories().out().resolve("baseline"), false, baseline.nodes()))
        {
            final KvFixture other = site.in(cluster);
            notes.found().describe(NAME, ShardedStores.start(site, List.of(layout), ETHERNET_DATAGRAMS, fastest), turns.warmUp());
            ShardedStores.start(other, List.of(layout), ETHERNET_DATAGRAMS);
            try (StoreClient client = new StoreClient(site, keys); StoreClient otherClient = new StoreClient(other, keys))
            {
                alternate(new ArrayList<>(List.of(new Build(KvGoals.FAST_MOVE, "this build", site, client),
                    new Build(KvGoals.BASELINE_MOVE, "baseline", other, otherClient))), layout, rangeKeys, notes, rounds);
            }

            cluster.discard();
        }
    }

    private void alternate(
        final List<Build> builds, final Layout layout, final int rangeKeys, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        final int allKeys = (rounds + 1) * rangeKeys;
        for (final Build build : builds)
        {
            try (StoreClient moving = new StoreClient(build.site, layout.name(), keys, allKeys))
            {
                moving.fill();
            }

            build.client.warmAndFill(turns);
        }

        for (int round = 0; round <= rounds; round++)
        {
            for (final Build build : builds)
            {
                build.move(layout, keys + (rounds - round) * rangeKeys, rangeKeys, notes, round);
            }

            Collections.reverse(builds);
        }

        for (final Build build : builds)
        {
            MovePart.requireKeys(build.client.countFrom(keys), allKeys);
            build.site.requireServing();
        }
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return KvGoals.fastMove(found.results());
    }

    private record Build(String figure, String label, KvFixture site, StoreClient client)
    {
        void move(final Layout layout, final int firstKey, final int count, final PartRecorder notes, final int round)
            throws RunException, InterruptedException
        {
            try (BelayStore operator = site.connect(layout.name()))
            {
                final AlternatingRunner.Loaded puts = client.puts();
                final double before = MovePart.rateUntil(puts, BEFORE_NS, () -> true);
                final CompletableFuture<Double> move = MovePart.startSplit(operator, firstKey, layout.market(1));
                final double during = MovePart.rateUntil(puts, LOAD_NS, move::isDone);
                final double seconds = LongestCall.join(move);
                if (round > 0)
                {
                    notes.figure(figure, round, count / seconds, "/s", label + ": keys moved");
                    notes.figure(figure + ".puts", round, during / before, "x", label + ": puts/s elsewhere, against before");
                }
            }

            site.cluster().await("the replicas have not caught up", 20, KvFixture.TIMEOUT_NS, client::areReplicasCaughtUp);
        }
    }
}
