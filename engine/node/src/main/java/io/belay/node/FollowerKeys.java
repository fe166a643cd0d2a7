package io.belay.node;

import io.belay.node.NodeConfig.NodeAddress;
import io.belay.replication.MarketDefinition;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** Reads and validates the settings of followers and sites. */
final class FollowerKeys
{
    private static final String NONE = "none";

    private FollowerKeys()
    {
    }

    /**
     * Returns the ids of the owner, the standby and the followers, or an empty list if there are no followers. The list may name
     * the owner and the standby too, so a single list of all nodes serves markets with different placements.
     */
    static List<Integer> members(
        final Settings settings,
        final Map<String, NodeAddress> nodes,
        final String market,
        final String owner,
        final String standby)
    {
        final String key = NodeConfig.key(settings, market, NodeConfig.FOLLOWERS);
        final String value = settings.text(key, "");
        final List<String> members = new ArrayList<>(List.of(owner, standby));
        for (final String entry : value.isEmpty() || NONE.equals(value) ? new String[0] : value.split(",", 0))
        {
            final String name = entry.strip();
            if (!nodes.containsKey(name))
            {
                throw settings.wrong(key, value,
                    "names '" + name + "', which is not one of the configured nodes: " + String.join(", ", nodes.keySet()));
            }

            if (!members.contains(name))
            {
                members.add(name);
            }
        }

        if (2 == members.size() && !value.isEmpty() && !NONE.equals(value))
        {
            settings.warn(key, "has no effect on market '" + market + "': it names only the owner or the standby");
        }

        return 2 == members.size() ? List.of() : members.stream().map((name) -> nodes.get(name).id()).toList();
    }

    static int wMin(final Settings settings, final String market, final boolean hasFollowers)
    {
        final String key = NodeConfig.key(settings, market, NodeConfig.W_MIN);
        final int wMin = settings.count(key, "1", 1, 2);
        if (2 == wMin && !hasFollowers)
        {
            settings.warn(key, "stops market '" + market + "' whenever its owner or its standby is down, even for a restart, " +
                "because it has no follower: add a third node to belay.market.followers, or set w.min=1");
        }

        return wMin;
    }

    static String site(final Settings settings, final String node)
    {
        final String key = "belay.node." + node + ".site";
        final String site = settings.text(key, "");
        if (!site.isEmpty() && !NodeConfig.isNodeName(site))
        {
            throw settings.wrong(key, site, "is not a name of 1 to 64 ASCII letters, digits, dots, underscores or hyphens");
        }

        return site;
    }

    /** Warns if a market has followers, but none of them would replace a lost standby automatically. */
    static void checkReplacement(
        final Settings settings, final Collection<NodeAddress> nodes, final NodeAddress owner, final MarketDefinition market)
    {
        final boolean hasLocalFollower = nodes.stream().anyMatch((node) -> market.memberNodeIds().contains(node.id()) &&
            node.id() != owner.id() && node.id() != market.standbyNodeId() && node.site().equals(owner.site()));
        if (hasLocalFollower && !market.degrades())
        {
            settings.warn(NodeConfig.key(settings, market.name(), NodeConfig.FOLLOWERS), "cannot replace a dead standby of " +
                "market '" + market.name() + "', which then stops: add coordinators, and set belay.market.standby.lost=ARBITER");
        }
        else if (!hasLocalFollower && market.hasFollowers() && market.wMin() > 1)
        {
            settings.warn(NodeConfig.key(settings, market.name(), NodeConfig.W_MIN), "stops market '" + market.name() +
                "' whenever its owner or its standby is down, because it has no follower at the site of its owner " +
                owner.name() + ": add one there, correct belay.node.NAME.site, or set w.min=1");
        }
    }

    /** A market with its own {@code w=1} is exempt from the settings for all markets. */
    static void checkWithoutStandby(final Settings settings, final String market)
    {
        settings.text(NodeConfig.key(settings, market, NodeConfig.FOLLOWERS), "");
        final String key = NodeConfig.key(settings, market, NodeConfig.W_MIN);
        final boolean isExempt = settings.isSet(NodeConfig.marketKey(market, "w")) &&
            !settings.isSet(NodeConfig.marketKey(market, NodeConfig.W_MIN));
        if (2 == settings.count(key, "1", 1, 2) && !isExempt)
        {
            throw settings.wrong(key, "2", "cannot be met, because market '" + market + "' has W=1: set w=2, or w.min=1");
        }
    }
}
