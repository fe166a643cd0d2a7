package io.belay.node;

import io.belay.node.config.FilesKeys;
import io.belay.replication.MarketDefinition;
import io.belay.wire.MarketId;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Finds the {@code belay.market.SCOPE.*} keys that apply to a market. A scope is a market's name, or a prefix that ends with
 * {@code *}. Passed in place of a name, a prefix stands for those of its markets that have no narrower scope.
 */
final class MarketKeys
{
    static final String MARKETS = "belay.markets";
    /** The scope of the settings for all markets. */
    static final String ALL = "*";
    static final String SNAPSHOTS = "snapshots";

    private static final String PREFIX = "belay.market.";
    private static final String COLD_SNAPSHOTS = "cold.snapshots";
    private static final List<String> COLD_KEYS = List.of("cold.keep", COLD_SNAPSHOTS);

    /** Who stores the snapshots of a market. */
    private enum Snapshots
    {
        APPLICATION, NONE
    }

    private MarketKeys()
    {
    }

    /** Creates settings that define only the given markets. This class has the factories so that they are not API. */
    static MarketSettings settingsOf(final List<MarketDefinition> markets)
    {
        return new MarketSettings(markets);
    }

    /**
     * Reads the settings of all scopes.
     *
     * @param reader validates one scope, and returns its definition.
     * @param warn   gets the key and the text of each warning.
     * @param copy   copies the settings.
     */
    static MarketSettings settingsOf(
        final Settings settings,
        final List<MarketDefinition> markets,
        final BiFunction<Settings, String, MarketDefinition> reader,
        final BiConsumer<String, String> warn,
        final Supplier<Settings> copy)
    {
        return new MarketSettings(settings, markets, reader, warn, copy);
    }

    static boolean isInheritedStream(final MarketSettings settings, final String market)
    {
        return settings.isInheritedStream(market);
    }

    static String streamKeyOf(final MarketSettings settings, final String market)
    {
        return settings.streamKeyOf(market);
    }

    static String ownKey(final String scope, final String suffix)
    {
        return PREFIX + scope + "." + suffix;
    }

    /** Returns the key of the narrowest scope that sets a suffix for a market, or else the key for all markets. */
    static String key(final Settings settings, final String market, final String suffix)
    {
        final String common = (COLD_KEYS.contains(suffix) ? FilesKeys.PREFIX : PREFIX) + suffix;
        settings.has(common);
        final String scope = scopeOf(settings, market, suffix);

        return ALL.equals(scope) ? common : ownKey(scope, suffix);
    }

    /** Returns whether a market takes one setting from a narrower scope than another. */
    static boolean isNarrower(final Settings settings, final String market, final String suffix, final String otherSuffix)
    {
        final String scope = scopeOf(settings, market, suffix);
        final String other = scopeOf(settings, market, otherSuffix);

        return !scope.equals(other) && covers(other, scope);
    }

    private static String scopeOf(final Settings settings, final String market, final String suffix)
    {
        if (!ALL.equals(market) && isSet(settings, market, suffix))
        {
            return market;
        }

        for (int length = settings.wildcardKeys().isEmpty() ? 0 : market.length(); length > 0; length--)
        {
            final String prefix = market.substring(0, length) + ALL;
            if (settings.wildcardKeys().contains(ownKey(prefix, suffix)))
            {
                return prefix;
            }
        }

        return ALL;
    }

    /** A name may contain dots, so {@code belay.market.A.cold.snapshots} can belong to A or to A.cold. Its value decides. */
    private static boolean isSet(final Settings settings, final String scope, final String suffix)
    {
        final String key = ownKey(scope, suffix);
        final boolean isCount = COLD_SNAPSHOTS.equals(suffix);
        final boolean isAmbiguous = isCount || (SNAPSHOTS.equals(suffix) && scope.endsWith(".cold"));

        return settings.isSet(key) && (!isAmbiguous ||
            isCount == (key.contains(ALL) || !settings.text(key, "").matches("(?i)none|application|")));
    }

    /** Returns whether all markets of the second scope are in the first. */
    static boolean covers(final String outer, final String inner)
    {
        return outer.endsWith(ALL) ? inner.regionMatches(0, outer, 0, outer.length() - 1) : outer.equals(inner);
    }

    static boolean isNameOrPrefix(final String scope)
    {
        return MarketId.isName(scope.endsWith(ALL) ? scope.substring(0, scope.length() - 1) : scope);
    }

    /** Returns the scopes that have settings, each with one of its keys. */
    static Map<String, String> scopes(final Settings settings)
    {
        final Map<String, String> keys = new TreeMap<>();
        Stream.concat(NodeConfig.MARKET_KEYS.stream(), COLD_KEYS.stream()).forEach((suffix) ->
            scopes(settings, suffix).forEach((scope) -> keys.putIfAbsent(scope, ownKey(scope, suffix))));

        return keys;
    }

    private static List<String> scopes(final Settings settings, final String suffix)
    {
        final List<String> scopes =
            settings.between(PREFIX, "." + suffix).stream().filter((scope) -> isSet(settings, scope, suffix)).toList();
        for (final String scope : scopes)
        {
            if (scope.contains(ALL) && !isNameOrPrefix(scope))
            {
                throw new ConfigException("'" + ownKey(scope, suffix) + "' has an invalid prefix: write the beginning of a " +
                    "market name and then *, or set " + key(settings, ALL, suffix) + " for all markets");
            }
        }

        return scopes;
    }

    /** Reads a setting of {@link #ALL}, and of each scope that has it. The reader gets the key. */
    static <T> Map<String, T> read(final Settings settings, final String suffix, final Function<String, T> reader)
    {
        final Map<String, T> values = new HashMap<>();
        values.put(ALL, reader.apply(key(settings, ALL, suffix)));
        scopes(settings, suffix).forEach((scope) -> values.put(scope, reader.apply(ownKey(scope, suffix))));

        return values;
    }

    /** Returns the value of the narrowest scope that contains a market, or null. */
    static <T> T find(final Map<String, T> valuesByScope, final String market)
    {
        T value = valuesByScope.get(market);
        for (int length = market.length(); null == value && length >= 0; length--)
        {
            value = valuesByScope.get(market.substring(0, length) + ALL);
        }

        return value;
    }

    /**
     * Returns, by scope, the key that declares a plain stream, or an empty string. The markets of stores and of published files
     * always have snapshots, so they inherit no such declaration.
     */
    static Map<String, String> streamKeys(final Settings settings)
    {
        final Set<String> stateful = new HashSet<>(names(settings, FilesKeys.MARKET));
        settings.between("belay.kv.", ".markets")
            .forEach((store) -> stateful.addAll(names(settings, "belay.kv." + store + ".markets")));
        stateful.removeIf((market) -> !MarketId.isName(market));

        final Map<String, String> keys = read(settings, SNAPSHOTS,
            (key) -> Snapshots.NONE == settings.choice(key, Snapshots.class, Snapshots.APPLICATION) ? key : "");
        for (final String market : stateful)
        {
            final String key = keys.put(market, "");
            if (null != key && !key.isEmpty())
            {
                throw settings.wrong(key, Snapshots.NONE.name(), "is not possible for the market of a key-value store or of " +
                    "published files, which needs its snapshots: remove this setting");
            }
        }

        return keys;
    }

    /** Splits a list, which may have a trailing comma, as is common with one name per line. */
    static List<String> names(final Settings settings, final String key)
    {
        return !settings.has(key) ? List.of() :
            Stream.of(settings.text(key, null).replaceFirst(",$", "").split(",", -1)).map(String::strip).toList();
    }

    static List<String> dynamicPatterns(final Settings settings)
    {
        final String text = settings.text(MarketSettings.DYNAMIC_KEY, "");
        final List<String> patterns = names(settings, MarketSettings.DYNAMIC_KEY);
        for (final String pattern : patterns)
        {
            if (!ALL.equals(pattern) && !isNameOrPrefix(pattern))
            {
                throw settings.wrong(MarketSettings.DYNAMIC_KEY, text, "has the invalid entry '" + pattern +
                    "': list market names, or prefixes such as OPT-*, separated by commas; * allows any name");
            }
        }

        return patterns.stream().distinct().sorted().toList();
    }
}
