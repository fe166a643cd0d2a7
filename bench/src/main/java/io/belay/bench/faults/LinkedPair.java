package io.belay.bench.faults;

import static io.belay.bench.process.LocalCluster.OWNER;
import static io.belay.bench.process.LocalCluster.STANDBY;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.belay.bench.change.PacedTrader;
import io.belay.bench.change.RecoveryRun;
import io.belay.bench.change.RecoveryRun.Traffic;
import io.belay.bench.network.HostLink;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.result.Goals;
import io.belay.bench.result.HistogramText;
import io.belay.bench.result.Load;
import io.belay.bench.result.Measurement;
import io.belay.bench.run.Duration;
import io.belay.bench.system.BelaySettings;
import io.belay.client.BelayClient;
import io.belay.client.Market;
import io.belay.client.Outcome;
import io.belay.node.NodeCounters.NodeField;
import io.belay.node.NodeStatus;
import io.belay.node.cli.ExitCodes;
import org.HdrHistogram.Histogram;
import org.agrona.concurrent.UnsafeBuffer;

/** A pair of nodes on {@link TwoHosts}, with one market and a client at the owner. */
record LinkedPair(TwoHosts hosts, LocalCluster cluster, BelaySettings settings, Duration warmup)
{
    /** The appends per second of a part that does not need another rate. */
    static final int RATE = 5_000;
    static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(5);

    private static final long POLL_INTERVAL_MS = 100;

    /** Starts the nodes on healthy links, and warms them up. The user's settings override those of the part. */
    void start(final int warmupRate, final List<String> partSettings) throws RunException, IOException, InterruptedException
    {
        final List<String> lines = settings.with(partSettings).with(settings.nodeLines()).nodeLines();
        hosts.onBothLinks(HostLink::heal);
        hosts.place(cluster);
        cluster.prepare(settings.profile(), List.of(PacedTrader.MARKET), lines);
        if (!lines.contains(LocalCluster.EMBEDDED))
        {
            cluster.startDriver(STANDBY);
        }
        cluster.start(OWNER, STANDBY);
        awaitLive(2);
        appendAtRate(warmupRate, warmup);
    }

    RecoveryRun run()
    {
        return new RecoveryRun(cluster, Goals.BYTES);
    }

    void awaitLive(final int w) throws RunException, InterruptedException
    {
        cluster.awaitLive(OWNER, w, POLL_INTERVAL_MS, TIMEOUT_NS);
    }

    NodeStatus.Market market(final String node)
    {
        return cluster.markets(node).get(0);
    }

    long counter(final String node, final NodeField field)
    {
        return NodeStatus.read(cluster.directories().node(node)).value(field);
    }

    /** Returns the newest epoch that either node knows. A failover or a change of W starts a new one. */
    long epoch()
    {
        return Math.max(market(OWNER).epoch(), market(STANDBY).epoch());
    }

    Traffic appendAtRate(final int rate, final Duration duration) throws RunException, IOException, InterruptedException
    {
        return run().trade(rate, () -> TimeUnit.NANOSECONDS.sleep(duration.ns()));
    }

    /** Starts a fault on both links within the measured time, and leaves it in place. */
    Traffic appendDuring(final Consumer<HostLink> fault, final int rate, final Duration duration)
        throws RunException, IOException, InterruptedException
    {
        try
        {
            return run().trade(rate, () ->
            {
                hosts.onBothLinks(fault);
                TimeUnit.NANOSECONDS.sleep(duration.ns());
            });
        }
        catch (final UnsupportedOperationException ex)
        {
            throw new RunException(ExitCodes.PRECONDITION, ex.getMessage(), ex);
        }
    }

    /** Sends each append after the outcome of the previous one, so that no later packet reveals a loss. */
    Measurement appendSingly(final String system, final int round, final Duration duration) throws RunException
    {
        final Histogram times = HistogramText.empty();
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[Goals.BYTES]);
        try (BelayClient client = BelayClient.connect(PacedTrader.context(cluster, OWNER)))
        {
            final Market market = client.market(PacedTrader.MARKET);
            final long startNs = System.nanoTime();
            for (long sentNs = startNs; sentNs - startNs < duration.ns(); sentNs = System.nanoTime())
            {
                final Outcome outcome = market.appendAndAwait(payload, 0, payload.capacity());
                if (!outcome.isDurable())
                {
                    throw new RunException(ExitCodes.NOT_DURABLE, "an append failed: " + outcome);
                }
                times.recordValue(Math.min(System.nanoTime() - sentNs, HistogramText.VALUE_NS_MAX));
            }

            return Measurement.of(system, new Load("closed", 1, 0, 1, Goals.BYTES, 1, "closed loop, 1 in flight"), round,
                Instant.now().toString(), System.nanoTime() - startNs, times);
        }
    }
}
