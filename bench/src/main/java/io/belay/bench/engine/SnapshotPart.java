package io.belay.bench.engine;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import io.belay.bench.compare.AlternatingRunner;
import io.belay.bench.floor.DiskSpaceCheck;
import io.belay.bench.load.LoadException;
import io.belay.bench.process.IdleDiskWaiter;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.result.EngineGoals;
import io.belay.bench.result.Goal;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;
import org.HdrHistogram.Histogram;

/**
 * Compares the p99 at a fixed rate while the standby takes a snapshot with the p99 without one. A turn with a snapshot lasts from
 * its request until the owner has stored it, so that no quiet time dilutes the percentile. A turn without one lasts as long as
 * the last snapshot did, up to 10 s.
 */
record SnapshotPart(SharedSystem shared, AlternatingRunner turns, int megabytes, int rate) implements Part<LocalCluster>
{
    static final String NAME = "snapshot";

    private static final int MEGABYTE = 1_000_000;
    /** The typical time to take and store one megabyte, and that to wait for the disk before a turn. */
    private static final double MEGABYTE_SECONDS = 0.015;
    private static final double DISK_SECONDS = 1;
    private static final long SNAPSHOT_TIMEOUT_NS = TimeUnit.MINUTES.toNanos(10);
    private static final long TURN_NS_MAX = TimeUnit.SECONDS.toNanos(10);
    /** At a low rate, the JIT compilers would need minutes for the code paths of an open loop. */
    private static final int WARMUP_RATE = 20_000;

    @Override
    public String name()
    {
        return NAME;
    }

    @Override
    public double seconds(final int rounds)
    {
        return turns.warmupNs() / 2e9 + 2 * (rounds + 1) * (DISK_SECONDS + megabytes * MEGABYTE_SECONDS);
    }

    @Override
    public void measure(final LocalCluster site, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        // Both nodes may keep every snapshot, and the replica has a temporary copy.
        DiskSpaceCheck.require(site.directories().out(), (2 * (rounds + 1L) + 1) * megabytes * MEGABYTE);
        shared.use((system, plain) ->
        {
            for (final String node : LocalCluster.NODES)
            {
                system.replica(node).request(ReplicaProcess.Request.PAD, megabytes * MEGABYTE);
            }

            load(system, Math.max(rate, WARMUP_RATE), turns.warmupNs() / 2);
            final AtomicLong snapshotNs = new AtomicLong();
            final String label = String.format(Locale.ROOT, "request to reply at %,d/s, p99, ", rate);
            final List<AlternatingRunner.Side> sides = List.of(
                new AlternatingRunner.Side(EngineGoals.SNAPSHOT, "us", label + "during a snapshot",
                    () -> p99Us(withSnapshot(system, snapshotNs))),
                new AlternatingRunner.Side(EngineGoals.SNAPSHOT_NONE, "us", label + "without a snapshot", () ->
                {
                    prepareTurn(system);
                    return p99Us(load(system, rate, Math.min(snapshotNs.get(), TURN_NS_MAX)));
                }));
            for (int round = 0; round <= rounds; round++)
            {
                AlternatingRunner.round(notes, round, 1, sides);
                if (round > 0)
                {
                    notes.figure(EngineGoals.SNAPSHOT_TIME, round, snapshotNs.get() / 1e6, "ms",
                        "time to take and store a snapshot of " + megabytes + " MB");
                }
            }
        });
    }

    private Histogram withSnapshot(final EngineSystem system, final AtomicLong snapshotNs)
        throws RunException, IOException, InterruptedException
    {
        final ReplicaProcess standby = system.replica(EngineSystem.otherNode(system.awaitPrimary()));
        prepareTurn(system);
        final long startNs = System.nanoTime();
        standby.send(ReplicaProcess.Request.SNAPSHOT, 0);

        return system.client().atRate(rate, () ->
        {
            snapshotNs.set(System.nanoTime() - startNs);
            if (snapshotNs.get() > SNAPSHOT_TIMEOUT_NS)
            {
                throw new LoadException("the snapshot was not stored within " +
                    TimeUnit.NANOSECONDS.toMinutes(SNAPSHOT_TIMEOUT_NS) + " minutes");
            }

            return standby.pollResult();
        });
    }

    /** Lets the work of the previous turn end, and wakes the system up. */
    private void prepareTurn(final EngineSystem system) throws RunException, IOException, InterruptedException
    {
        system.verifyCounts();
        new IdleDiskWaiter().await(system.cluster().directories().data());
        load(system, rate, turns.sliceNs());
    }

    private static Histogram load(final EngineSystem system, final int perSecond, final long durationNs)
        throws RunException, InterruptedException
    {
        final long startNs = System.nanoTime();

        return system.client().atRate(perSecond, () -> System.nanoTime() - startNs >= durationNs);
    }

    private static double p99Us(final Histogram times)
    {
        return times.getValueAtPercentile(99) / 1e3;
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return List.of(EngineGoals.snapshot(found.results(), megabytes));
    }
}
