package io.belay.node;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.belay.client.BelayClient;
import io.belay.client.BelayException;
import io.belay.driver.BelayDriver;
import io.belay.driver.LinkConfig;
import io.belay.files.ColdTier;
import io.belay.files.FilesConfig;
import io.belay.files.NodeHere;
import io.belay.files.cold.ColdConfig;
import io.belay.files.pull.PullConfig;
import io.belay.wire.MarketId;

/** The keys {@code belay.files.*}. A node checks them too, for it shares its file with {@code belay files}. */
public final class FilesSettings
{
    /** Key of the market whose frames announce files. */
    public static final String MARKET = "belay.files.market";
    /** Key of the cold tier. */
    public static final String COLD = "belay.files.cold";

    private static final String PREFIX = "belay.files.";
    private static final String FROM = PREFIX + "from";
    private static final String DIRECTORY = PREFIX + "dir";
    private static final String NODES = "belay.node.";
    private static final String CLIENTS = ".clients";
    private static final String ADDRESS = ".files";

    private final Settings settings;
    private final String name;
    private final String market;
    private final String from;
    private final String place;
    private final ColdConfig cold;
    private final long bytesPerSecond;
    private final PullConfig pull;
    private final Map<String, String> addresses = new TreeMap<>();
    private NodeConfig ownNode;

    /**
     * Reads all keys, but opens nothing that they name.
     *
     * @param settings of a node, or of a machine without one.
     * @throws ConfigException naming what is wrong.
     */
    public FilesSettings(final Settings settings)
    {
        this.settings = settings;
        name = settings.text("belay.node", "");
        market = settings.text(MARKET, "");
        from = settings.text(FROM, "");
        place = settings.text(COLD, "");
        cold = ColdConfig.of(
            settings.durationNs(PREFIX + "cold.interval", "1m", TimeUnit.MILLISECONDS.toNanos(100), TimeUnit.DAYS.toNanos(1)),
            settings.count(PREFIX + "cold.snapshots", "2", 0, Integer.MAX_VALUE),
            TimeUnit.NANOSECONDS.toMillis(settings.durationNs(PREFIX + "cold.keep", "0ns", 0, Long.MAX_VALUE)));
        bytesPerSecond = settings.sizeBytes(PREFIX + "rate", "32m", 0, Long.MAX_VALUE);
        settings.text(DIRECTORY, "");
        S3Settings.check(settings);
        pull = PullSettings.from(settings);
        Stream.of(".id", ADDRESS).flatMap((suffix) -> settings.between(NODES, suffix).stream()).forEach(this::readAddress);
        if (!from.isEmpty() && !Stream.of(from.split(",", -1)).allMatch(NodeConfig::isHostAndPort))
        {
            throw settings.wrong(FROM, from, "is not host:port of a 'belay serve', or of several with commas between");
        }

        if (!market.isEmpty())
        {
            settings.requireMarket(MARKET, market);
        }
    }

    static void check(final Settings settings)
    {
        final FilesSettings unused = new FilesSettings(settings);
    }

    private void readAddress(final String node)
    {
        final String key = NODES + node + ADDRESS;
        final String address = settings.text(key, "");
        if (address.isEmpty() || addresses.containsKey(node))
        {
            return;
        }

        if (!NodeConfig.isHostAndPort(address) || addresses.containsValue(address) || Stream.of(".endpoint", CLIENTS)
            .flatMap(this::all).anyMatch((other) -> other.getValue().equals(address)))
        {
            throw settings.wrong(key, address, "is not host:port, with a port of its own");
        }

        addresses.put(node, address);
    }

    /** By the name of the node. */
    private Stream<Map.Entry<String, String>> all(final String suffix)
    {
        return settings.between(NODES, suffix).stream().filter((node) -> settings.has(NODES + node + suffix))
            .map((node) -> Map.entry(node, settings.text(NODES + node + suffix, null)));
    }

    /** Null on a machine that has no node. Read when it is first needed, since a node's configuration reads these keys. */
    private NodeConfig node()
    {
        if (null == ownNode && settings.has(NODES + name + ".id"))
        {
            ownNode = NodeConfig.from(settings);
        }

        return ownNode;
    }

    /**
     * @return all but the cold tier, for which keys may be needed.
     * @throws ConfigException when something is missing, or a key is not known.
     */
    public FilesConfig withoutColdTier()
    {
        return config(null);
    }

    /**
     * @return all.
     * @throws ConfigException when something is missing, or a key is not known.
     */
    public FilesConfig config()
    {
        if (market.isEmpty() && place.isEmpty())
        {
            settings.refuseUnknown(PREFIX);
            throw new ConfigException("there is nothing to do: set " + COLD + ", " + MARKET + ", or both");
        }

        final FilesConfig config = config(place.isEmpty() ? null : coldTier(place));
        if (null == node() && !place.isEmpty() && market.isEmpty() && null == config.address())
        {
            throw settings.wrong(COLD, place, "is written beside a node, and none is named: set belay.node");
        }

        return config;
    }

    private FilesConfig config(final ColdTier coldTier)
    {
        settings.refuseUnknown(PREFIX);
        final boolean isBesideNode = null != node();
        if (!isBesideNode && !market.isEmpty() && from.isEmpty())
        {
            throw new ConfigException("announcements are read at a node: name that of this machine in belay.node, or a " +
                "'belay serve' of another one in " + FROM);
        }

        final Path folder = settings.has(DIRECTORY) || !settings.has("belay.dir") ?
            settings.path(DIRECTORY) : settings.path("belay.dir").resolve("files");

        return new FilesConfig(name, folder, market, isBesideNode ? "" : from, addresses, coldTier, cold, bytesPerSecond,
            NodeConfig.walMtuBytes(settings), pull, coldTier);
    }

    /**
     * @param where a folder, or a bucket with the keys and server that are set.
     * @return the cold tier.
     * @throws ConfigException when it cannot be one.
     */
    public ColdTier coldTier(final String where)
    {
        try
        {
            return ColdTier.of(where, S3Settings.read(settings), System.getenv());
        }
        catch (final IllegalArgumentException ex)
        {
            throw new ConfigException(ex.getMessage());
        }
    }

    /**
     * @return the names in {@code belay.markets}; empty if it is not set.
     */
    public List<String> configuredMarkets()
    {
        final String text = settings.text("belay.markets", "");
        final List<String> names = Stream.of(text.split(",", -1)).map(String::strip).filter((each) -> !each.isEmpty()).toList();
        try
        {
            names.forEach(MarketId::of);

            return names;
        }
        catch (final IllegalArgumentException ex)
        {
            throw settings.wrong("belay.markets", text, "cannot be: " + ex.getMessage());
        }
    }

    /**
     * @return the node of this machine; null when there is none.
     */
    public NodeHere nodeHere()
    {
        final NodeConfig node = node();

        if (null == node)
        {
            return null;
        }

        final Supplier<Stream<NodeStatus.Market>> rows = () -> NodeStatus.read(node.directory()).markets().stream();

        return new NodeHere(node.directory(),
            () -> rows.get().filter(NodeStatus.Market::isOwner).map(NodeStatus.Market::name).collect(Collectors.toSet()),
            () -> rows.get().collect(
                Collectors.toMap(NodeStatus.Market::name, (row) -> new NodeHere.MarketStatus(row.epoch(), row.committedTxid()))));
    }

    /**
     * @return the directory of the media driver that is to be used; null where the process is to have its own.
     */
    public String driverDirectory()
    {
        final NodeConfig node = node();

        return null == node ? runningDriver() : NodeDriver.directoryOf(node);
    }

    /**
     * @return the directory of the media driver that is named, if that runs; else null.
     */
    public String runningDriver()
    {
        final String named = settings.aeron().get("aeron.dir");

        return null != named && BelayDriver.isAliveIn(named) ? named : null;
    }

    /**
     * @return the most that a process packs and moves; 0 for no limit.
     */
    public long bytesPerSecond()
    {
        return bytesPerSecond;
    }

    /**
     * @return how links are sealed.
     */
    public LinkConfig link()
    {
        return LinkSettings.from(settings);
    }

    boolean hasRetention()
    {
        return null != node() && (node().retentionBytes() > 0 || node().retentionAgeMs() > 0);
    }

    /**
     * @return a warning if this machine serves files to other machines without encryption; otherwise null.
     */
    public String plaintextWarning()
    {
        return PullSettings.plaintextWarning(addresses.get(name), link());
    }

    /**
     * Connects to the owner of the market of files: by the addresses for clients, or where there are none by shared memory.
     *
     * @param context of the client.
     * @return the client.
     * @throws BelayException when it is not reached.
     */
    public BelayClient connect(final BelayClient.Context context)
    {
        final NodeConfig node = node();
        context.link(link()).aeronDirectoryName(driverDirectory());
        if (all(CLIENTS).findAny().isPresent())
        {
            all(CLIENTS).filter((each) -> null == node).forEach((each) -> context.remoteNode(each.getKey(), each.getValue()));

            return BelayClient.connect(context.remote(true).node(null == node ? null : name));
        }

        final String owner = null == node ? "" : NodeStatus.read(node.directory()).markets().stream()
            .filter((each) -> each.name().equals(market)).map(NodeStatus.Market::owner).findFirst().orElse(name);
        try
        {
            if (!owner.isEmpty())
            {
                return BelayClient.connect(context.node(owner));
            }
        }
        catch (final BelayException ex)
        {
            if (BelayException.Code.NO_NODE != ex.code() || owner.equals(name))
            {
                throw ex;
            }
        }

        throw new ConfigException("the owner of market '" + market + "' is not on this machine: run this beside it" +
            (owner.isEmpty() ? "" : " (node " + owner + ")") + ", or set belay.node.NAME.clients for all nodes");
    }
}
