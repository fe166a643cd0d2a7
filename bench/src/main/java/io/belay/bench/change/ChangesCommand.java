package io.belay.bench.change;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.process.Until;
import io.belay.bench.result.ChangeGoals;
import io.belay.bench.run.Benchmark;
import io.belay.bench.run.Duration;
import io.belay.bench.run.Findings;
import io.belay.bench.run.QuickDefault;
import io.belay.bench.run.SystemOptions;
import io.belay.client.BelayClient;
import io.belay.client.Change;
import io.belay.node.cli.ExitCodes;
import io.belay.node.config.ClusterConfig;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import static io.belay.bench.process.LocalCluster.OWNER;
import static io.belay.bench.process.LocalCluster.STANDBY;

/**
 * Measures the pause in acknowledgements during a planned hand-over, after a manual promotion of the standby of a killed owner,
 * and during an automatic failover.
 */
@Command(
    name = "changes",
    description = "Measures the pause in acknowledgements when a market changes its owner. First hands one market back and " +
        "forth between two nodes under load, and reports the time from the old owner's last acknowledgement to the new owner's " +
        "first. Then repeatedly kills the owner and promotes the standby, and reports the time from the command to the first " +
        "acknowledgement: at W=1 with two nodes, and at W=2 with a third node. Finally kills the owner of another pair " +
        "repeatedly, and measures automatic failover, which starts after 500 ms (belay.market.failover.after).",
    footerHeading = "%nExit status:%n",
    footer = {
        "  0   the measurement completed",
        "  1   an append was not DURABLE, or a journal failed the audit",
        "  2   invalid command line",
        "  5   a process or market did not become ready, or an owner change failed",
        "  6   the benchmark cannot run on this machine",
        "  70  internal error" })
public final class ChangesCommand extends Benchmark
{
    /** The third node. Every node's configuration lists it, but it is started only for the promotions at W=2. */
    private static final String THIRD = "gamma";
    private static final int WARM_UP_HANDOVERS = 100;
    private static final long TIMEOUT_NS = 30_000_000_000L;
    private static final long SETTLE_MS = 50;
    private static final int START_SECONDS = 8;
    private static final double HANDOVER_SECONDS = 0.08;
    /** One promotion at W=1 and one at W=2, each with a restart of the killed node. */
    private static final double PROMOTIONS_SECONDS = 8;

    @QuickDefault("10")
    @Option(names = "--handovers", paramLabel = "N", defaultValue = "100",
        description = "Number of measured hand-overs. The same number, at most 100, runs first as warm-up. Default: " +
            "${DEFAULT-VALUE}.")
    private int handovers;

    @QuickDefault("1")
    @Option(names = "--promotions", paramLabel = "N", defaultValue = "5",
        description = "Number of promotions, each after a kill -9 of the owner. Default: ${DEFAULT-VALUE}.")
    private int promotions;

    @Mixin
    private FailoverPart failovers;

    @QuickDefault("3s")
    @Option(names = "--warmup", paramLabel = "TIME", defaultValue = "12s", converter = Duration.class,
        description = "How long to append before the first owner change, to warm up the JVMs. Default: ${DEFAULT-VALUE}.")
    private Duration warmup;

    @Option(names = "--rate", paramLabel = "N", defaultValue = "5000",
        description = "Appends per second during hand-overs and promotions. Default: ${DEFAULT-VALUE}.")
    private int rate;

    @Option(names = "--bytes", paramLabel = "N", defaultValue = "256",
        description = "Payload length of each frame, in bytes. Default: ${DEFAULT-VALUE}.")
    private int bytes;

    @Mixin
    private SystemOptions system;

    @Option(names = "--keep", description = "Keeps the journals after the run.")
    private boolean keep;

    private long errors;
    private long durable;
    private long repeated;
    private final Map<String, Long> failedOutcomes = new TreeMap<>();
    private ChangeMetrics metrics;

    @Override
    protected int measure(final Findings found) throws RunException, IOException, InterruptedException
    {
        failovers.check();
        PacedTrader.check(rate);
        found.announce(START_SECONDS + (handovers > 0 ? warmup.seconds() : 0) +
            (warmUpHandovers() + handovers) * HANDOVER_SECONDS + promotions * PROMOTIONS_SECONDS + failovers.seconds(warmup));
        metrics = new ChangeMetrics(found);
        try (LocalCluster cluster = new LocalCluster(found.directory(), keep))
        {
            if (handovers > 0 || promotions > 0)
            {
                measureCommands(cluster);
            }
        }

        final boolean isAuditPassed = failovers.measureBelay(found, system, warmup, keep);
        failovers.measureCluster(found);

        final Map<String, String> settings = system.settings(PacedTrader.IDLE, 1).describe();
        settings.put("appends a second", Integer.toString(rate));
        settings.put("failovers", FailoverPart.conditions());
        found.describe("belay", settings, warmup + " of appends, then " + warmUpHandovers() + " hand-overs");
        write(found.file(system.profile(), 1, ChangeGoals.rows(found.results())));

        return isAuditPassed && 0 == errors ? ExitCodes.OK : ExitCodes.NEGATIVE;
    }

    private void measureCommands(final LocalCluster cluster) throws RunException, IOException, InterruptedException
    {
        cluster.config().withNode(THIRD, 3, ClusterConfig.freeEndpoint());
        cluster.prepare(system.profile(), List.of(PacedTrader.MARKET), system.nodeOptions());
        final NodeRing ring = new NodeRing(cluster);
        ring.add(OWNER);
        ring.add(STANDBY);
        ring.awaitPair();
        if (handovers > 0)
        {
            handOver(cluster, ring.owner(), ring.standby());
        }

        promote(cluster, ring, 1);
        if (promotions > 0)
        {
            ring.add(THIRD);
            promote(cluster, ring, 2);
        }

        metrics.line(String.format(Locale.ROOT,
            "%d appends durable, %d of them deduplicated retries, %d with another outcome %s",
            durable, repeated, errors, failedOutcomes.isEmpty() ? "" : failedOutcomes));
    }

    private void handOver(final LocalCluster cluster, final String owner, final String standby)
        throws RunException, InterruptedException
    {
        final PacedTrader trader = new PacedTrader(PacedTrader.context(cluster, owner), rate, bytes);
        trader.start();
        final Histogram pauses = ChangeMetrics.newTimes();
        final Histogram baseline = ChangeMetrics.newTimes();
        final Histogram commands = ChangeMetrics.newTimes();
        try (BelayClient first = BelayClient.connect(PacedTrader.context(cluster, owner));
            BelayClient second = BelayClient.connect(PacedTrader.context(cluster, standby)))
        {
            // Wait for JIT compilation, which uses a third of a core until it is done.
            Thread.sleep(TimeUnit.NANOSECONDS.toMillis(warmup.ns()));
            // The trading client runs in this JVM. Collect now, so that its GC pauses are not attributed to the nodes.
            System.gc();
            final int warmUp = warmUpHandovers();
            for (int i = 0; i < warmUp + handovers; i++)
            {
                final boolean isFromFirst = 0 == i % 2;
                trader.takeLongestNs();
                Thread.sleep(SETTLE_MS);
                final long baselineNs = trader.takeLongestNs();
                final Change change = (isFromFirst ? first : second).operator()
                    .handOver(PacedTrader.MARKET, isFromFirst ? standby : owner, TIMEOUT_NS);
                requireSuccess(change, trader);
                Until.holds(1, TIMEOUT_NS, () -> trader.epoch() >= change.epoch() || null != trader.failure());
                if (i >= warmUp)
                {
                    baseline.recordValue(baselineNs);
                    pauses.recordValue(trader.betweenOwnersNs());
                    commands.recordValue(change.durationNs());
                }
            }

            if (1 == (warmUp + handovers) % 2)
            {
                requireSuccess(second.operator().handOver(PacedTrader.MARKET, owner, TIMEOUT_NS), trader);
            }
        }
        finally
        {
            stopTrader(trader);
        }

        metrics.times(ChangeGoals.HAND_OVER,
            "hand-over: from the old owner's last acknowledgement to the new owner's first", pauses);
        metrics.times("calm", "baseline: longest gap between acknowledgements in the 50 ms before a hand-over", baseline);
        metrics.times("hand-over.command", "hand-over: duration of the command, measured at the owner", commands);
    }

    private int warmUpHandovers()
    {
        return Math.min(handovers, WARM_UP_HANDOVERS);
    }

    /**
     * Measures promotions after a kill of the owner. With two nodes the promoted one runs at W=1; with a third it soon returns to
     * W=2.
     */
    private void promote(final LocalCluster cluster, final NodeRing ring, final int w) throws RunException, InterruptedException
    {
        final Histogram firstAckTimes = ChangeMetrics.newTimes();
        for (int i = 0; i < promotions; i++)
        {
            ring.awaitPair();
            Thread.sleep(SETTLE_MS * 4); // Let all nodes exchange heartbeats.
            ring.killOwner();
            firstAckTimes.recordValue(promote(cluster, ring.standby(), w));
            ring.restartKilled();
        }

        ring.awaitPair();
        if (promotions > 0)
        {
            metrics.times(ChangeGoals.PROMOTION + w, "promotion: from the command to the first acknowledgement, W=" + w,
                firstAckTimes);
        }
    }

    private long promote(final LocalCluster cluster, final String node, final int w) throws RunException, InterruptedException
    {
        final PacedTrader trader = new PacedTrader(PacedTrader.context(cluster, node), rate, bytes);
        try (BelayClient client = BelayClient.connect(PacedTrader.context(cluster, node)))
        {
            final long commandNs = System.nanoTime();
            final Change change = client.operator().promote(PacedTrader.MARKET, false, TIMEOUT_NS);
            trader.start();
            requireSuccess(change, trader);
            while (0 == trader.firstAckNs(w) && null == trader.failure() && System.nanoTime() - commandNs < TIMEOUT_NS)
            {
                Thread.onSpinWait();
            }

            final long firstNs = trader.firstAckNs(w);
            stopTrader(trader);
            if (0 == firstNs)
            {
                throw new RunException(ExitCodes.NOT_DURABLE, "no acknowledgement with W=" + w + " after " + change);
            }

            return firstNs - commandNs;
        }
    }

    private void requireSuccess(final Change change, final PacedTrader trader) throws RunException
    {
        if (!change.isDone() || null != trader.failure())
        {
            throw new RunException(ExitCodes.NOT_DURABLE, "the owner change ended with " + change +
                (null == trader.failure() ? "" : "; the trading client failed with " + trader.failure()));
        }
    }

    private void stopTrader(final PacedTrader trader) throws InterruptedException
    {
        trader.stop();
        durable += trader.durable();
        errors += trader.errors();
        repeated += trader.repeated();
        trader.failedOutcomes().forEach((ending, count) -> failedOutcomes.merge(ending, count, Long::sum));
    }
}
