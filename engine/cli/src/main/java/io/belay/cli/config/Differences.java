package io.belay.cli.config;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

import io.belay.driver.DriverSetting;
import io.belay.driver.LinkConfig;
import io.belay.node.runtime.ConfiguredNode;
import io.belay.replication.MarketDefinition;
import org.agrona.SystemUtil;

/** What differs in effect between the files of two machines, apart from the keys that belong to one machine. */
public final class Differences
{
    private final KnownKeys keys = new KnownKeys();
    private final Side first;
    private final Side second;
    private final List<Difference> found = new ArrayList<>();

    /**
     * One key.
     *
     * @param key       that differs.
     * @param first     value at the first machine; empty for none.
     * @param second    value at the second one.
     * @param mustAgree whether the machines do not work together like that.
     */
    public record Difference(String key, String first, String second, boolean mustAgree)
    {
    }

    /** The nodes that a file may start read it alike, but for what belongs to one machine. */
    private record Side(List<ConfiguredNode> nodes, Map<String, DriverSetting> values, Map<String, MarketDefinition> markets)
    {
        static Side of(final List<ConfiguredNode> nodes)
        {
            final Map<String, MarketDefinition> markets = new TreeMap<>();
            nodes.get(0).config().markets().forEach((market) -> markets.put(market.name(), market));

            return new Side(nodes, ValuesInEffect.of(nodes.get(0)), markets);
        }

        String value(final String key)
        {
            return values.containsKey(key) ? values.get(key).value() : "";
        }

        List<MarketDefinition> lackingAt(final Side other)
        {
            return markets.values().stream().filter((market) -> !other.markets.containsKey(market.name())).toList();
        }

        boolean mayKeep(final MarketDefinition market)
        {
            return nodes.stream().map((node) -> node.config().self().id())
                .anyMatch((id) -> id == market.ownerNodeId() || id == market.standbyNodeId());
        }
    }

    private Differences(final Side first, final Side second)
    {
        this.first = first;
        this.second = second;
    }

    /**
     * @param first  the nodes that one file may start.
     * @param second those of the other.
     * @return what must agree first, each in the order of keys.
     */
    public static List<Difference> between(final List<ConfiguredNode> first, final List<ConfiguredNode> second)
    {
        final Differences differences = new Differences(Side.of(first), Side.of(second));
        differences.compareKeys();
        differences.compareMarketNames();
        differences.compareMarkets();

        return differences.found.stream()
            .sorted(Comparator.comparing((Difference each) -> !each.mustAgree()).thenComparing(Difference::key)).toList();
    }

    private void compareKeys()
    {
        final Set<String> all = new TreeSet<>(first.values.keySet());
        all.addAll(second.values.keySet());
        all.removeIf((key) -> KnownKey.isOfMarkets(key) || ValuesInEffect.MARKET_NAMES.equals(key));
        all.remove("aeron.dir");
        for (final String key : all)
        {
            final String one = first.value(key);
            final String other = second.value(key);
            if (LinkConfig.FILE_KEY.equals(key) && one.isEmpty() != other.isEmpty())
            {
                found.add(new Difference(key, one, other, true)); // Where it lies is each machine's own business.
            }
            else if (!one.equals(other) && KnownKey.Scope.OWN != scopeOf(key) && !isSameForAeron(key, one, other))
            {
                found.add(new Difference(key, one, other, KnownKey.Scope.SAME == scopeOf(key)));
            }
        }
    }

    /** Aeron does not say which of its keys are sizes. */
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

    /** A node may leave out a market that others keep. */
    private void compareMarketNames()
    {
        final List<MarketDefinition> ofFirst = first.lackingAt(second);
        final List<MarketDefinition> ofSecond = second.lackingAt(first);
        if (!ofFirst.isEmpty() || !ofSecond.isEmpty())
        {
            found.add(new Difference(ValuesInEffect.MARKET_NAMES, inWords(ofFirst), inWords(ofSecond),
                ofFirst.stream().anyMatch(second::mayKeep) || ofSecond.stream().anyMatch(first::mayKeep)));
        }
    }

    private static String inWords(final List<MarketDefinition> more)
    {
        return more.isEmpty() ? "no others" :
            more.stream().map(MarketDefinition::name).collect(Collectors.joining(", ", "also ", ""));
    }

    /** What differs alike for all markets is said once. */
    private void compareMarkets()
    {
        final List<MarketDefinition> shared =
            first.markets.values().stream().filter((market) -> second.markets.containsKey(market.name())).toList();
        for (final String suffix : ConfiguredNode.MARKET_KEYS)
        {
            final String ofAll = KnownKey.MARKETS + suffix;
            final boolean mustAgree = KnownKey.Scope.SAME == scopeOf(ofAll);
            final List<Difference> each = shared.stream().map((market) -> KnownKey.MARKETS + market.name() + "." + suffix)
                .filter((key) -> !first.value(key).equals(second.value(key)))
                .map((key) -> new Difference(key, first.value(key), second.value(key), mustAgree)).toList();
            final List<Difference> alike =
                each.stream().map((one) -> new Difference(ofAll, one.first(), one.second(), mustAgree)).distinct().toList();
            found.addAll(each.size() == shared.size() && 1 == alike.size() ? alike : each);
        }
    }

    private KnownKey.Scope scopeOf(final String key)
    {
        return keys.find(key).map(KnownKey::scope).orElse(KnownKey.Scope.ANY);
    }
}
