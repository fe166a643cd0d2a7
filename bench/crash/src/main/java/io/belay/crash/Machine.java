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
import io.belay.node.NodeStatus;
import io.belay.support.child.ChildProcess;

/**
 * One machine of a pair: a disk, perhaps a driver, a node, and its trading processes.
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
            Volume.create(pair.layout().disk(), pair.folder(), name + "-disk");
        directory = (null == volume ? pair.folder() : volume.root()).resolve(name);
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

    /** Null where none reads. */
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

    /** Its driver when that is a process of its own, else null. */
    ChildProcess driver()
    {
        return driver;
    }

    boolean isNodeAlive()
    {
        return null != node && node.isAlive();
    }

    /** What its node shows now, if that can be read. */
    Optional<NodeStatus> status()
    {
        try
        {
            return Optional.of(NodeStatus.read(directory()));
        }
        catch (final RuntimeException ex)
        {
            return Optional.empty(); // It is being made, or its driver just went.
        }
    }

    /** Whether its node runs and has said so. */
    boolean isNodeReady()
    {
        return isNodeAlive() && node.isReady();
    }

    private boolean hasDriver()
    {
        return pair.layout().driver().isProcessPerMachine() ||
            (Layout.Driver.SHARED == pair.layout().driver() && 0 == index);
    }

    /** Starts the driver when there is to be one and it does not run, and does not wait for it. */
    void startDriver() throws IOException
    {
        if (hasDriver() && (null == driver || !driver.isAlive()))
        {
            final List<String> command = new ArrayList<>(List.of("driver", "--dir", aeronDirectory.toString()));
            Pair.DRIVER_SETTINGS.forEach((setting) -> command.add("-D" + setting));
            driver = start("driver", command, false);
        }
    }

    /** Starts the coordinator, which is beside the first machine, when there is to be one and it does not run. */
    void startCoordinator() throws IOException
    {
        if (0 == index && Layout.Survivor.ARBITER == pair.layout().survivor() &&
            (null == coordinator || !coordinator.isAlive()))
        {
            coordinator = start("coordinator", pair.files().coordinatorCommand(), false);
        }
    }

    /** Null where there is none. */
    ChildProcess coordinator()
    {
        return coordinator;
    }

    /** Whether the node runs, and its current journal file has the format that it starts for a client's batches. */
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

    void awaitDriver() throws IOException, InterruptedException
    {
        if (hasDriver() && !driver.awaitReady(READY_TIMEOUT_MS))
        {
            throw new IOException("the driver of " + name + " does not start: " + driver.lastOutput());
        }
    }

    /** Starts the node when it does not run, and does not wait for it. */
    void startNode(final Path file) throws IOException
    {
        if (isNodeAlive())
        {
            return;
        }

        noticeDown("its node was found dead");
        if (null != node)
        {
            pair.silences().add(new Span(downSinceNs, System.nanoTime(), name + ": " + whyDown, index));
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

        final String errorFile = "-XX:ErrorFile=" + pair.folder().resolve("log").resolve("crash-of-jvm-%p.log");
        command.addAll(pair.bench().classes().java().withFlags(List.of(errorFile)).asChild(belay));
        final Path log = pair.folder().resolve("log").resolve(name + "-" + ++starts + "-" + role + ".log");
        pair.note("start " + log.getFileName());

        return ChildProcess.start(name + "-" + role, command, ready, log, listener);
    }

    /** Its node may end with any code, or was seen to have ended. */
    void excuseEnd()
    {
        isEndExcused = true;
    }

    boolean isEndExcused()
    {
        return isEndExcused;
    }

    /** From now on it can acknowledge nothing, nor anything be on two disks, until the node is started again. */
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

    /** As kill -9. */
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
