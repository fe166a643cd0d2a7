package io.belay.node.runtime;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import io.belay.driver.DriverConfig;
import io.belay.journal.JournalConfig;
import io.belay.node.ConfigException;
import io.belay.node.NodeConfig;
import io.belay.node.Settings;
import io.belay.node.config.Durations;
import io.belay.node.config.Endpoint;
import io.belay.node.config.LinkSettings;
import io.belay.node.status.SeenLink;
import io.belay.replication.MarketDefinition;

/**
 * A node as it would start, for commands that look at a configuration and start nothing.
 *
 * @param settings that it has read.
 * @param config   that came of them.
 */
public record ConfiguredNode(Settings settings, NodeConfig config)
{
    /** Origin of what the package's service sets, where a file leaves it open. */
    public static final String SERVICE = "as the service sets it";
    /** Ends of the keys {@code belay.market.*} that each market can have of its own. */
    public static final List<String> MARKET_KEYS = NodeConfig.MARKET_KEYS;

    private static final String NODE = "belay.node";
    private static final String DIRECTORY = "belay.dir";
    private static final String SERVICE_DIRECTORY = "/var/lib/belay/";

    /**
     * @param settings of which nothing was asked yet.
     * @return the node that they choose; where they leave that to the service, each one that they name.
     * @throws ConfigException in the words of the first that would not start.
     */
    public static List<ConfiguredNode> allOf(final Settings settings)
    {
        final Collection<String> names = settings.between(NODE + ".", ".id");
        if (settings.has(NODE) || names.isEmpty())
        {
            return List.of(of(settings));
        }

        return names.stream().map((name) -> of(settings.with(NODE, name, SERVICE))).toList();
    }

    /**
     * @param settings of a machine.
     * @return whether they describe nodes; those of a coordinator, and a user's saved defaults, need not.
     */
    public static boolean isAnyIn(final Settings settings)
    {
        return Stream.of(".id", ".endpoint").anyMatch((suffix) -> !settings.between(NODE + ".", suffix).isEmpty());
    }

    /**
     * @param settings of a machine, with or without nodes.
     * @return what {@code belay driver} makes of them.
     */
    public static DriverConfig driverOf(final Settings settings)
    {
        return NodeDriver.configOf(NodeConfig.driverProfile(settings), LinkSettings.from(settings), settings.aeron());
    }

    private static ConfiguredNode of(final Settings given)
    {
        final Settings settings = given.has(DIRECTORY) || !given.has(NODE) ? given :
            given.with(DIRECTORY, SERVICE_DIRECTORY + given.text(NODE, null), SERVICE);

        return new ConfiguredNode(settings, NodeConfig.from(settings));
    }

    public static String oneDiskInWords(final MarketDefinition market)
    {
        return "market " + market.name() + " has W=1: an acknowledged append is on one disk only, and is lost with it";
    }

    /**
     * @return of the node.
     */
    public String name()
    {
        return config.self().name();
    }

    /**
     * @return of the driver inside it, or of one that is started with the same file.
     */
    public DriverConfig driver()
    {
        return NodeDriver.embeddedConfig(config);
    }

    /**
     * @return what its journal is opened with.
     */
    public JournalConfig journal()
    {
        return config.journal();
    }

    /**
     * @param node   any of the configuration.
     * @param suffix of the key, as {@code endpoint} or {@code clients}.
     * @return that address of it, if it has one.
     */
    public Optional<Endpoint> address(final String node, final String suffix)
    {
        final String key = NODE + "." + node + "." + suffix;

        return settings.has(key) ? Optional.of(new Endpoint(key, settings.text(key, null))) : Optional.empty();
    }

    /**
     * @return whether it speaks to other machines over a network that nobody has vouched for.
     */
    public boolean needsSeal()
    {
        return SeenLink.Network.OPEN == NodeLink.networkOf(config);
    }

    /**
     * @return what it warns of at its first start, as far as the settings tell.
     */
    public List<String> warnings()
    {
        final List<String> sentences = new ArrayList<>(settings.warnings());
        config.markets().stream().filter((market) -> 1 == market.w()).map(ConfiguredNode::oneDiskInWords).forEach(sentences::add);
        if (needsSeal() && null == config.link().secretFile())
        {
            sentences.add(NodeLink.openInWords(false));
        }

        return sentences;
    }

    /**
     * @param market of the configuration.
     * @return what holds for it, by {@link #MARKET_KEYS}; empty for what does not apply.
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
            NodeConfig.LOST, hasStandby ? lost.name() : "",
            NodeConfig.AFTER, market.degrades() ? Durations.text(market.degradeAfterNs()) : "",
            NodeConfig.FAILOVER, hasStandby ? Durations.text(market.failoverAfterNs()) : "",
            NodeConfig.REPLACE, hasStandby ? Durations.text(market.replaceAfterNs()) : "");
    }

    private String nameOf(final int id)
    {
        return config.nodes().values().stream().filter((node) -> node.id() == id).map(NodeConfig.NodeAddress::name)
            .findFirst().orElse("");
    }
}
