package io.belay.bench.demo;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

import io.belay.bench.audit.History;
import io.belay.bench.process.NodeFile;
import io.belay.bench.process.RunDirectories;
import io.belay.bench.process.RunException;
import io.belay.bench.process.RunProcesses;
import io.belay.bench.process.Until;
import io.belay.node.ConfigException;
import io.belay.node.NodeStatus;
import io.belay.node.cli.ExitCodes;
import io.belay.support.child.ChildProcess;

/**
 * The fault of a demo: kills a node in the middle of the run, starts it again, and watches it come back.
 */
final class Accident
{
    private static final long TRADER_WAIT_NS_MAX = 10_000_000_000L;
    /** So long a node misses the other one before it asks to go on alone. */
    private static final String SOON = "500ms";
    /** The same of the node that is not killed: on a busy machine it may stand still for a while. */
    private static final String LATE = "5s";
    private static final long TAKE_OVER_TIMEOUT_NS = 30_000_000_000L;
    private static final long BACK_TIMEOUT_NS = 90_000_000_000L;
    private static final long LOOK_INTERVAL_MS = 20;
    private static final String SUBJECT = "node";

    private final DemoConfig config;
    private final Screen screen;
    private final RunDirectories directories;
    private final RunProcesses processes;
    private final History history;
    private final String killedName;
    private final String survivorName;
    private final ChildProcess killed;
    private final ChildProcess survivor;
    private ChildProcess restarted;
    private long killNs;
    private boolean hasTakenOver;
    private long restartNs;
    private long backNs;

    Accident(
        final DemoConfig config,
        final Screen screen,
        final RunDirectories directories,
        final RunProcesses processes,
        final History history,
        final ChildProcess owner,
        final ChildProcess standby)
    {
        this.config = config;
        this.screen = screen;
        this.directories = directories;
        this.processes = processes;
        this.history = history;
        final boolean isOwnerKilled = Fault.KILL_OWNER == config.fault();
        killed = isOwnerKilled ? owner : standby;
        survivor = isOwnerKilled ? standby : owner;
        killedName = killed.name();
        survivorName = survivor.name();
    }

    /** What the nodes' files must say for it. */
    static List<String> configuration(final Fault fault)
    {
        return List.of(
            "belay.market.standby.lost=ARBITER",
            "belay.market.failover.after=" + (Fault.KILL_OWNER == fault ? SOON : LATE),
            "belay.market.degrade.after=" + (Fault.KILL_STANDBY == fault ? SOON : LATE));
    }

    /** Whether it is time for it. */
    boolean isDue()
    {
        return !isOver() && history.durableCount() >= config.count() / 2;
    }

    /** Whether it has happened, or never will. */
    boolean isOver()
    {
        return Fault.NONE == config.fault() || 0 != killNs;
    }

    /** When the node was killed, or 0. */
    long killNs()
    {
        return killNs;
    }

    /** Kills the node. Ends when the trading process goes on with the other one, and the killed one starts again. */
    void strike() throws RunException, InterruptedException
    {
        kill(Fault.KILL_OWNER == config.fault() ? "it owns every market" : "it keeps the second copy");
        awaitAlone();
        restart();
    }

    /** Nobody commands anything: the other node notices by itself, and so does the trading process. */
    private void awaitAlone() throws RunException, InterruptedException
    {
        if (!Until.holds(LOOK_INTERVAL_MS, TAKE_OVER_TIMEOUT_NS, this::isAlone))
        {
            throw new RunException(ExitCodes.NOT_DURABLE, "node " + survivorName + " has not gone on alone; see " +
                directories.log(survivor.name()));
        }

        hasTakenOver = Fault.KILL_OWNER == config.fault();
        screen.verdict(SUBJECT, true, survivorName + (hasTakenOver ? " owns every market now" : " goes on") + ", by itself: " +
            killedName + " was silent, the coordinators let it go on alone, and it holds all that was acknowledged. There is " +
            "one copy now (W=1)");
        final long acked = history.durableCount();
        if (Until.holds(LOOK_INTERVAL_MS, TRADER_WAIT_NS_MAX, () -> history.durableCount() > acked))
        {
            screen.step("trader", "acknowledged again; what it did not know about it has sent once more, under the old numbers");
        }
    }

    private boolean isAlone() throws RunException, InterruptedException
    {
        processes.requireAlive(survivor);

        return areAll(survivorName, (market) -> isLiveHere(market) && 1 == market.w());
    }

    private void kill(final String role) throws RunException, InterruptedException
    {
        screen.step("kill", String.format(Locale.ROOT, "kill -9 %d: node %s, %s, is killed after about %,d acknowledged events",
            killed.pid(), killedName, role, history.durableCount()));
        killNs = System.nanoTime();
        if (!killed.kill())
        {
            throw new RunException(ExitCodes.INTERNAL, "node " + killedName + " survives a kill -9");
        }

        history.wanted(config.count());
    }

    private void restart() throws RunException
    {
        restartNs = System.nanoTime();
        final Path file = directories.out().resolve(killedName + ".properties");
        restarted = processes.start(killedName + "-again", List.of("node", file.toString()), "READY node=" + killedName,
            RunProcesses.IGNORE);
        screen.step(SUBJECT, killedName + "      starts again, pid " + restarted.pid() + ", on the disk it left behind");
    }

    /** Says so when the killed node holds everything again. */
    void look() throws InterruptedException
    {
        if (null != restarted && 0 == backNs && restarted.awaitReady(0) && isBack())
        {
            backNs = System.nanoTime();
            screen.verdict(SUBJECT, true, String.format(Locale.ROOT, "%-9s is back as the standby, %,d ms after its start: " +
                "caught up by itself, two copies again (W=2)", killedName, TimeUnit.NANOSECONDS.toMillis(backNs - restartNs)));
        }
    }

    /** Waits until the killed node holds everything again. */
    void awaitBack() throws RunException, InterruptedException
    {
        if (null != restarted && !Until.holds(LOOK_INTERVAL_MS, BACK_TIMEOUT_NS, this::hasComeBack))
        {
            throw new RunException(ExitCodes.NOT_DURABLE, "node " + killedName + " is not back after " +
                BACK_TIMEOUT_NS / 1_000_000_000L + " s; see " + directories.log(restarted.name()));
        }
    }

    private boolean hasComeBack() throws RunException, InterruptedException
    {
        look();
        if (0 == backNs)
        {
            processes.requireAlive(survivor, restarted);
        }

        return 0 != backNs;
    }

    private boolean areAll(final String node, final Predicate<NodeStatus.Market> condition)
    {
        final NodeStatus status = NodeStatus.read(directories.node(node));

        return status.markets().size() == config.markets().size() && status.markets().stream().allMatch(condition);
    }

    private static boolean isLiveHere(final NodeStatus.Market market)
    {
        return market.isOwner() && "LIVE".equals(market.state());
    }

    private boolean isBack()
    {
        try
        {
            return areAll(ownerName(), (market) -> isLiveHere(market) && 2 == market.w()) &&
                areAll(standbyName(), (market) -> "FOLLOWING".equals(market.state()));
        }
        catch (final ConfigException | IllegalStateException ignore)
        {
            return false; // It has just begun to run.
        }
    }

    /** The nodes that run now, the owner of the markets first. */
    ChildProcess[] nodes()
    {
        final ChildProcess other = null == restarted ? killed : restarted;

        return killedName.equals(ownerName()) ? new ChildProcess[]{other, survivor} : new ChildProcess[]{survivor, other};
    }

    /** The node that owns the markets now. */
    String ownerName()
    {
        return hasTakenOver ? NodeFile.STANDBY : NodeFile.OWNER;
    }

    /** The node that stands by now. */
    String standbyName()
    {
        return hasTakenOver ? NodeFile.OWNER : NodeFile.STANDBY;
    }

    /** Times of what was done, and what the trading process saw of it. */
    AccidentReport report(final Interruption seen)
    {
        return new AccidentReport(config.fault(), seen, seen.pauseEndNs() - killNs, backNs - restartNs);
    }
}
