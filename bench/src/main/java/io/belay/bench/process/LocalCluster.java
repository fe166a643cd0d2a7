package io.belay.bench.process;

import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.belay.coordination.cluster.GroupMembers;
import io.belay.coordination.server.Coordinator;
import io.belay.driver.DriverProfile;
import io.belay.driver.LinkConfig;
import io.belay.node.CoordinatorConfig;
import io.belay.node.NodeStatus;
import io.belay.node.cli.ExitCodes;
import io.belay.node.config.ClusterConfig;
import io.belay.support.child.ChildProcess;
import io.belay.support.process.ShutdownHook;
import org.agrona.IoUtil;

/**
 * Belay's processes on this machine for one demo or benchmark: media drivers, nodes, coordinators and auxiliary services. Closing
 * the cluster stops all processes and deletes their files, and so does the exit of this JVM.
 * <p>
 * Call {@link #prepare} first, then {@link #start} the nodes. Methods named {@code start} wait until the process is ready; those
 * named {@code launch} do not. Such a process is identified by its name, and must run until it is {@linkplain #kill killed} or
 * {@linkplain #stop stopped}: every wait fails as soon as one has exited. Use {@link #processes} to start commands that exit on
 * their own.
 * <p>
 * Only {@link #close} may be called from another thread.
 */
public final class LocalCluster implements AutoCloseable
{
    /** The initial owner of all markets. */
    public static final String OWNER = ClusterConfig.ALPHA;
    /** The initial standby of all markets. */
    public static final String STANDBY = ClusterConfig.BETA;
    /** Both nodes, the owner first. */
    public static final List<String> NODES = List.of(OWNER, STANDBY);
    /** The nodes of {@link #addSecondPair}, the owner first. */
    public static final List<String> SECOND_PAIR = List.of("gamma", "delta");
    /** The coordinator that runs as a separate process. */
    public static final String COORDINATOR = "c3";
    /** The setting that gives each node an embedded media driver. The owner's driver then uses the shared driver's directory. */
    public static final String EMBEDDED = "belay.driver.embedded=true";

    private static final List<String> DRIVER_KEYS =
        List.of(LinkConfig.MODE_KEY, "belay.cpu.driver", "belay.compiler.", "belay.driver.offload", "aeron.");
    private static final long EXIT_TIMEOUT_MS = 10_000;

    private final ClusterConfig config = ClusterConfig.pair().with("belay.market.w", "2");
    private final JavaCommand java;
    private final RunDirectories directories;
    private final RunProcesses processes;
    private final ShutdownHook cleaner;
    private final Map<String, ChildProcess> running = new LinkedHashMap<>();
    private final Map<String, List<String>> prefixes = new LinkedHashMap<>();
    private final Map<String, String> coordinatorsByNode = new ConcurrentHashMap<>(Map.of(OWNER, "c1", STANDBY, "c2"));
    private final Set<String> launched = new HashSet<>();
    private final Set<String> nodes = new HashSet<>();
    /** The machines whose directories are deleted on close, unless the journals are kept. */
    private final Set<String> machines = ConcurrentHashMap.newKeySet();
    private String profile;
    private List<String> lines;
    private int marketCount;
    private volatile boolean hasCoordinators;
    private volatile boolean isKept;

    /**
     * Creates a cluster without starting any process.
     *
     * @param directory the directory for journals and logs, which must be empty or not exist.
     * @param isKept    whether to keep the journals after the cluster is closed.
     */
    public LocalCluster(final Path directory, final boolean isKept) throws RunException
    {
        this(directory, isKept, JavaCommand.ofThisProcess());
    }

    /** Creates a cluster whose processes are started with the given command. */
    public LocalCluster(final Path directory, final boolean isKept, final JavaCommand java) throws RunException
    {
        this.isKept = isKept;
        this.java = java;
        directories = RunDirectories.create(directory);
        processes = new RunProcesses(java, directories);
        cleaner = new ShutdownHook("cluster-cleanup", this::clean);
        cleaner.register();
    }

    /** Returns the settings that all nodes share. A node's file is written when the node first starts. */
    public ClusterConfig config()
    {
        return config;
    }

    /** Starts a machine's node and media driver through another program, such as {@code nsenter}. */
    public void prefixCommands(final String machine, final List<String> prefix)
    {
        prefixes.put(machine, prefix);
        prefixes.put(driverName(machine), prefix);
    }

    /** Configures three coordinators: one inside each node, and {@link #COORDINATOR}. Call it before a node starts. */
    public GroupMembers useCoordinators()
    {
        hasCoordinators = true;

        return GroupMembers.parse(config.withCoordinators(3).properties().getProperty(CoordinatorConfig.MEMBERS));
    }

    /**
     * Configures the nodes, and starts the shared media driver unless the nodes have embedded ones.
     *
     * @param driverProfile the media drivers' profile. It is forced even if a driver considers the machine unsuitable for it.
     * @param markets       the names of the markets.
     * @param nodeLines     further lines for the nodes' configuration files. Driver settings among them are also passed to the
     *                      drivers.
     */
    public void prepare(final String driverProfile, final List<String> markets, final List<String> nodeLines)
        throws RunException, InterruptedException
    {
        profile = driverProfile;
        lines = List.copyOf(nodeLines);
        marketCount = markets.size();
        config.withMarkets(markets);
        if (!lines.contains(EMBEDDED))
        {
            startDriver(OWNER);
        }
    }

    /**
     * Configures the nodes of {@link #SECOND_PAIR} as the owner and the standby of some markets. Call it before a node starts.
     */
    public void addSecondPair(final List<String> markets)
    {
        for (int i = 0; i < SECOND_PAIR.size(); i++)
        {
            config.withNode(SECOND_PAIR.get(i), NODES.size() + i + 1, ClusterConfig.freeEndpoint());
        }

        markets.forEach((market) -> config.with("belay.market." + market + ".owner", SECOND_PAIR.get(0))
            .with("belay.market." + market + ".standby", SECOND_PAIR.get(1)));
    }

    /** Starts a media driver for one machine. A node that has none uses the owner's. */
    public ChildProcess startDriver(final String machine) throws RunException, InterruptedException
    {
        final List<String> command =
            new ArrayList<>(List.of("driver", "--profile", profile, "--dir", directories.aeron(machine).toString()));
        lines.stream().filter((line) -> DRIVER_KEYS.stream().anyMatch(line::startsWith))
            .forEach((line) -> command.add("-D" + line));
        if (!DriverProfile.of(profile).isLenient())
        {
            command.add("--force");
        }

        machines.add(machine);
        final ChildProcess driver = launch(driverName(machine), command, true);
        processes.awaitReady(driver);

        return driver;
    }

    /** Returns the process name of a machine's media driver. */
    public static String driverName(final String machine)
    {
        return OWNER.equals(machine) ? "driver" : "driver-" + machine;
    }

    /** Starts nodes at the same time, for the first time or again, and waits until all are ready. */
    public void start(final String... names) throws RunException, InterruptedException
    {
        for (final String name : names)
        {
            launchNode(name);
        }

        for (final String name : names)
        {
            processes.awaitReady(process(name));
        }
    }

    /** Launches a node, for the first time or again. */
    public ChildProcess launchNode(final String name) throws RunException
    {
        if (nodes.add(name))
        {
            machines.add(name);
            writeFile(name);
        }

        return launch(name, List.of("node", file(name).toString()), lines.contains(EMBEDDED));
    }

    private void writeFile(final String node) throws RunException
    {
        final boolean hasOwnDriver = lines.contains(EMBEDDED) || null != driver(node);
        final ClusterConfig own = config.forNode(node, directories.node(node))
            .with("aeron.dir", directories.aeron(hasOwnDriver ? node : OWNER).toString());
        if (hasCoordinators && coordinatorsByNode.containsKey(node))
        {
            own.with(CoordinatorConfig.MEMBER, coordinatorsByNode.get(node));
        }

        try
        {
            own.write(file(node), lines);
        }
        catch (final IOException ex)
        {
            throw new RunException(ExitCodes.PRECONDITION, "cannot write " + file(node) + ": " + ex, ex);
        }
    }

    /** Runs {@link #COORDINATOR} inside a third node instead. Call it before that node starts. */
    public void embedCoordinator(final String node)
    {
        coordinatorsByNode.put(node, COORDINATOR);
    }

    /** Launches {@link #COORDINATOR}. */
    public ChildProcess launchCoordinator() throws RunException
    {
        machines.add(COORDINATOR);

        return launch(COORDINATOR, config.coordinatorCommand(COORDINATOR, directories.node(COORDINATOR)));
    }

    /** Launches {@code belay kv serve} for a node, under its {@link #storeName}. */
    public ChildProcess launchStore(final String node, final String... options) throws RunException
    {
        return launch(storeName(node),
            Stream.concat(Stream.of("kv", "serve", "--config", file(node).toString()), Stream.of(options)).toList());
    }

    /**
     * Like {@link #launchStore}, with the replicas in the node's directory. That is passed as an argument, which overrides
     * BELAY_KV_DIR, because the variable might name a directory that is in real use.
     */
    public ChildProcess launchOwnStore(final String node) throws RunException
    {
        return launchStore(node, "-Dbelay.kv.dir=" + directories.node(node).resolve("kv"));
    }

    /** Starts {@code belay kv serve} for nodes at the same time, and waits until all are ready. */
    public void startStores(final List<String> names) throws RunException, InterruptedException
    {
        for (final String node : names)
        {
            launchOwnStore(node);
        }

        for (final String node : names)
        {
            processes.awaitReady(process(storeName(node)));
        }
    }

    /** Returns the name of a node's store process. */
    public static String storeName(final String node)
    {
        return "kv-" + node;
    }

    /** Launches {@code belay serve} for the initial owner, under the name {@code serve}. */
    public ChildProcess launchReadServer(final String endpoint) throws RunException
    {
        return launch(
            "serve", List.of("serve", "--listen", endpoint, "--aeron-dir", directories.aeron().toString(), "--node", OWNER));
    }

    /**
     * Launches any {@code belay} service. After a restart the service logs to {@code NAME-again.log}, which preserves the first
     * log.
     */
    public ChildProcess launch(final String name, final List<String> command) throws RunException
    {
        return launch(name, command, false);
    }

    private ChildProcess launch(final String name, final List<String> command, final boolean hasDriver) throws RunException
    {
        running.put(name, processes.startService(nextLogName(name), prefixes.getOrDefault(name, List.of()), command, hasDriver));

        return process(name);
    }

    /** Launches a {@link ChildMain} process as {@link RunProcesses#startWithArgument} does, under a name as any service. */
    public ChildProcess launchMain(final String name, final Class<?> main, final Object argument) throws RunException
    {
        return launchMain(name, java, main, argument);
    }

    /** Like the other method, with another class path or other JVM flags than the nodes have. */
    public ChildProcess launchMain(final String name, final JavaCommand command, final Class<?> main, final Object argument)
        throws RunException
    {
        running.put(name, processes.startWithArgument(nextLogName(name), command.running(main, List.of()), argument));

        return process(name);
    }

    private String nextLogName(final String name)
    {
        return launched.add(name) ? name : name + "-again";
    }

    /**
     * Kills processes with SIGKILL. All signals are sent before waiting for any process, so that none has time to react to the
     * death of another.
     *
     * @return the {@link System#nanoTime()} at which the signals were sent.
     */
    public long kill(final String... names) throws RunException, InterruptedException
    {
        final List<ChildProcess> victims = Stream.of(names).map(running::remove).toList();
        final List<ProcessHandle> handles = victims.stream().flatMap((each) -> ProcessHandle.of(each.pid()).stream()).toList();
        handles.forEach(ProcessHandle::destroyForcibly);
        final long killNs = System.nanoTime();
        for (final ChildProcess victim : victims)
        {
            if (!victim.kill() && !victim.awaitExit(EXIT_TIMEOUT_MS))
            {
                throw new RunException(ExitCodes.PRECONDITION, victim.name() + " (pid " + victim.pid() + ") is still running " +
                    "after kill -9");
            }
        }

        return killNs;
    }

    /** Kills all processes at once, as the loss of a site does. Returns the time as {@link #kill} does. */
    public long killAll() throws RunException, InterruptedException
    {
        return kill(running.keySet().toArray(String[]::new));
    }

    /** Stops processes with SIGTERM, one after the other. One that does not exit in time is killed. */
    public void stop(final String... names)
    {
        Stream.of(names).map(running::remove).forEach(ChildProcess::close);
    }

    /** Fails if a process has exited that was neither killed nor stopped. */
    public void requireAlive() throws RunException, InterruptedException
    {
        processes.requireAlive(running.values().toArray(ChildProcess[]::new));
    }

    /** Polls a condition as {@link Until} does, and fails as soon as {@link #requireAlive} does. Returns false on timeout. */
    public <X extends Exception> boolean holds(final long intervalMs, final long timeoutNs, final Until.Condition<X> condition)
        throws X, RunException, InterruptedException
    {
        final boolean isInTime = Until.holds(
            intervalMs, timeoutNs, () -> !running.values().stream().allMatch(ChildProcess::isAlive) || condition.holds());
        requireAlive();

        return isInTime;
    }

    /** Like {@link #holds}, but fails on timeout, with a message that begins with the given text. */
    public <X extends Exception> void await(
        final String failure, final long intervalMs, final long timeoutNs, final Until.Condition<X> condition)
        throws X, RunException, InterruptedException
    {
        if (!holds(intervalMs, timeoutNs, condition))
        {
            throw new RunException(ExitCodes.NOT_DURABLE,
                failure + " after " + TimeUnit.NANOSECONDS.toSeconds(timeoutNs) + " s; see " + directories.logs());
        }
    }

    /** Waits until {@link #isLive} is true. */
    public void awaitLive(final String node, final int w, final long intervalMs, final long timeoutNs)
        throws RunException, InterruptedException
    {
        await("the markets are not live at " + node + " with W=" + w, intervalMs, timeoutNs, () -> isLive(node, w));
    }

    /** Returns whether a node owns all markets, and each is live with the given W. */
    public boolean isLive(final String node, final int w)
    {
        return marketCount == liveCount(node, w);
    }

    /** Returns the number of markets that a node owns and that are live with the given W. */
    public long liveCount(final String node, final int w)
    {
        return markets(node).stream().filter((market) -> market.isOwner() && market.isWell() && w == market.w()).count();
    }

    /** Returns the current status of a node's markets. */
    public List<NodeStatus.Market> markets(final String node)
    {
        return NodeStatus.read(directories.node(node)).markets();
    }

    /** Returns the process with this name, or null if none was launched, or it was killed or stopped. */
    public ChildProcess process(final String name)
    {
        return running.get(name);
    }

    /** Returns the driver that was started for a machine, or null. */
    public ChildProcess driver(final String machine)
    {
        return process(driverName(machine));
    }

    /** Returns the process ids of the running nodes. */
    public List<Long> nodePids()
    {
        return nodes.stream().filter(running::containsKey).map((node) -> process(node).pid()).toList();
    }

    /** Returns the command with which the nodes are started. */
    public JavaCommand java()
    {
        return java;
    }

    public RunDirectories directories()
    {
        return directories;
    }

    /** Returns the configuration file of a machine. */
    public Path file(final String machine)
    {
        return directories.out().resolve(machine + ".properties");
    }

    /** Returns the address at which the initial owner receives messages from its standby. */
    public InetSocketAddress ownerAddress()
    {
        final URI uri = URI.create("udp://" + config.properties().getProperty("belay.node." + OWNER + ".endpoint"));

        return new InetSocketAddress(uri.getHost(), uri.getPort());
    }

    /** Returns the process group. Every process started through it is stopped when the cluster is closed. */
    public RunProcesses processes()
    {
        return processes;
    }

    /** Pauses the processes, and fsyncs the files of a compared system, so that their writeback does not slow the next system. */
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

    /** Sets whether the journals are kept after the cluster is closed. */
    public void keep(final boolean isWanted)
    {
        isKept = isWanted;
    }

    /** Closes the cluster, and deletes its logs too. */
    public void discard()
    {
        close();
        IoUtil.delete(directories.out().toFile(), true);
    }

    private synchronized void clean()
    {
        processes.close();
        directories.deleteShared();
        if (hasCoordinators)
        {
            // A coordinator that was killed, or stopped during its start, leaves its driver's directory in shared memory.
            coordinatorsByNode.forEach((node, name) -> deleteDriverOf(name, directories.node(node).resolve("coordinator")));
            deleteDriverOf(COORDINATOR, directories.node(COORDINATOR));
        }

        if (isKept)
        {
            directories.data().toFile().delete(); // Succeeds only if the directory is empty.
        }
        else
        {
            IoUtil.delete(directories.data().toFile(), true);
            machines.forEach(directories::deleteNode);
        }
    }

    private static void deleteDriverOf(final String coordinator, final Path directory)
    {
        IoUtil.delete(Coordinator.aeronDirectory(coordinator, directory).toFile(), true);
    }

    @Override
    public void close()
    {
        clean();
        cleaner.remove();
    }
}
