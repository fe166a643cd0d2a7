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
 * Runs one market on two nodes with automatic failover, and a trading process that appends at a fixed rate and records its
 * outcomes. No operator command is used.
 */
final class FailoverRun implements AutoCloseable
{
    /** The failover timeout: how long the standby waits without a message from the owner before it takes over. */
    static final long FAILOVER_TIMEOUT_MS = 500;

    /**
     * The heartbeat interval. A pause may begin just before a heartbeat is due, so the standby can observe a silence that is
     * longer than the pause by this much.
     */
    private static final long HEARTBEAT_MS = 100;
    /** The length of a pause. It leaves 50 ms of margin, because a busy machine lengthens a pause by tens of milliseconds. */
    private static final long PAUSE_MS = FAILOVER_TIMEOUT_MS - HEARTBEAT_MS - 50;
    private static final long PAUSE_INTERVAL_MS = 1_000;
    private static final long SETTLE_MS = 1_000;
    private static final long POLL_INTERVAL_MS = 20;
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(60);
    private static final int WINDOW = 1024;

    private final LocalCluster cluster;
    private final RunDirectories directories;
    private final NodeRing ring;
    private final History history;
    private ChildProcess trader;

    /**
     * The result of pausing the owner while all CPUs are saturated.
     *
     * @param pauses    the number of pauses.
     * @param longestNs an upper bound for the longest pause.
     * @param tooLong   the number of pauses that may have reached the failover timeout because the machine was busy.
     * @param caused    the number of failovers after such pauses.
     * @param failovers the number of spurious failovers, after pauses that were short enough.
     */
    record PressureResult(int pauses, long longestNs, int tooLong, int caused, int failovers)
    {
    }

    /**
     * The cost of one planned restart.
     *
     * @param pauseNs   the longest time between the last acknowledgement of one term and the first of the next.
     * @param longestNs the longest gap between acknowledgements, including while the new process competes for the CPUs.
     * @param endNs     the time from the signal until the process had exited.
     * @param pairNs    the time from the signal until the original owner was live at W=2 again.
     */
    record Restart(long pauseNs, long longestNs, long endNs, long pairNs)
    {
    }

    /**
     * Prepares a run.
     *
     * @param cluster    a cluster in which nothing has been started.
     * @param appendsMax the capacity of the trading process's history.
     */
    FailoverRun(final LocalCluster cluster, final int appendsMax)
    {
        this.cluster = cluster;
        directories = cluster.directories();
        ring = new NodeRing(cluster);
        history = History.create(directories.shared().resolve("history"),
            new History.Capacity(appendsMax, WINDOW, OrderEvent.LENGTH, false), 1 + (new SecureRandom().nextLong() >>> 2),
            List.of(PacedTrader.MARKET));
    }

    void start(final String profile, final List<String> nodeOptions, final int rate) throws RunException, InterruptedException
    {
        final List<String> lines = new ArrayList<>(nodeOptions);
        lines.add("belay.market.failover.after=" + FAILOVER_TIMEOUT_MS + "ms");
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
        await("the trading process has no acknowledgement", () -> history.durableCount() > 0); // It connects after it is ready.
    }

    /** Lets the trading process append for a while to warm up the JVMs. */
    void warmUp(final long ns) throws RunException, InterruptedException
    {
        Thread.sleep(TimeUnit.NANOSECONDS.toMillis(ns));
        requireTrader();
    }

    /**
     * Kills the owner, waits for the failover and restarts the killed node. Returns the time in nanoseconds between the old
     * owner's last acknowledgement and the new owner's first.
     */
    long failOver() throws RunException, InterruptedException
    {
        ring.awaitPair();
        Thread.sleep(SETTLE_MS);
        final int from = Math.max(0, history.count() - WINDOW);
        final long killNs = System.nanoTime();
        ring.killOwner();
        await("node " + ring.standby() + " has not acknowledged an append since the owner was killed",
            () -> null != OwnerGap.of(history.appends(from), killNs));
        final long gapNs = OwnerGap.of(history.appends(from), killNs).ns();
        ring.restartKilled();

        return gapNs;
    }

    /** Stops a node with SIGTERM, as a service manager does, and starts it again. */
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

    /** Repeatedly pauses the owner for slightly less than the failover timeout while all CPUs are saturated. */
    PressureResult pauseOwnerUnderPressure(final long ns) throws RunException, InterruptedException
    {
        ring.awaitPair();
        int pauses = 0;
        int tooLong = 0;
        int caused = 0;
        int failovers = 0;
        long longestNs = 0;
        final long startNs = System.nanoTime();
        try (CpuPressure pressure = new CpuPressure())
        {
            while (System.nanoTime() - startNs < ns)
            {
                final long pauseNs = pressure.pause(cluster.process(ring.owner()).pid(), PAUSE_MS);
                final boolean isTooLong = pauseNs > TimeUnit.MILLISECONDS.toNanos(FAILOVER_TIMEOUT_MS - HEARTBEAT_MS);
                Thread.sleep(PAUSE_INTERVAL_MS);
                requireTrader();
                if (ring.detectOwnerChange())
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
            throw new RunException(ExitCodes.INTERNAL, "cannot pause the owner: " + ex.getMessage(), ex);
        }

        return new PressureResult(pauses, longestNs, tooLong, caused, failovers);
    }

    /** Stops the trading process and the nodes, and audits both journals against the acknowledgements. */
    Violations audit() throws RunException, IOException, InterruptedException
    {
        ring.awaitPair();
        history.instruction(History.Instruction.REST);
        await("appends still have no outcome", history::isIdle);
        history.instruction(History.Instruction.END);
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
            audit.checkFrame(frame);
            audit.acknowledged(frame);
        });
        audit.checkNoneLost((append) -> true);

        return audit.violations();
    }

    /** Returns the number of owner changes that the benchmark did not cause. */
    int unplannedChanges()
    {
        return ring.unplannedChanges();
    }

    /** Returns the number of acknowledged appends. */
    long durable()
    {
        return history.durableCount();
    }

    private void requireTrader() throws RunException, InterruptedException
    {
        cluster.requireAlive();
        if (history.isFull())
        {
            throw new RunException(ExitCodes.NOT_DURABLE, "the run took too long: the trading process's history file is full");
        }
    }

    /** Waits for a condition. Fails early if a process has exited or the history is full. */
    private void await(final String failure, final BooleanSupplier condition) throws RunException, InterruptedException
    {
        cluster.await(failure, POLL_INTERVAL_MS, TIMEOUT_NS, () ->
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
