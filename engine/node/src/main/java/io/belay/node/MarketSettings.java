package io.belay.node;

import io.belay.node.config.FilesKeys;
import io.belay.replication.MarketDefinition;
import io.belay.support.api.PublicApi;
import io.belay.wire.MarketId;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The settings of any market, whether it is configured or created while the nodes run. Each setting comes from
 * {@code belay.market.NAME.*}, or else from the longest prefix that has it, as in {@code belay.market.OPT-*.owner}, or else from
 * the setting for all markets. Instances are immutable and thread-safe. No method blocks, but all may allocate.
 * <pre>{@code
 * MarketSettings markets = NodeConfig.from(settings).marketSettings();
 * int ownerNodeId = markets.definitionOf("OPT-DEC-100").ownerNodeId();
 * }</pre>
 */
@PublicApi
public final class MarketSettings
{
    /** The setting that lists the names and prefixes of the markets that may be created. */
    public static final String DYNAMIC_KEY = "belay.markets.dynamic";
    /** The setting that limits the number of open and closed markets. */
    public static final String MAX_KEY = "belay.markets.max";

    private static final int MAX_DEFAULT = 10_000;
    private static final int MAX_LIMIT = 1_000_000;

    private final List<String> patterns;
    private final int marketsMax;
    private final String filesMarket;
    private final Map<String, String> streamKeys;
    private final Map<String, Template> templates = new HashMap<>();

    /** The definition that the markets of a scope share, or else the reason why they have none. */
    private record Template(MarketDefinition definition, String problem)
    {
        /** Ignores the problem, whose text names the source of a setting. */
        @Override
        public boolean equals(final Object other)
        {
            return other instanceof Template template && Objects.equals(definition, template.definition);
        }

        @Override
        public int hashCode()
        {
            return Objects.hashCode(definition);
        }
    }

    /** Creates settings that define only the given markets. */
    MarketSettings(final List<MarketDefinition> markets)
    {
        patterns = List.of();
        filesMarket = "";
        marketsMax = Math.max(MAX_DEFAULT, markets.size());
        streamKeys = Map.of(MarketKeys.ALL, "");
        markets.forEach((market) -> templates.put(market.name(), new Template(market, "")));
        templates.put(MarketKeys.ALL, new Template(null, "it is not in " + MarketKeys.MARKETS));
    }

    /** Reads the settings of all scopes. The reader validates one scope, and returns its definition. */
    MarketSettings(
        final Settings settings,
        final List<MarketDefinition> markets,
        final BiFunction<Settings, String, MarketDefinition> reader,
        final BiConsumer<String, String> warn,
        final Supplier<Settings> copy)
    {
        patterns = MarketKeys.dynamicPatterns(settings);
        filesMarket = settings.text(FilesKeys.MARKET, "");
        final int limit = settings.count(MAX_KEY, Integer.toString(Math.max(MAX_DEFAULT, markets.size())), 1, MAX_LIMIT);
        marketsMax = Math.max(limit, markets.size());
        if (limit < marketsMax)
        {
            warn.accept(MAX_KEY, "is raised to " + marketsMax + ", the number of markets in " + MarketKeys.MARKETS);
        }

        markets.forEach((market) -> templates.put(market.name(), new Template(market, "")));
        final Map<String, String> keys = MarketKeys.scopes(settings);
        final Set<String> scopes = new TreeSet<>(keys.keySet());
        scopes.addAll(patterns);
        scopes.add(MarketKeys.ALL);
        scopes.removeIf(templates::containsKey);
        for (final String scope : scopes)
        {
            final boolean isCreatable = matches(patterns, scope) && (scope.endsWith(MarketKeys.ALL) || MarketId.isName(scope));
            final boolean isInherited = !isCreatable && (patterns.stream().anyMatch((each) -> MarketKeys.covers(scope, each)) ||
                markets.stream().anyMatch((market) -> MarketKeys.covers(scope, market.name())));
            if (!isCreatable && !isInherited)
            {
                checkUnmatched(warn, scope, keys.get(scope));
            }

            templates.put(scope,
                isInherited ? partialTemplate(copy.get(), scope, reader) : new Template(reader.apply(settings, scope), ""));
        }
        streamKeys = MarketKeys.streamKeys(settings);
    }

    /** A prefix is only warned of, because the markets that were created while it was allowed still need their settings. */
    private void checkUnmatched(final BiConsumer<String, String> warn, final String scope, final String key)
    {
        if (!scope.endsWith(MarketKeys.ALL))
        {
            throw new ConfigException("'" + key + "' is set, but '" + scope + "' is not in " + MarketKeys.MARKETS +
                (patterns.isEmpty() ? "" : ", and " + DYNAMIC_KEY + " does not allow it"));
        }

        warn.accept(key, "matches nothing in " + MarketKeys.MARKETS + " or " + DYNAMIC_KEY +
            ", so it applies only to markets that were created earlier: check its spelling");
    }

    /** Reads a scope that narrower ones may complete. It uses a copy of the settings, so that it leaves no warnings. */
    private static Template partialTemplate(
        final Settings copy, final String scope, final BiFunction<Settings, String, MarketDefinition> reader)
    {
        try
        {
            return new Template(reader.apply(copy, scope), "");
        }
        catch (final ConfigException ex)
        {
            return new Template(null, ex.getMessage());
        }
    }

    private static boolean matches(final List<String> patterns, final String scope)
    {
        return patterns.stream().anyMatch((pattern) -> MarketKeys.covers(pattern, scope));
    }

    /**
     * Finds the key from which a market takes a setting. This marks the market's own key as known, so use {@link #resolve} for
     * names that arrive while a process runs.
     *
     * @param settings the settings.
     * @param market   the name of the market.
     * @param suffix   one of {@link NodeConfig#MARKET_KEYS}; or {@code cold.keep} or {@code cold.snapshots}, whose keys for all
     *                 markets begin with {@code belay.files.}.
     * @return the key of the name or of its longest prefix, or else the key for all markets, which need not be set.
     */
    public static String keyOf(final Settings settings, final String market, final String suffix)
    {
        return MarketKeys.key(settings, market, suffix);
    }

    /**
     * Reads one setting of all possible markets.
     *
     * @param settings the settings, which are not used after this call.
     * @param suffix   a suffix, as for {@link #keyOf}.
     * @param reader   returns the value of a key, never null. It gets the key for all markets, and each other key that is set.
     * @param <T>      the type of the value.
     * @return a thread-safe function from a market's name to its value.
     * @throws ConfigException if a key has an invalid prefix.
     */
    public static <T> Function<String, T> resolve(final Settings settings, final String suffix, final Function<String, T> reader)
    {
        final Map<String, T> values = Map.copyOf(MarketKeys.read(settings, suffix, reader));

        return (market) -> MarketKeys.find(values, market);
    }

    /**
     * Provides {@link #isPlainStream} for settings that need not define a node.
     *
     * @param settings the settings, which are not used after this call.
     * @return a thread-safe test of a market's name.
     * @throws ConfigException if a {@code snapshots} setting is invalid.
     */
    public static Predicate<String> plainStreams(final Settings settings)
    {
        final Map<String, String> keys = Map.copyOf(MarketKeys.streamKeys(settings));

        return (market) -> !MarketKeys.find(keys, market).isEmpty();
    }

    /**
     * Provides {@link #allowsCreation} for settings that need not define a node.
     *
     * @param settings the settings, which are not used after this call.
     * @return a thread-safe test of a market's name.
     * @throws ConfigException if {@code belay.markets.dynamic} is invalid.
     */
    public static Predicate<String> creatable(final Settings settings)
    {
        final List<String> allowed = MarketKeys.dynamicPatterns(settings);

        return (market) -> MarketId.isName(market) && matches(allowed, market);
    }

    /**
     * Checks whether {@code belay.markets.dynamic} allows a name. The market may already exist, or have been deleted.
     *
     * @param name any text.
     * @return true if it is a valid name that the setting matches.
     */
    public boolean allowsCreation(final String name)
    {
        return MarketId.isName(name) && matches(patterns, name);
    }

    /**
     * Checks whether any market may be created.
     *
     * @return true if {@code belay.markets.dynamic} is set.
     */
    public boolean hasDynamicMarkets()
    {
        return !patterns.isEmpty();
    }

    /**
     * Returns the entries of {@code belay.markets.dynamic}.
     *
     * @return the names and prefixes, sorted.
     */
    public List<String> dynamicPatterns()
    {
        return patterns;
    }

    /**
     * Returns every definition that a market can be created with.
     *
     * @return one for each allowed name or prefix that is listed or has settings, sorted. That of a prefix is named after it,
     *         with the {@code *}, and has no id.
     */
    public List<MarketDefinition> dynamicDefinitions()
    {
        return templates.keySet().stream().filter((scope) -> matches(patterns, scope)).sorted()
            .map((scope) -> templates.get(scope).definition()).toList();
    }

    /**
     * Returns the placement and the policy that the settings give a market, whether or not it exists or may be created.
     *
     * @param name the name of the market.
     * @return the definition.
     * @throws IllegalArgumentException if the name is invalid.
     * @throws ConfigException          if the settings do not suffice, which is impossible if the market is configured or may be
     *                                  created.
     */
    public MarketDefinition definitionOf(final String name)
    {
        final long marketId = MarketId.of(name);
        final Template template = MarketKeys.find(templates, name);
        final MarketDefinition shared = template.definition();
        if (null == shared)
        {
            throw new ConfigException("the settings do not define market '" + name + "': " + template.problem());
        }

        return new MarketDefinition(name, marketId, shared.ownerNodeId(), shared.standbyNodeId(), shared.w(),
            shared.degradeAfterNs(), shared.failoverAfterNs(), shared.replaceAfterNs(), shared.memberNodeIds(), shared.wMin());
    }

    /**
     * Checks whether a market is a plain stream.
     *
     * @param name the name of the market.
     * @return true if {@code snapshots=NONE} applies to it.
     */
    public boolean isPlainStream(final String name)
    {
        return !streamKeyOf(name).isEmpty();
    }

    /** Returns whether a market is a plain stream only by the setting of a prefix, or that for all markets. */
    boolean isInheritedStream(final String name)
    {
        return isPlainStream(name) && !streamKeys.containsKey(name);
    }

    String streamKeyOf(final String name)
    {
        return MarketKeys.find(streamKeys, name);
    }

    /**
     * Returns the limit of open and closed markets ({@code belay.markets.max}; default 10,000).
     *
     * @return the limit, which is at least the number of configured markets.
     */
    public int marketsMax()
    {
        return marketsMax;
    }

    /**
     * Returns the market in which files are published ({@code belay.files.market}).
     *
     * @return its name, or an empty string if there is none.
     */
    public String filesMarket()
    {
        return filesMarket;
    }

    @Override
    public boolean equals(final Object other)
    {
        return other instanceof MarketSettings that && patterns.equals(that.patterns) && marketsMax == that.marketsMax &&
            streamKeys.equals(that.streamKeys) && templates.equals(that.templates) && filesMarket.equals(that.filesMarket);
    }

    @Override
    public int hashCode()
    {
        return Objects.hash(patterns, marketsMax, streamKeys, templates, filesMarket);
    }

    @Override
    public String toString()
    {
        return "MarketSettings[dynamic=" + patterns + ", max=" + marketsMax + "]";
    }
}
