package io.belay.bench.system;

import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

import io.belay.bench.floor.JournalReplay;
import io.belay.bench.process.JavaCommand;
import io.belay.bench.process.NodeFile;
import io.belay.bench.process.RunDirectories;
import io.belay.bench.process.RunException;
import io.belay.bench.process.RunProcesses;
import io.belay.node.NodeStatus;
import io.belay.support.child.ChildProcess;
import org.agrona.IoUtil;

/**
 * The media driver and the nodes of one measurement, each a process. All is ended and deleted when this is closed, and also
 * when this process is told to end.
 */
public final class Site implements AutoCloseable
{
    private final RunDirectories directories;
    private final RunProcesses processes;
    private final Thread cleaner = new Thread(this::clean, "bench-cleanup");
    private final Map<String, Path> files = new ConcurrentHashMap<>();
    private final Map<String, ChildProcess> nodes = new HashMap<>();
    private NodeFile nodeFile = NodeFile.onFreePorts();
    private ChildProcess driver;
    private volatile boolean isKept;

    /**
     * @param directory on the disk to measure; empty or not there yet.
     * @param isKept    whether the journals stay.
     */
    public Site(final Path directory, final boolean isKept) throws RunException
    {
        this(directory, isKept, JavaCommand.ofThisProcess());
    }

    /** Creates a site whose nodes and driver are started with the given command. */
    public Site(final Path directory, final boolean isKept, final JavaCommand java) throws RunException
    {
        this.isKept = isKept;
        directories = RunDirectories.create(directory);
        processes = new RunProcesses(java, directories);
        Runtime.getRuntime().addShutdownHook(cleaner);
    }

    /**
     * Writes the files of nodes, and starts the driver unless each has its own inside.
     *
     * @param profile of the driver.
     * @param markets that the nodes have.
     * @param lines   of their files, beyond what every run needs.
     * @param names   of the nodes.
     */
    public void prepare(final String profile, final List<String> markets, final List<String> lines, final String... names)
        throws RunException, IOException, InterruptedException
    {
        for (final String name : names)
        {
            files.put(name, nodeFile.write(name, directories, markets, lines));
        }

        if (!lines.contains(NodeFile.EMBEDDED))
        {
            driver = processes.startDriver("driver", profile, directories.aeron(), lines);
            processes.awaitReady(driver);
        }
    }

    /** Replaces the loopback endpoints of the nodes. Call it before {@link #prepare}. */
    void useEndpoints(final NodeFile endpoints)
    {
        nodeFile = endpoints;
    }

    /** Starts nodes at the same time, for the first time or again, and waits until all are ready. */
    public void start(final String... names) throws RunException, InterruptedException
    {
        for (final String name : names)
        {
            final Path file = files.get(name);
            nodes.put(name, null == driver ? processes.startNodeWithDriver(name, file) : processes.startNode(name, file));
        }

        for (final String name : names)
        {
            processes.awaitReady(node(name));
        }
    }

    public RunDirectories directories()
    {
        return directories;
    }

    /** The configuration of a node. */
    public Path file(final String node)
    {
        return files.get(node);
    }

    /** Where the first owner hears its standby. */
    public InetSocketAddress ownerAddress()
    {
        return nodeFile.ownerAddress();
    }

    /** Whatever is started by these ends with the site. */
    public RunProcesses processes()
    {
        return processes;
    }

    /** Looks whether the driver and the nodes that were last started run. */
    void requireAlive() throws RunException, InterruptedException
    {
        processes.requireAlive(Stream.concat(Stream.ofNullable(driver), nodes.values().stream()).toArray(ChildProcess[]::new));
    }

    /** The process that was last started under a name. */
    public ChildProcess node(final String name)
    {
        return nodes.get(name);
    }

    List<Long> nodePids()
    {
        return nodes.values().stream().map(ChildProcess::pid).toList();
    }

    /** What a node says of its markets now. */
    public List<NodeStatus.Market> markets(final String node)
    {
        return NodeStatus.read(directories.node(node)).markets();
    }

    /** Whether a node owns a market that is live on so many disks. */
    public boolean isLive(final String node, final int w)
    {
        return markets(node).stream().anyMatch((market) -> market.isOwner() && market.isWell() && w == market.w());
    }

    /** A replay of what the journal of the first owner holds. */
    public JournalReplay replay()
    {
        return new JournalReplay(processes, directories.journal(NodeFile.OWNER), directories.aeron());
    }

    /** Stops the processes, and fsyncs a peer's files, so that their writeback does not slow the next system. */
    public void pause() throws IOException
    {
        processes.pause();
        fsyncAll(directories.data().toFile());
    }

    private static void fsyncAll(final File file) throws IOException
    {
        for (final File child : Objects.requireNonNullElse(file.listFiles(), new File[0]))
        {
            fsyncAll(child);
        }

        try (FileChannel channel = FileChannel.open(file.toPath()))
        {
            channel.force(false);
        }
        catch (final NoSuchFileException ignore)
        {
            // A deleted file has nothing to write back.
        }
    }

    /** Decides anew whether the journals stay. */
    public void keep(final boolean isWanted)
    {
        isKept = isWanted;
    }

    /** Closes it, and deletes its logs too. */
    public void discard()
    {
        close();
        IoUtil.delete(directories.out().toFile(), true);
    }

    private void clean()
    {
        processes.close();
        directories.deleteShared();
        IoUtil.delete(directories.data().toFile(), true);
        if (!isKept)
        {
            files.keySet().forEach(directories::deleteNode);
        }
    }

    @Override
    public void close()
    {
        clean();
        try
        {
            Runtime.getRuntime().removeShutdownHook(cleaner);
        }
        catch (final IllegalStateException ignore)
        {
            // It runs already.
        }
    }
}
