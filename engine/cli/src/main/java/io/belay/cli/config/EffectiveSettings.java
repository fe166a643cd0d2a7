package io.belay.cli.config;

import io.belay.driver.DriverConfig;
import io.belay.driver.DriverSetting;
import io.belay.driver.LinkConfig;
import io.belay.node.CoordinatorConfig;
import io.belay.node.MarketSettings;
import io.belay.node.runtime.ConfiguredNode;
import io.belay.replication.MarketDefinition;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Computes the effective values of a configuration: defaults are filled in, values are normalised, and per-market settings are
 * expanded for each market.
 */
public final class EffectiveSettings
{
    static final String MARKET_NAMES = "belay.markets";

    private EffectiveSettings()
    {
    }

    /**
     * @param node the parsed configuration of a node.
     * @return the effective settings by key. An empty value means that the setting is not set.
     */
    public static Map<String, DriverSetting> of(final ConfiguredNode node)
    {
        final Map<String, DriverSetting> given = node.settings().inEffect();
        final Map<String, DriverSetting> values = withDriver(given, node.driver());
        values.keySet().removeIf(KnownKey::isPerMarket);
        for (final MarketDefinition market : definitionsOf(node))
        {
            node.valuesOf(market).forEach((suffix, value) ->
            {
                final String key = KnownKey.MARKETS + market.name() + "." + suffix;
                final DriverSetting source = given.get(MarketSettings.keyOf(node.settings(), market.name(), suffix));
                values.put(key, new DriverSetting(key, value, null == source ? "default" : source.origin()));
            });
        }

        replaceValue(values, MARKET_NAMES,
            node.config().markets().stream().map(MarketDefinition::name).sorted().collect(Collectors.joining(",")));
        replaceValue(values, MarketSettings.DYNAMIC_KEY, String.join(",", node.config().marketSettings().dynamicPatterns()));
        replaceValue(values, LinkConfig.MODE_KEY, values.get(LinkConfig.MODE_KEY).value().toLowerCase(Locale.ROOT));
        if (null != node.config().group())
        {
            replaceValue(values, CoordinatorConfig.MEMBERS,
                node.config().group().all().stream().map(Object::toString).collect(Collectors.joining(",")));
        }

        return values;
    }

    /**
     * @param given  the settings by key.
     * @param driver the media driver configuration that was built from them.
     * @return the given settings, plus those that the driver's profile adds.
     */
    public static Map<String, DriverSetting> withDriver(final Map<String, DriverSetting> given, final DriverConfig driver)
    {
        final Map<String, DriverSetting> values = new TreeMap<>(given);
        values.putIfAbsent("aeron.dir", new DriverSetting("aeron.dir", driver.directory(), "default"));
        driver.settings().forEach((setting) -> values.putIfAbsent(setting.key(), setting));

        return values;
    }

    /** Returns the configured markets, and the names and prefixes with which markets can be created. */
    private static List<MarketDefinition> definitionsOf(final ConfiguredNode node)
    {
        return Stream.concat(node.config().markets().stream(), node.config().marketSettings().dynamicDefinitions().stream())
            .distinct().toList();
    }

    private static void replaceValue(final Map<String, DriverSetting> values, final String key, final String value)
    {
        values.put(key, new DriverSetting(key, value, values.get(key).origin()));
    }
}
