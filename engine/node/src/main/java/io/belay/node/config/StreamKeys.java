package io.belay.node.config;

import io.belay.node.Settings;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Reads which markets are plain streams. */
final class StreamKeys
{
    private static final String PREFIX = "belay.market.";

    /** Who stores the snapshots of a market. */
    private enum Snapshots
    {
        APPLICATION, NONE
    }

    private StreamKeys()
    {
    }

    /** The setting for all markets does not apply to those of stores and of published files, which always have snapshots. */
    static Set<String> plainStreams(final Settings settings, final String filesMarket)
    {
        final Set<String> stateful = new HashSet<>(Set.of(filesMarket));
        settings.between("belay.kv.", ".markets")
            .forEach((store) -> stateful.addAll(names(settings, "belay.kv." + store + ".markets")));

        final Set<String> streams = new HashSet<>();
        if (isNone(settings, PREFIX + "snapshots"))
        {
            streams.addAll(names(settings, "belay.markets"));
            streams.removeAll(stateful);
        }

        for (final String market : settings.between(PREFIX, ".snapshots"))
        {
            final String key = PREFIX + market + ".snapshots";
            if (!isNone(settings, key))
            {
                streams.remove(market);
            }
            else if (stateful.contains(market))
            {
                throw settings.wrong(key, Snapshots.NONE.name(), "is not possible for the market of a key-value store or of " +
                    "published files, which needs its snapshots: remove this setting");
            }
            else
            {
                streams.add(market);
            }
        }

        return Set.copyOf(streams);
    }

    private static boolean isNone(final Settings settings, final String key)
    {
        return Snapshots.NONE == settings.choice(key, Snapshots.class, Snapshots.APPLICATION);
    }

    private static List<String> names(final Settings settings, final String key)
    {
        return settings.has(key) ? List.of(settings.text(key, null).strip().split("\\s*,\\s*")) : List.of();
    }
}
