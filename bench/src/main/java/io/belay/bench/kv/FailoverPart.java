package io.belay.bench.kv;

import static io.belay.bench.process.LocalCluster.OWNER;
import static io.belay.bench.process.LocalCluster.STANDBY;

import io.belay.bench.compare.AlternatingRunner;
import io.belay.bench.compare.BlockingCallTarget;
import io.belay.bench.load.LoadException;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.result.Goal;
import io.belay.bench.result.KvGoals;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;

import java.io.IOException;
import java.util.List;

/**
 * Compares the pause of an automatic failover on two pairs of nodes, which differ only in whether they use read leases. The pause
 * lasts from kill -9 of the owner's node until a put and then a linearizable get have completed.
 */
record FailoverPart(AlternatingRunner turns, int keys) implements Part<KvFixture>
{
    /** Each node is killed once per round. */
    private static final int KILLS = 2;
    /** The shortest timeout with which the nodes grant leases, and thus the one at which a lease could matter most. */
    private static final String FAILOVER_AFTER = "belay.market.failover.after=500ms";
    /** The typical time to start the second pair, and that from a kill until the node has rejoined. */
    private static final int START_SECONDS = 7;
    private static final int KILL_SECONDS = 4;
    private static final long POLL_INTERVAL_MS = 20;

    @Override
    public String name()
    {
        return "failover";
    }

    @Override
    public double seconds(final int rounds)
    {
        return turns.seconds(2, 0, rounds) + START_SECONDS + 2.0 * KILLS * rounds * (KILL_SECONDS + turns.durationNs() / 1e9);
    }

    @Override
    public void measure(final KvFixture site, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        try (LocalCluster other = new LocalCluster(site.directory().resolve("without"), false))
        {
            final KvFixture otherSite = site.in(other);
            try (StoreClient with = start(site, notes, KvGoals.LEASES_ON, true);
                StoreClient without = start(otherSite, notes, KvGoals.LEASES_OFF, false))
            {
                final List<AlternatingRunner.Side> sides = List.of(
                    new AlternatingRunner.Side(KvGoals.LEASES_OFF, "ms", "failover pause without read leases",
                        () -> pauseMs(otherSite, without, false)),
                    new AlternatingRunner.Side(KvGoals.LEASES_ON, "ms", "failover pause with read leases",
                        () -> pauseMs(site, with, true)));
                for (int round = 1; round <= rounds; round++)
                {
                    AlternatingRunner.round(notes, round, KILLS, sides);
                }
            }
        }
    }

    private StoreClient start(final KvFixture site, final PartRecorder notes, final String name, final boolean hasLeases)
        throws RunException, IOException, InterruptedException
    {
        final List<String> lines = List.of(FAILOVER_AFTER, KvFixture.KEYS + ".lease.reads=" + hasLeases);
        notes.found().describe(name, site.start(keys, turns.warmupNs(), lines), turns.warmUp());
        final StoreClient client = new StoreClient(site, keys);
        try
        {
            client.warmAndFill(turns);

            return client;
        }
        catch (final RunException | RuntimeException ex)
        {
            client.close();
            throw ex;
        }
    }

    private double pauseMs(final KvFixture site, final StoreClient client, final boolean hasLeases)
        throws RunException, IOException, InterruptedException
    {
        final LocalCluster cluster = site.cluster();
        awaitPair(site, client);
        final LeaseCounts before = client.leaseCounts();
        BlockingCallTarget.oneByOne(site.processes(), client::putAndGet).run(LoadPlan.closed(1, Workload.VALUE_BYTES,
            turns.durationNs(), 0));
        if (hasLeases != (client.leaseCounts().minus(before).hits() > 0))
        {
            throw new LoadException("read leases are " + (hasLeases ? "enabled, but no" : "disabled, but a") +
                " get before the kill was served under a lease");
        }

        final String owner = cluster.isLive(OWNER, 2) ? OWNER : STANDBY;
        if (!cluster.isLive(owner, 2))
        {
            throw new LoadException("the markets have failed over before the owner was killed");
        }

        client.putAndGet();
        final long killNs = cluster.kill(owner);
        client.putAndGet();
        final double pauseMs = PartRecorder.secondsSince(killNs) * 1e3;
        cluster.start(owner);
        awaitPair(site, client);

        return pauseMs;
    }

    /** Waits until either node owns all markets at W=2, and both store replicas have caught up. */
    private static void awaitPair(final KvFixture site, final StoreClient client)
        throws RunException, IOException, InterruptedException
    {
        final LocalCluster cluster = site.cluster();
        cluster.await("the markets are not live with W=2", POLL_INTERVAL_MS, KvFixture.TIMEOUT_NS,
            () -> cluster.isLive(OWNER, 2) || cluster.isLive(STANDBY, 2));
        site.awaitIdle(client, 0);
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return KvGoals.failover(found.results());
    }
}
