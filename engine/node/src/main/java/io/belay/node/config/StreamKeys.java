package io.belay.node.config;

import io.belay.node.MarketSettings;
import io.belay.node.Settings;
import io.belay.wire.MarketId;

import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads which of the markets that the settings name are plain streams. */
final class StreamKeys
{
    private StreamKeys()
    {
    }

    static Set<String> plainStreams(final Settings settings, final String filesMarket)
    {
        return Stream.concat(Stream.of(settings.text("belay.markets", "").split(",", -1)).map(String::strip),
            settings.between("belay.market.", ".snapshots").stream())
            .filter((market) -> MarketId.isName(market) && !market.equals(filesMarket))
            .filter(MarketSettings.plainStreams(settings)).collect(Collectors.toUnmodifiableSet());
    }
}
