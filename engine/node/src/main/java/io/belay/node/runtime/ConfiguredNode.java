package io.belay.node.runtime;

import io.belay.coordination.cluster.GroupMembers;
import io.belay.driver.DriverConfig;
import io.belay.journal.JournalConfig;
import io.belay.node.ConfigException;
import io.belay.node.CoordinatorConfig;
import io.belay.node.MarketSettings;
import io.belay.node.NodeConfig;
import io.belay.node.Settings;
import io.belay.node.config.Durations;
import io.belay.node.config.Endpoint;
import io.belay.node.config.LinkSettings;
import io.belay.node.status.LinkStatus;
import io.belay.replication.MarketDefinition;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * The configuration with which a node would start, for commands that inspect a configuration without starting anything.
 *
 * @param settings the settings, after the node has read them.
 * @param config   the resulting configuration.
 */
public record ConfiguredNode(Settings settings, NodeConfig config)
{
    /** The origin of a value that the packaged systemd unit supplies because the file omits it. */
    public static final String SERVICE_ORIGIN = "as set by the systemd unit";
    /** The suffixes of the {@code belay.market.*} settings that can be set for an individual market. */
    public static final List<String> MARKET_KEYS = NodeConfig.MARKET_KEYS;

    private static final String NODE = "belay.node";
    private static final String DIRECTORY = "belay.dir";
    /** The parent of the data directories of the packaged systemd units. */
    public static final String SERVICE_DIRECTORY = "/var/lib/belay/";

    /**
     * Returns the nodes that would start with the given settings.
     *
     * @param settings settings that have not yet been read.
     * @return the node that {@code belay.node} selects, or every configured node if the choice is left to the systemd unit.
     * @throws ConfigException for the first node that would not start.
     */
    public static List<ConfiguredNode> allOf(final Settings settings)
    {
        final Collection<String> names = settings.between(NODE + ".", ".id");
        if (settings.has(NODE) || names.isEmpty())
        {
            return List.of(of(settings));
        }

        return names.stream().map((name) -> of(settings.with(NODE, name, SERVICE_ORIGIN))).toList();
    }

    /**
     * Returns whether the settings define any node. A coordinator's settings and a user's saved defaults need not.
     */
    public static boolean isAnyIn(final Settings settings)
    {
        return Stream.of(".id", ".endpoint").anyMatch((suffix) -> !settings.between(NODE + ".", suffix).isEmpty());
    }

    /**
     * Returns the configuration that {@code belay driver} would derive from the settings, which need not define a node.
     */
    public static DriverConfig driverOf(final Settings settings)
    {
        return NodeDriver.configOf(NodeConfig.driverProfile(settings), LinkSettings.from(settings), settings.aeron());
    }

    private static ConfiguredNode of(final Settings given)
    {
        final Settings settings = given.has(DIRECTORY) || !given.has(NODE) ? given :
            given.with(DIRECTORY, SERVICE_DIRECTORY + given.text(NODE, null), SERVICE_ORIGIN);

        return new ConfiguredNode(settings, NodeConfig.from(settings));
    }

    /** Returns a digest of each group of settings that must be the same on all machines. Nodes of any version compare them. */
    public static Map<String, String> settingDigests(final NodeConfig config)
    {
        final Map<String, String> digests = new TreeMap<>(Map.of(
            "belay.node.*", digest(config.nodes().values().stream()
                .map((node) -> node.name() + ' ' + node.id() + ' ' + node.endpoint())),
            "belay.markets", digest(config.markets().stream().map(MarketDefinition::name)),
            "belay.market.*", digest(config.markets().stream().map(ConfiguredNode::placementOf)),
            "belay.market.followers", digest(config.markets().stream().filter(MarketDefinition::hasFollowers)
                .map((market) -> market.name() + ' ' + market.memberNodeIds().stream().sorted().toList())),
            "belay.market.w.min", digest(config.markets().stream().filter((market) -> market.wMin() > 1)
                .map(MarketDefinition::name)),
            "belay.node.*.site", digest(config.nodes().values().stream().filter((node) -> !node.site().isEmpty())
                .map((node) -> node.name() + ' ' + node.site())),
            "belay.kv.*.markets", digest(config.leaseReads().keySet().stream()),
            "belay.frame.length.max", Integer.toString(config.frameLengthMax()),
            CoordinatorConfig.MEMBERS, digest(Stream.ofNullable(config.group()).map(GroupMembers::endpoints))));
        final MarketSettings markets = config.marketSettings();
        digests.put(MarketSettings.DYNAMIC_KEY, digest(markets.dynamicPatterns().stream()));
        digests.put(MarketSettings.MAX_KEY, Integer.toString(markets.marketsMax()));
        digests.put("belay.market.PREFIX*", digest(markets.dynamicDefinitions().stream().map((market) -> placementOf(market) +
            market.memberNodeIds().stream().sorted().toList() + market.wMin() + markets.isPlainStream(market.name()))));

        return digests;
    }

    private static String placementOf(final MarketDefinition market)
    {
        return market.name() + ' ' + market.ownerNodeId() + ' ' + market.standbyNodeId() + ' ' + market.degrades() + ' ' +
            (0 != market.failoverAfterNs());
    }

    private static String digest(final Stream<String> lines)
    {
        final CRC32C checksum = new CRC32C();
        lines.sorted().forEach((line) -> checksum.update((line + '\n').getBytes(StandardCharsets.UTF_8)));

        return Long.toHexString(checksum.getValue());
    }

    public static String singleReplicaWarning(final MarketDefinition market)
    {
        return "market " + market.name() +
            " has W=1: an acknowledged append is stored on only one disk, and is lost if that disk fails";
    }

    /**
     * Returns the name of the node.
     */
    public String name()
    {
        return config.self().name();
    }

    /**
     * Returns the configuration of the node's embedded media driver, or of a driver that is started with the same file.
     */
    public DriverConfig driver()
    {
        return NodeDriver.embeddedConfig(config);
    }

    /**
     * Returns the configuration with which the node would open its journal.
     */
    public JournalConfig journal()
    {
        return config.journal();
    }

    /**
     * Returns an address of a node, if that address is configured.
     *
     * @param node   the name of any node in the configuration.
     * @param suffix the last part of the key, such as {@code endpoint} or {@code clients}.
     */
    public Optional<Endpoint> address(final String node, final String suffix)
    {
        final String key = NODE + "." + node + "." + suffix;

        return settings.has(key) ? Optional.of(new Endpoint(key, settings.text(key, null))) : Optional.empty();
    }

    /**
     * Returns whether the node communicates with other machines over a network that is not declared as trusted.
     */
    public boolean needsEncryption()
    {
        return LinkStatus.Network.OPEN == LinkMonitor.networkOf(config);
    }

    /**
     * Returns the warnings that the node would log at its first start, as far as the settings determine them.
     */
    public List<String> warnings()
    {
        final List<String> messages = new ArrayList<>(settings.warnings());
        Stream.concat(config.markets().stream(), config.marketSettings().dynamicDefinitions().stream())
            .filter((market) -> 1 == market.w()).map(ConfiguredNode::singleReplicaWarning).distinct().forEach(messages::add);
        if (needsEncryption() && null == config.link().secretFile())
        {
            messages.add(LinkMonitor.unencryptedLinksWarning(false));
        }

        return messages;
    }

    /**
     * Returns the effective settings of a configured market, keyed by {@link #MARKET_KEYS}. A value is empty if it does not
     * apply.
     */
    public Map<String, String> valuesOf(final MarketDefinition market)
    {
        final boolean hasStandby = 1 != market.w();
        final NodeConfig.StandbyLost lost = !market.degrades() ? NodeConfig.StandbyLost.STOP :
            0 == market.failoverAfterNs() ? NodeConfig.StandbyLost.DEGRADE : NodeConfig.StandbyLost.ARBITER;

        return Map.of(
            "owner", nameOf(market.ownerNodeId()),
            "standby", nameOf(market.standbyNodeId()),
            "w", Integer.toString(market.w()),
            "snapshots", config.marketSettings().isPlainStream(market.name()) ? "NONE" : "APPLICATION",
            NodeConfig.STANDBY_LOST, hasStandby ? lost.name() : "",
            NodeConfig.DEGRADE_AFTER, market.degrades() ? Durations.text(market.degradeAfterNs()) : "",
            NodeConfig.FAILOVER_AFTER, hasStandby ? Durations.text(market.failoverAfterNs()) : "",
            NodeConfig.REPLACE_AFTER, hasStandby ? Durations.text(market.replaceAfterNs()) : "",
            NodeConfig.FOLLOWERS, market.memberNodeIds().stream()
                .filter((id) -> id != market.ownerNodeId() && id != market.standbyNodeId())
                .map(this::nameOf).sorted().collect(Collectors.joining(",")),
            NodeConfig.W_MIN, hasStandby ? Integer.toString(market.wMin()) : "");
    }

    private String nameOf(final int id)
    {
        return config.nodes().values().stream().filter((node) -> node.id() == id).map(NodeConfig.NodeAddress::name)
            .findFirst().orElse("");
    }
}
