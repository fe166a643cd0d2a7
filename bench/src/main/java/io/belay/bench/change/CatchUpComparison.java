package io.belay.bench.change;

import static io.belay.bench.process.LocalCluster.OWNER;
import static io.belay.bench.process.LocalCluster.STANDBY;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

import io.belay.bench.compare.Baseline;
import io.belay.bench.network.ReplicaNetwork;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunDirectories;
import io.belay.bench.process.RunException;
import io.belay.bench.result.RecoveryGoals;
import io.belay.bench.run.Findings;
import io.belay.bench.system.BelaySettings;
import io.belay.bench.system.BelaySystem;
import io.belay.client.BelayClient;
import io.belay.client.Market;
import io.belay.node.cli.ExitCodes;
import org.agrona.collections.MutableReference;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Measures the catch-up of stored batches alternately in this build and in a baseline, on the same network. In each round a
 * standby misses the frames of a batching client, and is then restarted during live appends.
 */
record CatchUpComparison(Findings found, BelaySettings settings, long frames, int bytes, int rate)
{
    private static final int ETHERNET_MTU = 1500;
    private static final int BATCH_FRAMES = 256;
    private static final int IN_FLIGHT_MAX = 1024;
    /** More than the overhead of a frame that is stored singly. */
    private static final int RECORD_OVERHEAD_BYTES = 128;
    private static final long RETENTION_BYTES_MIN = 512 << 20;

    private record Build(String label, String figure, String system, LocalCluster cluster)
    {
    }

    void run(final Baseline baseline, final int rounds) throws RunException, IOException, InterruptedException
    {
        RunDirectories.requireEmpty(found.directory());
        try (ReplicaNetwork network = new ReplicaNetwork(ETHERNET_MTU);
            LocalCluster own = new LocalCluster(found.directory().resolve("belay"), false);
            LocalCluster other = new LocalCluster(found.directory().resolve("baseline"), false, baseline.nodes()))
        {
            final String problem = network.createNamespaces();
            found.screen().line("link: " + network.text() + (null == problem ? "" : " (" + problem + ")"));
            final BelaySettings all = settings.with(RecoveryRun.DEGRADE_SOON).with(List.of(
                "belay.wal.mtu=" + network.hosts().datagramBytes(),
                "belay.journal.retention.bytes=" + (RETENTION_BYTES_MIN + frames * (bytes + RECORD_OVERHEAD_BYTES))))
                .with(settings.nodeLines()).advised();
            final Map<String, String> description = all.describe();
            description.putAll(Map.of("link", network.text(), "frames missed", Long.toString(frames)));
            found.describe("belay", description);

            final List<Build> builds = new ArrayList<>(List.of(
                new Build("this build", RecoveryGoals.BATCH_CATCH_UP, RecoveryGoals.BATCH_CATCHING_UP, own),
                new Build("baseline", RecoveryGoals.BASELINE_CATCH_UP, RecoveryGoals.BASELINE_CATCHING_UP, other)));
            for (final Build build : builds)
            {
                BelaySystem.prepare(build.cluster, all, network.hosts(), List.of(PacedTrader.MARKET));
                build.cluster.start(OWNER, STANDBY);
                new RecoveryRun(build.cluster, bytes).awaitLive(2);
                appendBatches(build.cluster, frames / 4);
            }

            for (int round = 1; round <= rounds; round++)
            {
                measureRound(builds, round);
                Collections.reverse(builds);
            }
        }
    }

    private void measureRound(final List<Build> builds, final int round) throws RunException, IOException, InterruptedException
    {
        for (final Build build : builds)
        {
            build.cluster.kill(STANDBY);
        }

        for (final Build build : builds)
        {
            final RecoveryRun run = new RecoveryRun(build.cluster, bytes);
            run.awaitLive(1);
            appendBatches(build.cluster, frames);
            final RecoveryRun.CatchUp catchUp = run.tradeDuringCatchUp(rate);
            final long timed = Math.min(frames, catchUp.entries()); // A standby may not have published its position yet.
            found.figure(
                build.figure, round, timed * 1e9 / catchUp.traffic().windowNs(), "/s", build.label + ": catch-up of batches");
            catchUp.traffic().addTo(found, build.system, round, "catch-up");
        }
    }

    private void appendBatches(final LocalCluster cluster, final long count) throws RunException, InterruptedException
    {
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[bytes]);
        final MutableReference<String> failure = new MutableReference<>();
        try (BelayClient client = BelayClient.connect(PacedTrader.context(cluster, OWNER).batchAppends(true)
            .resendBufferLength(PacedTrader.RESEND_BUFFER_LENGTH)
            .outcomeHandler((outcome) -> failure.set(outcome.isDurable() ? failure.get() : outcome.toString()))))
        {
            final Market market = client.market(PacedTrader.MARKET);
            long sent = 0;
            while (null == failure.get() && (sent < count || client.inFlight() > 0))
            {
                final long end = client.inFlight() + BATCH_FRAMES <= IN_FLIGHT_MAX ? Math.min(count, sent + BATCH_FRAMES) : sent;
                while (sent < end && Market.TRY_LATER != market.append(payload, 0, bytes))
                {
                    sent++;
                }

                if (0 == client.poll())
                {
                    cluster.requireAlive();
                    LockSupport.parkNanos(PacedTrader.IDLE_NS);
                }
            }
        }

        if (null != failure.get())
        {
            throw new RunException(ExitCodes.NOT_DURABLE, "an append failed: " + failure.get());
        }
    }
}
