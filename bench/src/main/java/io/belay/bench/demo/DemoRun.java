package io.belay.bench.demo;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

import io.belay.bench.audit.History;
import io.belay.bench.flow.OrderEvent;
import io.belay.bench.latency.Stage;
import io.belay.bench.latency.StageTimes;
import io.belay.bench.process.JavaCommand;
import io.belay.bench.process.NodeFile;
import io.belay.bench.process.RunDirectories;
import io.belay.bench.process.RunException;
import io.belay.bench.process.RunProcesses;
import io.belay.bench.result.BenchJson;
import io.belay.bench.trade.TraderCommand;
import io.belay.cli.Belay;
import io.belay.driver.CompilerPriority;
import io.belay.driver.DriverProfile;
import io.belay.journal.JournalException;
import io.belay.journal.OutputFile;
import io.belay.node.cli.ExitCodes;
import io.belay.support.child.ChildProcess;
import io.belay.support.process.OutputReader;

/**
 * The demo of two nodes and their order flow, step by step.
 */
final class DemoRun implements Demo
{
    static final int WINDOW = 1024;
    private static final CompilerPriority COMPILER = CompilerPriority.of(DriverProfile.ofMachine(), false);
    private static final String HISTORY = "history";
    private static final long LOOK_INTERVAL_MS = 100;
    private static final long SHORT_INTERVAL_MS = 10;
    /** Longer than the trading process leaves it to its client to send an event again. */
    private static final long PATIENCE_NS = 100_000_000_000L;

    private final DemoConfig config;
    private final Screen screen;
    private final RunDirectories directories;
    private final RunProcesses processes;
    private final long startNs = System.nanoTime();
    private volatile long acked;
    private Accident accident;
    private DemoLinks links;
    private volatile boolean isEvidence;
    private String summary = "";

    DemoRun(final DemoConfig config, final Screen screen, final RunDirectories directories)
    {
        this.config = config;
        this.screen = screen;
        this.directories = directories;
        processes = new RunProcesses(JavaCommand.ofThisProcess(), directories);
    }

    @Override
    public int run() throws RunException, IOException, InterruptedException
    {
        final NodeFile nodes = NodeFile.onFreePorts();
        links = config.sealed() ? new DemoLinks(config, screen, directories, processes) : null;
        final ChildProcess driver = startDriver("driver", directories.aeron());
        if (null != links)
        {
            startDriver("driver-" + NodeFile.STANDBY, NodeFile.driverOf(NodeFile.STANDBY, directories));
        }

        // Without a fault there is nothing to decide, and a group would hold up the start for seconds.
        final DemoCoordinators group = Fault.NONE == config.fault() ? null : DemoCoordinators.onFreePorts();
        final ChildProcess standby = startNode(nodes, group, NodeFile.STANDBY);
        final ChildProcess owner = startNode(nodes, group, NodeFile.OWNER);
        if (null != group)
        {
            final ChildProcess third = group.startThird(processes, directories);
            screen.step("group", "3 coordinators decide who goes on alone: one inside each node, and pid " + third.pid());
        }

        announce("standby", standby, NodeFile.STANDBY, "");
        announce("owner", owner, NodeFile.OWNER, "  W=2");

        final History.Room room = new History.Room(config.count(), WINDOW, OrderEvent.LENGTH, true);
        try (History history = History.create(
            directories.shared().resolve(HISTORY), room, 1 + (new SecureRandom().nextLong() >>> 2), config.markets()))
        {
            history.wanted(config.countBeforeFault());
            accident = new Accident(config, screen, directories, processes, history, owner, standby);
            screen.step("follow", "belay read --all --aeron-dir " + directories.aeron() + "  (in another terminal)");
            try (DemoReaders readers = new DemoReaders(config.readers(), directories.aeron().toString(), config))
            {
                trade(driver, group, history);
                accident.awaitBack();
                readers.await(config.count());

                return check(history, readers).exitCode(config.fault());
            }
        }
    }

    /** Compares both journals with what was acknowledged, and with each other, when no node writes to them any more. */
    private Verdict check(final History history, final DemoReaders readers) throws RunException, IOException, InterruptedException
    {
        final TraderResult result = TraderResult.of(history, config.markets().size(), accident.killNs());
        final StageTimes latencies = reportLatencies(result);
        final boolean areLinksTight = null == links || links.prove(result.stateHash());

        stopNodes();
        isEvidence = true;
        final String owner = accident.ownerName();
        final String standby = accident.standbyName();
        final long faultNs = result.pause().pauseStartNs();
        final Verdict verdict = new Verdict(
            result, read(owner, history, faultNs), read(standby, history, faultNs), config.count(),
            Fault.NONE == config.fault() || isSame(directories.journal(owner), directories.journal(standby)),
            readers.isWhole(config.count(), result.stateHash()) && areLinksTight);
        verdict.show(screen);
        readers.show(screen, readers.isWhole(config.count(), result.stateHash()));
        final AccidentReport report = accident.report(result.pause());
        report.show(screen, verdict);
        summary = BenchJson.text(
            Summary.of(config, verdict, report, latencies, (System.nanoTime() - startNs) / 1_000_000));
        OutputFile.of(directories.out().resolve("summary.json"))
            .write((out) -> out.write(summary.getBytes(StandardCharsets.UTF_8)));
        screen.step("report", directories.out() + "  (summary.json, latency.hlog, latency-*.hgrm, log)");
        isEvidence = !verdict.isPassed();
        screen.step("journals", journalsText());

        return verdict;
    }

    private JournalResult read(final String node, final History history, final long faultNs)
        throws RunException, IOException
    {
        try
        {
            return JournalResult.read(directories.journal(node), node, config.markets(), history, faultNs);
        }
        catch (final JournalException ex)
        {
            throw new RunException(ExitCodes.CORRUPTION, "the journal of " + node + " in " +
                directories.journal(node) + " cannot be read: " + ex.getMessage(), ex);
        }
    }

    /**
     * As {@code belay diff} finds. What the owner wrote of itself while it was stopped, its standby need not have; that
     * every event is in both is counted elsewhere.
     */
    static boolean isSame(final Path one, final Path other)
    {
        final PrintWriter nobody = new PrintWriter(new StringWriter());

        return ExitCodes.OK == Belay.commandLine().setOut(nobody).setErr(nobody)
            .execute("diff", "--common", one.toString(), other.toString());
    }

    private void stopNodes()
    {
        // The owner first: while it runs without its standby it goes on to write entries of its own.
        for (final ChildProcess node : accident.nodes())
        {
            node.close();
        }
    }

    private String journalsText()
    {
        final String where = directories.journal(NodeFile.OWNER) + " and " + directories.journal(NodeFile.STANDBY);

        return config.keep() || isEvidence ? where + "  (kept; look with belay dump and belay verify)" :
            "were in " + where + "; removed (--keep keeps them)";
    }

    @Override
    public void interrupt()
    {
        if (!OutputReader.isGone())
        {
            screen.notice(String.format(Locale.ROOT, "belay demo: interrupted after %,d acknowledged events, %s", acked,
                isEvidence ? "before the checks had ended" : "nothing was checked"));
        }

        close();
    }

    @Override
    public String summary()
    {
        return summary;
    }

    private ChildProcess startDriver(final String name, final Path directory) throws RunException, InterruptedException
    {
        final ChildProcess driver = processes.startDriver(name, DriverProfile.ofMachine().profileName(), directory, settings());
        processes.awaitReady(driver);
        screen.verdict("driver", true,
            "media driver   pid " + driver.pid() + "  dir=" + directory + (null == links ? "" : "  " + links.inWords()));

        return driver;
    }

    /** For drivers and nodes. With AUTO, a user without privileges would get the compiler's normal priority. */
    private List<String> settings()
    {
        final List<String> lines = new ArrayList<>(null == links ? List.of() : links.nodeLines());
        lines.add(CompilerPriority.KEY + "=" + COMPILER);

        return lines;
    }

    private ChildProcess startNode(final NodeFile nodes, final DemoCoordinators group, final String name)
        throws RunException, IOException
    {
        final List<String> more = settings();
        if (null != group)
        {
            more.addAll(group.configuration(name));
            more.addAll(Accident.configuration(config.fault()));
        }

        final List<String> markets = new ArrayList<>(config.markets());
        if (null != links)
        {
            more.add(links.clientsLine());
            markets.add(DemoRoles.MARKET);
        }

        return processes.startNode(name, nodes.write(name, directories, markets, more, config.sealed()));
    }

    private void announce(final String role, final ChildProcess node, final String name, final String more)
        throws RunException, InterruptedException
    {
        processes.awaitReady(node);
        screen.verdict(role, true,
            String.format(Locale.ROOT, "node %-9s pid %d  journal=%s%s", name, node.pid(), directories.journal(name), more));
    }

    private void trade(final ChildProcess driver, final DemoCoordinators group, final History history)
        throws RunException, InterruptedException
    {
        final ChildProcess child = processes.start("trader", traderCommand(), TraderCommand.READY, RunProcesses.IGNORE);
        processes.awaitReady(child);
        screen.verdict("trader", true, "sample process pid " + child.pid() + String.format(
            Locale.ROOT, "  %,d events, %d market%s, %s", config.count(), config.markets().size(),
            1 == config.markets().size() ? "" : "s", config.paceText()));
        if (null != group)
        {
            group.watch(config.markets(), directories);
        }

        long lastNs = System.nanoTime();
        while (!child.awaitEnd(accident.isOver() ? LOOK_INTERVAL_MS : SHORT_INTERVAL_MS))
        {
            lastNs = history.durableCount() > acked ? System.nanoTime() : lastNs;
            acked = history.durableCount();
            screen.progress("orders", acked, config.count());
            if (accident.isDue())
            {
                group.await(directories);
                accident.strike();
            }

            accident.look();
            requireAlive(driver);
            if ((history.isFull() && history.isAtRest()) || System.nanoTime() - lastNs > PATIENCE_NS)
            {
                history.wish(History.Wish.END);
            }
        }

        if (ExitCodes.OK != child.exitCode())
        {
            requireAlive(driver);
            throw processes.ended(child);
        }

        if (!accident.isOver())
        {
            throw new RunException(ExitCodes.USAGE, "all events were acknowledged before a node could be killed: use a " +
                "larger --count, or a lower --rate");
        }
    }

    private List<String> traderCommand()
    {
        final List<String> command = new ArrayList<>(List.of("trader", "--resend", "--batch",
            "--compiler-priority", COMPILER.name(),
            "--place", NodeFile.OWNER + "=" + directories.aeron(),
            "--market", String.join(",", config.markets()),
            "--history", directories.shared().resolve(HISTORY).toString(),
            "--seed", Long.toString(config.seed()),
            "--rate", Double.toString(config.rate()),
            "--speed", Double.toString(config.speed()),
            "--latencies", directories.out().resolve("latency.hlog").toString(),
            "--warmup", Integer.toString(config.warmup())));
        if (config.asap())
        {
            command.add("--asap");
        }

        if (null != config.orders())
        {
            command.addAll(List.of("--orders", config.orders().toAbsolutePath().toString()));
        }

        return command;
    }

    private void requireAlive(final ChildProcess driver) throws RunException, InterruptedException
    {
        processes.requireAlive(driver);
        processes.requireAlive(accident.nodes());
    }

    /** The latencies depend on the compiler's priority, and the processes report a failure to set it only in their logs. */
    private void reportCompilerWarning() throws IOException
    {
        new String(Files.readAllBytes(directories.log("trader")), StandardCharsets.UTF_8).lines()
            .filter((line) -> line.contains(CompilerPriority.NOT_APPLIED))
            .forEach(screen::notice);
    }

    private StageTimes reportLatencies(final TraderResult result) throws IOException
    {
        screen.step("orders", String.format(Locale.ROOT,
            "%,d acknowledged in %.1f s, %,.0f/s; %,d sent again; %,d without an end",
            result.acked(), result.elapsedNs() / 1e9, result.sentRate(), result.refused(), result.unknown()));
        if (Fault.NONE == config.fault() && config.isRateMissed(result.sentRate()))
        {
            screen.verdict("rate", false, String.format(Locale.ROOT, "%,.0f/s was asked for: this machine is too slow or " +
                "too busy for it, and the latencies hold the queue that grew", config.targetRate()));
        }

        reportCompilerWarning();
        final StageTimes latencies = StageTimes.read(directories.out().resolve("latency.hlog"));
        for (final Stage stage : Stage.values())
        {
            latencies.writeDistribution(
                stage, directories.out().resolve("latency-" + stage.key() + ".hgrm"));
        }

        LatencyTable.print(screen, latencies, config.asap(), String.format(
            Locale.ROOT, "latency of %,d events in %s, from when each was %s; the first %,d are warm-up and left out%s",
            latencies.count(Stage.TOTAL), screen.micros(), config.asap() ? "sent" : "due", config.warmup(),
            Fault.NONE == config.fault() ? "" : "; those that were due in the pause waited for its end, and others behind them"));

        return latencies;
    }

    @Override
    public void close()
    {
        processes.close();
        directories.deleteShared();
        DemoCoordinators.deleteShared(directories);
        if (!config.keep() && !isEvidence)
        {
            directories.deleteNode(NodeFile.OWNER);
            directories.deleteNode(NodeFile.STANDBY);
            directories.deleteNode(DemoCoordinators.THIRD);
        }
    }
}
