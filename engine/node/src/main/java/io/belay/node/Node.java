package io.belay.node;

import io.aeron.ErrorCode;
import io.aeron.exceptions.RegistrationException;
import io.belay.client.Change;
import io.belay.client.ReloadReport;
import io.belay.driver.DriverRefusedException;
import io.belay.fanout.ReaderDirectory;
import io.belay.files.cold.RebuildDirectory;
import io.belay.journal.ChronicleJournal;
import io.belay.journal.JournalException;
import io.belay.journal.MarketNamesFile;
import io.belay.journal.WriteMode;
import io.belay.journal.internal.markets.LoadedMarketList;
import io.belay.node.runtime.ConfiguredNode;
import io.belay.node.runtime.DriverWaitLogger;
import io.belay.node.runtime.DuplicateNodeCheck;
import io.belay.node.runtime.LinkDriver;
import io.belay.node.runtime.LinkMonitor;
import io.belay.node.runtime.NodeDriver;
import io.belay.node.runtime.NodeEventLog;
import io.belay.node.runtime.NodeFailureHandler;
import io.belay.node.runtime.NodeGauges;
import io.belay.node.runtime.NodeWiring;
import io.belay.node.status.AgentHeartbeats;
import io.belay.node.status.FsyncTimes;
import io.belay.node.status.MarketRoles;
import io.belay.node.status.NodeErrors;
import io.belay.node.status.NodeMarkFile;
import io.belay.replication.MarketDefinition;
import io.belay.support.api.PublicApi;
import io.belay.support.internal.CopyOnWrite;
import io.belay.support.internal.JdkAccess;
import io.belay.support.internal.log.Loggers;
import io.belay.transport.AeronStreams;
import io.belay.transport.internal.DevLookup;
import org.agrona.CloseHelper;
import org.agrona.SystemUtil;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;

import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

import static java.lang.System.Logger.Level.ERROR;
import static java.lang.System.Logger.Level.WARNING;

/**
 * A Belay node that runs in this process. A node accepts appends for the markets that it owns, and replicates the markets for
 * which it is the standby. It opens its directory, journal, media driver and agents in that order, and closes them in reverse
 * order.
 * <pre>{@code
 * Properties properties = new Properties();
 * properties.setProperty("belay.node", "solo");
 * properties.setProperty("belay.node.solo.id", "1");
 * properties.setProperty("belay.node.solo.endpoint", "localhost:20123");
 * properties.setProperty("belay.markets", "BTC-USD");
 * properties.setProperty("belay.market.owner", "solo");
 * properties.setProperty("belay.market.w", "1");
 * properties.setProperty("belay.dir", "/var/lib/belay/solo");
 * properties.setProperty("belay.driver.embedded", "true");
 * NodeConfig config = NodeConfig.from(Settings.of(properties));
 *
 * CompletableFuture<NodeFailure> failure = new CompletableFuture<>();
 * try (Node node = Node.launch(config, failure::complete))
 * {
 *     System.out.println("clients connect through " + node.aeronDirectory());
 *     System.err.println(failure.join().message());
 * }
 * }</pre>
 * The node does its work on its own threads. The accessors are thread-safe. {@link #leave()} and {@link #close()} may be called
 * from any thread, but not concurrently. Use {@link NodeStatus} to monitor a node.
 */
@PublicApi
public final class Node implements AutoCloseable
{
    /**
     * The directories of the nodes whose journal has failed in this process. After a failed fsync the data cannot be trusted
     * until this process has exited and another process has recovered the journal.
     */
    private static final Set<Path> FAILED_JOURNALS = ConcurrentHashMap.newKeySet();

    /** The timeout of a graceful shutdown: half of the two seconds that a supervisor allows a process for exiting. */
    private static final long GRACEFUL_SHUTDOWN_TIMEOUT_NS = 1_000_000_000;

    private final NodeConfig config;
    private final System.Logger log;
    private final Consumer<NodeFailure> onFailure;
    private final NodeEventLog eventLog;
    private final NodeCoordinator coordinator;
    private final boolean ownsCoordinator;
    private final EpochClock epochClock = SystemEpochClock.INSTANCE;
    private final Deque<AutoCloseable> closeables = new ArrayDeque<>();
    private List<MarketRoles> roles = List.of();
    private String aeronDirectory;
    private NodeFailureHandler failures;
    private volatile NodeWiring wiring;
    private volatile ReloadableConfig reloadable;
    private boolean isStartLogged;
    private boolean hasLeft;
    private boolean hasPrivateDriver;
    private long journalId;

    private Node(
        final NodeConfig config,
        final System.Logger log,
        final Consumer<NodeFailure> onFailure,
        final NodeCoordinator coordinator,
        final boolean ownsCoordinator)
    {
        JdkAccess.buffers().resolved("com.google.gson.Gson").resolved("jdk.net.UnixDomainPrincipal").require();
        this.config = config;
        this.log = log;
        eventLog = new NodeEventLog(config, log);
        this.onFailure = (failure) ->
        {
            eventLog.onFailure(failure.withoutRestart());
            onFailure.accept(failure);
        };
        this.coordinator = coordinator;
        this.ownsCoordinator = ownsCoordinator;
    }

    /**
     * Starts a node as {@link #launch(NodeConfig, PrintStream, Consumer)} does, but logs to the {@link System.Logger} that is
     * named after this class. The node's threads never wait for that logger, whereas they do wait for a stream.
     *
     * @param config    the configuration of the node.
     * @param onFailure called at most once, on a dedicated thread, if the node fails and must be closed.
     * @return the running node, which the caller must close.
     */
    public static Node launch(final NodeConfig config, final Consumer<NodeFailure> onFailure)
    {
        return launch(new Node(config, Loggers.of(Node.class), onFailure, new NodeCoordinator(config), true),
            (waitedNs) -> waitedNs <= config.driverTimeoutNs());
    }

    /**
     * Starts a node as {@link #launch(NodeConfig, PrintStream, Consumer, LongPredicate, NodeCoordinator)} does, but logs as
     * {@link #launch(NodeConfig, Consumer)} does.
     *
     * @param config            the configuration of the node.
     * @param onFailure         called at most once, on a dedicated thread, if the node fails and must be closed.
     * @param shouldKeepWaiting returns whether to keep waiting for the media driver, given the nanoseconds waited so far.
     * @param coordinator       the embedded coordinator, which the caller must close.
     * @return the running node, which the caller must close.
     */
    public static Node launch(
        final NodeConfig config,
        final Consumer<NodeFailure> onFailure,
        final LongPredicate shouldKeepWaiting,
        final NodeCoordinator coordinator)
    {
        return launch(new Node(config, Loggers.of(Node.class), onFailure, coordinator, false), shouldKeepWaiting);
    }

    /**
     * Starts a node. Blocks until the journal is recovered and the agents are running, and waits up to
     * {@code belay.driver.timeout} for a media driver. Does not wait for the markets to become live.
     *
     * @param config    the configuration of the node.
     * @param err       the stream for warnings and errors. The node does not close it.
     * @param onFailure called at most once, on a dedicated thread, if the node fails and must be closed. A failed node neither
     *                  accepts nor acknowledges appends. The callback may close the node.
     * @return the running node, which the caller must close. It accepts appends for a market as soon as the market is live.
     * @throws NodeRefusedException if the directory, an endpoint, the media driver or the embedded coordinator cannot be used, or
     *         if the journal has already failed in this process.
     * @throws JournalException if the journal cannot be opened.
     * @throws DriverRefusedException if an embedded media driver cannot start.
     */
    public static Node launch(
        final NodeConfig config, final PrintStream err, final Consumer<NodeFailure> onFailure)
    {
        return launch(config, err, onFailure, (waitedNs) -> waitedNs <= config.driverTimeoutNs());
    }

    /**
     * Starts a node as {@link #launch(NodeConfig, PrintStream, Consumer)} does, but lets the caller decide how long to wait for
     * the media driver. The journal is open during the wait. Use this method to restart a node that was closed after it lost its
     * driver.
     *
     * @param config            the configuration of the node.
     * @param err               the stream for warnings and errors. The node does not close it.
     * @param onFailure         called at most once, on a dedicated thread, if the node fails and must be closed.
     * @param shouldKeepWaiting called every few milliseconds while no driver responds, with the nanoseconds waited so far;
     *                          returns whether to keep waiting. If it returns true for {@code Long.MAX_VALUE}, the node does not
     *                          log that it is waiting, and leaves that to the caller.
     * @return the running node, which the caller must close. It accepts appends for a market as soon as the market is live.
     * @throws NodeRefusedException if the node cannot start, or if the caller stops waiting for the driver.
     * @throws JournalException if the journal cannot be opened.
     * @throws DriverRefusedException if an embedded media driver cannot start.
     */
    public static Node launch(
        final NodeConfig config,
        final PrintStream err,
        final Consumer<NodeFailure> onFailure,
        final LongPredicate shouldKeepWaiting)
    {
        return launch(new Node(config, Loggers.printingTo(err), onFailure, new NodeCoordinator(config, err), true),
            shouldKeepWaiting);
    }

    /**
     * Starts a node as {@link #launch(NodeConfig, PrintStream, Consumer, LongPredicate)} does, with an embedded coordinator that
     * keeps running when the node is closed. Restarting the node after the loss of its media driver then does not take a member
     * out of the coordinator cluster.
     *
     * @param config      the configuration of the node.
     * @param err         the stream for warnings and errors. The node does not close it.
     * @param onFailure   called at most once, on a dedicated thread, if the node fails and must be closed.
     * @param shouldKeepWaiting    given the nanoseconds waited so far, returns whether to keep waiting for the media driver.
     * @param coordinator created from the same configuration. The first node starts it, and the caller must close it.
     * @return the running node, which the caller must close. It accepts appends for a market as soon as the market is live.
     * @throws NodeRefusedException if the node cannot start, or if the caller stops waiting for the driver.
     * @throws JournalException if the journal cannot be opened.
     * @throws DriverRefusedException if an embedded media driver cannot start.
     */
    public static Node launch(
        final NodeConfig config,
        final PrintStream err,
        final Consumer<NodeFailure> onFailure,
        final LongPredicate shouldKeepWaiting,
        final NodeCoordinator coordinator)
    {
        return launch(new Node(config, Loggers.printingTo(err), onFailure, coordinator, false), shouldKeepWaiting);
    }

    private static Node launch(final Node node, final LongPredicate shouldKeepWaiting)
    {
        try
        {
            node.start(shouldKeepWaiting);

            return node;
        }
        catch (final RuntimeException ex)
        {
            final boolean isCausedByDriverLoss = null != node.failures && node.failures.isCausedByDriverLoss(ex);
            node.eventLog.onFailure(String.valueOf(ex.getMessage()));
            final boolean isRefused = !node.isStartLogged;
            node.close();
            if (isRefused)
            {
                NodeEventLog.logFailedStart(node.config.directory(), ex.getMessage());
            }

            throw isCausedByDriverLoss ? new NodeRefusedException(NodeFailure.Kind.DRIVER_LOST, "the media driver in " +
                node.aeronDirectory + " stopped responding while the node was starting; " +
                "start the driver, then start the node again", ex) : node.withRemedy(ex);
        }
    }

    /** Replaces Aeron's error for a full shared-memory file system with one that gives the remedy. */
    private RuntimeException withRemedy(final RuntimeException ex)
    {
        return ex instanceof RegistrationException refusal && ErrorCode.STORAGE_SPACE == refusal.errorCode() ?
            new NodeRefusedException(NodeFailure.Kind.NOT_USABLE, "the media driver in " + aeronDirectory + " has no space for " +
            "this node's buffers: free some space there, or reduce belay.wal.term.length", ex) : ex;
    }

    /**
     * Returns the id of the node's journal.
     *
     * @return the id, which is assigned when the journal is created.
     */
    public long journalId()
    {
        return journalId;
    }

    /**
     * Returns the directory of the node's media driver.
     *
     * @return the Aeron directory through which local clients connect.
     */
    public String aeronDirectory()
    {
        return aeronDirectory;
    }

    /**
     * Returns whether the links to other nodes use a private media driver; see {@code belay.driver.private}.
     *
     * @return true if the node runs a private driver.
     */
    public boolean hasPrivateDriver()
    {
        return hasPrivateDriver;
    }

    /**
     * Enables {@link #reload}, and with it {@code belay config reload}. Thread-safe.
     *
     * @param source the object with whose {@link ReloadableConfig#config()} this node was launched.
     */
    public void enableReload(final ReloadableConfig source)
    {
        reloadable = source;
    }

    /**
     * Reads the settings again, validates all of them, and applies the changes that need no restart. Blocks until they are in
     * effect. Thread-safe. It is refused unless {@link #enableReload} has been called.
     *
     * @param isDryRun true to only validate the settings, and report the changes.
     * @return the changes, or the reason for a refusal or failure.
     */
    public ReloadReport reload(final boolean isDryRun)
    {
        final NodeWiring agents = wiring;
        if (null == agents || null == reloadable)
        {
            return ReloadableConfig.unfinished(Change.Ending.REFUSED,
                "the node is starting or stopping, or is embedded in a program that has not called Node.enableReload");
        }

        return reloadable.reload(isDryRun, agents::checkReload, (next) ->
        {
            storeMarketNames(next);
            agents.applyReload(next);
        });
    }

    private void start(final LongPredicate shouldKeepWaiting)
    {
        if (FAILED_JOURNALS.contains(canonicalDirectory()))
        {
            throw new NodeRefusedException(
                NodeFailure.Kind.JOURNAL_FAILED, NodeFailureHandler.journalFailedMessage(config.directory()), null);
        }

        final RebuildDirectory rebuild = new RebuildDirectory(config.directory());
        if (rebuild.isUnfinished()) // A new, empty journal would restart every market at txid 1.
        {
            throw new NodeRefusedException(NodeFailure.Kind.NOT_USABLE, rebuild + " holds an unfinished rebuild: run 'belay " +
                "rebuild' again to finish it, or delete " + rebuild.work() + " to start empty", null);
        }

        config.scheduling().requireUsable();
        closeables.push(Loggers.keepThread());
        createDirectory();
        CopyOnWrite.warning(config.directory()).ifPresent((warning) -> log.log(WARNING, warning));
        final FsyncTimes fsyncTimes = new FsyncTimes();
        final LoadedMarketList markets = loadMarketList();
        final ChronicleJournal journal =
            ChronicleJournal.open(config.journal(), epochClock, fsyncTimes, markets.list()::isDeleted);
        closeables.push(() -> close(journal));
        closeables.push(this::logStop); // Runs while the journal lock still excludes the next node.
        journalId = journal.journalId();
        markets.onJournalLocked();
        storeMarketNames(config);
        roles = MarketRoles.of(config.markets().stream().filter((each) -> !markets.overridesSettings(each.marketId())).toList(),
            journal.markets());

        final NodeDriver driver = closeLater(NodeDriver.of(config, log));
        aeronDirectory = driver.directory();
        DevLookup.recordNode(aeronDirectory, config.directory());
        // This process holds the journal lock, so the previous node in this directory is dead.
        final long predecessor = NodeMarkFile.instanceIn(config.directory());
        final long lastActivityMs = NodeEventLog.lastActivityMs(config.directory());
        final long instance = new SecureRandom().nextLong();
        final NodeMarkFile mark = closeLater(NodeMarkFile.create(
            config.directory(), config.self().id(), config.self().name(), instance, aeronDirectory, epochClock.time()));
        closeables.push(mark::markClosed);
        final NodeErrors errors = new NodeErrors(mark.errors(), epochClock, log);
        closeables.push(errors::stopRecording); // A thread that is blocked in the name service can outlive the node.
        warn(journal);
        closeables.push(() -> coordinator.reportTo(null));
        coordinator.start(errors);

        failures = new NodeFailureHandler(config, aeronDirectory, errors, onFailure);
        final boolean isWaitLoggedElsewhere = config.driverEmbedded() || shouldKeepWaiting.test(Long.MAX_VALUE);
        final DriverWaitLogger wait = isWaitLoggedElsewhere ? null : closeLater(DriverWaitLogger.begin(aeronDirectory, log));
        final AeronStreams streams = closeLater(driver.connect(failures::onAeronError, failures, shouldKeepWaiting));
        failures.watch(streams);
        final NodeCounters counters =
            new NodeCounters(streams.aeron(), config.self().id(), config.self().name(), instance);
        final NodeGauges gauges = closeLater(new NodeGauges(counters)); // The first request that the driver must respond to.
        CloseHelper.close(wait);
        new DuplicateNodeCheck(streams.aeron(), config.self(), instance, log, () -> mark.touch(epochClock.time()))
            .awaitNoDuplicate(predecessor, gauges.registrationId());
        final LinkDriver links = closeLater(LinkDriver.open(config, driver, streams, failures, log));
        hasPrivateDriver = links.isPrivate();
        final LinkMonitor link = new LinkMonitor(config, aeronDirectory, links.counters(streams), errors);
        link.warn(log);

        final AgentHeartbeats heartbeats = new AgentHeartbeats(SystemNanoClock.INSTANCE, epochClock, mark);
        failures.watch(heartbeats);
        final NodeWiring agents =
            closeLater(new NodeWiring(config, markets, instance, streams, links, journal, fsyncTimes, errors, failures));
        eventLog.onStart(lastActivityMs);
        isStartLogged = true;
        agents.run(gauges, heartbeats, link, mark, eventLog, this::reload);
        wiring = agents;
        config.scheduling().compiler().applySetting(Loggers.lines(log));
    }

    private void logStop()
    {
        if (isStartLogged)
        {
            eventLog.onStop();
        }
    }

    private LoadedMarketList loadMarketList()
    {
        try
        {
            return LoadedMarketList.open(config.directory());
        }
        catch (final UncheckedIOException ex)
        {
            throw new NodeRefusedException(NodeFailure.Kind.NOT_USABLE, ex.getMessage(), ex);
        }
    }

    /** Returns the node directory, with symbolic links resolved if the directory exists. */
    private Path canonicalDirectory()
    {
        try
        {
            return config.directory().toRealPath();
        }
        catch (final IOException ex)
        {
            return config.directory().toAbsolutePath().normalize();
        }
    }

    /**
     * Closes the journal, and remembers whether it has failed. The failure callback receives only the first failure, so it misses
     * a failure of the final fsync, and one that follows the loss of the driver.
     */
    private void close(final ChronicleJournal journal)
    {
        try
        {
            journal.close();
            if (null == journal.failure())
            {
                return;
            }
        }
        catch (final RuntimeException ex)
        {
            log.log(ERROR, ex.getMessage());
        }

        FAILED_JOURNALS.add(canonicalDirectory());
    }

    private <T extends AutoCloseable> T closeLater(final T part)
    {
        closeables.push(part);

        return part;
    }

    private void createDirectory()
    {
        if (ReaderDirectory.isReaderDirectory(config.directory()))
        {
            throw new NodeRefusedException(NodeFailure.Kind.NOT_USABLE, "belay.dir=" + config.directory() + " contains the " +
                "journal of a reader ('belay read --journal'), which the reader would lose: choose another directory", null);
        }

        try
        {
            Files.createDirectories(config.directory());
        }
        catch (final IOException ex)
        {
            final String why = Files.exists(config.directory()) ?
                "the path is not a directory" : "the directory cannot be created: " + ex;
            throw new NodeRefusedException(NodeFailure.Kind.NOT_USABLE,
                "belay.dir=" + config.directory() + " cannot be used: " + why, ex);
        }
    }

    /** Stores the market names for tools that read the journal, which contains only market ids. */
    private void storeMarketNames(final NodeConfig current)
    {
        try
        {
            MarketNamesFile.save(config.directory(), current.markets().stream().map(MarketDefinition::name).toList());
        }
        catch (final IOException ex)
        {
            log.log(WARNING, "WARNING the names of new markets cannot be stored in " + config.directory() +
                ", so 'belay dump' will show market ids instead: " + ex.getMessage());
        }
    }

    /** Logs the startup warnings. */
    private void warn(final ChronicleJournal journal)
    {
        if (WriteMode.DIRECT == config.writeMode() && 0 == journal.directBytes())
        {
            log.log(WARNING, "WARNING the file system of " + config.directory() + " does not support direct I/O with blocks " +
                "of 64 KiB or less: the journal uses the page cache instead, which is equally durable but has a higher tail " +
                "latency");
        }

        for (final MarketRoles role : roles)
        {
            if (1 == role.effective().w() && 1 == role.effective().wMin())
            {
                log.log(WARNING, "WARNING " + ConfiguredNode.singleReplicaWarning(role.effective()));
            }

            if (role.differs())
            {
                log.log(WARNING, "WARNING market " + role.effective().name() + ": the configuration specifies " +
                    describePlacement(role.configured()) + "; the journal records " + describePlacement(role.effective()) +
                    ", and the journal takes precedence");
            }
        }
    }

    private String describePlacement(final MarketDefinition market)
    {
        return "owner " + nodeName(market.ownerNodeId()) +
            (0 == market.standbyNodeId() ? "" : ", standby " + nodeName(market.standbyNodeId())) + ", W=" + market.w();
    }

    private String nodeName(final int nodeId)
    {
        return config.nodes().values().stream()
            .filter((node) -> node.id() == nodeId)
            .map(NodeConfig.NodeAddress::name)
            .findFirst()
            .orElse("with id " + nodeId);
    }

    /**
     * Prepares a graceful shutdown. Where a market may run degraded, the other node takes it over or continues it at W=1, so that
     * a planned stop pauses appends for only milliseconds. Blocks for at most one second. Later calls have no effect.
     * <p>
     * {@link #close()} calls this method. A caller that manages the {@link NodeCoordinator} itself should call it before closing
     * the coordinator.
     */
    public void leave()
    {
        leave(GRACEFUL_SHUTDOWN_TIMEOUT_NS);
    }

    void leave(final long timeoutNs)
    {
        if (null != wiring && !hasLeft)
        {
            hasLeft = true;
            wiring.shutDownGracefully(timeoutNs);
        }
    }

    /**
     * Shuts the node down gracefully (see {@link #leave()}), stops its threads and closes its journal. Blocks until the agents
     * have stopped, which includes any disk write in progress. Idempotent.
     */
    @Override
    public void close()
    {
        leave();
        closeAbruptly();
        Loggers.flush();
    }

    /** Releases all resources without notifying the other nodes, to which this looks like a killed process. */
    void closeAbruptly()
    {
        if (ownsCoordinator)
        {
            coordinator.close(); // Closed first: if it is the leader, a new one is elected while this node still runs.
        }

        while (!closeables.isEmpty())
        {
            try
            {
                CloseHelper.quietClose(closeables.pop());
            }
            catch (final InternalError ex) // The journal and the driver must be released even if a mapping has failed.
            {
                log.log(ERROR, "a memory-mapped file of the node cannot be written; check whether " + config.directory() +
                    " or /dev/shm is full or has failed");
            }
        }

        wiring = null; // A reference to a closed node must not retain its memory.
    }

    @Override
    public String toString()
    {
        return "node " + config.self().name() + " pid " + SystemUtil.getPid() + " " + config.directory();
    }
}
