package io.belay.node;

import io.belay.node.NodeConfig.NodeAddress;
import io.belay.replication.MarketDefinition;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Reads and validates the settings of followers and sites. */
final class FollowerKeys
{
    private static final String NONE = "none";
    /** Shorter words, such as the codes of airports, are often similar on purpose. */
    private static final int TYPO_WORD_LENGTH_MIN = 4;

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
        final String key = MarketKeys.key(settings, market, NodeConfig.FOLLOWERS);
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
        final String key = MarketKeys.key(settings, market, NodeConfig.W_MIN);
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
        final String key = siteKey(node);
        final String site = settings.text(key, "");
        if (!site.isEmpty() && !NodeConfig.isNodeName(site))
        {
            throw settings.wrong(key, site, "is not a name of 1 to 64 ASCII letters, digits, dots, underscores or hyphens");
        }

        return site;
    }

    private static String siteKey(final String node)
    {
        return "belay.node." + node + ".site";
    }

    /** Warns of a node that is alone at a site whose name resembles that of another site. */
    static void checkSiteNames(final Settings settings, final Collection<NodeAddress> nodes)
    {
        for (final NodeAddress node : nodes)
        {
            if (!node.site().isEmpty() && 1 == nodes.stream().filter((other) -> other.site().equals(node.site())).count())
            {
                nodes.stream().filter((other) -> other.id() != node.id() && isMisspelling(node.site(), other.site())).findFirst()
                    .ifPresent((other) -> settings.warn(siteKey(node.name()), "resembles the site '" + other.site() +
                    "' of node " + other.name() + ", but counts as another site: if they are the same, correct the spelling"));
            }
        }
    }

    /** Names such as dc1 and dc2, or siteA and siteB, differ on purpose. */
    private static boolean isMisspelling(final String site, final String otherSite)
    {
        final String[] words = wordsOf(site);
        final String[] others = wordsOf(otherSite);
        boolean isSimilar = words.length == others.length;
        for (int i = 0; isSimilar && i < words.length; i++)
        {
            isSimilar = words[i].equals(others[i]) || isOneEditApart(words[i], others[i]);
        }

        return isSimilar || String.join("", words).equals(String.join("", others));
    }

    /** Splits at separators, before a capital that follows a small letter, and around each digit. */
    private static String[] wordsOf(final String site)
    {
        return site.replaceAll("(?<=[a-z])(?=[A-Z])|(?=\\d)|(?<=\\d)", "-").toLowerCase(Locale.ROOT).split("[._-]+", 0);
    }

    /** An edit adds, removes or replaces a letter, or swaps two adjacent ones. */
    private static boolean isOneEditApart(final String word, final String other)
    {
        final String longer = word.length() >= other.length() ? word : other;
        final String shorter = word.length() >= other.length() ? other : word;
        final int first = Arrays.mismatch(longer.toCharArray(), shorter.toCharArray());
        final String rest = longer.substring(first + 1);
        final String otherRest = shorter.substring(first);

        return longer.length() >= TYPO_WORD_LENGTH_MIN && (rest.equals(otherRest) ||
            (longer.length() == shorter.length() && (otherRest.endsWith(rest) ||
            otherRest.equals(rest.substring(0, 1) + longer.charAt(first) + rest.substring(1)))));
    }

    static void checkSameSite(final Settings settings, final NodeAddress owner, final NodeAddress standby)
    {
        if (!owner.site().equals(standby.site()))
        {
            settings.warn(siteKey((standby.site().isEmpty() ? owner : standby).name()), "puts the owner " + owner.name() +
                " and its standby " + standby.name() + " at different sites, so appends wait for the link, and a failover " +
                "crosses it: correct belay.node.NAME.site, or choose a standby at the owner's site");
        }
    }

    /** Warns if a market has followers, but none of them would replace a lost standby automatically. */
    static void checkReplacement(
        final Settings settings, final Collection<NodeAddress> nodes, final NodeAddress owner, final MarketDefinition market)
    {
        final boolean hasLocalFollower = nodes.stream().anyMatch((node) -> market.memberNodeIds().contains(node.id()) &&
            node.id() != owner.id() && node.id() != market.standbyNodeId() && node.site().equals(owner.site()));
        if (hasLocalFollower && !market.degrades())
        {
            settings.warn(MarketKeys.key(settings, market.name(), NodeConfig.FOLLOWERS), "cannot replace a dead standby of " +
                "market '" + market.name() + "', which then stops: add coordinators, and set belay.market.standby.lost=ARBITER");
        }
        else if (!hasLocalFollower && market.hasFollowers() && market.wMin() > 1)
        {
            settings.warn(MarketKeys.key(settings, market.name(), NodeConfig.W_MIN), "stops market '" + market.name() +
                "' whenever its owner or its standby is down, because it has no follower at the site of its owner " +
                owner.name() + ": add one there, correct belay.node.NAME.site, or set w.min=1");
        }
    }

    /** A market or prefix with its own {@code w=1} is exempt from the settings of wider scopes. */
    static void checkWithoutStandby(final Settings settings, final String market)
    {
        settings.text(MarketKeys.key(settings, market, NodeConfig.FOLLOWERS), "");
        final String key = MarketKeys.key(settings, market, NodeConfig.W_MIN);
        final boolean isExempt = MarketKeys.isNarrower(settings, market, "w", NodeConfig.W_MIN);
        if (2 == settings.count(key, "1", 1, 2) && !isExempt)
        {
            throw settings.wrong(key, "2", "cannot be met, because market '" + market + "' has W=1: set w=2, or w.min=1");
        }
    }
}
