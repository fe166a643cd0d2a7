package io.belay.bench.change;

import java.io.IOException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import io.belay.bench.audit.Append;
import io.belay.bench.audit.History;
import io.belay.bench.audit.JournalAudit;
import io.belay.bench.audit.JournalFrames;
import io.belay.bench.audit.Violations;
import io.belay.bench.flow.OrderEvent;
import io.belay.bench.load.LoadException;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunDirectories;
import io.belay.bench.process.RunException;
import io.belay.bench.trade.TraderCommand;
import io.belay.node.cli.ExitCodes;
import io.belay.support.child.ChildProcess;

import static io.belay.bench.process.LocalCluster.OWNER;
import static io.belay.bench.process.LocalCluster.STANDBY;

/**
 * One market on two nodes whose standby goes on by itself, and a trading process that appends at a fixed rate and writes down
 * what it is told. Nobody commands anything.
 */
final class FailoverRun implements AutoCloseable
{
    /** So long the standby hears nothing of the owner before it goes on in its place. */
    static final long LIMIT_MS = 500;

    /** Between two heartbeats a pause may begin right before the next one: less than this is no silence of the whole limit. */
    private static final long HEARTBEAT_MS = 100;
    /** A busy machine adds some tens of milliseconds by itself. */
    private static final long PAUSE_MS = LIMIT_MS - HEARTBEAT_MS - 50;
    private static final long REST_MS = 1_000;
    private static final long SETTLE_MS = 1_000;
    private static final long LOOK_MS = 20;
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(60);
    private static final int WINDOW = 1024;

    private final LocalCluster cluster;
    private final RunDirectories directories;
    private final NodeRing ring;
    private final History history;
    private ChildProcess trader;

    /**
     * What came of pauses under full load.
     *
     * @param pauses    of the owner.
     * @param longestNs that one of them may have been.
     * @param tooLong   how many of them may have been as long as the standby waits, for the machine was busy.
     * @param caused    failovers after these.
     * @param failovers that nobody caused.
     */
    record Endurance(int pauses, long longestNs, int tooLong, int caused, int failovers)
    {
    }

    /**
     * What a restart cost.
     *
     * @param pauseNs   longest time between the last acknowledgement of one term and the first of the next.
     * @param longestNs longest time without an acknowledgement, also while the new process takes the processors.
     * @param endNs     from the signal to the end of the process.
     * @param pairNs    from the signal until all was as before.
     */
    record Restart(long pauseNs, long longestNs, long endNs, long pairNs)
    {
    }

    /**
     * @param cluster    that is empty.
     * @param appendsMax that there is room for in what the trading process writes down.
     */
    FailoverRun(final LocalCluster cluster, final int appendsMax)
    {
        this.cluster = cluster;
        directories = cluster.directories();
        ring = new NodeRing(cluster);
        history = History.create(directories.shared().resolve("history"),
            new History.Room(appendsMax, WINDOW, OrderEvent.LENGTH, false), 1 + (new SecureRandom().nextLong() >>> 2),
            List.of(PacedTrader.MARKET));
    }

    void start(final String profile, final List<String> nodeOptions, final int rate) throws RunException, InterruptedException
    {
        final List<String> lines = new ArrayList<>(nodeOptions);
        lines.add("belay.market.failover.after=" + LIMIT_MS + "ms");
        cluster.prepare(profile, List.of(PacedTrader.MARKET), lines);
        ring.add(OWNER);
        ring.add(STANDBY);
        ring.awaitPair();
        final String driver = "=" + directories.aeron();
        final List<String> command = TraderCommand.arguments(OWNER + driver + "," + STANDBY + driver,
            List.of(PacedTrader.MARKET), directories.shared().resolve("history"), 1, rate, null);
        command.add("--resend");
        trader = cluster.launch("trader", command);
        cluster.processes().awaitReady(trader);
    }

    /** Appends go on, so that the JVMs compile. */
    void warmUp(final long ns) throws RunException, InterruptedException
    {
        Thread.sleep(TimeUnit.NANOSECONDS.toMillis(ns));
        requireTrader();
    }

    /** Kills the owner, and answers the time between the acknowledgements of the two. The killed node comes back then. */
    long failOver() throws RunException, InterruptedException
    {
        ring.awaitPair();
        Thread.sleep(SETTLE_MS);
        final int from = Math.max(0, history.count() - WINDOW);
        final long killNs = System.nanoTime();
        ring.killOwner();
        await("node " + ring.standby() + " has acknowledged nothing since its owner was killed",
            () -> null != OwnerGap.of(history.appends(from), killNs));
        final long gapNs = OwnerGap.of(history.appends(from), killNs).ns();
        ring.restartKilled();

        return gapNs;
    }

    /** Stops a node as its supervisor does, and starts it again. */
    Restart restart(final boolean isOwner) throws RunException, InterruptedException
    {
        ring.awaitPair();
        Thread.sleep(SETTLE_MS);
        final int from = Math.max(0, history.count() - WINDOW);
        final long stopNs = System.nanoTime();
        final long endNs = ring.restart(isOwner ? ring.owner() : ring.standby());
        ring.awaitPair();
        final long pairNs = System.nanoTime() - stopNs;
        Thread.sleep(SETTLE_MS);
        requireTrader();
        final List<Append> acks = history.appends(from).stream().filter(Append::isDurable)
            .sorted(Comparator.comparingLong(Append::endedNs)).toList();
        long pauseNs = 0;
        long longestNs = 0;
        for (int i = 1; i < acks.size(); i++)
        {
            final Append ack = acks.get(i);
            final long gapNs = ack.endedNs() < stopNs ? 0 : ack.endedNs() - acks.get(i - 1).endedNs();
            longestNs = Math.max(longestNs, gapNs);
            pauseNs = ack.epoch() == acks.get(i - 1).epoch() && !ack.isRepeated() ? pauseNs : Math.max(pauseNs, gapNs);
        }

        return new Restart(pauseNs, longestNs, endNs, pairNs);
    }

    /** Holds the owner up for a little less than its standby waits, again and again, while every processor is busy. */
    Endurance endure(final long ns) throws RunException, InterruptedException
    {
        ring.awaitPair();
        int pauses = 0;
        int tooLong = 0;
        int caused = 0;
        int failovers = 0;
        long longestNs = 0;
        final long startNs = System.nanoTime();
        try (Pressure pressure = new Pressure())
        {
            while (System.nanoTime() - startNs < ns)
            {
                final long pauseNs = pressure.pause(cluster.process(ring.owner()).pid(), PAUSE_MS);
                final boolean isTooLong = pauseNs > TimeUnit.MILLISECONDS.toNanos(LIMIT_MS - HEARTBEAT_MS);
                Thread.sleep(REST_MS);
                requireTrader();
                if (ring.hasMoved())
                {
                    caused += isTooLong ? 1 : 0;
                    failovers += isTooLong ? 0 : 1;
                }

                ring.awaitPair();
                pauses++;
                tooLong += isTooLong ? 1 : 0;
                longestNs = Math.max(longestNs, pauseNs);
            }
        }
        catch (final LoadException ex)
        {
            throw new RunException(ExitCodes.INTERNAL, "the owner cannot be held up: " + ex.getMessage(), ex);
        }

        return new Endurance(pauses, longestNs, tooLong, caused, failovers);
    }

    /** Ends all but the driver, and compares both journals with what was acknowledged. */
    Violations audit() throws RunException, IOException, InterruptedException
    {
        ring.awaitPair();
        history.wish(History.Wish.REST);
        await("appends are not answered", history::isAtRest);
        history.wish(History.Wish.END);
        cluster.processes().awaitDone(trader, TimeUnit.NANOSECONDS.toMillis(TIMEOUT_NS));
        ring.stop();
        final Violations violations = audit(ring.owner());
        violations.addAll(audit(ring.standby()));

        return violations;
    }

    private Violations audit(final String node) throws IOException
    {
        final JournalAudit audit = new JournalAudit(node, history.appends(0), Map.of());
        JournalFrames.read(directories.journal(node), (frame, buffer, bytesOffset) ->
        {
            audit.isSound(frame);
            audit.acknowledged(frame);
        });
        audit.holds((append) -> true);

        return audit.violations();
    }

    /** How many appends were acknowledged. */
    long durable()
    {
        return history.durableCount();
    }

    private void requireTrader() throws RunException, InterruptedException
    {
        cluster.requireAlive();
        if (history.isFull())
        {
            throw new RunException(ExitCodes.NOT_DURABLE, "this takes so long that there is no room for more appends");
        }
    }

    /** Gives up when a process has ended, or the trader can append no more. */
    private void await(final String trouble, final BooleanSupplier condition) throws RunException, InterruptedException
    {
        cluster.await(trouble, LOOK_MS, TIMEOUT_NS, () ->
        {
            requireTrader();

            return condition.getAsBoolean();
        });
    }

    @Override
    public void close()
    {
        history.close();
    }
}
