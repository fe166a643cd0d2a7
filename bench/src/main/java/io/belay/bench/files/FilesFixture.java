package io.belay.bench.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.belay.bench.floor.DiskSpaceCheck;
import io.belay.bench.process.IdleDiskWaiter;
import io.belay.bench.process.JavaCommand;
import io.belay.bench.process.LineProtocol;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.process.RunProcesses;
import io.belay.bench.process.Until;
import io.belay.bench.run.PartRecorder;
import io.belay.bench.system.BelaySettings;
import io.belay.bench.system.BelaySystem;
import io.belay.node.cli.ExitCodes;
import io.belay.node.config.ClusterConfig;
import io.belay.node.config.FilesKeys;
import io.belay.support.child.ChildProcess;

import static io.belay.bench.process.LocalCluster.OWNER;
import static io.belay.bench.process.LocalCluster.STANDBY;

/**
 * The fixture of the file benchmarks: a pair of nodes and the commands that run alongside them. All processes stop when the
 * cluster is closed.
 */
final class FilesFixture
{
    static final String ORDERS = BelaySystem.marketName(0);
    static final String UNLIMITED = "-Dbelay.files.rate=0";

    private static final long TIMEOUT_NS = TimeUnit.HOURS.toNanos(1);

    final LocalCluster cluster;
    final BelaySettings settings;

    private RunProcesses commands;

    FilesFixture(final LocalCluster cluster, final BelaySettings settings)
    {
        this.cluster = cluster;
        this.settings = settings.with(List.of(
            FilesKeys.MARKET + "=" + BelaySystem.marketName(1),
            "belay.node." + OWNER + ".files=" + ClusterConfig.freeEndpoint(),
            "belay.node." + STANDBY + ".files=" + ClusterConfig.freeEndpoint()));
        commands = cluster.processes();
    }

    /** Checks that the disk has the given free space, and starts the nodes. */
    BelaySystem start(final long bytes) throws RunException, IOException, InterruptedException
    {
        DiskSpaceCheck.require(Files.createDirectories(cluster.directories().data()), bytes);
        final BelaySystem system = new BelaySystem(cluster, settings);
        cluster.awaitLive(OWNER, 2, 20, TIMEOUT_NS);

        return system;
    }

    /** Limits the heap of later commands. The caller closes the result, which stops them. */
    RunProcesses limitHeap(final int mebibytes)
    {
        return use(JavaCommand.ofThisProcess()
            .withFlags(List.of("-Xms" + mebibytes + "m", "-Xmx" + mebibytes + "m", "-XX:+ExitOnOutOfMemoryError")));
    }

    /** Runs later commands with this JVM and build. The caller closes the result, which stops them. */
    RunProcesses use(final JavaCommand java)
    {
        commands = new RunProcesses(java, cluster.directories());

        return commands;
    }

    /** Returns a path for a file or directory that is deleted with the cluster. */
    Path scratch(final String name)
    {
        return cluster.directories().data().resolve(name);
    }

    /** Returns the node's {@code belay.files.dir}. */
    Path filesDirectory(final String node)
    {
        return cluster.directories().node(node).resolve("files");
    }

    ChildProcess runFiles(final String node, final String... defines) throws RunException, InterruptedException
    {
        final ChildProcess child = commands.startInBackground("files-" + node, files(node, "run", defines));
        commands.awaitReady(child);

        return child;
    }

    /** Publishes a file or directory at the owner, and returns the elapsed seconds. */
    double add(final Path source) throws RunException, InterruptedException
    {
        return run("add", files(OWNER, "add", source.toString(), UNLIMITED));
    }

    List<String> files(final String node, final String action, final String... more)
    {
        final Path config = cluster.file(node);

        return Stream.concat(Stream.of("files", action, "--config", config.toString()), Stream.of(more)).toList();
    }

    /** Runs a Belay command that must succeed, and returns the elapsed seconds including JVM startup. */
    double run(final String name, final List<String> command) throws RunException, InterruptedException
    {
        return run(name, List.of(), command);
    }

    /** Like {@link #run(String, List)}, with the JVM flags that the launcher uses for that command. */
    double run(final String name, final List<String> flags, final List<String> command) throws RunException, InterruptedException
    {
        final long startNs = System.nanoTime();
        commands.awaitDone(commands.startWithFlags(name, flags, command), TIMEOUT_NS / 1_000_000);

        return PartRecorder.secondsSince(startNs);
    }

    /** Runs a system program that must succeed, and returns the exited process. */
    ChildProcess tool(final String... command) throws RunException, InterruptedException
    {
        final ChildProcess child = LineProtocol.start(command[0], List.of(command));
        try (child)
        {
            if (!child.awaitExit(TIMEOUT_NS / 1_000_000) || 0 != child.exitCode())
            {
                throw new RunException(ExitCodes.PRECONDITION, String.join(" ", command) + " failed: " + child.lastOutput());
            }
        }

        return child;
    }

    /** Waits for a condition that the given processes should bring about. Fails if one of them exits. */
    void await(final String timeoutMessage, final long pollIntervalMs, final Until.Condition<IOException> condition,
        final ChildProcess... by)
        throws RunException, IOException, InterruptedException
    {
        cluster.await(timeoutMessage, pollIntervalMs, TIMEOUT_NS, () -> condition.holds() ||
            !Stream.of(by).allMatch(ChildProcess::isAlive));
        commands.requireAlive(by);
    }

    /** Waits for earlier writes and deletions to finish, so that they do not slow the next measurement. */
    void awaitQuietDisk() throws IOException
    {
        new IdleDiskWaiter().await(cluster.directories().data());
    }
}
