package io.belay.cli.redis;

import io.belay.cli.common.KvSettings;
import io.belay.cli.kv.DefaultStoreResolver;
import io.belay.client.BelayClient;
import io.belay.driver.BelayDriver;
import io.belay.driver.LinkConfig;
import io.belay.fanout.BelayReader;
import io.belay.kv.BelayStore;
import io.belay.kv.wire.NodeAddresses;
import io.belay.node.ConfigException;
import io.belay.node.Settings;
import io.belay.node.config.Endpoint;
import io.belay.node.config.KvKeys;
import io.belay.node.config.RedisKeys;
import io.belay.node.status.ProductVersion;
import io.belay.redis.RedisConfig;
import io.belay.redis.RedisGateway;
import io.belay.transport.CncFile;
import io.belay.transport.DriverNodes;
import io.belay.transport.NodeCounter;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Builds the configuration of {@code belay redis} from a machine's settings. */
final class RedisSettings
{
    /** The rest of the heap is for the copies that commands make of their arguments, and for the store's clients. */
    private static final int HEAP_SHARE_DIVISOR = 3;
    private static final int MIB_SHIFT = 20;

    private final Settings settings;
    private final RedisKeys keys;
    private final LinkConfig link;
    private final String localNode;
    private final String configuredDriver;
    private final InetSocketAddress address;
    private final long memoryBytes;
    /** Null if only markets are served. */
    private final String store;
    /** The gateway's threads read the addresses whenever they connect, and a reload replaces them. */
    private volatile List<NodeAddresses> nodes;
    private volatile List<String> storeAddresses;

    /**
     * Validates the settings, resolves the address to listen on, and determines the store.
     *
     * @param heapBytes the maximum size of the Java heap.
     * @throws ConfigException if a setting is invalid or unknown.
     */
    RedisSettings(final Settings settings, final long heapBytes)
    {
        this.settings = settings;
        keys = RedisKeys.from(settings);
        settings.refuseUnknown(RedisKeys.PREFIX);
        final KvSettings kv = new KvSettings(settings);
        nodes = new KvKeys(settings).nodes();
        storeAddresses = kv.addresses();
        link = kv.link();
        localNode = settings.text("belay.node", "");
        configuredDriver = kv.driverDirectory();
        address = resolveAddress();
        memoryBytes = fitMemory(heapBytes);
        store = selectStore(kv.names());
    }

    private InetSocketAddress resolveAddress()
    {
        final InetSocketAddress resolved = new InetSocketAddress(keys.listen().getHostString(), keys.listen().getPort());
        if (resolved.isUnresolved())
        {
            throw settings.wrong(RedisKeys.LISTEN, settings.text(RedisKeys.LISTEN, null),
                "has a host name that cannot be resolved: specify an address of this machine");
        }

        return resolved;
    }

    private long fitMemory(final long heapBytes)
    {
        final long limit = heapBytes / HEAP_SHARE_DIVISOR;
        if (keys.memoryBytes() > limit && settings.has(RedisKeys.MEMORY))
        {
            // The JVM reports less than -Xmx, because it leaves out a survivor space.
            final long neededGib = ((keys.memoryBytes() >> MIB_SHIFT) * HEAP_SHARE_DIVISOR + 64) / 1024 + 1;
            throw settings.wrong(RedisKeys.MEMORY, settings.text(RedisKeys.MEMORY, null), "is more than a third of the Java " +
                "heap of " + (heapBytes >> MIB_SHIFT) + " MB: lower it to " + (limit >> MIB_SHIFT) + "m, or enlarge the heap " +
                "with the environment variable JAVA_OPTS=-Xmx" + neededGib + "g");
        }

        return Math.min(keys.memoryBytes(), limit);
    }

    private String selectStore(final List<String> configured)
    {
        if (!keys.isStoreEnabled() || (configured.isEmpty() && RedisKeys.listsMarkets(settings)))
        {
            if (!hasMarkets())
            {
                throw new ConfigException("there is nothing to serve: " +
                    (keys.isStoreEnabled() ? "configure a store with belay.kv.NAME.markets" : "enable the store") +
                    ", or expose markets with --read-markets or --write-markets");
            }

            return null;
        }

        return keys.store().isEmpty() ? DefaultStoreResolver.of(configured, configuredDriver, 0, RedisKeys.STORE) : keys.store();
    }

    private boolean hasMarkets()
    {
        return !keys.readMarkets().isEmpty() || !keys.writeMarkets().isEmpty();
    }

    private boolean hasClientAddresses()
    {
        return nodes.stream().anyMatch((node) -> !node.appends().isEmpty());
    }

    InetSocketAddress address()
    {
        return address;
    }

    long memoryBytes()
    {
        return memoryBytes;
    }

    /** Returns the directory of the machine's media driver, which need not be running. */
    String machineDriver()
    {
        return DriverNodes.driverDirectory(configuredDriver);
    }

    /**
     * Launches an embedded media driver on a machine that is configured to have neither a driver nor a node. Any other machine's
     * driver may only be late, so the gateway waits for it.
     *
     * @return the driver, or null if the gateway uses the machine's driver.
     */
    BelayDriver launchDriverIfNeeded()
    {
        if (storeAddresses.isEmpty() && !hasClientAddresses() && keys.servers().isEmpty())
        {
            return null;
        }

        return BelayDriver.launchWhereNoneRuns(localNode.isEmpty() ? configuredDriver : machineDriver(), link);
    }

    /** Returns what the gateway serves, as fields of the READY line. */
    String describe()
    {
        return (null == store ? "" : " store=" + store) +
            (keys.readMarkets().isEmpty() ? "" : " read-markets=" + String.join(",", keys.readMarkets())) +
            (keys.writeMarkets().isEmpty() ? "" : " write-markets=" + String.join(",", keys.writeMarkets()));
    }

    /** Returns the settings that are probably unintended, chiefly those with which the gateway cannot follow a failover. */
    List<String> warnings()
    {
        final List<String> warnings = new ArrayList<>(
            settings.unknownEnvironment().stream().filter((text) -> text.contains("BELAY_REDIS")).toList());
        if (settings.flag("belay.driver.embedded", false))
        {
            warnings.add("the media driver is embedded in the node, so the gateway is unavailable while this machine's node " +
                "is down: run 'belay driver', and remove belay.driver.embedded");
        }

        if (machineCount() > 1)
        {
            final List<String> missing = nodes.stream().flatMap(this::missingAddresses).toList();
            if (!missing.isEmpty())
            {
                warnings.add("the gateway cannot reach an owner on another machine: set " + String.join(", ", missing));
            }

            if (hasMarkets() && keys.servers().isEmpty())
            {
                warnings.add("markets can be read only while a node is running on this machine: run 'belay serve' on the " +
                    "nodes' machines, and list their addresses in " + RedisKeys.FROM + " (--from)");
            }
        }

        return warnings;
    }

    private long machineCount()
    {
        return nodes.stream().map((node) -> settings.text("belay.node." + node.node() + ".endpoint", ""))
            .filter(Endpoint::isHostAndPort).map((endpoint) -> new Endpoint("", endpoint).host())
            .map((host) -> Endpoint.isLoopback(host) ? "" : host).distinct().count();
    }

    private Stream<String> missingAddresses(final NodeAddresses node)
    {
        final boolean needsClients = null != store || !keys.writeMarkets().isEmpty();

        return Stream.concat(
            Stream.of("clients").filter((suffix) -> needsClients && node.appends().isEmpty()),
            Stream.of("kv").filter((suffix) -> null != store && node.store().isEmpty()))
            .map((suffix) -> "belay.node." + node.node() + '.' + suffix);
    }

    /** @param driver the directory of the media driver through which the gateway reaches nodes and replicas. */
    RedisConfig config(final String driver)
    {
        final RedisConfig config = new RedisConfig()
            .address(address)
            .writableMarkets(keys.writableMarkets(settings), () -> clientContext(driver))
            .readableMarkets(keys.readMarkets())
            .internalMarkets(RedisKeys.internalMarkets(settings))
            .reader(() -> new BelayReader.Context().aeronDirectoryName(driver).link(link))
            .servers(keys.servers().isEmpty() ? null : keys.servers())
            .passwordFile(keys.passwordFile())
            .tls(keys.certificateFile(), keys.keyFile())
            .trustedNetwork(keys.isNetworkTrusted())
            .allowFlush(keys.isFlushAllowed())
            .orderPerMarket(keys.isOrderPerMarket())
            .connectionsMax(keys.connectionsMax())
            .memoryBytes(memoryBytes)
            .timeout(keys.timeout())
            .version(ProductVersion.TEXT);

        return null == store ? config : config.store(() -> storeContext(driver));
    }

    /**
     * Applies the markets and the nodes of a reloaded configuration.
     *
     * @throws ConfigException if it is invalid. Nothing has changed then.
     */
    void reload(final Settings next, final RedisGateway gateway)
    {
        final RedisKeys nextKeys = RedisKeys.from(next);
        final List<NodeAddresses> nextNodes = new KvKeys(next).nodes();
        gateway.expose(nextKeys.readMarkets(), nextKeys.writableMarkets(next), RedisKeys.internalMarkets(next));
        if (!nextKeys.servers().isEmpty())
        {
            gateway.replaceServers(nextKeys.servers());
        }

        if (!nextNodes.equals(nodes))
        {
            nodes = nextNodes;
            storeAddresses = new KvSettings(next).addresses();
            gateway.replaceClients();
        }
    }

    private BelayStore.Context storeContext(final String driver)
    {
        final BelayStore.Context context = new BelayStore.Context(store).aeronDirectoryName(driver).link(link);
        storeAddresses.forEach(context::remote);

        return context.remote(!storeAddresses.isEmpty() || hasClientAddresses());
    }

    private BelayClient.Context clientContext(final String driver)
    {
        return NodeAddresses.addRemoteNodes(nodes,
            new BelayClient.Context().aeronDirectoryName(driver).link(link).node(firstNode(driver)));
    }

    /**
     * Returns the node to connect to first, or null if none is registered at the media driver. A client must name one if several
     * nodes share the driver, although any of them leads it to a market's owner.
     */
    private String firstNode(final String driver)
    {
        try (CncFile cnc = CncFile.open(Path.of(driver)))
        {
            return null == cnc ? null : NodeCounter.find(cnc.counters()).stream()
                .max(Comparator.comparing((NodeCounter node) -> node.nodeName().equals(localNode))
                    .thenComparingLong(NodeCounter::registrationId))
                .map(NodeCounter::nodeName).orElse(null);
        }
    }
}
