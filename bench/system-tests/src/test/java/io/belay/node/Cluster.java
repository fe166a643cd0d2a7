package io.belay.node;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Properties;

import io.belay.client.BelayClient;
import io.belay.client.OutcomeHandler;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.coordination.server.Coordinator;
import io.belay.coordination.server.CoordinatorLog;
import io.belay.driver.BelayDriver;
import io.belay.driver.DriverConfig;
import io.belay.driver.DriverLaunch;
import io.belay.node.config.ClusterConfig;
import org.agrona.CloseHelper;

/**
 * The nodes alpha and beta on one media driver, with real journals below a folder, small and on free ports.
 */
public final class Cluster implements AutoCloseable
{
    public static final String ALPHA = ClusterConfig.ALPHA;
    public static final String BETA = ClusterConfig.BETA;
    public static final String GAMMA = "gamma";
    public static final int FRAME_LENGTH_MAX = 1 << 20;

    private final Path directory;
    private final ClusterConfig common = ClusterConfig.pair().withMarkets(List.of("BTC-USD"));
    private final Deque<AutoCloseable> closeables = new ArrayDeque<>();
    private BelayDriver driver;

    public Cluster(final Path directory)
    {
        this.directory = directory;
        with("belay.journal.cycle.length", "4m");
        with("belay.heartbeat.interval", "20ms");
        with("belay.replica.timeout", "1s");
        with("belay.retry.interval", "100ms");
    }

    /** A cluster with a driver. */
    public static Cluster withDriver(final Path directory)
    {
        final Cluster cluster = new Cluster(directory);
        cluster.startDriver();

        return cluster;
    }

    /** A third node that may keep markets, too. */
    public Cluster withGamma()
    {
        common.withNode(GAMMA, 3, ClusterConfig.freeEndpoint());

        return this;
    }

    /** Coordinators c1 and so on, to be started. */
    public Cluster withCoordinators(final int count)
    {
        common.withCoordinators(count);

        return this;
    }

    public Cluster with(final String key, final String value)
    {
        common.with(key, value);

        return this;
    }

    /** As they are, without those that make it a node's. */
    public Properties common()
    {
        return common.properties();
    }

    public String get(final String key)
    {
        return common().getProperty(key);
    }

    /** Dead clients are noticed soon, and positions move on under a loaded machine. */
    void startDriver()
    {
        startDriver(DriverConfig.embedded());
    }

    /** In the same directory. */
    public void restartDriver()
    {
        final String name = aeronDirectory();
        stopDriver();
        startDriver(DriverConfig.embedded().withDirectory(name));
    }

    private void startDriver(final DriverConfig config)
    {
        driver = BelayDriver.launch(config
            .with("aeron.client.liveness.timeout", "6s", "test")
            .with("aeron.publication.linger.timeout", "1s", "test")
            .with("aeron.timer.interval", "50ms", "test"));
    }

    public void stopDriver()
    {
        CloseHelper.close(driver);
        driver = null;
    }

    public String aeronDirectory()
    {
        return driver.aeronDirectoryName();
    }

    public Path directoryOf(final String node)
    {
        return directory.resolve(node);
    }

    public Properties properties(final String node)
    {
        return configOf(node).properties();
    }

    private ClusterConfig configOf(final String node)
    {
        final ClusterConfig config = common.forNode(node, directoryOf(node));

        return null == driver ? config : config.with("aeron.dir", aeronDirectory());
    }

    /** The properties of a node in a file, for its command. */
    public Path file(final String node)
    {
        try
        {
            return configOf(node).write(directory.resolve(node + ".properties"), List.of());
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    public RunningNode start(final String node)
    {
        final RunningNode running = RunningNode.launch(NodeConfig.from(Settings.of(properties(node))));
        closeables.push(running);

        return running;
    }

    /** In a folder of its own, as on a third machine. */
    public void startCoordinator(final String name)
    {
        closeables.push(coordinator(GroupMembers.parse(get(CoordinatorConfig.MEMBERS)), name, directory.resolve(name)));
    }

    public static Coordinator coordinator(final GroupMembers members, final String name, final Path directory)
    {
        final Coordinator member =
            Coordinator.prepare(members, name, directory, (context) -> DriverLaunch.of(context, null), (error) -> {}, () -> {});
        member.start(CoordinatorLog.Listener.NONE);

        return member;
    }

    public BelayClient connect(final String node)
    {
        return connect(node, (outcome) -> {});
    }

    public BelayClient connect(final String node, final OutcomeHandler handler)
    {
        final BelayClient client = BelayClient.connect(context(node).outcomeHandler(handler));
        closeables.push(client);

        return client;
    }

    /** Timeouts that a loaded machine does not reach. */
    public BelayClient.Context context(final String node)
    {
        return new BelayClient.Context()
            .aeronDirectoryName(aeronDirectory())
            .node(node)
            .connectTimeoutNs(20_000_000_000L)
            .outcomeTimeoutNs(20_000_000_000L);
    }

    @Override
    public void close()
    {
        while (!closeables.isEmpty())
        {
            CloseHelper.close(closeables.pop());
        }

        stopDriver();
    }
}
