package io.belay.node.config;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.belay.coordination.cluster.GroupMembers;
import io.belay.node.CoordinatorConfig;
import io.belay.transport.UdpPorts;

/**
 * Builds the configuration of a cluster for a test, a demo or a benchmark. Collect the settings that all nodes share, then
 * derive each node's with {@link #forNode}. The {@code with} methods change this object, and nothing is validated until a node
 * reads the result. Not thread-safe, and not a supported API.
 */
public final class ClusterConfig
{
    /** The first node of a pair. */
    public static final String ALPHA = "alpha";
    /** The second node of a pair. */
    public static final String BETA = "beta";

    private final Properties settings = new Properties();

    private ClusterConfig()
    {
    }

    /** Returns a configuration with the nodes {@link #ALPHA} and {@link #BETA} on free loopback ports. */
    public static ClusterConfig pair()
    {
        return pair(freeEndpoint(), freeEndpoint());
    }

    /** Returns a configuration with the nodes {@link #ALPHA} and {@link #BETA} at the given endpoints. */
    public static ClusterConfig pair(final String alphaEndpoint, final String betaEndpoint)
    {
        return new ClusterConfig().withNode(ALPHA, 1, alphaEndpoint).withNode(BETA, 2, betaEndpoint);
    }

    /** Returns a loopback endpoint whose UDP port no other test, demo or benchmark uses. */
    public static String freeEndpoint()
    {
        return "127.0.0.1:" + UdpPorts.free();
    }

    /** Returns an address as {@code host:port}. */
    public static String endpoint(final InetSocketAddress address)
    {
        final String host = address.getAddress().getHostAddress();

        return (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
    }

    /** Adds or replaces a setting. */
    public ClusterConfig with(final String key, final String value)
    {
        settings.setProperty(key, value);

        return this;
    }

    /** Adds or replaces a node. */
    public ClusterConfig withNode(final String name, final int id, final String endpoint)
    {
        return with("belay.node." + name + ".id", Integer.toString(id)).with("belay.node." + name + ".endpoint", endpoint);
    }

    /** Sets the markets, with {@link #ALPHA} as their owner and {@link #BETA} as their standby. */
    public ClusterConfig withMarkets(final List<String> markets)
    {
        return with("belay.markets", String.join(",", markets))
            .with("belay.market.owner", ALPHA).with("belay.market.standby", BETA);
    }

    /** Sets the coordinators to {@code c1}, {@code c2} and so on, on free loopback ports. */
    public ClusterConfig withCoordinators(final int count)
    {
        return with(CoordinatorConfig.MEMBERS, IntStream.rangeClosed(1, count)
            .mapToObj((i) -> "c" + i + "@127.0.0.1:" + UdpPorts.free(GroupMembers.PORT_COUNT))
            .collect(Collectors.joining(",")));
    }

    /** Returns a copy of these settings for one node, which keeps its files in the given directory. */
    public ClusterConfig forNode(final String name, final Path directory)
    {
        final ClusterConfig copy = new ClusterConfig();
        copy.settings.putAll(settings);

        return copy.with("belay.node", name).with("belay.dir", directory.toString());
    }

    /** Returns the {@code belay} arguments that run one of the coordinators as a separate process. */
    public List<String> coordinatorCommand(final String member, final Path directory)
    {
        return List.of(
            "coordinator",
            "-D" + CoordinatorConfig.MEMBERS + "=" + settings.getProperty(CoordinatorConfig.MEMBERS),
            "-D" + CoordinatorConfig.MEMBER + "=" + member,
            "-Dbelay.coordination.directory=" + directory);
    }

    /** Returns the settings themselves, not a copy. */
    public Properties properties()
    {
        return settings;
    }

    /**
     * Creates or replaces a configuration file atomically, because a node that is starting may be reading it.
     *
     * @param extraLines lines to append unchanged. They cannot override a setting, because a node rejects duplicate keys.
     * @return the file.
     */
    public Path write(final Path file, final List<String> extraLines) throws IOException
    {
        // A backslash is an escape in a properties file.
        final Stream<String> lines = settings.stringPropertyNames().stream().sorted()
            .map((key) -> key + "=" + settings.getProperty(key).replace("\\", "\\\\"));
        final Path next = Files.write(Path.of(file + ".next"), Stream.concat(lines, extraLines.stream()).toList());

        return Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }
}
