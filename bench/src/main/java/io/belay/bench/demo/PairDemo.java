package io.belay.bench.demo;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.belay.bench.process.JavaCommand;
import io.belay.bench.process.NodeFile;
import io.belay.bench.process.RunDirectories;
import io.belay.bench.process.RunException;
import io.belay.bench.process.RunProcesses;
import io.belay.bench.process.Until;
import io.belay.bench.result.BenchJson;
import io.belay.driver.DriverProfile;
import io.belay.journal.OutputFile;
import io.belay.node.NodeStatus;
import io.belay.node.cli.ExitCodes;
import io.belay.support.child.ChildProcess;
import io.belay.support.process.OutputReader;
import org.agrona.IoUtil;

/**
 * What the demos of processes beside the nodes have in common: two nodes, and checks that are counted.
 */
abstract class PairDemo implements Demo
{
    /** The owner first. */
    static final List<String> NODES = List.of(NodeFile.OWNER, NodeFile.STANDBY);
    static final long PATIENCE_MS = 60_000;

    private static final long LOOK_INTERVAL_MS = 50;

    final DemoConfig config;
    final Screen screen;
    final RunDirectories directories;
    final RunProcesses processes;

    private final Map<String, ChildProcess> running = new HashMap<>();
    private final long startNs = System.nanoTime();
    private boolean isPassed = true;
    private volatile boolean isEvidence;
    private String summary = "";

    PairDemo(final DemoConfig config, final Screen screen, final RunDirectories directories)
    {
        this.config = config;
        this.screen = screen;
        this.directories = directories;
        processes = new RunProcesses(JavaCommand.ofThisProcess(), directories);
    }

    /** Lines of a node's file beyond those that each run has. */
    List<String> nodeSettings(final String node)
    {
        return List.of();
    }

    static String text(final String format, final Object... values)
    {
        return String.format(Locale.ROOT, format, values);
    }

    final Path fileOf(final String machine)
    {
        return directories.out().resolve(machine + ".properties");
    }

    /** One that must run from now on, until it is killed. */
    final ChildProcess watched(final ChildProcess child)
    {
        running.put(child.name(), child);

        return child;
    }

    final ChildProcess startDriver(final String name, final Path directory) throws RunException, InterruptedException
    {
        final ChildProcess driver =
            watched(processes.startDriver(name, DriverProfile.ofMachine().profileName(), directory, List.of()));
        processes.awaitReady(driver);

        return driver;
    }

    /** A command that ends by itself. */
    final ChildProcess startCommand(final String name, final List<String> command) throws RunException
    {
        return processes.start(name, command, "READY", RunProcesses.IGNORE);
    }

    /**
     * Starts the driver and both nodes on new ports, and waits until all markets are on two disks.
     *
     * @param suffix of the names of the processes, so that the logs of earlier ones stay.
     * @return the nodes, the owner first.
     */
    final List<ChildProcess> startNodes(final List<String> markets, final String suffix)
        throws RunException, IOException, InterruptedException
    {
        final ChildProcess driver = startDriver("driver" + suffix, directories.aeron());
        final NodeFile files = NodeFile.onFreePorts();
        final List<ChildProcess> nodes = new ArrayList<>();
        for (final String node : NODES)
        {
            files.write(node, directories, markets, nodeSettings(node));
            nodes.add(startNode(node, suffix));
        }

        awaitReady(nodes);
        await("the markets are not on two disks", () -> markets.size() == NodeStatus.read(directories.node(NodeFile.OWNER))
            .markets().stream().filter((market) -> market.isOwner() && market.isWell() && 2 == market.w()).count());
        screen.verdict("nodes", true, text("owner %s pid %d, standby %s pid %d, media driver pid %d  W=2",
            NodeFile.OWNER, nodes.get(0).pid(), NodeFile.STANDBY, nodes.get(1).pid(), driver.pid()));

        return nodes;
    }

    /** With the file that it has. */
    final ChildProcess startNode(final String node, final String suffix) throws RunException
    {
        return watched(processes.start(node + suffix, List.of("node", fileOf(node).toString()), "READY", RunProcesses.IGNORE));
    }

    final void awaitReady(final List<ChildProcess> children) throws RunException, InterruptedException
    {
        for (final ChildProcess child : children)
        {
            processes.awaitReady(child);
        }
    }

    /** Answers false when the time is up, and throws when a process ends that must run. */
    final boolean comes(final Until.Condition<RunException> condition) throws RunException, InterruptedException
    {
        return Until.holds(LOOK_INTERVAL_MS, TimeUnit.MILLISECONDS.toNanos(PATIENCE_MS), () ->
        {
            processes.requireAlive(running.values().toArray(ChildProcess[]::new));

            return condition.holds();
        });
    }

    final void await(final String failure, final Until.Condition<RunException> condition)
        throws RunException, InterruptedException
    {
        if (!comes(condition))
        {
            throw new RunException(ExitCodes.NOT_DURABLE,
                failure + " after " + PATIENCE_MS / 1000 + " s; see " + directories.out().resolve("log"));
        }
    }

    /** All get their signal before any is waited for: else the later ones would have time to save something. */
    final long kill(final List<ChildProcess> victims) throws RunException, InterruptedException
    {
        final List<ProcessHandle> handles = victims.stream().flatMap((each) -> ProcessHandle.of(each.pid()).stream()).toList();
        handles.forEach(ProcessHandle::destroyForcibly);
        final long killNs = System.nanoTime();
        for (final ChildProcess victim : victims)
        {
            running.remove(victim.name());
            if (!victim.kill())
            {
                throw new RunException(ExitCodes.PRECONDITION, victim.name() + " (pid " + victim.pid() + ") outlives kill -9");
            }
        }

        return killNs;
    }

    final List<ChildProcess> allWatched()
    {
        return List.copyOf(running.values());
    }

    /** A claim: one that does not hold fails the demo, and keeps its directories. */
    final void check(final String subject, final boolean holds, final String claim)
    {
        screen.verdict(subject, holds, claim);
        isPassed &= holds;
        isEvidence = !isPassed;
    }

    /** Writes the summary, and answers whether all claims held. */
    final boolean report(final String schema, final Map<String, Object> findings) throws IOException
    {
        final Map<String, Object> all = BenchJson.object("schema", schema, "passed", isPassed);
        all.putAll(findings);
        all.put("elapsedMs", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs));
        summary = BenchJson.text(all);
        OutputFile.of(directories.out().resolve("summary.json"))
            .write((to) -> to.write(summary.getBytes(StandardCharsets.UTF_8)));
        screen.step("report", directories.out() + "  (summary.json, log; the machines' directories are " +
            (config.keep() || isEvidence ? "kept)" : "removed, --keep keeps them)"));

        return isPassed;
    }

    @Override
    public final String summary()
    {
        return summary;
    }

    @Override
    public final void interrupt()
    {
        if (!OutputReader.isGone())
        {
            screen.notice("belay demo: interrupted before the checks had ended");
        }

        close();
    }

    @Override
    public void close()
    {
        processes.close();
        directories.deleteShared();
        DemoCoordinators.deleteShared(directories);
        if (!config.keep() && !isEvidence)
        {
            Stream.concat(NODES.stream(), Stream.of(PullDemo.THIRD, DemoCoordinators.THIRD)).forEach(directories::deleteNode);
            IoUtil.delete(directories.data().toFile(), true);
        }
    }
}
