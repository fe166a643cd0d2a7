package io.belay.cli.common;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Failures.assertRefused;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.belay.fixture.Cluster;
import io.belay.kv.serve.ProcessConfig;
import io.belay.kv.serve.StoreConfig;
import io.belay.node.ConfigException;
import io.belay.node.NodeConfig;
import io.belay.node.Settings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The settings of key-value stores, as read by a node and by the store's process. */
class KvSettingsTest
{
    @TempDir
    private Path directory;

    /** Parses space-separated settings of the form KEY=VALUE, without the prefix "belay.". */
    private Settings settings(final String lines)
    {
        final Properties properties =
            Cluster.withoutDriver(directory).with("belay.markets", "BTC-USD,limits,other").properties(ALPHA);
        Stream.of(lines.split(" +")).map((line) -> line.split("=", 2))
            .forEach((pair) -> properties.setProperty("belay." + pair[0], pair[1]));

        return Settings.of(properties);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "kv.a.markets=unknown                                           | is not in belay.markets",
        "kv.a.markets=                                                  | belay.kv.a.markets",
        "kv.a.markets=limits,unknown                                    | is not in belay.markets",
        "kv.a.markets=limits,limits                                     | give each its own market",
        "kv.a.markets=limits,,other                                     | invalid market name",
        "kv.a.markets=limits kv.b.markets=limits                        | give each its own market",
        "kv.a.markets=limits files.market=limits                        | give each its own market",
        "kv.a/b.markets=limits                                          | 1 to 32 letters",
        "kv.a.b.markets=limits                                          | belay.kv.a.b.markets",
        "kv.a.size=1g                                                   | belay.kv.a.markets",
        "kv.a.markets=limits kv.a.size=63m                              | belay.kv.a.size",
        "kv.a.markets=limits kv.a.size=large                            | is not a size",
        "kv.a.markets=limits kv.a.history=999ms                         | belay.kv.a.history",
        "kv.a.markets=limits kv.a.history=30                            | belay.kv.a.history",
        "kv.a.markets=limits kv.a.snapshot.interval=0s                  | belay.kv.a.snapshot.interval",
        "kv.a.markets=limits kv.a.heat=false kv.a.split.load=1000       | needs the load sampler",
        "kv.a.markets=limits kv.a.split.load.minutes=1                  | belay.kv.a.split.load.minutes",
        "kv.a.markets=limits kv.a.split.full.percent=100                | belay.kv.a.split.full.percent",
        "kv.a.markets=limits kv.a.move.pace.percent=0                   | belay.kv.a.move.pace.percent",
        "kv.a.markets=limits kv.a.move.pace.percent=101                 | belay.kv.a.move.pace.percent",
        "node.alpha.kv=20130                                            | is not host:port",
        "node.alpha.kv=127.0.0.1:20130 node.beta.kv=127.0.0.1:20130     | already used by another setting",
        "node.alpha.kv=127.0.0.1:20130 node.alpha.clients=127.0.0.1:20130 | already used by another setting"})
    void shouldRejectInvalidSettingsInBothNodeAndStore(final String lines, final String words)
    {
        assertRefused(ConfigException.class, words, () -> new KvSettings(settings(lines)));
        assertRefused(ConfigException.class, words, () -> NodeConfig.from(settings(lines)));
    }

    @ParameterizedTest
    @CsvSource({"kv.a.histroy=1m", "kv.a.market=limits", "kv.directory=there"})
    void shouldRefuseAKeyThatIsNotKnown(final String line)
    {
        final String key = "belay." + line.split("=", 2)[0];

        assertRefused(ConfigException.class, key, () -> NodeConfig.from(settings("kv.a.markets=limits " + line)));
        assertRefused(ConfigException.class, key, () -> new KvSettings(settings("kv.a.markets=limits " + line)).process());
    }

    @Test
    void shouldRejectConfigurationWithoutStores()
    {
        assertRefused(ConfigException.class, "no store is configured", () -> new KvSettings(settings("kv.dir=kv")).process());
    }

    @Test
    void shouldReadEachStoreWithItsDefaults()
    {
        final ProcessConfig process = new KvSettings(settings("kv.a.markets=limits kv.b.markets=other kv.b.size=64m " +
            "kv.b.history=1s kv.b.snapshot.interval=2s node.alpha.kv=127.0.0.1:20130")).process();

        assertEquals(
            List.of(
                new StoreConfig("a", "limits", 1 << 30, TimeUnit.MINUTES.toNanos(30), TimeUnit.MINUTES.toNanos(10)),
                new StoreConfig("b", "other", 64 << 20, TimeUnit.SECONDS.toNanos(1), TimeUnit.SECONDS.toNanos(2))),
            process.stores());
        assertEquals(directory.resolve("alpha/kv"), process.directory());
        assertEquals("127.0.0.1:20130", process.address());
        assertEquals(100, new KvSettings(settings("kv.a.markets=limits kv.a.move.pace.percent=100")).process().stores().get(0)
            .movePacePercent());
        assertEquals(Path.of("/srv/kv"), new KvSettings(settings("kv.a.markets=limits kv.dir=/srv/kv")).process().directory());
    }
}
