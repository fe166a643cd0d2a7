package io.belay.cli.common;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.belay.cli.watch.CommandDriver;
import io.belay.client.BelayClient;
import io.belay.client.BelayException;
import io.belay.driver.BelayDriver;
import io.belay.driver.LinkConfig;
import io.belay.files.BackedUpNode;
import io.belay.files.ColdTier;
import io.belay.files.FilesConfig;
import io.belay.node.ConfigException;
import io.belay.node.NodeConfig;
import io.belay.node.NodeStatus;
import io.belay.node.Settings;
import io.belay.node.config.FilesKeys;
import io.belay.node.config.LinkSettings;
import io.belay.node.config.PullSettings;
import io.belay.node.config.S3Settings;
import io.belay.node.internal.ServiceProbe;
import io.belay.node.runtime.NodeDriver;
import io.belay.transport.internal.DatagramSize;
import io.belay.wire.MarketId;

/** Builds the configuration of {@code belay files} and {@code belay rebuild} from a machine's settings. */
public final class FilesSettings
{
    private final Settings settings;
    private final FilesKeys keys;
    private NodeConfig localNodeConfig;

    /**
     * Parses the settings, without opening any file or address that they refer to.
     *
     * @param settings the settings of a node, or of a machine without a node.
     * @throws ConfigException if a setting is invalid.
     */
    public FilesSettings(final Settings settings)
    {
        this.settings = settings;
        keys = new FilesKeys(settings);
    }

    /** Returns the local node's configuration, which is parsed on first use, or null if this machine has no node. */
    private NodeConfig node()
    {
        if (null == localNodeConfig && settings.has("belay.node." + keys.name() + ".id"))
        {
            localNodeConfig = NodeConfig.from(settings);
        }

        return localNodeConfig;
    }

    /**
     * @return the configuration without the cold tier, so that no credentials are needed.
     * @throws ConfigException if a required setting is missing, or a key is unknown.
     */
    public FilesConfig withoutColdTier()
    {
        return config(null);
    }

    /**
     * @return the complete configuration, including the cold tier.
     * @throws ConfigException if a required setting is missing, or a key is unknown.
     */
    public FilesConfig config()
    {
        if (keys.market().isEmpty() && keys.coldLocation().isEmpty())
        {
            settings.refuseUnknown(FilesKeys.PREFIX);
            throw new ConfigException("there is nothing to do: set " + FilesKeys.COLD + ", " + FilesKeys.MARKET + ", or both");
        }

        final FilesConfig config = config(keys.coldLocation().isEmpty() ? null : coldTier(keys.coldLocation()));
        if (null == node() && !keys.coldLocation().isEmpty() && keys.market().isEmpty() && null == config.address())
        {
            throw settings.wrong(FilesKeys.COLD, keys.coldLocation(),
                "requires a node on this machine, but none is configured: set " +
                "belay.node");
        }

        return config;
    }

    private FilesConfig config(final ColdTier coldTier)
    {
        settings.refuseUnknown(FilesKeys.PREFIX);
        final boolean hasLocalNode = null != node();
        if (!hasLocalNode && !keys.market().isEmpty() && keys.from().isEmpty())
        {
            throw new ConfigException("the files market must be read from a node: set belay.node to this machine's node, or " +
                "put the address of another machine's 'belay serve' in " + FilesKeys.FROM);
        }

        final Path folder = settings.has(FilesKeys.DIRECTORY) || !settings.has("belay.dir") ?
            settings.path(FilesKeys.DIRECTORY) : settings.path("belay.dir").resolve("files");

        return new FilesConfig(keys.name(), folder, keys.market(), hasLocalNode ? "" : keys.from(), keys.addresses(),
            coldTier, keys.cold(), keys.bytesPerSecond(), mtuBytes(), keys.pull(), coldTier);
    }

    /** Any machine may download files, so the default for the links between nodes does not apply. */
    private int mtuBytes()
    {
        return settings.has("belay.wal.mtu") || keys.addresses().values().stream().allMatch(DatagramSize::isLoopback) ?
            NodeConfig.walMtuBytes(settings) : DatagramSize.ANY_PATH_BYTES;
    }

    /**
     * @param location a directory, or an S3 URL, which is accessed with the configured credentials and endpoint.
     * @return the cold tier at that location.
     * @throws ConfigException if the location or the S3 settings are invalid.
     */
    public ColdTier coldTier(final String location)
    {
        try
        {
            return ColdTier.of(location, S3Settings.read(settings), System.getenv());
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
            throw settings.wrong("belay.markets", text, "is invalid: " + ex.getMessage());
        }
    }

    /**
     * @return the markets of each key-value store that has several. The other settings of the stores need not be valid.
     */
    public Map<String, List<String>> shardedStores()
    {
        final Map<String, List<String>> stores = new TreeMap<>();
        for (final String store : settings.between("belay.kv.", ".markets"))
        {
            final String text = settings.text("belay.kv." + store + ".markets", "");
            stores.put(store, Stream.of(text.split(",", -1)).map(String::strip).filter(MarketId::isName).toList());
        }

        stores.values().removeIf((markets) -> markets.size() < 2);

        return stores;
    }

    /**
     * @return the local node, or null if this machine has none.
     */
    public BackedUpNode localNode()
    {
        final NodeConfig node = node();

        if (null == node)
        {
            return null;
        }

        node.checkDefaultStreams();
        final Supplier<Stream<NodeStatus.Market>> rows = () -> NodeStatus.read(node.directory()).markets().stream();

        return new BackedUpNode(node.directory(),
            () -> rows.get().filter(NodeStatus.Market::isOwner).map(NodeStatus.Market::name).collect(Collectors.toSet()),
            () -> rows.get().collect(
                Collectors.toMap(NodeStatus.Market::name,
                (row) -> new BackedUpNode.MarketStatus(row.epoch(), row.committedTxid()))));
    }

    /**
     * @return the directory of the media driver to use, or null if the process should start an embedded one.
     */
    public String driverDirectory()
    {
        final NodeConfig node = node();

        return null == node ? runningDriver() : NodeDriver.directoryOf(node);
    }

    /**
     * @return the configured {@code aeron.dir} if a media driver is running in it, otherwise null.
     */
    public String runningDriver()
    {
        final String named = settings.aeron().get("aeron.dir");

        return null != named && BelayDriver.isAliveIn(named) ? named : null;
    }

    /**
     * @return the rate limit for packing and transferring data, in bytes per second; 0 for no limit.
     */
    public long bytesPerSecond()
    {
        return keys.bytesPerSecond();
    }

    /**
     * @return the link encryption settings.
     */
    public LinkConfig link()
    {
        return LinkSettings.from(settings);
    }

    /** Returns the file whose lock shows the local node, if there is one, that {@code belay files run} is running. */
    public Optional<Path> lockFile()
    {
        return Optional.ofNullable(node()).map((node) -> Path.of(driverDirectory(), ServiceProbe.filesLock(node.self().name())));
    }

    /** Launches a driver for a command that reads from another machine, or returns null if it can use a running one. */
    public BelayDriver launchDriverIfNeeded()
    {
        return null == runningDriver() && settings.aeron().containsKey(CommandDriver.REPLY_PORTS_KEY) ?
            BelayDriver.launch(CommandDriver.configOf(link(), settings.aeron())) :
            BelayDriver.launchWhereNoneRuns(runningDriver(), link());
    }

    public boolean hasRetention()
    {
        return null != node() && (node().retentionBytes() > 0 || node().retentionAgeMs() > 0);
    }

    /**
     * @return a warning if this machine serves files to other machines without encryption; otherwise null.
     */
    public String plaintextWarning()
    {
        return PullSettings.plaintextWarning(keys.addresses().get(keys.name()), link());
    }

    /**
     * Connects to the owner of the files market. The client can reach other machines if their nodes have client addresses;
     * otherwise the owner must be on this machine.
     *
     * @param context the client's context, which this method completes.
     * @return the connected client.
     * @throws BelayException if the node cannot be reached.
     */
    public BelayClient connect(final BelayClient.Context context)
    {
        final NodeConfig node = node();
        context.link(link()).aeronDirectoryName(driverDirectory());
        if (keys.clientAddresses().anyMatch((each) -> null == node || !each.getKey().equals(keys.name())))
        {
            keys.clientAddresses().filter((each) -> null == node)
                .forEach((each) -> context.remoteNode(each.getKey(), each.getValue()));

            return BelayClient.connect(context.remote(true).node(null == node ? null : keys.name()));
        }

        final String owner = null == node ? "" : NodeStatus.read(node.directory()).markets().stream()
            .filter((each) -> each.name().equals(keys.market())).map(NodeStatus.Market::owner).findFirst().orElse(keys.name());
        try
        {
            if (!owner.isEmpty())
            {
                return BelayClient.connect(context.node(owner));
            }
        }
        catch (final BelayException ex)
        {
            if (BelayException.Code.NO_NODE != ex.code() || owner.equals(keys.name()))
            {
                throw ex;
            }
        }

        throw new ConfigException("the owner of market '" + keys.market() + "' is not on this machine: run the command on the " +
            "owner's machine" +
            (owner.isEmpty() ? "" : " (node " + owner + ")") + ", or set belay.node.NAME.clients for all nodes");
    }
}
