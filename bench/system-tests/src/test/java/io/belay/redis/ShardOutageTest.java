package io.belay.redis;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.StoreCalls.bytes;
import static io.belay.fixture.StoreCalls.change;
import static io.belay.redis.Gateways.ORDERS;
import static io.belay.redis.Gateways.SHARDED;
import static io.belay.redis.Gateways.TICKS;
import static io.belay.redis.RespClient.assertError;
import static io.belay.redis.command.RedisStatistic.COMMANDS;
import static io.belay.redis.command.RedisStatistic.EVICTED_CONNECTIONS;
import static io.belay.redis.command.RedisStatistic.UNAVAILABLE_REPLIES;
import static io.belay.redis.command.RedisStatistic.UNREACHABLE_SHARDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.fixture.Cluster;
import io.belay.kv.BelayStore;
import io.belay.transport.Await;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The only node of the market "orders", and of the shard with the keys from "m", is down. The other node is healthy. */
@Timeout(value = 120, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class ShardOutageTest
{
    private static final String FAR = "far";

    @TempDir
    private static Path directory;
    private static Cluster cluster;

    @RegisterExtension
    final Gateways gateways = new Gateways();

    @BeforeAll
    static void startClusterAndStopOneNode() throws IOException
    {
        cluster = Gateways.newCluster(directory, TICKS, ORDERS).withStore(SHARDED, FAR);
        for (final String market : cluster.markets())
        {
            cluster.with("belay.market." + market + ".w", "1").with("belay.market." + market + ".standby", "")
                .with("belay.market." + market + ".owner", List.of(ORDERS, FAR).contains(market) ? BETA : ALPHA);
        }

        Stream.of(ALPHA, BETA).forEach(cluster::start);
        Stream.of(ALPHA, BETA).forEach(cluster.stores()::serve);
        try (BelayStore store = cluster.stores().connect(SHARDED); RedisGateway gateway = RedisGateway.start(config()))
        {
            change(store, (planner) -> planner.split(bytes("m"), null));
            store.put("anna", "1");
            Gateways.await(gateway, UNREACHABLE_SHARDS, 0);

            cluster.stores().stop(BETA);
            cluster.beta().crash();
            Gateways.await(gateway, UNREACHABLE_SHARDS, 1);
        }
    }

    @AfterAll
    static void stopCluster()
    {
        cluster.close();
    }

    /** No command that waits for the other node ends during a test. */
    private static RedisConfig config()
    {
        return GatewayConfigs.ofStore(cluster, SHARDED, TICKS, ORDERS).timeout(Duration.ofMinutes(10));
    }

    /** Returns once the gateway has started the commands. */
    private void started(final RedisGateway gateway, final int count, final String... commands) throws IOException
    {
        final long before = gateway.get(COMMANDS);
        final Socket socket = gateways.socket(gateway);
        socket.setSoLinger(true, 0); // After the test, the gateway need not wait for a client that has reset its connection.
        RespClient.of(socket).send(commands);
        Await.until("the commands have started", () -> gateway.get(COMMANDS) >= before + count);
    }

    @Test
    void shouldServeTheHealthyShardWhileManyCommandsWaitForTheOther() throws IOException
    {
        final RedisGateway gateway = gateways.start(config());
        final RespClient client = gateways.connect(gateway);
        client.expect("GET anna", "$1");
        for (int i = 0; i < 5; i++)
        {
            started(gateway, 1, "MGET anna zoe");
            started(gateway, 1, "MSETNX held" + i + " 1 zoe" + i + " 1");
            started(gateway, 1, "DBSIZE");
            started(gateway, 32, Collections.nCopies(32, "GET zoe").toArray(String[]::new));
        }

        client.expect("GET anna", "$1");
        assertEquals("*[+OK]", client.pipeline("WATCH created", "MULTI", "SET created 1", "EXEC").toString());
        client.expect("KEYS an*", "*[$anna]");
        Stream.of("held0", "held4").forEach((key) -> client.expect("SET " + key + " 2", "+OK"));
        assertEquals(0, gateway.get(UNAVAILABLE_REPLIES));
    }

    /** Such a request has 10 bytes, but its command takes about a kilobyte of the heap. */
    @Test
    void shouldStartOnlyAsManySmallCommandsAsFitInTheMemoryAndCloseNobody() throws IOException
    {
        final int memoryBytes = 8 << 20;
        final RedisGateway gateway = gateways.start(config().memoryBytes(memoryBytes));
        final RespClient client = gateways.connect(gateway);
        client.expect("GET anna", "$1");
        for (int i = 0; i < 40; i++)
        {
            started(gateway, 1, Collections.nCopies(1_000, "INCR zoe").toArray(String[]::new));
        }

        client.send(Collections.nCopies(100, "INCR amount").toArray(String[]::new));
        assertEquals(5_050, Stream.generate(client::read).limit(100).mapToLong(Reply::number).sum());
        assertTrue(gateway.get(COMMANDS) < memoryBytes / 1_000, () -> gateway.get(COMMANDS) + " commands");
        assertEquals(0, gateway.get(EVICTED_CONNECTIONS));
    }

    @Test
    void shouldCountTheTimeoutOfAPipelineFromItsArrivalUnlessItMakesProgress()
    {
        final RedisGateway gateway = gateways.start(config().timeout(Duration.ofSeconds(1)));
        final RespClient client = gateways.connect(gateway);
        Await.until("the gateway is connected", () -> !client.run("GET anna").isError());
        Await.until("a command behind a blocked read succeeds", () ->
        {
            client.send("XREAD BLOCK 1100 STREAMS ticks $", "GET anna");
            client.read();

            return !client.read().isError();
        });

        final long startNs = System.nanoTime();
        client.send(Collections.nCopies(50, "MGET zoe" + (" " + "k".repeat(400)).repeat(100)).toArray(String[]::new));
        Stream.generate(client::read).limit(50).forEach((reply) -> assertError(reply, "TRYAGAIN"));

        final long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNs);
        assertTrue(seconds < 12, () -> seconds + " s");
        Await.until("the connection is usable again", () -> !client.run("GET anna").isError());
    }

    @Test
    void shouldLetWritesOvertakeThoseToOtherMarketsOnlyWithTheSetting() throws IOException
    {
        final RedisGateway ordered = gateways.start(config());
        started(ordered, 1, "XADD orders * data 1", "XADD ticks * data ordered");
        started(ordered, 2, "SET zoe 1", "SET in-order 1");

        final RedisGateway gateway = gateways.start(config().orderPerMarket(true));
        started(gateway, 5, "XADD orders * data 1", "XADD ticks * data first", "SET zoe 1", "SET early 1", "INCR early");

        final RespClient client = gateways.connect(gateway);
        Await.until("both writes are applied", () -> "2".equals(client.run("GET early").text()));
        Await.until("the frame is appended", () -> client.run("XLEN ticks").number() > 0);
        assertEquals(List.of("first"),
            client.run("XRANGE ticks - +").items().stream().map((entry) -> entry.item(1).item(1).text()).toList());
        client.expect("GET in-order", "$nil");
    }
}
