package io.belay.node;

import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.belay.client.BelayClient;
import io.belay.client.OutcomeHandler;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.coordination.server.Coordinator;
import io.belay.coordination.server.CoordinatorLog;
import io.belay.driver.BelayDriver;
import io.belay.driver.DriverConfig;
import io.belay.driver.DriverLaunch;
import io.belay.transport.UdpPorts;
import org.agrona.CloseHelper;

/**
 * The nodes alpha and beta on one media driver, with real journals below a folder, small and on free ports.
 */
public final class Cluster implements AutoCloseable
{
    public static final String ALPHA = "alpha";
    public static final String BETA = "beta";
    public static final String GAMMA = "gamma";
    public static final int FRAME_LENGTH_MAX = 1 << 20;

    private final Path directory;
    private final Properties common = new Properties();
    private final Deque<AutoCloseable> closeables = new ArrayDeque<>();
    private BelayDriver driver;

    public Cluster(final Path directory)
    {
        this.directory = directory;
        final int[] ports = {UdpPorts.free(), UdpPorts.free()};
        with("belay.node.alpha.id", "1");
        with("belay.node.alpha.endpoint", "127.0.0.1:" + ports[0]);
        with("belay.node.beta.id", "2");
        with("belay.node.beta.endpoint", "127.0.0.1:" + ports[1]);
        with("belay.markets", "BTC-USD");
        with("belay.market.owner", ALPHA);
        with("belay.market.standby", BETA);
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
        return with("belay.node.gamma.id", "3").with("belay.node.gamma.endpoint", "127.0.0.1:" + UdpPorts.free());
    }

    /** Coordinators c1 and so on, to be started. */
    public Cluster withCoordinators(final int count)
    {
        return with("belay.coordination.members", IntStream.rangeClosed(1, count)
            .mapToObj((i) -> "c" + i + "@127.0.0.1:" + UdpPorts.free(GroupMembers.PORT_COUNT))
            .collect(Collectors.joining(",")));
    }

    public Cluster with(final String key, final String value)
    {
        common.setProperty(key, value);

        return this;
    }

    /** As they are, without those that make it a node's. */
    public Properties common()
    {
        return common;
    }

    public String get(final String key)
    {
        return common.getProperty(key);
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
            .with("aeron.client.liveness.timeout", "3s", "test")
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
        final Properties properties = new Properties();
        properties.putAll(common);
        properties.setProperty("belay.node", node);
        properties.setProperty("belay.dir", directoryOf(node).toString());
        if (null != driver)
        {
            properties.setProperty("aeron.dir", aeronDirectory());
        }

        return properties;
    }

    /** The properties of a node in a file, for its command. */
    public Path file(final String node)
    {
        final Path file = directory.resolve(node + ".properties");
        final StringWriter text = new StringWriter();
        try
        {
            properties(node).store(text, null);
            final Path next = Files.writeString(directory.resolve(node + ".next"), text.toString());

            return Files.move(next, file, StandardCopyOption.ATOMIC_MOVE); // A node that is starting may read it just now.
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
