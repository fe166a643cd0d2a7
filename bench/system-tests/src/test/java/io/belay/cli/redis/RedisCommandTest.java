package io.belay.cli.redis;

import static io.belay.fixture.Commands.expect;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;

import io.belay.cli.watch.RedisStatusFile;
import io.belay.node.ConfigException;
import io.belay.node.Settings;
import io.belay.node.cli.ExitCodes;
import io.belay.node.config.RedisKeys;
import io.belay.redis.RedisConfig;
import io.belay.redis.command.RedisStatistic;
import io.belay.redis.server.Server;
import io.belay.system.CommandRun;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The settings, refusals and metrics of {@code belay redis}, without nodes. */
@Timeout(60)
class RedisCommandTest
{
    private static final long GIB = 1L << 30;
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    @TempDir
    private Path directory;
    private Path driver;
    private Path config;

    @BeforeEach
    void configure() throws IOException
    {
        driver = Files.createDirectory(directory.resolve("driver"));
        config = Files.write(directory.resolve("belay.properties"), List.of(
            "aeron.dir=" + driver, "belay.node.alpha.id=1", "belay.node.alpha.endpoint=127.0.0.1:1", "belay.node.beta.id=2",
            "belay.node.beta.endpoint=127.0.0.1:2", "belay.markets=BTC-USD,limits,spare,published", "belay.market.owner=alpha",
            "belay.market.standby=beta", "belay.kv.risk.markets=limits,spare", "belay.files.market=published",
            "belay.redis.listen=0"));
    }

    private CommandRun belay(final String command, final String... options)
    {
        return CommandRun.of(
            Stream.concat(Stream.of(command, "--config", config.toString()), Stream.of(options)).toArray(String[]::new));
    }

    private RedisSettings settings(final long heapBytes, final Map<String, String> defines)
    {
        return new RedisSettings(Settings.load(List.of(config), Map.of(), new Properties(), defines), heapBytes);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', value = {
        "--store orders | (--store) is not a configured store: specify risk",
        "--store a/b | is invalid",
        "--store risk --no-store | --no-store contradicts --store",
        "--no-store | there is nothing to serve",
        "-Dbelay.kv.other.markets=BTC-USD | there are several stores: specify --store other or risk",
        "--read-markets BTC-USD,ETH-USD | 'belay.redis.read.markets=ETH-USD' (--read-markets) is not in belay.markets",
        "--write-markets limits | is the log of store 'risk'",
        "--no-store --write-markets spare | is the log of store 'risk'",
        "--read-markets limits | is the log of store 'risk'",
        "--write-markets published | is the market in which files are published",
        "--write-markets BTC-USD -Dbelay.markets= | needs the cluster's configuration",
        "--listen 127.0.0.1 | is not HOST:PORT or PORT",
        "--listen 65536 | is not HOST:PORT or PORT",
        "--listen 0.0.0.0:0 | password",
        "--from here | is not a comma-separated list",
        "--tls-key key.pem | set both",
        "--password-file= | requires a file",
        "--password-file no-such-file | no-such-file",
        "--max-connections 0 | (--max-connections) is not between",
        "--max-memory 1000g | JAVA_OPTS=-Xmx3001g",
        "-Dbelay.redis.pipeline.order=none | is not one of connection, market",
        "--timeout 5 | is not a number with a unit",
        "-Dbelay.redis.pasword.file=users | did you mean 'belay.redis.password.file'"})
    void shouldRefuseInvalidSettings(final String options, final String message)
    {
        assertEquals("", expect(ExitCodes.USAGE, message, belay("redis", options.split(" ", -1))).out());
    }

    @Test
    void shouldRefuseAPortThatIsInUse() throws IOException
    {
        try (ServerSocket other = new ServerSocket(0, 1, LOOPBACK))
        {
            final String address = Server.text(new InetSocketAddress(LOOPBACK, other.getLocalPort()));

            expect(ExitCodes.PRECONDITION, "cannot listen at " + address, belay("redis", "--listen", address));
        }
    }

    @Test
    void shouldReportMissingStore() throws IOException
    {
        Files.write(config, List.of("aeron.dir=" + driver));

        expect(ExitCodes.UNREACHABLE, "no store is configured", belay("redis", "--listen", "0"));
    }

    @Test
    void shouldBeValidatedLikeTheOtherSettingsOfANode()
    {
        expect(ExitCodes.OK, "would start", CommandRun.of("config", "check", config.toString()));
        expect(ExitCodes.USAGE, "is the log of store 'risk'",
            CommandRun.of("config", "check", config.toString(), "-Dbelay.redis.write.markets=limits"));
    }

    @Test
    void shouldHaveTheDefaultsOfTheGateway()
    {
        final RedisKeys keys = RedisKeys.from(new Settings());

        assertEquals(InetSocketAddress.createUnresolved("127.0.0.1", RedisConfig.PORT), keys.listen());
        assertEquals(RedisConfig.CONNECTIONS, keys.connectionsMax());
        assertEquals(RedisConfig.MEMORY_BYTES, keys.memoryBytes());
        assertEquals(Duration.ofSeconds(RedisConfig.TIMEOUT_SECONDS), keys.timeout());
        assertEquals(" store=risk", settings(GIB, Map.of()).describe());
    }

    @Test
    void shouldLowerOnlyTheDefaultMemoryToAThirdOfTheHeap()
    {
        assertEquals(100 << 20, settings(300 << 20, Map.of()).memoryBytes());
        assertEquals(GIB, settings(3 * GIB, Map.of(RedisKeys.MEMORY, "1g")).memoryBytes());
        assertThrows(ConfigException.class, () -> settings(3 * GIB - 1, Map.of(RedisKeys.MEMORY, "1g")));
    }

    @Test
    void shouldServeOnlyMarketsIfTheStoreIsDisabled()
    {
        assertEquals(" read-markets=BTC-USD",
            settings(GIB, Map.of(RedisKeys.STORE_ENABLED, "false", RedisKeys.READ_MARKETS, "BTC-USD")).describe());
    }

    @Test
    void shouldWarnIfItCannotFollowAFailoverToAnotherMachine()
    {
        assertEquals(List.of(), settings(GIB, Map.of(RedisKeys.READ_MARKETS, "BTC-USD")).warnings());

        final List<String> warnings = settings(GIB, Map.of(RedisKeys.READ_MARKETS, "BTC-USD",
            "belay.node.beta.endpoint", "192.0.2.1:2", "belay.node.alpha.clients", "127.0.0.1:3")).warnings();
        assertEquals(2, warnings.size(), warnings::toString);
        assertTrue(warnings.get(0).endsWith("set belay.node.alpha.kv, belay.node.beta.clients, belay.node.beta.kv"));
        assertTrue(warnings.get(1).contains("--from"));
    }

    private List<String> samples(final String... options)
    {
        return expect(ExitCodes.OK, "", belay("metrics", Stream.concat(Stream.of("--once"), Stream.of(options))
            .toArray(String[]::new))).out().lines().filter((line) -> line.startsWith("belay_redis_")).toList();
    }

    private RedisStatusFile status(final String host)
    {
        return new RedisStatusFile(driver, new InetSocketAddress(host, 7000), false);
    }

    @Test
    void shouldExportStatisticsOnlyWhileTheGatewayRunsAndResponds() throws IOException
    {
        final List<String> down = List.of("belay_redis_up{address=\"127.0.0.1:7000\"} 0");
        assertEquals(List.of(), samples());
        assertEquals(down, samples("-Dbelay.redis.listen=7000"), "it has never started");
        try (RedisStatusFile status = status("127.0.0.1"))
        {
            status.write(System.currentTimeMillis() - 11_000, (statistic) -> 7);
            assertEquals(down, samples(), "it is hung");

            status.write(System.currentTimeMillis(), (statistic) -> 7);
            final List<String> up = samples("-Dbelay.redis.listen=7000");
            assertEquals(1 + RedisStatistic.values().length, up.size());
            assertTrue(up.containsAll(List.of("belay_redis_up{address=\"127.0.0.1:7000\"} 1",
                "belay_redis_commands_total{address=\"127.0.0.1:7000\"} 7")), up::toString);

            Files.writeString(driver.resolve("belay-redis-127.0.0.1:7000.status"), "RESPONDED_MS=soon\n");
            assertEquals(down, samples(), "its status is unreadable");
            status.write(System.currentTimeMillis(), (statistic) -> 7);
        }

        assertEquals(down, samples(), "it has ended");
    }

    @Test
    void shouldReportAgainAfterARestartOfTheDriverAndReplaceAStoppedGateway() throws IOException
    {
        try (RedisStatusFile earlier = status("127.0.0.1"))
        {
            earlier.write(System.currentTimeMillis(), (statistic) -> 0);
        }

        try (RedisStatusFile status = status("0.0.0.0"))
        {
            status.write(System.currentTimeMillis(), (statistic) -> 0);
            assertEquals("belay_redis_up{address=\"0.0.0.0:7000\"} 1", samples().get(0));
            assertTrue(samples().stream().noneMatch((line) -> line.contains("127.0.0.1")));

            Files.move(driver, directory.resolve("deleted"));
            assertThrows(IOException.class, () -> status.write(System.currentTimeMillis(), (statistic) -> 0));
            Files.createDirectory(driver);
            status.write(System.currentTimeMillis(), (statistic) -> 0);
            assertEquals("belay_redis_up{address=\"0.0.0.0:7000\"} 1", samples().get(0));
        }
    }

    @Test
    void shouldNotMistakeAnOpenPortForAResponse() throws IOException
    {
        try (ServerSocket hung = new ServerSocket(0, 1, LOOPBACK))
        {
            assertFalse(StatusPublisher.responds(new InetSocketAddress(LOOPBACK, hung.getLocalPort())));
        }
    }
}
