package io.belay.crash;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

import io.belay.bench.audit.Span;
import io.belay.bench.process.ChildMain;
import io.belay.bench.process.RunProcesses;
import io.belay.journal.CycleDefect;
import io.belay.journal.CycleFile;
import io.belay.journal.JournalFiles;
import io.belay.journal.internal.JournalPool;
import io.belay.node.NodeStatus;
import io.belay.support.child.ChildProcess;

/**
 * One machine of a pair: its disk, an optional media driver process, its node and its trading processes.
 */
final class Machine implements AutoCloseable
{
    static final long READY_TIMEOUT_MS = 120_000;
    static final long END_TIMEOUT_MS = 60_000;

    private final Pair pair;
    private final int index;
    private final String name;
    private final Volume volume;
    private final Path directory;
    private final Path aeronDirectory;
    private final FaultControl control;
    private final List<Trader> traders = new ArrayList<>();
    private ChildProcess driver;
    private ChildProcess coordinator;
    private ChildProcess node;
    private int starts;
    private long downSinceNs;
    private String whyDown = "";
    private boolean isEndExcused;

    Machine(final Pair pair, final int index, final String name) throws IOException
    {
        this.pair = pair;
        this.index = index;
        this.name = name;
        volume = null == pair.layout().disk() ? null :
            Volume.create(pair.layout().disk(), pair.directory(), name + "-disk");
        directory = (null == volume ? pair.directory() : volume.root()).resolve(name);
        aeronDirectory = pair.shared().resolve(
            Layout.Driver.SHARED == pair.layout().driver() ? "aeron" : "aeron-" + name);
        control = null == pair.bench().library() ? null : FaultControl.create(pair.shared().resolve(name + ".control"));
    }

    String name()
    {
        return name;
    }

    int index()
    {
        return index;
    }

    Volume volume()
    {
        return volume;
    }

    FaultControl control()
    {
        return control;
    }

    Path directory()
    {
        return directory;
    }

    Path journal()
    {
        return directory.resolve("journal");
    }

    Path aeronDirectory()
    {
        return aeronDirectory;
    }

    /** Returns the pair's reader process, or null if it has not been started. */
    ChildProcess reader()
    {
        return pair.follower().process();
    }

    List<Trader> traders()
    {
        return traders;
    }

    ChildProcess node()
    {
        return node;
    }

    /** Returns the media driver if it is a separate process, otherwise null. */
    ChildProcess driver()
    {
        return driver;
    }

    boolean isNodeAlive()
    {
        return null != node && node.isAlive();
    }

    /** Returns the node's current status, or empty if it cannot be read. */
    Optional<NodeStatus> status()
    {
        try
        {
            return Optional.of(NodeStatus.read(directory()));
        }
        catch (final RuntimeException ex)
        {
            return Optional.empty(); // The status is being created, or the driver has just exited.
        }
    }

    /** Returns whether the node is running and has reported that it is ready. */
    boolean isNodeReady()
    {
        return isNodeAlive() && node.isReady();
    }

    private boolean hasDriver()
    {
        return pair.layout().driver().isProcessPerMachine() ||
            (Layout.Driver.SHARED == pair.layout().driver() && 0 == index);
    }

    /** Starts the media driver if this machine has one and it is not running. Does not wait for it. */
    void startDriver() throws IOException
    {
        if (hasDriver() && (null == driver || !driver.isAlive()))
        {
            final List<String> command = new ArrayList<>(List.of("driver", "--dir", aeronDirectory.toString()));
            Pair.DRIVER_SETTINGS.forEach((setting) -> command.add("-D" + setting));
            driver = start("driver", command, false);
        }
    }

    /** Starts the coordinator if the layout has one and it is not running. The coordinator runs on the first machine. */
    void startCoordinator() throws IOException
    {
        if (0 == index && Layout.PeerLossPolicy.ARBITER == pair.layout().survivor() &&
            (null == coordinator || !coordinator.isAlive()))
        {
            coordinator = start("coordinator", pair.files().coordinatorCommand(), false);
        }
    }

    /** Returns the coordinator process, or null if this machine has none. */
    ChildProcess coordinator()
    {
        return coordinator;
    }

    /** Returns whether the node is ready and its current journal file has the format that stores batches. */
    boolean isStoringBatches() throws IOException
    {
        if (!isNodeReady())
        {
            return false;
        }

        final List<Path> paths = JournalFiles.open(journal()).paths();
        try (CycleFile file = CycleFile.open(paths.get(paths.size() - 1)))
        {
            return CycleDefect.NONE == file.defect() && CycleFile.BATCH_FORMAT_VERSION == file.formatVersion();
        }
    }

    /** Returns whether the node is known to be ready and to overwrite a retired file. */
    boolean isInReusedFile()
    {
        try
        {
            return isNodeReady() && JournalPool.isNewestFileReused(journal());
        }
        catch (final IOException ex)
        {
            return false; // A fault may have made the disk unreadable.
        }
    }

    void awaitDriver() throws IOException, InterruptedException
    {
        if (hasDriver() && !driver.awaitReady(READY_TIMEOUT_MS))
        {
            throw new IOException("the driver of " + name + " did not start: " + driver.lastOutput());
        }
    }

    /** Starts the node if it is not running. Does not wait for it. */
    void startNode(final Path file) throws IOException
    {
        if (isNodeAlive())
        {
            return;
        }

        noticeDown("its node was found dead");
        if (null != node)
        {
            pair.outages().add(new Span(downSinceNs, System.nanoTime(), name + ": " + whyDown, index));
        }

        downSinceNs = 0;
        isEndExcused = false;
        node = start("node", List.of("node", file.toString()), true);
    }

    ChildProcess start(final String role, final List<String> belay, final boolean hasDisk) throws IOException
    {
        return start(role, belay, hasDisk, ChildMain.READY, RunProcesses.IGNORE);
    }

    ChildProcess start(
        final String role,
        final List<String> belay,
        final boolean hasDisk,
        final String ready,
        final Consumer<String> listener) throws IOException
    {
        final List<String> command = new ArrayList<>();
        if (null != control)
        {
            command.add("env");
            command.addAll(pair.bench().library().environment(control, hasDisk));
        }

        if (pair.layout().isWired())
        {
            command.addAll(pair.bench().namespaces().enter(index));
        }

        command.addAll(pair.bench().java().withFlags(jvmFlags(role)).asChild(belay));
        final Path log = pair.directory().resolve("log").resolve(name + "-" + ++starts + "-" + role + ".log");
        pair.note("start " + log.getFileName());

        return ChildProcess.start(name + "-" + role, command, ready, log, listener);
    }

    private List<String> jvmFlags(final String role)
    {
        final Settings settings = pair.bench().settings();
        final List<String> flags = new ArrayList<>();
        flags.add("-XX:ErrorFile=" + pair.directory().resolve("log").resolve("crash-of-jvm-%p.log"));
        if (settings.cpus() > 0 && List.of("node", "driver").contains(role))
        {
            flags.add("-XX:ActiveProcessorCount=" + settings.cpus());
        }

        if (settings.isReusing())
        {
            flags.add("-Dbelay.test.backlogEntries=2"); // Single entries still take the other path.
        }

        return flags;
    }

    /** Marks the node's exit as expected or already checked, so that its exit status is not reported as a violation. */
    void excuseEnd()
    {
        isEndExcused = true;
    }

    boolean isEndExcused()
    {
        return isEndExcused;
    }

    /** Records that the node is down. Until it is restarted it cannot acknowledge anything, and no append can reach W=2. */
    void noticeDown(final String why)
    {
        noticeDown(why, System.nanoTime());
    }

    void noticeDown(final String why, final long sinceNs)
    {
        if (0 == downSinceNs)
        {
            downSinceNs = sinceNs;
            whyDown = why;
        }
    }

    /** Kills the node with SIGKILL. */
    void killNode() throws InterruptedException
    {
        excuseEnd();
        kill(node);
        noticeDown("its node was killed");
    }

    static void kill(final ChildProcess child) throws InterruptedException
    {
        if (null != child && child.isAlive())
        {
            ProcessHandle.of(child.pid()).ifPresent(ProcessHandle::destroyForcibly);
            if (!child.awaitExit(END_TIMEOUT_MS))
            {
                throw new IllegalStateException(child.name() + " cannot be killed");
            }
        }
    }

    @Override
    public void close() throws IOException
    {
        try
        {
            for (final Trader trader : traders)
            {
                trader.close();
            }

            for (final ChildProcess child : new ChildProcess[]{node, driver, coordinator})
            {
                if (null != child)
                {
                    child.close();
                }
            }
        }
        finally
        {
            if (null != control)
            {
                control.close();
            }

            if (null != volume)
            {
                volume.close();
            }
        }
    }
}
