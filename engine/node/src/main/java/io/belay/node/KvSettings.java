package io.belay.node;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.belay.driver.LinkConfig;
import io.belay.kv.serve.ProcessConfig;
import io.belay.kv.serve.StoreConfig;
import io.belay.kv.wire.NodeAddresses;
import io.belay.kv.wire.StoreStreams;

/** The keys {@code belay.kv.*}. A node checks them too, for it shares its file with {@code belay kv}. */
public final class KvSettings
{
    private static final String PREFIX = "belay.kv.";
    private static final String MARKETS = ".markets";
    private static final String DIRECTORY = PREFIX + "dir";
    private static final String NODES = "belay.node.";
    private static final String ADDRESS = ".kv";
    private static final long SIZE_MIN = 64L << 20;
    private static final long SIZE_MAX = 16L << 40;
    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long YEAR_NS = TimeUnit.DAYS.toNanos(366);

    private final Settings settings;
    private final List<StoreConfig> stores = new ArrayList<>();
    private final List<NodeAddresses> nodes = new ArrayList<>();

    /**
     * Reads all keys, but opens nothing that they name.
     *
     * @param settings of a node, or of a machine without one.
     * @throws ConfigException naming what is wrong.
     */
    public KvSettings(final Settings settings)
    {
        this.settings = settings;
        settings.text(DIRECTORY, "");
        Stream.of(MARKETS, ".size", ".history", ".snapshot.interval").flatMap((key) -> settings.between(PREFIX, key).stream())
            .distinct().sorted().forEach(this::readStore);
        Stream.of(".id", ".clients", ADDRESS).flatMap((key) -> settings.between(NODES, key).stream()).distinct().sorted()
            .forEach(this::readNode);
    }

    static void check(final Settings settings)
    {
        final KvSettings unused = new KvSettings(settings);
    }

    private void readStore(final String name)
    {
        final String key = PREFIX + name + MARKETS;
        final String market = settings.text(key, null).strip();
        if (!StoreStreams.isName(name))
        {
            throw settings.wrong(key, market, "cannot be: " + StoreStreams.NAME_IN_WORDS);
        }

        if (market.contains(","))
        {
            throw settings.wrong(key, market, "names several markets, and a store has one shard: name only one");
        }

        settings.requireMarket(key, market);
        if (market.equals(settings.text(FilesSettings.MARKET, "")) ||
            stores.stream().anyMatch((other) -> other.market().equals(market)))
        {
            throw settings.wrong(key, market, "is the market of files or of another store, too: give each one of its own");
        }

        stores.add(new StoreConfig(name, market,
            settings.sizeBytes(PREFIX + name + ".size", "1g", SIZE_MIN, SIZE_MAX),
            settings.durationNs(PREFIX + name + ".history", "30m", SECOND_NS, YEAR_NS),
            settings.durationNs(PREFIX + name + ".snapshot.interval", "10m", SECOND_NS, YEAR_NS)));
    }

    private void readNode(final String node)
    {
        final String key = NODES + node + ADDRESS;
        final String address = settings.text(key, "");
        if (!address.isEmpty() && (!NodeConfig.isHostAndPort(address) || Stream.of(".endpoint", ".clients", ".files", ADDRESS)
            .flatMap((suffix) -> settings.between(NODES, suffix).stream().map((other) -> NODES + other + suffix))
            .anyMatch((other) -> !other.equals(key) && address.equals(settings.text(other, "")))))
        {
            throw settings.wrong(key, address, "is not host:port, with a port of its own");
        }

        nodes.add(new NodeAddresses(node, settings.text(NODES + node + ".clients", ""), address));
    }

    /**
     * @return of the stores that are configured.
     */
    public List<String> names()
    {
        return stores.stream().map(StoreConfig::name).toList();
    }

    /**
     * @return of the store processes that hear other machines.
     */
    public List<String> addresses()
    {
        return nodes.stream().map(NodeAddresses::store).filter((address) -> !address.isEmpty()).toList();
    }

    /**
     * @return of the process beside the node that is named.
     * @throws ConfigException when something is missing, or a key is not known.
     */
    public ProcessConfig process()
    {
        final NodeConfig node = NodeConfig.from(settings);
        if (stores.isEmpty())
        {
            throw new ConfigException("there is nothing to serve: set " + PREFIX + "NAME" + MARKETS + " to a market of its own");
        }

        return new ProcessConfig(node.self().name(), node.directory(), NodeDriver.directoryOf(node),
            settings.has(DIRECTORY) ? settings.path(DIRECTORY) : node.directory().resolve("kv"), nodes, stores);
    }

    /**
     * @return the directory of the media driver that a client on this machine is to use; null for Aeron's default.
     */
    public String driverDirectory()
    {
        return settings.flag("belay.driver.embedded", false) && settings.has("belay.node") ?
            NodeDriver.directoryOf(NodeConfig.from(settings)) : settings.aeron().get("aeron.dir");
    }

    /**
     * @return how links are sealed.
     */
    public LinkConfig link()
    {
        return LinkSettings.from(settings);
    }
}
