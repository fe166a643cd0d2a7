package io.belay.runner;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.belay.client.BelayClient;
import io.belay.client.BelayException;
import io.belay.client.log.ClientLogAppender;
import io.belay.client.log.MarketConnection;
import io.belay.fanout.AgentReader;
import io.belay.fanout.BelayReader;
import io.belay.fanout.MarketSnapshot;
import io.belay.fanout.NodeFollower;
import io.belay.fanout.ReadPosition;
import io.belay.fanout.ReaderException;
import io.belay.runner.internal.MachineFiles;
import io.belay.support.internal.log.Loggers;
import io.belay.support.thread.Interrupts;
import io.belay.transport.DriverNodes;
import io.belay.transport.NodeCounter;
import io.belay.transport.OutboundStream;
import io.belay.transport.RemoteNode;
import io.belay.transport.TransportException;
import io.belay.wake.Sleeper;
import org.agrona.CloseHelper;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Runs a {@link RunnerCycle} on Aeron and the system clocks, and reconnects after the loss of the media driver. */
final class ReplicaHost implements RunnerCycle.Host
{
    private static final System.Logger LOGGER = Loggers.of(Replica.class);
    private static final long STATUS_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long RECONNECT_NS = TimeUnit.MILLISECONDS.toNanos(200);
    /** How often a read-only replica, which has no connection to the driver, checks that its status file still exists. */
    private static final long REPUBLISH_NS = TimeUnit.SECONDS.toNanos(5);
    /** Outputs are resent for as long as it takes, because giving up on one while a later one is stored would leave a gap. */
    private static final long OUTPUT_TIMEOUT_NS = TimeUnit.DAYS.toNanos(365);
    private static final long REGISTRATION_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long REGISTRATION_POLL_NS = TimeUnit.MILLISECONDS.toNanos(5);
    /** A problem is not logged again just because it names the next append. */
    private static final Pattern APPEND_NUMBERS = Pattern.compile("=\\d+");
    private static final String NO_ADDRESSES = "can neither store snapshots nor take over, because it has no address for the " +
        "primary's node. Set belay.node.NAME.clients for both nodes, and restart them";

    private final Replica.Context config;
    private final ThreadIdler idler;
    private final ReplyHandler replyHandler;
    private final Consumer<Role> roleHandler;
    private final Path driverDirectory;
    private final ClientLogAppender log;
    private String node;
    private String name;
    private byte[] nodeName;
    private byte[] nodeAddresses = new byte[0];
    private boolean hasRemoteNodes;
    private boolean hasLocalPeer;
    private ReplicaStatusFile statusFile;
    private OwnerTasks tasks;
    private DriverConnection driver;
    private Sleeper sleeper;
    private AgentReader reader;
    private RunnerCycle cycle;
    private String loggedProblem = "";
    private long statusNs = System.nanoTime();
    private long reconnectNs = statusNs;

    ReplicaHost(
        final Replica.Context config, final ThreadIdler idler, final ReplyHandler replyHandler, final Consumer<Role> roleHandler)
    {
        this.config = config;
        this.idler = idler;
        this.replyHandler = replyHandler;
        this.roleHandler = roleHandler;
        driverDirectory = Path.of(DriverNodes.driverDirectory(config.aeronDirectoryName));
        log = new ClientLogAppender(() -> new ClientLogAppender.Target(
            DriverConnection.clientContext(driver.aeron, name, node), config.market), (attempt) -> driver.execute(attempt));
    }

    /** Finds the node, registers the replica, and starts the state machine. After an exception, call {@link #stop}. */
    RunnerCycle start(final StateMachine machine)
    {
        try
        {
            node = config.isReadOnly ? Objects.requireNonNullElse(config.node, "") : findNode();
            name = config.isReadOnly ? config.name : config.market + "@" + node;
            nodeName = node.getBytes(UTF_8);
            statusFile = new ReplicaStatusFile(config.market, name, node);
            tasks = new OwnerTasks(config, node, name);
            requireMarkets(); // A misspelt market must not leave a status behind.
            publishStatus();
            if (!config.isReadOnly)
            {
                listen();
                awaitRegistration();
            }

            final long instance = new SecureRandom().nextLong() | 1;
            cycle = new RunnerCycle(config, restore(machine), machine, log, this, instance);
            writeStatus(System.nanoTime());

            return cycle;
        }
        catch (final BelayException | TransportException | IOException ex)
        {
            throw cannotStart(StateMachineException.Code.UNREACHABLE, ex);
        }
        catch (final ReaderException ex)
        {
            throw cannotStart(
                ReaderException.Code.DAMAGED == ex.code() ? StateMachineException.Code.SNAPSHOT :
                    StateMachineException.Code.UNREACHABLE, ex);
        }
    }

    private void requireMarkets()
    {
        final BelayReader.Context context = readerContext().liveOnly(true);
        BelayReader.connect(
            config.isReadOnly || null == config.outputMarket ? context : context.markets(config.market, config.outputMarket))
            .close();
    }

    /** The node authenticates the senders of frames only once it knows that the market is a state machine's. */
    private void awaitRegistration() throws IOException
    {
        final MachineFiles files = new MachineFiles(driverDirectory, node);
        final long startNs = System.nanoTime();
        while (Files.exists(files.list()) && null == files.find(config.market) &&
            System.nanoTime() - startNs < REGISTRATION_TIMEOUT_NS && !Interrupts.isPending())
        {
            LockSupport.parkNanos(REGISTRATION_POLL_NS);
        }
    }

    private StateMachineException cannotStart(final StateMachineException.Code code, final Exception cause)
    {
        return new StateMachineException(Interrupts.isPending() ? StateMachineException.Code.INTERRUPTED : code,
            "the replica of market '" + config.market + "' cannot start: " +
            (cause instanceof IOException ? cause.toString() : cause.getMessage()), cause);
    }

    /** Waits for the driver and the node. This also loads the client's classes, which would otherwise delay a failover. */
    private String findNode()
    {
        final long timeoutNs = config.connectTimeout.toNanos();
        try (BelayClient client = BelayClient.connect(new BelayClient.Context().aeronDirectoryName(config.aeronDirectoryName)
            .node(config.node).connectTimeoutNs(timeoutNs)))
        {
            driver = new DriverConnection(driverDirectory.toString(), timeoutNs);

            return client.nodeName();
        }
    }

    private void publishStatus() throws IOException
    {
        if (!name.isEmpty() && (!config.isReadOnly || Files.isDirectory(driverDirectory)))
        {
            statusFile.publishIn(driverDirectory);
        }

        if (!config.isReadOnly)
        {
            MachineFiles.write(new MachineFiles(driverDirectory, node).outputMarket(config.market),
                Objects.requireNonNullElse(config.outputMarket, ""));
        }
    }

    private void listen()
    {
        sleeper = Sleeper.ofAgent(driverDirectory);
        idler.use(sleeper);
        try
        {
            driver.listen(config.market, config.address, sleeper);
        }
        catch (final RuntimeException ex)
        {
            throw new StateMachineException(StateMachineException.Code.UNREACHABLE, "replica '" + name + "' cannot listen " +
                "for gateways" + (null == config.address ? "" : " at " + config.address) + ": " + ex.getMessage(), ex);
        }

        findAddresses();
    }

    private void findAddresses()
    {
        final List<RemoteNode> nodes = driver.isLost() ? List.of() : RemoteNode.findAll(driver.aeron);
        if (!nodes.isEmpty())
        {
            hasRemoteNodes = nodes.stream().anyMatch((each) -> !each.name().equals(node));
            nodeAddresses =
                nodes.stream().map((each) -> each.name() + "=" +
                    each.endpoint()).collect(Collectors.joining(",")).getBytes(UTF_8);
        }
    }

    private ReplicatedState restore(final StateMachine machine)
    {
        try (MarketSnapshot snapshot =
            config.ignoresSnapshots ? null : SnapshotLoader.open(config, this::readerContext, logger()))
        {
            return SnapshotFormat.start(config.market, null == snapshot ? null : snapshot.content(), machine, config.version);
        }
    }

    private BelayReader.Context readerContext()
    {
        return new BelayReader.Context().aeronDirectoryName(config.aeronDirectoryName).node(node.isEmpty() ? null : node)
            .from(config.server).link(config.link).temporaryDirectory(config.temporaryDirectory).markets(config.market);
    }

    /** Runs one duty cycle, and returns the amount of work done. */
    int doWork()
    {
        final long nowNs = System.nanoTime();
        int work = 0;
        if (config.isReadOnly || null != driver)
        {
            work = runCycle(nowNs);
        }
        else
        {
            cycle.waitForDriver(nowNs);
        }

        if (nowNs - statusNs >= STATUS_INTERVAL_NS)
        {
            maintainConnection(nowNs);
            writeStatus(nowNs);
        }

        return work;
    }

    private int runCycle(final long nowNs)
    {
        try
        {
            return cycle.doWork(nowNs);
        }
        catch (final RuntimeException ex)
        {
            if (ex instanceof StateMachineException || null == driver || !driver.isLost())
            {
                throw ex;
            }

            onDriverLost();

            return 0;
        }
    }

    private void maintainConnection(final long nowNs)
    {
        if (null != driver && !driver.aeron.isDriverAlive())
        {
            onDriverLost();
        }
        else if (null == driver && nowNs - reconnectNs >= 0)
        {
            reconnectNs = nowNs + (config.isReadOnly ? REPUBLISH_NS : RECONNECT_NS);
            reconnect();
        }
    }

    private void onDriverLost()
    {
        cycle.detach("is waiting for its media driver: " + driver.aeron.describeLoss("the one in " + driverDirectory +
            " is lost"));
        disconnect();
    }

    private void disconnect()
    {
        CloseHelper.quietCloseAll(log, driver, idler);
        driver = null;
        sleeper = null;
    }

    /** Blocks only while a running driver responds. The replica cannot do anything else without one. */
    private void reconnect()
    {
        try
        {
            driver = config.isReadOnly ? null : new DriverConnection(driverDirectory.toString(), 0);
            publishStatus();
            if (null != driver)
            {
                listen();
            }
        }
        catch (final TransportException | IOException | UncheckedIOException ex)
        {
            disconnect();
        }
        catch (final StateMachineException ex)
        {
            if (null == driver || !driver.isLost())
            {
                throw ex;
            }

            disconnect();
        }
    }

    private void writeStatus(final long nowNs)
    {
        statusNs = nowNs;
        final String cycleProblem = cycle.problem();
        final String problem = cycleProblem.isEmpty() && lacksAddresses(nowNs) ? NO_ADDRESSES : cycleProblem;
        statusFile.write(cycle, problem, nowNs, System.currentTimeMillis());
        if (!problem.equals(loggedProblem) &&
            !APPEND_NUMBERS.matcher(problem).replaceAll("").equals(APPEND_NUMBERS.matcher(loggedProblem).replaceAll("")))
        {
            LOGGER.log(problem.isEmpty() ? INFO : WARNING,
                subject() + (problem.isEmpty() ? "no longer has a problem" : problem));
        }

        loggedProblem = problem;
    }

    /** Returns whether the replica follows a primary at a node to which it could not connect for a snapshot or a takeover. */
    private boolean lacksAddresses(final long nowNs)
    {
        if (hasRemoteNodes || hasLocalPeer || null == driver || driver.isLost() || !cycle.followsOtherNode(nowNs))
        {
            return false;
        }

        hasLocalPeer = NodeCounter.find(driver.aeron.counters()).stream().anyMatch((each) -> !each.nodeName().equals(node));

        return !hasLocalPeer && !isRemote();
    }

    /** Thread-safe. */
    ReplicaStatus status()
    {
        return statusFile.read();
    }

    @Override
    public NodeFollower openReader(final ReadPosition from)
    {
        final BelayReader.Context context = readerContext().name(name).positions(Map.of(config.market, from));
        reader = config.isReadOnly ? null : new AgentReader(context, sleeper);

        return config.isReadOnly ? new ReadOnlyFollower(context) : reader;
    }

    @Override
    public int nodeId()
    {
        return reader.nodeId();
    }

    @Override
    public int pollHellos(final GatewayServer server, final long nowNs)
    {
        return null == driver ? 0 : driver.pollHellos(server, nowNs);
    }

    @Override
    public OutboundStream openReplies(final String endpoint, final int streamId)
    {
        return driver.openReplies(endpoint, streamId,
            (error) -> logger().log(WARNING, "cannot respond to a gateway: " + error.getMessage()));
    }

    @Override
    public void wakeGateways()
    {
        if (null != sleeper)
        {
            sleeper.ring();
        }
    }

    @Override
    public byte[] nodeName()
    {
        return nodeName;
    }

    @Override
    public byte[] nodeAddresses()
    {
        return nodeAddresses;
    }

    @Override
    public void closeLog()
    {
        CloseHelper.quietClose(log);
    }

    @Override
    public MarketConnection connectOutputs(final long clientId)
    {
        final DriverConnection current = driver;

        return new ClientLogAppender(() -> new ClientLogAppender.Target(
            DriverConnection.clientContext(current.aeron, name, node).endAfterLoss(true).remote(hasRemoteNodes)
                .clientId(clientId).window(OutputWriter.WINDOW).outcomeTimeoutNs(OUTPUT_TIMEOUT_NS), config.outputMarket),
            current::execute);
    }

    @Override
    public CompletableFuture<Void> storeSnapshot(
        final SnapshotScheduler.Summary summary,
        final SnapshotScheduler.Content content,
        final CompletableFuture<Void> confirmation) throws IOException
    {
        return tasks.storeSnapshot(summary, content, confirmation, isRemote());
    }

    @Override
    public CompletableFuture<Void> takeOver()
    {
        return tasks.takeOver(isRemote(), logger());
    }

    /** Looks the addresses up again, because the node may have restarted with another configuration. */
    private boolean isRemote()
    {
        if (null != driver)
        {
            findAddresses();
        }

        return hasRemoteNodes;
    }

    @Override
    public void onReply(final Reply reply)
    {
        replyHandler.onReply(reply);
    }

    @Override
    public void onRole(final Role role)
    {
        if (Role.PRIMARY == role)
        {
            findAddresses();
        }

        if (Role.STOPPED != role)
        {
            writeStatus(System.nanoTime());
        }

        roleHandler.accept(role);
    }

    @Override
    public long nanoTime()
    {
        return System.nanoTime();
    }

    @Override
    public long wallClockMs()
    {
        return System.currentTimeMillis();
    }

    @Override
    public System.Logger logger()
    {
        return Loggers.prefixed(subject(), LOGGER);
    }

    private String subject()
    {
        return "replica '" + (name.isEmpty() ? config.market : name) + "' ";
    }

    /** Ends the replica and releases everything. The status file keeps the reason, unless the replica was closed. */
    void stop(final StateMachineException reason)
    {
        try
        {
            if (null != cycle)
            {
                cycle.stop(reason);
            }
        }
        finally
        {
            if (null != statusFile)
            {
                statusFile.write(cycle, StateMachineException.Code.CLOSED == reason.code() ? "" : "has stopped: " +
                    reason.getMessage(),
                    System.nanoTime(), System.currentTimeMillis());
            }

            disconnect();
            CloseHelper.quietCloseAll(tasks, statusFile);
        }
    }
}
