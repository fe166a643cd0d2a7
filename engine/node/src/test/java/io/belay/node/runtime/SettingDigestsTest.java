package io.belay.node.runtime;

import io.belay.node.NodeConfig;
import io.belay.node.Settings;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Map;
import java.util.Properties;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

class SettingDigestsTest
{
    @ParameterizedTest
    @CsvSource({"belay.markets.dynamic, FUT-*", "belay.markets.max, 7", "belay.market.OPT-*.owner, c",
        "belay.market.followers, c", "belay.market.OPT-*.snapshots, NONE"})
    void shouldCoverTheSettingsOfMarketsThatDoNotExistYet(final String key, final String value)
    {
        assertEquals(digests("belay.node", "a"), digests("belay.node", "b"));
        assertNotEquals(digests("belay.node", "a"), digests(key, value));
    }

    private static Map<String, String> digests(final String key, final String value)
    {
        final Properties properties = new Properties();
        properties.putAll(Map.of("belay.node", "a", "belay.dir", "unused", "belay.markets.dynamic", "OPT-*",
            "belay.market.owner", "a", "belay.market.standby", "b"));
        Map.of("a", "1", "b", "2", "c", "3").forEach((name, id) ->
            properties.putAll(Map.of("belay.node." + name + ".id", id, "belay.node." + name + ".endpoint", "localhost:" + id)));
        properties.setProperty(key, value);

        return ConfiguredNode.settingDigests(NodeConfig.from(Settings.of(properties)));
    }
}
