package io.belay.cli.config;

import io.belay.driver.DriverSetting;
import io.belay.driver.LinkConfig;
import io.belay.node.runtime.ConfiguredNode;
import io.belay.replication.MarketDefinition;
import org.agrona.SystemUtil;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compares the effective settings of two machines. Machine-specific settings are ignored. */
public final class ConfigComparison
{
    private final KnownKeys keys = new KnownKeys();
    private final Side first;
    private final Side second;
    private final List<Difference> found = new ArrayList<>();

    /**
     * One setting that differs.
     *
     * @param key       the setting's key.
     * @param first     the value on the first machine; empty if it is not set.
     * @param second    the value on the second machine; empty if it is not set.
     * @param mustAgree whether the machines need the same value to work together.
     */
    public record Difference(String key, String first, String second, boolean mustAgree)
    {
    }

    /**
     * One machine's configuration. All nodes that a file can start have the same values, except for machine-specific settings, so
     * the first node represents them.
     */
    private record Side(List<ConfiguredNode> nodes, Map<String, DriverSetting> values, Map<String, MarketDefinition> markets)
    {
        static Side of(final List<ConfiguredNode> nodes)
        {
            final Map<String, MarketDefinition> markets = new TreeMap<>();
            nodes.get(0).config().markets().forEach((market) -> markets.put(market.name(), market));

            return new Side(nodes, EffectiveSettings.of(nodes.get(0)), markets);
        }

        String value(final String key)
        {
            return values.containsKey(key) ? values.get(key).value() : "";
        }

        List<String> dynamicScopes()
        {
            return nodes.get(0).config().marketSettings().dynamicDefinitions().stream().map(MarketDefinition::name).toList();
        }

        /** Returns the name or the prefix whose effective values apply to a name or a prefix, or null. */
        String scopeFor(final String name)
        {
            String scope = name;
            for (int length = name.length(); null != scope && value(KnownKey.MARKETS + scope + ".owner").isEmpty(); length--)
            {
                scope = length < 0 ? null : name.substring(0, length) + "*";
            }

            return scope;
        }

        String marketValue(final String name, final String suffix)
        {
            return value(KnownKey.MARKETS + scopeFor(name) + "." + suffix);
        }

        List<MarketDefinition> marketsMissingFrom(final Side other)
        {
            return markets.values().stream().filter((market) -> !other.markets.containsKey(market.name())).toList();
        }

        boolean stores(final MarketDefinition market)
        {
            return nodes.stream().map((node) -> node.config().self().id())
                .anyMatch((id) -> id == market.ownerNodeId() || id == market.standbyNodeId() ||
                    market.memberNodeIds().contains(id));
        }
    }

    private ConfigComparison(final Side first, final Side second)
    {
        this.first = first;
        this.second = second;
    }

    /**
     * @param first  the nodes that the first file can start.
     * @param second the nodes that the second file can start.
     * @return the differences sorted by key, with those that must agree first.
     */
    public static List<Difference> between(final List<ConfiguredNode> first, final List<ConfiguredNode> second)
    {
        final ConfigComparison configComparison = new ConfigComparison(Side.of(first), Side.of(second));
        configComparison.compareKeys();
        configComparison.compareMarketNames();
        configComparison.compareMarkets();

        return configComparison.found.stream()
            .sorted(Comparator.comparing((Difference each) -> !each.mustAgree()).thenComparing(Difference::key)).toList();
    }

    private void compareKeys()
    {
        final Set<String> all = new TreeSet<>(first.values.keySet());
        all.addAll(second.values.keySet());
        all.removeIf((key) -> KnownKey.isPerMarket(key) || EffectiveSettings.MARKET_NAMES.equals(key));
        all.remove("aeron.dir");
        for (final String key : all)
        {
            final String one = first.value(key);
            final String other = second.value(key);
            if (LinkConfig.FILE_KEY.equals(key) && one.isEmpty() != other.isEmpty())
            {
                found.add(new Difference(key, one, other, true)); // Both must use a secret, but the paths may differ.
            }
            else if (!one.equals(other) && KnownKey.Scope.OWN != scopeOf(key) && !isSameForAeron(key, one, other))
            {
                found.add(new Difference(key, one, other, KnownKey.Scope.SAME == scopeOf(key)));
            }
        }
    }

    /**
     * Returns whether two values of an Aeron key are the same size. Aeron does not declare which keys are sizes, so this tries to
     * parse both.
     */
    private static boolean isSameForAeron(final String key, final String one, final String other)
    {
        try
        {
            return key.startsWith("aeron.") && !one.isEmpty() && !other.isEmpty() &&
                SystemUtil.parseSize(key, one) == SystemUtil.parseSize(key, other);
        }
        catch (final NumberFormatException ex)
        {
            return false;
        }
    }

    /** Compares the market lists. A node may omit a market only if it is not its owner, its standby or a follower. */
    private void compareMarketNames()
    {
        final List<MarketDefinition> onlyInFirst = first.marketsMissingFrom(second);
        final List<MarketDefinition> onlyInSecond = second.marketsMissingFrom(first);
        if (!onlyInFirst.isEmpty() || !onlyInSecond.isEmpty())
        {
            found.add(new Difference(EffectiveSettings.MARKET_NAMES, describeExtraMarkets(onlyInFirst),
                describeExtraMarkets(onlyInSecond),
                onlyInFirst.stream().anyMatch(second::stores) ||
                onlyInSecond.stream().anyMatch(first::stores)));
        }
    }

    private static String describeExtraMarkets(final List<MarketDefinition> more)
    {
        return more.isEmpty() ? "no others" :
            more.stream().map(MarketDefinition::name).collect(Collectors.joining(", ", "also ", ""));
    }

    /** Compares the per-market settings. A difference that is the same for all markets is reported once. */
    private void compareMarkets()
    {
        final Set<String> shared = new TreeSet<>(first.markets.keySet());
        shared.retainAll(second.markets.keySet());
        Stream.of(first, second).flatMap((side) -> side.dynamicScopes().stream())
            .filter((scope) -> null != first.scopeFor(scope) && null != second.scopeFor(scope)).forEach(shared::add);
        for (final String suffix : ConfiguredNode.MARKET_KEYS)
        {
            final String commonKey = KnownKey.MARKETS + suffix;
            final boolean mustAgree = KnownKey.Scope.SAME == scopeOf(commonKey);
            final List<Difference> each = shared.stream()
                .map((name) -> new Difference(KnownKey.MARKETS + name + "." + suffix,
                    first.marketValue(name, suffix), second.marketValue(name, suffix), mustAgree))
                .filter((one) -> !one.first().equals(one.second())).toList();
            final List<Difference> distinctDifferences =
                each.stream().map((one) -> new Difference(commonKey, one.first(), one.second(), mustAgree)).distinct().toList();
            found.addAll(each.size() == shared.size() && 1 == distinctDifferences.size() ? distinctDifferences : each);
        }
    }

    private KnownKey.Scope scopeOf(final String key)
    {
        return keys.find(key).map(KnownKey::scope).orElse(KnownKey.Scope.ANY);
    }
}
