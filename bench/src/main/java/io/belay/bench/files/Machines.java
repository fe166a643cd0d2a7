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
import io.belay.bench.process.NodeFile;
import io.belay.bench.process.QuietDisk;
import io.belay.bench.process.RunException;
import io.belay.bench.process.RunProcesses;
import io.belay.bench.process.Until;
import io.belay.bench.run.Notes;
import io.belay.bench.system.BelaySettings;
import io.belay.bench.system.BelaySystem;
import io.belay.bench.system.Site;
import io.belay.node.NodeStatus;
import io.belay.node.cli.ExitCodes;
import io.belay.node.config.FilesKeys;
import io.belay.support.child.ChildProcess;
import io.belay.transport.UdpPorts;

/** A pair of nodes on a site, and the commands that are run beside them. All of it ends with the site. */
final class Machines
{
    static final String ORDERS = BelaySystem.marketName(0);
    static final String UNLIMITED = "-Dbelay.files.rate=0";

    private static final long TIMEOUT_NS = TimeUnit.HOURS.toNanos(1);

    final Site site;
    final BelaySettings settings;

    private RunProcesses commands;

    Machines(final Site site, final BelaySettings settings)
    {
        this.site = site;
        this.settings = settings.with(List.of(
            FilesKeys.MARKET + "=" + BelaySystem.marketName(1),
            "belay.node." + NodeFile.OWNER + ".files=127.0.0.1:" + UdpPorts.free(),
            "belay.node." + NodeFile.STANDBY + ".files=127.0.0.1:" + UdpPorts.free()));
        commands = site.processes();
    }

    /** Starts the nodes, where the disk has so much room. */
    BelaySystem start(final long bytes) throws RunException, IOException, InterruptedException
    {
        DiskRoom.require(Files.createDirectories(site.directories().data()), bytes);
        final BelaySystem system = new BelaySystem(site, settings);
        await("the markets are not live", 20,
            () -> settings.markets() == site.markets(NodeFile.OWNER).stream().filter(NodeStatus.Market::isWell).count(),
            site.node(NodeFile.OWNER), site.node(NodeFile.STANDBY));

        return system;
    }

    /** Commands get no more heap from now on. The caller closes the answer, which ends them. */
    RunProcesses limitHeap(final int mebibytes)
    {
        final JavaCommand java = JavaCommand.ofThisProcess();
        final List<String> flags = List.of("-Xms" + mebibytes + "m", "-Xmx" + mebibytes + "m", "-XX:+ExitOnOutOfMemoryError");

        return use(java.with(flags, java.classPath()));
    }

    /** Runs later commands with this JVM and build. The caller closes the result, which stops them. */
    RunProcesses use(final JavaCommand java)
    {
        commands = new RunProcesses(java, site.directories());

        return commands;
    }

    /** A place for a file or folder that is deleted with the site. */
    Path scratch(final String name)
    {
        return site.directories().data().resolve(name);
    }

    /** Its {@code belay.files.dir}. */
    Path folder(final String node)
    {
        return site.directories().node(node).resolve("files");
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
        return run("add", files(NodeFile.OWNER, "add", source.toString(), UNLIMITED));
    }

    List<String> files(final String node, final String action, final String... more)
    {
        final Path config = site.file(node);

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
            if (!child.awaitEnd(TIMEOUT_NS / 1_000_000) || 0 != child.exitCode())
            {
                throw new RunException(ExitCodes.PRECONDITION, String.join(" ", command) + " has failed: " + child.lastWords());
            }
        }

        return child;
    }

    /** Waits for what these processes are to bring about. */
    void await(final String trouble, final long lookMs, final Until.Condition<IOException> condition, final ChildProcess... by)
        throws RunException, IOException, InterruptedException
    {
        final boolean isInTime =
            Until.holds(lookMs, TIMEOUT_NS, () -> condition.holds() || !Stream.of(by).allMatch(ChildProcess::isAlive));
        commands.requireAlive(by);
        if (!isInTime)
        {
            throw new RunException(ExitCodes.NOT_DURABLE, trouble + " after an hour; see " + site.directories().out());
        }
    }

    /** What was written or deleted before is not to be paid for by the next measurement. */
    void awaitQuietDisk() throws IOException
    {
        new QuietDisk().await(site.directories().data());
    }
}
