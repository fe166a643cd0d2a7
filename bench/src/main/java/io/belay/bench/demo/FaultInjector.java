package io.belay.bench.demo;

import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

import io.belay.bench.audit.History;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.process.Until;
import io.belay.node.ConfigException;
import io.belay.support.child.ChildProcess;

import static io.belay.bench.process.LocalCluster.OWNER;
import static io.belay.bench.process.LocalCluster.STANDBY;

/**
 * Injects the demo's fault: kills a node in the middle of the run, restarts it, and monitors its catch-up.
 */
final class FaultInjector
{
    private static final long TRADER_WAIT_NS_MAX = 10_000_000_000L;
    /** How long the surviving node waits for the killed one before it requests permission to run at W=1. */
    static final String SHORT_TIMEOUT = "500ms";
    /** The same timeout in the other direction. It is long because the surviving node may stall for a while on a busy machine. */
    private static final String LONG_TIMEOUT = "5s";
    private static final long TAKE_OVER_TIMEOUT_NS = 30_000_000_000L;
    private static final long REJOIN_TIMEOUT_NS = 90_000_000_000L;
    private static final long POLL_INTERVAL_MS = 20;
    private static final String SUBJECT = "node";

    private final DemoConfig config;
    private final DemoConsole screen;
    private final LocalCluster cluster;
    private final History history;
    private final String killedName;
    private final String survivorName;
    private ChildProcess restarted;
    private long killNs;
    private boolean hasTakenOver;
    private long restartNs;
    private long rejoinNs;

    FaultInjector(final DemoConfig config, final DemoConsole screen, final LocalCluster cluster, final History history)
    {
        this.config = config;
        this.screen = screen;
        this.cluster = cluster;
        this.history = history;
        final boolean isOwnerKilled = Fault.KILL_OWNER == config.fault();
        killedName = isOwnerKilled ? OWNER : STANDBY;
        survivorName = isOwnerKilled ? STANDBY : OWNER;
    }

    /** Returns the node settings that a fault requires. */
    static List<String> configuration(final Fault fault)
    {
        return List.of(
            "belay.market.standby.lost=ARBITER",
            "belay.market.failover.after=" + (Fault.KILL_OWNER == fault ? SHORT_TIMEOUT : LONG_TIMEOUT),
            "belay.market.degrade.after=" + (Fault.KILL_STANDBY == fault ? SHORT_TIMEOUT : LONG_TIMEOUT));
    }

    /** Returns whether the node should be killed now, which is after half of the events. */
    boolean isDue()
    {
        return !isDone() && history.durableCount() >= config.count() / 2;
    }

    /** Returns whether the node has been killed, or the run has no fault. */
    boolean isDone()
    {
        return Fault.NONE == config.fault() || 0 != killNs;
    }

    /** Returns the time of the kill, or 0 before it. */
    long killNs()
    {
        return killNs;
    }

    /** Kills the node, waits until the trading process continues with the other node, and launches the killed node again. */
    void inject() throws RunException, InterruptedException
    {
        kill(Fault.KILL_OWNER == config.fault() ? "the owner" : "the standby");
        awaitDegraded();
        restart();
    }

    /** Waits until the surviving node runs at W=1. That node and the trading process detect the failure without an operator. */
    private void awaitDegraded() throws RunException, InterruptedException
    {
        cluster.await("node " + survivorName + " is not running at W=1", POLL_INTERVAL_MS, TAKE_OVER_TIMEOUT_NS,
            () -> cluster.isLive(survivorName, 1));
        hasTakenOver = Fault.KILL_OWNER == config.fault();
        screen.result(SUBJECT, true, survivorName + (hasTakenOver ? " took over as the owner" : " continues as the owner") +
            " at W=1 (one replica), with the coordinators' permission, after " + killedName + " stopped responding");
        final long acked = history.durableCount();
        if (Until.holds(POLL_INTERVAL_MS, TRADER_WAIT_NS_MAX, () -> history.durableCount() > acked))
        {
            screen.step("trader", "acknowledgements have resumed; appends with an unknown outcome were retried automatically");
        }
    }

    private void kill(final String role) throws RunException, InterruptedException
    {
        screen.step("kill", String.format(Locale.ROOT, "kill -9 %d: node %s, %s, after about %,d acknowledged events",
            cluster.process(killedName).pid(), killedName, role, history.durableCount()));
        killNs = cluster.kill(killedName);
        history.limit(config.count());
    }

    private void restart() throws RunException
    {
        restartNs = System.nanoTime();
        restarted = cluster.launchNode(killedName);
        screen.step(SUBJECT, killedName + " is restarting with its existing journal, pid " + restarted.pid());
    }

    /** Returns whether the killed node has caught up, and prints a line the first time that it has. */
    boolean pollRejoin()
    {
        if (null != restarted && 0 == rejoinNs && restarted.isReady() && hasRejoined())
        {
            rejoinNs = System.nanoTime();
            screen.result(SUBJECT, true, String.format(Locale.ROOT, "%s caught up and rejoined as the standby %,d ms after " +
                "its restart: two replicas again (W=2)", killedName, TimeUnit.NANOSECONDS.toMillis(rejoinNs - restartNs)));
        }

        return 0 != rejoinNs;
    }

    /** Waits until the killed node has caught up. */
    void awaitRejoin() throws RunException, InterruptedException
    {
        if (null != restarted)
        {
            cluster.await("node " + killedName + " has not rejoined", POLL_INTERVAL_MS, REJOIN_TIMEOUT_NS, this::pollRejoin);
        }
    }

    private boolean hasRejoined()
    {
        try
        {
            return cluster.isLive(ownerName(), 2) && config.markets().size() ==
                cluster.markets(standbyName()).stream().filter((market) -> "FOLLOWING".equals(market.state())).count();
        }
        catch (final ConfigException | IllegalStateException ignore)
        {
            return false; // The node has only just started, and its status cannot be read yet.
        }
    }

    /** Returns the name of the current owner. */
    String ownerName()
    {
        return hasTakenOver ? STANDBY : OWNER;
    }

    /** Returns the name of the current standby. */
    String standbyName()
    {
        return hasTakenOver ? OWNER : STANDBY;
    }

    /** Combines the times of the kill and the restart with the interruption that the trading process observed. */
    FaultReport report(final Interruption interruption)
    {
        return new FaultReport(config.fault(), interruption, interruption.pauseEndNs() - killNs, rejoinNs - restartNs);
    }
}
