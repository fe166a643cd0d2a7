package io.belay.testkit;

import io.belay.client.BelayClient;
import io.belay.client.BelayException;
import io.belay.client.Change;
import io.belay.client.Operator;
import io.belay.driver.DriverConfig;
import io.belay.fanout.BelayReader;
import io.belay.node.ConfigException;
import io.belay.node.NodeConfig;
import io.belay.node.NodeStatus;
import io.belay.node.Settings;
import io.belay.node.config.ClusterConfig;
import io.belay.runner.DeterminismCheck;
import io.belay.runner.Gateway;
import io.belay.runner.Replica;
import io.belay.runner.StateMachine;
import io.belay.support.api.PublicApi;
import io.belay.support.child.ChildProcess;
import io.belay.support.internal.JdkAccess;
import org.agrona.IoUtil;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Two real nodes for the tests of an application. The nodes {@link #ALPHA} and {@link #BETA} and their shared media driver run as
 * separate processes, on free loopback ports. At first, alpha owns all markets and beta is their standby.
 * <pre>{@code
 * try (TestCluster cluster = TestCluster.start(temporaryDirectory, "ORDERS");
 *     Replica first = Replica.start(cluster.replicaContext(TestCluster.ALPHA, "ORDERS"), new OrderBook());
 *     Replica second = Replica.start(cluster.replicaContext(TestCluster.BETA, "ORDERS"), new OrderBook());
 *     ConcurrentGateway gateway = ConcurrentGateway.connect(cluster.gatewayContext("ORDERS")))
 * {
 *     gateway.submit("buy 100 at 42").join();
 *     cluster.failOverTo(TestCluster.BETA);
 *     assertEquals("filled", gateway.submit("sell 100 at 42").join().text());
 *     cluster.checkDeterminism("ORDERS", OrderBook::new);
 * }
 * }</pre>
 * <p>
 * With the default settings, a market changes its owner only when the test says so, however loaded the machine is. Each method
 * blocks until its effect is complete. If that fails, takes more than 90 seconds or is interrupted, the method throws an
 * {@link IllegalStateException} whose message includes the status and the logs of the nodes. An unknown node or market causes an
 * {@link IllegalArgumentException}. The processes exit if this JVM dies.
 * <p>
 * The JVM needs {@code --add-opens java.base/jdk.internal.misc=ALL-UNNAMED}. Not thread-safe, but several clusters may run at the
 * same time.
 */
@PublicApi
public final class TestCluster implements AutoCloseable
{
    /** The name of the node that initially owns the markets. */
    public static final String ALPHA = ClusterConfig.ALPHA;
    /** The name of the node that initially is the standby of the markets. */
    public static final String BETA = ClusterConfig.BETA;

    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final long POLL_INTERVAL_MS = 20;
    private static final int RESEND_BUFFER_LENGTH = 4 << 20;
    private static final Set<String> RESERVED_SETTINGS =
        Set.of("belay.node", "belay.dir", "belay.markets", "belay.driver.embedded", "aeron.dir");

    private final Path directory;
    private final List<String> markets;
    /** In shared memory. The test's directory could be too long for the paths of the nodes' Unix sockets. */
    private final String aeronDirectory = DriverConfig.embedded().directory();
    private final ClusterConfig config;
    private final ClusterProcess driver;
    private final List<ClusterProcess> nodes;
    private boolean isClosed;

    /** A step that waits for other processes. */
    private interface Action
    {
        void run() throws IOException, InterruptedException;
    }

    private TestCluster(final Path directory, final List<String> markets, final Map<String, String> settings)
    {
        this.directory = directory.toAbsolutePath();
        this.markets = List.copyOf(markets);
        config = ClusterConfig.pair().withMarkets(this.markets).with("aeron.dir", aeronDirectory)
            .with("aeron.counters.buffer.length", "1m")
            .with("belay.journal.cycle.length", "4m")
            .with("belay.retry.interval", "100ms")
            .with("belay.disk.timeout", "60s")
            .with("belay.driver.timeout", "60s");
        settings.forEach(config::with);
        driver = new ClusterProcess("driver", this.directory, DriverMain.class,
            validate().driverProfile().name(), fileOf(ALPHA).toString());
        nodes = List.of(ALPHA, BETA).stream()
            .map((node) -> new ClusterProcess(node, this.directory, NodeMain.class, fileOf(node).toString())).toList();
    }

    /**
     * Starts a cluster with the default settings, and blocks until its markets accept appends.
     *
     * @param directory the directory for the journals, configuration files and logs, such as JUnit's {@code @TempDir}. It is
     *                  created if necessary, and never deleted. The journals of an earlier cluster in it are continued.
     * @param markets   the names of the markets; at least one.
     * @return the cluster, which the caller must close.
     */
    public static TestCluster start(final Path directory, final String... markets)
    {
        return start(directory, List.of(markets), Map.of());
    }

    /**
     * Starts a cluster as {@link #start(Path, String...)} does, with further settings.
     *
     * @param directory the directory for the journals, configuration files and logs.
     * @param markets   the names of the markets; at least one.
     * @param settings  {@code belay.*} and {@code aeron.*} settings for both nodes and the media driver, such as
     *                  {@code belay.market.failover.after}.
     * @return the cluster, which the caller must close.
     * @throws IllegalArgumentException if a setting is not valid, or is one that the cluster chooses itself.
     */
    public static TestCluster start(final Path directory, final List<String> markets, final Map<String, String> settings)
    {
        JdkAccess.requireBuffers();
        if (markets.isEmpty())
        {
            throw new IllegalArgumentException("a test cluster needs at least one market");
        }

        for (final String key : settings.keySet())
        {
            if (RESERVED_SETTINGS.contains(key))
            {
                throw new IllegalArgumentException("the test cluster sets " + key + " itself: remove it from the settings");
            }
        }

        final TestCluster cluster = new TestCluster(directory, markets, settings);
        try
        {
            cluster.perform("cannot start the cluster", cluster::launch);

            return cluster;
        }
        catch (final RuntimeException | Error ex)
        {
            cluster.close();
            throw ex;
        }
    }

    private NodeConfig validate()
    {
        try
        {
            return NodeConfig.from(Settings.of(configOf(ALPHA).properties()));
        }
        catch (final ConfigException ex)
        {
            throw new IllegalArgumentException(ex.getMessage(), ex);
        }
    }

    private ClusterConfig configOf(final String node)
    {
        return config.forNode(node, directory.resolve(node));
    }

    private Path fileOf(final String node)
    {
        return directory.resolve(node + ".properties");
    }

    private void launch() throws IOException, InterruptedException
    {
        Files.createDirectories(directory);
        for (final ClusterProcess node : nodes)
        {
            configOf(node.name()).write(fileOf(node.name()), List.of());
        }

        driver.start();
        for (final ClusterProcess node : nodes)
        {
            launch(node);
        }

        awaitSettled();
    }

    private void launch(final ClusterProcess node) throws IOException
    {
        node.start();
        driver.child().writeLine(Long.toString(node.child().pid()));
    }

    /**
     * Returns the settings for a client, at a node that is running. They include a resend buffer and long timeouts, so that a
     * failover or a slow machine only pauses the appends.
     *
     * @return a new context, which the caller may change.
     */
    public BelayClient.Context clientContext()
    {
        return clientContext(runningNodes().get(0)).resendBufferLength(RESEND_BUFFER_LENGTH).outcomeTimeoutNs(TIMEOUT.toNanos());
    }

    private BelayClient.Context clientContext(final ClusterProcess node)
    {
        return new BelayClient.Context().aeronDirectoryName(aeronDirectory).node(node.name()).connectTimeoutNs(TIMEOUT.toNanos());
    }

    /**
     * Returns the settings for a reader of all markets, which continues at the other node if its node is killed.
     *
     * @return a new context, which the caller may change.
     */
    public BelayReader.Context readerContext()
    {
        return new BelayReader.Context().aeronDirectoryName(aeronDirectory);
    }

    /**
     * Returns the settings for the replica of a state machine beside a node. The replica does not
     * {@linkplain Replica.Context#takeoverAfter take over} from a primary that has stopped, so call {@link #handOver} for that.
     * State hashes are compared more often than by default.
     *
     * @param node   {@link #ALPHA} or {@link #BETA}.
     * @param market the market of the state machine.
     * @return a new context, which the caller may change.
     */
    public Replica.Context replicaContext(final String node, final String market)
    {
        return new Replica.Context().aeronDirectoryName(aeronDirectory).node(node(node).name()).market(market(market))
            .takeoverAfter(Duration.ZERO).stateHashInterval(Duration.ofMillis(1)).connectTimeout(TIMEOUT)
            .temporaryDirectory(directory);
    }

    /**
     * Returns the settings for a gateway, which finds the primary beside either node.
     *
     * @param market the market of the state machine.
     * @return a new context, which the caller may change.
     */
    public Gateway.Context gatewayContext(final String market)
    {
        return new Gateway.Context().aeronDirectoryName(aeronDirectory).market(market(market)).connectTimeout(TIMEOUT);
    }

    /**
     * Returns the directory of the media driver, for applications that the test starts as separate processes.
     *
     * @return the path, which exists until the cluster is closed.
     */
    public String aeronDirectory()
    {
        return aeronDirectory;
    }

    /**
     * Returns what a node has printed.
     *
     * @param node {@link #ALPHA} or {@link #BETA}.
     * @return the lines of all its processes so far.
     */
    public String log(final String node)
    {
        return node(node).log();
    }

    /**
     * Returns the owner of a market, according to the nodes that are running. A killed or paused node remains the owner until a
     * failover. After an automatic change of owner, the result may be out of date for about 100 ms.
     *
     * @param market the market's name.
     * @return {@link #ALPHA} or {@link #BETA}.
     */
    public String owner(final String market)
    {
        market(market);
        final String[] owner = new String[1];
        perform("cannot determine the owner of " + market, () -> await("the running nodes agree on the owner", () ->
        {
            owner[0] = agreedOwner(market);

            return !owner[0].isEmpty();
        }));

        return owner[0];
    }

    /** Returns an empty string if the running nodes disagree, or one of them does not know the owner. */
    private String agreedOwner(final String market)
    {
        final Set<String> owners = runningNodes().stream()
            .map((node) -> statusOf(node, market).map(NodeStatus.Market::owner).orElse("")).collect(Collectors.toSet());

        return 1 == owners.size() ? owners.iterator().next() : "";
    }

    /**
     * Kills a node with SIGKILL, unless it is killed already. With the default settings, the markets refuse appends until the
     * node is {@linkplain #restart restarted}, or, if it was their owner, until a {@linkplain #failOverTo failover}.
     *
     * @param node {@link #ALPHA} or {@link #BETA}.
     */
    public void kill(final String node)
    {
        final ClusterProcess process = node(node);
        perform("cannot kill " + node, () -> process.kill(TIMEOUT.toMillis()));
    }

    /**
     * Starts a node again with its journal, after killing it if necessary. If the other node is running, this blocks until both
     * replicate all markets again. A node that has lost its markets in a failover becomes their standby.
     *
     * @param node {@link #ALPHA} or {@link #BETA}.
     */
    public void restart(final String node)
    {
        final ClusterProcess process = node(node);
        perform("cannot restart " + node, () ->
        {
            process.kill(TIMEOUT.toMillis());
            launch(process);
            awaitSettled();
        });
    }

    /**
     * Suspends a running node with SIGSTOP, as a long garbage collection or a frozen machine would.
     *
     * @param node {@link #ALPHA} or {@link #BETA}.
     */
    public void pause(final String node)
    {
        final ClusterProcess process = node(node);
        perform("cannot pause " + node, () -> require(process, ClusterProcess.State.RUNNING).pause());
    }

    /**
     * Lets a paused node continue. If the other node is running, this blocks until both replicate all markets again.
     *
     * @param node {@link #ALPHA} or {@link #BETA}.
     */
    public void resume(final String node)
    {
        final ClusterProcess process = node(node);
        perform("cannot resume " + node, () ->
        {
            require(process, ClusterProcess.State.PAUSED).resume();
            awaitSettled();
        });
    }

    /**
     * Makes a node the owner of a market, as {@code belay handover} does, unless it is the owner already. Both nodes must be
     * running.
     *
     * @param market the market's name.
     * @param node   the new owner: {@link #ALPHA} or {@link #BETA}.
     */
    public void handOver(final String market, final String node)
    {
        market(market);
        final ClusterProcess from = other(node(node));
        perform("cannot hand " + market + " over to " + node, () ->
        {
            nodes.forEach((each) -> require(each, ClusterProcess.State.RUNNING));
            awaitSettled();
            if (!node.equals(agreedOwner(market)))
            {
                change(from, (operator) -> operator.handOver(market, node, TIMEOUT.toNanos()));
                await(node + " owns the market", () -> node.equals(agreedOwner(market)) && isHealthy());
            }
        });
    }

    /**
     * Kills the other node, unless it is killed or paused already, and promotes this one for the other's markets, as
     * {@code belay promote} does. Those markets then run at W=1 until the other node returns. With the default settings, a market
     * that this node has owned before refuses appends until then.
     *
     * @param node the new owner, which must be running: {@link #ALPHA} or {@link #BETA}.
     */
    public void failOverTo(final String node)
    {
        final ClusterProcess to = node(node);
        final ClusterProcess from = other(to);
        perform("cannot fail over to " + node, () ->
        {
            require(to, ClusterProcess.State.RUNNING);
            if (from.isRunning())
            {
                awaitSettled();
                from.kill(TIMEOUT.toMillis());
            }

            final List<String> moving = markets.stream().filter((market) -> !node.equals(owner(market))).toList();
            if (!moving.isEmpty())
            {
                change(to, (operator) -> operator.promoteAllOf(from.name(), false, TIMEOUT.toNanos()));
                await(node + " owns the markets", () -> moving.stream().allMatch(
                    (market) -> statusOf(to, market).filter((status) -> status.isOwner() && status.isWell()).isPresent()));
            }
        });
    }

    /**
     * Replays a market on new instances of a state machine, to find out whether it is deterministic and its snapshots are
     * complete. Call this at the end of a test, while the primary is still running. For a state machine with a
     * {@linkplain Replica.Context#version version}, call {@link DeterminismCheck#run} with its context instead.
     *
     * @param market   the market of the state machine.
     * @param machines returns a new instance on each call.
     * @return what was compared.
     * @throws AssertionError if the instances differ from each other or from the primary. The message names the txid.
     */
    public DeterminismCheck.Result checkDeterminism(final String market, final Supplier<? extends StateMachine> machines)
    {
        final ClusterProcess owner = node(owner(market));

        return DeterminismCheck.run(replicaContext((owner.isRunning() ? owner : other(owner)).name(), market), machines);
    }

    /** Kills the nodes, stops the media driver and deletes its directory. Close clients and replicas first. Idempotent. */
    @Override
    public void close()
    {
        isClosed = true;
        boolean wasInterrupted = Thread.interrupted();
        for (final ClusterProcess process : List.of(nodes.get(0), nodes.get(1), driver))
        {
            try
            {
                process.kill(TIMEOUT.toMillis());
            }
            catch (final InterruptedException ex)
            {
                wasInterrupted = true; // The signal was sent, and the other processes must get theirs.
            }
            catch (final IOException ex)
            {
                System.getLogger(TestCluster.class.getName()).log(System.Logger.Level.WARNING, ex.getMessage());
            }
        }

        IoUtil.delete(new File(aeronDirectory), true);
        IoUtil.delete(new File(aeronDirectory + ".launch"), true); // Left by a driver that was killed while it was starting.
        if (wasInterrupted)
        {
            Thread.currentThread().interrupt();
        }
    }

    private void change(final ClusterProcess node, final Function<Operator, Change> command) throws IOException
    {
        try (BelayClient client = BelayClient.connect(clientContext(node)))
        {
            final Change change = command.apply(client.operator());
            if (!change.isDone())
            {
                throw new IOException(node.name() + " has answered " + change.ending() + ": " + change.text());
            }
        }
    }

    /** Waits until the running processes are ready and, if both nodes are running, until all markets are healthy. */
    private void awaitSettled() throws IOException, InterruptedException
    {
        await("the processes are ready",
            () -> driver.child().isReady() && runningNodes().stream().allMatch((node) -> node.child().isReady()));
        if (nodes.stream().allMatch(ClusterProcess::isRunning))
        {
            await("both nodes replicate all markets", this::isHealthy);
        }
    }

    private boolean isHealthy()
    {
        final Map<String, NodeStatus.Market> atAlpha = marketsOf(nodes.get(0));
        final Map<String, NodeStatus.Market> atBeta = marketsOf(nodes.get(1));

        return markets.stream().allMatch((market) -> isHealthy(atAlpha.get(market), atBeta.get(market)));
    }

    /** Both nodes must also know who may run degraded, or a failover that follows at once would be refused. */
    private static boolean isHealthy(final NodeStatus.Market one, final NodeStatus.Market other)
    {
        return null != one && null != other && one.isWell() && other.isWell() && one.isOwner() != other.isOwner() &&
            one.epoch() == other.epoch() && !one.isShortOfDisks() && !other.isShortOfDisks() &&
            one.mayGoAlone() == other.mayGoAlone();
    }

    private Optional<NodeStatus.Market> statusOf(final ClusterProcess node, final String market)
    {
        return Optional.ofNullable(marketsOf(node).get(market));
    }

    /** Returns no markets while the node's status is not current, as after a pause. */
    private Map<String, NodeStatus.Market> marketsOf(final ClusterProcess node)
    {
        final NodeStatus status = NodeStatus.readShown(directory.resolve(node.name()));

        return !status.alive() || status.isStalled() ? Map.of() :
            status.markets().stream().collect(Collectors.toMap(NodeStatus.Market::name, Function.identity()));
    }

    private void await(final String what, final BooleanSupplier condition) throws IOException, InterruptedException
    {
        final long startNs = System.nanoTime();
        requireNoExit();
        while (!condition.getAsBoolean())
        {
            if (System.nanoTime() - startNs > TIMEOUT.toNanos())
            {
                throw new IOException("timed out after " + TIMEOUT.toSeconds() + " s while waiting until " + what);
            }

            Thread.sleep(POLL_INTERVAL_MS);
            requireNoExit();
        }
    }

    private void requireNoExit() throws IOException, InterruptedException
    {
        for (final ClusterProcess process : List.of(driver, nodes.get(0), nodes.get(1)))
        {
            final ChildProcess child = process.child();
            if (process.isRunning() && !child.isAlive() && child.awaitExit(TIMEOUT.toMillis()))
            {
                throw new IOException(process.name() + " has exited with status " + child.exitCode());
            }
        }
    }

    private void perform(final String failure, final Action action)
    {
        if (isClosed)
        {
            throw new IllegalStateException(failure + ": the cluster is closed");
        }

        try
        {
            action.run();
        }
        catch (final IOException | UncheckedIOException | BelayException | ConfigException ex)
        {
            throw new IllegalStateException(failure + ": " + ex.getMessage() + describe(), ex);
        }
        catch (final InterruptedException ex)
        {
            final String message = failure + ": the thread was interrupted" + describe();
            Thread.currentThread().interrupt();
            throw new IllegalStateException(message, ex);
        }
    }

    private String describe()
    {
        final StringBuilder text = new StringBuilder();
        for (final ClusterProcess node : nodes)
        {
            text.append("\n--- ").append(node.name()).append(" (").append(describe(node)).append(")\n").append(node.lastLines());
        }

        return text + "\n--- driver\n" + driver.lastLines() + "\n--- The complete logs are in " + directory;
    }

    private String describe(final ClusterProcess node)
    {
        if (!node.isRunning())
        {
            return nameOf(node.state());
        }

        try
        {
            final String states = marketsOf(node).values().stream()
                .map((market) -> market.name() + ": " + market.role() + " " + market.state() + " W=" + market.w())
                .sorted().collect(Collectors.joining(", "));

            return states.isEmpty() ? "no current status" : states;
        }
        catch (final ConfigException | UncheckedIOException ex)
        {
            return "no status: " + ex.getMessage();
        }
    }

    private static String nameOf(final ClusterProcess.State state)
    {
        return state.name().toLowerCase(Locale.ROOT);
    }

    private static ClusterProcess require(final ClusterProcess node, final ClusterProcess.State state)
    {
        if (state != node.state())
        {
            throw new IllegalStateException(
                "node " + node.name() + " is " + nameOf(node.state()) + ", but this call needs it to be " + nameOf(state));
        }

        return node;
    }

    private List<ClusterProcess> runningNodes()
    {
        final List<ClusterProcess> running = nodes.stream().filter(ClusterProcess::isRunning).toList();
        if (running.isEmpty())
        {
            throw new IllegalStateException(isClosed ? "the cluster is closed" : "no node is running: restart or resume one");
        }

        return running;
    }

    private ClusterProcess node(final String name)
    {
        return nodes.stream().filter((node) -> node.name().equals(name)).findAny().orElseThrow(
            () -> new IllegalArgumentException("the cluster has no node '" + name + "'; its nodes are alpha and beta"));
    }

    private ClusterProcess other(final ClusterProcess node)
    {
        return nodes.get(1 - nodes.indexOf(node));
    }

    private String market(final String name)
    {
        if (!markets.contains(name))
        {
            throw new IllegalArgumentException("the cluster has no market '" + name + "'; its markets are " + markets);
        }

        return name;
    }
}
