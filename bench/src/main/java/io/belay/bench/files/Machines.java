package io.belay.bench.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.belay.bench.floor.DiskRoom;
import io.belay.bench.process.JavaCommand;
import io.belay.bench.process.LineProtocol;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.QuietDisk;
import io.belay.bench.process.RunException;
import io.belay.bench.process.RunProcesses;
import io.belay.bench.process.Until;
import io.belay.bench.run.Notes;
import io.belay.bench.system.BelaySettings;
import io.belay.bench.system.BelaySystem;
import io.belay.node.cli.ExitCodes;
import io.belay.node.config.ClusterConfig;
import io.belay.node.config.FilesKeys;
import io.belay.support.child.ChildProcess;

import static io.belay.bench.process.LocalCluster.OWNER;
import static io.belay.bench.process.LocalCluster.STANDBY;

/** The commands that are run beside a pair of nodes. All of it ends with the cluster. */
final class Machines
{
    static final String ORDERS = BelaySystem.marketName(0);
    static final String UNLIMITED = "-Dbelay.files.rate=0";

    private static final long TIMEOUT_NS = TimeUnit.HOURS.toNanos(1);

    final LocalCluster cluster;
    final BelaySettings settings;

    private RunProcesses commands;

    Machines(final LocalCluster cluster, final BelaySettings settings)
    {
        this.cluster = cluster;
        this.settings = settings.with(List.of(
            FilesKeys.MARKET + "=" + BelaySystem.marketName(1),
            "belay.node." + OWNER + ".files=" + ClusterConfig.freeEndpoint(),
            "belay.node." + STANDBY + ".files=" + ClusterConfig.freeEndpoint()));
        commands = cluster.processes();
    }

    /** Starts the nodes, where the disk has so much room. */
    BelaySystem start(final long bytes) throws RunException, IOException, InterruptedException
    {
        DiskRoom.require(Files.createDirectories(cluster.directories().data()), bytes);
        final BelaySystem system = new BelaySystem(cluster, settings);
        cluster.awaitLive(OWNER, 2, 20, TIMEOUT_NS);

        return system;
    }

    /** Commands get no more heap from now on. The caller closes the answer, which ends them. */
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

    /** A place for a file or folder that is deleted with the cluster. */
    Path scratch(final String name)
    {
        return cluster.directories().data().resolve(name);
    }

    /** Its {@code belay.files.dir}. */
    Path folder(final String node)
    {
        return cluster.directories().node(node).resolve("files");
    }

    ChildProcess runFiles(final String node, final String... defines) throws RunException, InterruptedException
    {
        final ChildProcess child = commands.startInBackground("files-" + node, files(node, "run", defines));
        commands.awaitReady(child);

        return child;
    }

    /** Announces a file or a folder at the owner. Answers the seconds that it took. */
    double add(final Path source) throws RunException, InterruptedException
    {
        return run("add", files(OWNER, "add", source.toString(), UNLIMITED));
    }

    List<String> files(final String node, final String action, final String... more)
    {
        final Path config = cluster.file(node);

        return Stream.concat(Stream.of("files", action, "--config", config.toString()), Stream.of(more)).toList();
    }

    /** Runs a command of Belay that must succeed. Answers its seconds, with the start of its JVM. */
    double run(final String name, final List<String> command) throws RunException, InterruptedException
    {
        return run(name, List.of(), command);
    }

    /** The same with the JVM flags that the launcher gives that command. */
    double run(final String name, final List<String> flags, final List<String> command) throws RunException, InterruptedException
    {
        final long startNs = System.nanoTime();
        commands.awaitDone(commands.startWithFlags(name, flags, command), TIMEOUT_NS / 1_000_000);

        return Notes.secondsSince(startNs);
    }

    /** Runs a program of the system that must succeed; the answer has ended. */
    ChildProcess tool(final String... command) throws RunException, InterruptedException
    {
        final ChildProcess child = LineProtocol.start(command[0], List.of(command));
        try (child)
        {
            if (!child.awaitExit(TIMEOUT_NS / 1_000_000) || 0 != child.exitCode())
            {
                throw new RunException(ExitCodes.PRECONDITION, String.join(" ", command) + " has failed: " + child.lastOutput());
            }
        }

        return child;
    }

    /** Waits for what these processes are to bring about. */
    void await(final String trouble, final long lookMs, final Until.Condition<IOException> condition, final ChildProcess... by)
        throws RunException, IOException, InterruptedException
    {
        cluster.await(trouble, lookMs, TIMEOUT_NS, () -> condition.holds() || !Stream.of(by).allMatch(ChildProcess::isAlive));
        commands.requireAlive(by);
    }

    /** What was written or deleted before is not to be paid for by the next measurement. */
    void awaitQuietDisk() throws IOException
    {
        new QuietDisk().await(cluster.directories().data());
    }
}
