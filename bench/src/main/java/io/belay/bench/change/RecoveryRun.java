package io.belay.bench.change;

import static io.belay.bench.process.LocalCluster.OWNER;
import static io.belay.bench.process.LocalCluster.STANDBY;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.process.Until;
import io.belay.bench.result.HistogramText;
import io.belay.bench.result.Load;
import io.belay.bench.result.Measurement;
import io.belay.bench.run.Findings;
import io.belay.journal.JournalFiles;
import io.belay.node.NodeStatus;
import io.belay.node.cli.ExitCodes;
import org.HdrHistogram.Histogram;

/**
 * Runs one market on two nodes. The standby is killed, the owner runs at W=1 for a long time, and the standby then rejoins.
 */
public final class RecoveryRun
{
    /** The settings with which the owner continues at W=1 soon after it has lost the standby. */
    public static final List<String> DEGRADE_SOON =
        List.of("belay.market.standby.lost=DEGRADE", "belay.market.degrade.after=100ms");

    /** The warm-up before each measured load, in which its code is compiled and the timestamp upper bound is raised. */
    static final long WARM_UP_MS = 2_000;

    private static final int UNLIMITED = 1_000_000_000;
    private static final long TIMEOUT_NS = 600_000_000_000L;
    private static final long POLL_INTERVAL_MS = 5;
    /** The poll interval during a catch-up. It is long because each poll takes a millisecond of CPU time from the nodes. */
    private static final long CATCH_UP_POLL_INTERVAL_MS = 100;
    /** The same for a catch-up that may take only a second. */
    private static final long SHORT_CATCH_UP_POLL_INTERVAL_MS = 25;

    private final LocalCluster cluster;
    private final int bytes;
    private final String market;

    /** The latencies of live appends in a measurement window, their longest gap, and the length of the window. */
    public record Traffic(int rate, int bytes, Histogram times, long longestNs, long windowNs)
    {
        /** Combines windows of the same load. */
        public static Traffic sum(final List<Traffic> windows)
        {
            final Histogram all = HistogramText.empty();
            windows.forEach((window) -> all.add(window.times));

            return new Traffic(windows.get(0).rate, windows.get(0).bytes, all,
                windows.stream().mapToLong(Traffic::longestNs).max().orElseThrow(),
                windows.stream().mapToLong(Traffic::windowNs).sum());
        }

        /** Adds the latencies, and the longest gap as the metric {@code SYSTEM.pause}. */
        public void addTo(final Findings found, final String system, final int round, final String condition)
        {
            final Load load =
                new Load("open", 0, rate, 1, bytes, 1, String.format(Locale.ROOT, "open loop, %,d/s, %s", rate, condition));
            found.add(Measurement.of(system, load, round, Instant.now().toString(), windowNs, times));
            found.figure(
                system + ".pause", round, longestNs / 1e6, "ms", "longest time without an acknowledgement, " + condition);
        }
    }

    /** A task that runs while appends continue. */
    public interface Work
    {
        void run() throws RunException, IOException, InterruptedException;
    }

    /** A task that divides the appends into slices of time. */
    public interface SlicedWork
    {
        /** Runs the task. Each call of {@code slices} returns the appends since the previous call. */
        void run(Supplier<Traffic> slices) throws RunException, IOException, InterruptedException;
    }

    public RecoveryRun(final LocalCluster cluster, final int bytes)
    {
        this(cluster, bytes, PacedTrader.MARKET);
    }

    /** Creates a run that appends to another market of a cluster that is already running. */
    public RecoveryRun(final LocalCluster cluster, final int bytes, final String market)
    {
        this.market = market;
        this.cluster = cluster;
        this.bytes = bytes;
    }

    void start(final String profile, final List<String> nodeOptions) throws RunException, InterruptedException
    {
        final List<String> lines = Stream.concat(DEGRADE_SOON.stream(), nodeOptions.stream()).toList();
        cluster.prepare(profile, List.of(PacedTrader.MARKET), lines);
        cluster.start(OWNER);
        cluster.start(STANDBY);
        awaitLive(2);
    }

    /** Kills the standby and waits until the market is live at W=1. */
    public void killStandby() throws RunException, InterruptedException
    {
        cluster.kill(STANDBY);
        awaitLive(1);
    }

    /** Appends as fast as the owner accepts, and returns the rate in frames per second. */
    public double append(final long frames) throws RunException, InterruptedException
    {
        final long startNs = System.nanoTime();
        final PacedTrader trader = startTrader(UNLIMITED);
        Until.holds(POLL_INTERVAL_MS, () -> trader.durable() >= frames || null != trader.failure() || trader.errors() > 0);
        final long durable = trader.durable();
        final long endNs = System.nanoTime();
        stopTrader(trader);

        return durable * 1e9 / (endNs - startNs);
    }

    /** Appends at a fixed rate while a task runs. */
    public Traffic trade(final int rate, final Work work) throws RunException, IOException, InterruptedException
    {
        return tradeInSlices(rate, (slices) -> work.run());
    }

    /** Like {@link #trade}, and returns the last slice. */
    public Traffic tradeInSlices(final int rate, final SlicedWork work) throws RunException, IOException, InterruptedException
    {
        return tradeInSlices(rate, () -> Thread.sleep(WARM_UP_MS), work);
    }

    private Traffic tradeInSlices(final int rate, final Work warmUp, final SlicedWork work)
        throws RunException, IOException, InterruptedException
    {
        final PacedTrader trader = startTrader(rate);
        final AtomicLong startNs = new AtomicLong();
        final Supplier<Traffic> slices = () ->
        {
            final long nowNs = System.nanoTime();

            return new Traffic(rate, bytes, trader.takeTimes(), trader.takeLongestNs(), nowNs - startNs.getAndSet(nowNs));
        };
        try
        {
            warmUp.run();
            trader.takeLongestNs();
            trader.takeTimes();
            startNs.set(System.nanoTime());
            work.run(slices);
            final Traffic traffic = slices.get();
            stopTrader(trader);

            return traffic;
        }
        finally
        {
            trader.stop();
        }
    }

    /** Appends until a condition holds. Appends may fail meanwhile, as they do until the owner has dropped a lost standby. */
    public void appendUntil(final int rate, final Until.Condition<RunException> condition)
        throws RunException, InterruptedException
    {
        final PacedTrader trader = startTrader(rate);
        try
        {
            cluster.await("the fault has no effect", CATCH_UP_POLL_INTERVAL_MS, TIMEOUT_NS, condition);
        }
        finally
        {
            trader.stop();
        }
    }

    /** The entries that a restarted standby had missed, and the times from its start-up until it had them and until W=2. */
    public record Rejoin(long entries, long caughtUpNs, long countedNs)
    {
    }

    /** Restarts the standby and waits until the market is live at W=2. */
    public Rejoin restartStandby() throws RunException, InterruptedException
    {
        final long missed = position(OWNER);
        cluster.start(STANDBY);
        final long startNs = System.nanoTime();
        cluster.await("the standby has not caught up", CATCH_UP_POLL_INTERVAL_MS, TIMEOUT_NS, () -> position(STANDBY) >= missed);
        final long caughtUpNs = System.nanoTime() - startNs;
        awaitLive(2);

        return new Rejoin(missed, caughtUpNs, System.nanoTime() - startNs);
    }

    /** The appends from a standby's start-up until it has caught up, and the entries that it lacked at the start. */
    record CatchUp(Traffic traffic, long entries)
    {
    }

    /** Restarts the standby during appends, and waits until the market is live at W=2. */
    CatchUp tradeDuringCatchUp(final int rate) throws RunException, IOException, InterruptedException
    {
        final AtomicLong entries = new AtomicLong();
        final Traffic traffic = tradeInSlices(rate, () -> cluster.start(STANDBY), (slices) ->
        {
            final long missed = position(OWNER);
            entries.set(Math.max(0, missed - position(STANDBY)));
            cluster.await(
                "the standby has not caught up", SHORT_CATCH_UP_POLL_INTERVAL_MS, TIMEOUT_NS, () -> position(STANDBY) >= missed);
        });
        awaitLive(2);

        return new CatchUp(traffic, entries.get());
    }

    private long position(final String node)
    {
        return cluster.markets(node).stream().mapToLong(NodeStatus.Market::position).findFirst().orElse(0);
    }

    /** Kills and restarts the owner. Returns the time in nanoseconds from its start until the market is live at W=2. */
    long restartOwner() throws RunException, InterruptedException
    {
        cluster.kill(OWNER);
        final long startNs = System.nanoTime();
        cluster.start(OWNER);
        awaitLive(2);

        return System.nanoTime() - startNs;
    }

    /** Waits until housekeeping has sealed every journal file except the current one, on both nodes. */
    public void awaitSealed() throws RunException, IOException, InterruptedException
    {
        cluster.await("journal files are still not sealed", POLL_INTERVAL_MS, TIMEOUT_NS, () ->
            unsealed(OWNER) <= 1 && unsealed(STANDBY) <= 1);
    }

    private long unsealed(final String node) throws IOException
    {
        return JournalFiles.open(cluster.directories().journal(node)).cycles().stream()
            .filter((cycle) -> null == cycle.summary()).count();
    }

    private PacedTrader startTrader(final int rate)
    {
        final boolean acceptsRemote = cluster.config().properties().containsKey("belay.node." + OWNER + ".clients");
        final PacedTrader trader = new PacedTrader(PacedTrader.context(cluster, OWNER).remote(acceptsRemote), rate, bytes);
        trader.start(market);

        return trader;
    }

    private void stopTrader(final PacedTrader trader) throws RunException, InterruptedException
    {
        trader.stop();
        if (null != trader.failure() || trader.errors() > 0)
        {
            throw new RunException(ExitCodes.NOT_DURABLE, "some appends had an outcome other than DURABLE: " +
                trader.failedOutcomes() + (null == trader.failure() ? "" : ", " + trader.failure()));
        }

        if (trader.unanswered() > 0)
        {
            throw new RunException(ExitCodes.NOT_DURABLE, trader.unanswered() + " appends had no outcome at the end of the load");
        }
    }

    void awaitLive(final int w) throws RunException, InterruptedException
    {
        cluster.awaitLive(OWNER, w, POLL_INTERVAL_MS, TIMEOUT_NS);
    }
}
