package io.belay.bench.change;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.process.Until;
import io.belay.journal.JournalFiles;
import io.belay.node.NodeStatus;
import io.belay.node.cli.ExitCodes;
import org.HdrHistogram.Histogram;

import static io.belay.bench.process.LocalCluster.OWNER;
import static io.belay.bench.process.LocalCluster.STANDBY;

/**
 * One market on two nodes: its standby dies, the owner goes on alone for a long while, the standby comes back.
 */
final class RecoveryRun
{
    /** Before each load that counts: its own code is compiled, and the clock's ceiling is raised. */
    static final long WARM_UP_MS = 2_000;

    private static final int UNLIMITED = 1_000_000_000;
    private static final long TIMEOUT_NS = 600_000_000_000L;
    private static final long LOOK_MS = 5;
    /** While a standby is caught up: a look takes a millisecond of a processor that the nodes want. */
    private static final long RARE_LOOK_MS = 100;

    private final LocalCluster cluster;
    private final int bytes;

    /** What live appends took during a time, and how long that was. */
    record Traffic(Histogram times, long longestNs, long windowNs)
    {
    }

    /** What is done while appends go on. */
    interface Work
    {
        void run() throws RunException, IOException, InterruptedException;
    }

    RecoveryRun(final LocalCluster cluster, final int bytes)
    {
        this.cluster = cluster;
        this.bytes = bytes;
    }

    void start(final String profile, final List<String> nodeOptions) throws RunException, InterruptedException
    {
        final List<String> lines = Stream.concat(
            Stream.of("belay.market.standby.lost=DEGRADE", "belay.market.degrade.after=100ms"),
            nodeOptions.stream()).toList();
        cluster.prepare(profile, List.of(PacedTrader.MARKET), lines);
        cluster.start(OWNER);
        cluster.start(STANDBY);
        awaitLive(2);
    }

    /** The standby dies, and the market goes on with the owner's disk alone. */
    void loseStandby() throws RunException, InterruptedException
    {
        cluster.kill(STANDBY);
        awaitLive(1);
    }

    /** Appends as fast as the owner takes them. */
    double append(final long frames) throws RunException, InterruptedException
    {
        final long startNs = System.nanoTime();
        final PacedTrader trader = startTrader(UNLIMITED);
        Until.holds(LOOK_MS, () -> trader.durable() >= frames || null != trader.failure() || trader.errors() > 0);
        final long durable = trader.durable();
        final long endNs = System.nanoTime();
        end(trader);

        return durable * 1e9 / (endNs - startNs);
    }

    /** Appends at a rate while something is done. */
    Traffic trade(final int rate, final Work work) throws RunException, IOException, InterruptedException
    {
        final PacedTrader trader = startTrader(rate);
        Thread.sleep(WARM_UP_MS);
        trader.takeLongestNs();
        trader.takeTimes();
        final long startNs = System.nanoTime();
        work.run();
        final Traffic traffic =
            new Traffic(trader.takeTimes(), trader.takeLongestNs(), System.nanoTime() - startNs);
        end(trader);

        return traffic;
    }

    /** What a standby took that came back, from its readiness on: until it had what it missed, until it counted. */
    record Return(long entries, long caughtUpNs, long countedNs)
    {
    }

    /** Starts the standby again. */
    Return bringBack() throws RunException, InterruptedException
    {
        final long missed = position(OWNER);
        cluster.start(STANDBY);
        final long startNs = System.nanoTime();
        cluster.await("the standby is not caught up", RARE_LOOK_MS, TIMEOUT_NS, () -> position(STANDBY) >= missed);
        final long caughtUpNs = System.nanoTime() - startNs;
        awaitLive(2);

        return new Return(missed, caughtUpNs, System.nanoTime() - startNs);
    }

    private long position(final String node)
    {
        return cluster.markets(node).stream().mapToLong(NodeStatus.Market::position).findFirst().orElse(0);
    }

    /** Kills the owner, starts it again, and answers how long it took from its start until the market is live again. */
    long restartOwner() throws RunException, InterruptedException
    {
        cluster.kill(OWNER);
        final long startNs = System.nanoTime();
        cluster.start(OWNER);
        awaitLive(2);

        return System.nanoTime() - startNs;
    }

    /** Every file but the last has its summary: what a node's housekeeping does behind the appends. */
    void awaitSealed() throws RunException, IOException, InterruptedException
    {
        cluster.await("files are not summed up", LOOK_MS, TIMEOUT_NS, () -> unsealed(OWNER) <= 1 && unsealed(STANDBY) <= 1);
    }

    private long unsealed(final String node) throws IOException
    {
        return JournalFiles.open(cluster.directories().journal(node)).cycles().stream()
            .filter((cycle) -> null == cycle.summary()).count();
    }

    private PacedTrader startTrader(final int rate)
    {
        final PacedTrader trader = new PacedTrader(PacedTrader.context(cluster, OWNER), rate, bytes);
        trader.start();

        return trader;
    }

    private void end(final PacedTrader trader) throws RunException, InterruptedException
    {
        trader.stop();
        if (null != trader.failure() || trader.errors() > 0)
        {
            throw new RunException(ExitCodes.NOT_DURABLE, "appends ended otherwise than DURABLE: " +
                trader.endings() + (null == trader.failure() ? "" : ", " + trader.failure()));
        }
    }

    private void awaitLive(final int w) throws RunException, InterruptedException
    {
        cluster.awaitLive(OWNER, w, LOOK_MS, TIMEOUT_NS);
    }
}
