package io.belay.node;

import io.belay.replication.MarketDefinition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class MarketSettingsTest
{
    /** Takes settings without their "belay.", separated by spaces. */
    private static ConfigText with(final String lines)
    {
        final ConfigText text = new ConfigText().with("belay.markets.dynamic", "OPT-*");
        Stream.of(lines.split(" ", -1)).map((line) -> line.split("=", 2))
            .forEach((parts) -> text.with("belay." + parts[0], parts[1]));

        return text;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        markets.dynamic=O*T                      | has the invalid entry
        markets.dynamic=A*,,B*                   | has the invalid entry
        markets.dynamic=**                       | has the invalid entry
        markets.dynamic= markets=                | is not set
        markets.max=0                            | is not between
        market.*.owner=alpha                     | or set belay.market.owner for all
        market.O*T.owner=alpha                   | has an invalid prefix
        market.OPT-*.onwer=alpha                 | unknown key
        market.OPT-*.owner=gamma                 | is not one of the configured nodes
        market.O*.owner=gamma                    | is not one of the configured nodes
        market.OPT-A*.owner=beta                 | is also the owner
        market.OPT-1.owner=beta                  | is also the owner
        market.FUT-1.owner=alpha                 | does not allow it
        market.FUT-1.cold.keep=1d                | does not allow it
        market.OPT-*.standby.lost=ARBITER        | requires coordinators
        market.OPT-*.failover.after=1ms          | three heartbeat intervals
        market.OPT-*.degrade.after=1s            | stops when its standby is lost
        market.OPT-*.w=1 market.OPT-1.w.min=2    | cannot be met
        market.OPT-*.snapshots=some              | is not one of
        market.owner= market.BTC-USD.owner=alpha | is not set
        markets= kv.risk.markets=OPT-1           | is not in belay.markets
        redis.read.markets=O*T                   | invalid market name
        redis.read.markets=FUT-1                 | is not in belay.markets
        """)
    void shouldRefuseBeforeAnyMarketIsCreated(final String lines, final String expected)
    {
        final String message = assertThrows(ConfigException.class, with(lines)::read).getMessage();

        assertTrue(message.contains(expected), message);
    }

    @Test
    void shouldNeedNoDefaultsUntilAMarketUsesThem()
    {
        final MarketSettings markets = with("markets.dynamic= market.owner= market.BTC-USD.owner=alpha").read().marketSettings();

        assertThrows(ConfigException.class, () -> markets.definitionOf("OPT-1"));
        assertFalse(markets.hasDynamicMarkets());
        assertFalse(markets.allowsCreation("OPT-1"));
    }

    @Test
    void shouldAllowOnlyValidNamesThatMatch()
    {
        final NodeConfig config = with("redis.read.markets=OPT-1,F*").without("belay.markets").read();

        assertEquals(List.of(), config.markets());
        assertEquals(List.of("OPT-1"), Stream.of("OPT-1", "opt-1", "OPT", "OPT-*", "OPT- 1", "", "OPT-" + "1".repeat(61))
            .filter(config.marketSettings()::allowsCreation).toList());
        assertTrue(with("markets.dynamic=*").read().marketSettings().allowsCreation("any"));
    }

    @Test
    void shouldTakeEachSettingFromTheNarrowestScopeAsAConfiguredMarketDoes()
    {
        final ConfigText text = with("market.O*.failover.after=1s market.OPT-*.owner=beta market.OPT-*.standby=alpha " +
            "market.OPT-A*.w=1 market.OPT-A1.owner=alpha");
        final List<String> names = List.of("X", "OPT-B", "OPT-A", "OPT-A1", "OPT-A12");
        final List<MarketDefinition> created = names.stream().map(text.read().marketSettings()::definitionOf).toList();

        assertEquals(List.of(1, 2, 2, 1, 2), created.stream().map(MarketDefinition::ownerNodeId).toList());
        assertEquals(List.of(2, 2, 1, 1, 1), created.stream().map(MarketDefinition::w).toList());
        assertEquals(1_000_000_000L, created.get(1).failoverAfterNs());
        assertEquals(text.with("belay.markets", String.join(",", names)).read().markets(), created);
    }

    @Test
    void shouldKeepTheSettingsOfAPrefixThatIsNoLongerAllowed()
    {
        final Settings settings = with("market.FUT-*.w=1").settings();

        assertEquals(1, NodeConfig.from(settings).marketSettings().definitionOf("FUT-1").w());
        assertTrue(settings.warnings().toString().contains("matches nothing"));
    }

    @Test
    void shouldDeclarePlainStreamsByPrefixButNeverTheMarketOfAStore()
    {
        final NodeConfig config =
            with("markets=OPT-kv,OPT-0 kv.a.markets=OPT-kv market.OPT-*.snapshots=NONE market.OPT-1.snapshots=").read();

        assertEquals(List.of("OPT-2"),
            Stream.of("OPT-kv", "OPT-1", "OPT-2", "X").filter(config.marketSettings()::isPlainStream).toList());
        assertEquals(Set.of("OPT-0"), config.defaultStreams());
    }

    @Test
    void shouldTellBackupSettingsFromThoseOfAMarketWhoseNameEndsWithCold()
    {
        final Settings settings = with("markets=A,A.cold market.A.cold.snapshots=NONE market.OPT-*.cold.snapshots=5 " +
            "market.OPT-1.cold.snapshots=7 files.cold.snapshots=3").settings();

        assertEquals(Set.of("A.cold"), NodeConfig.from(settings).plainStreams());
        assertEquals(List.of(3, 7, 5), Stream.of("A", "OPT-1", "OPT-2")
            .map(MarketSettings.resolve(settings, "cold.snapshots", (key) -> settings.count(key, "2", 0, 9))).toList());
    }

    @Test
    void shouldRaiseTheLimitToTheConfiguredMarkets()
    {
        assertEquals(10_000, new ConfigText().read().marketSettings().marketsMax());
        assertEquals(3, with("markets=A,B,C markets.max=2").read().marketSettings().marketsMax());
    }
}
