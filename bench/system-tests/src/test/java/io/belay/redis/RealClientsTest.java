package io.belay.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lettuce.core.KeyValue;
import io.lettuce.core.Range;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.RedisFuture;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScanIterator;
import io.lettuce.core.SetArgs;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.sync.RedisCommands;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.AbstractPipeline;
import redis.clients.jedis.AbstractTransaction;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Response;
import redis.clients.jedis.StreamEntryID;
import redis.clients.jedis.Transaction;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.params.SetParams;
import redis.clients.jedis.params.XReadParams;
import redis.clients.jedis.resps.StreamInfo;

/** Clients that people use, with their default settings. */
@Timeout(value = 120, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RealClientsTest
{
    @RegisterExtension
    final Gateways gateways = new Gateways();

    @TempDir
    private Path directory;
    private RedisGateway gateway;
    private RespClient client;

    @BeforeEach
    void connect()
    {
        gateway = gateways.emptied(Gateways.PLAIN);
        client = gateways.connect(gateway);

        // Jedis waits only 2 s for a reply, which the first use of a market may exceed on a loaded machine.
        assertFalse(client.pipeline("XADD ticks * data first", "XLEN ticks").isError());
    }

    private String cli(final String input, final String... arguments) throws IOException, InterruptedException
    {
        return Programs.run(directory, Programs.tool("cli", gateway, arguments), input);
    }

    @Test
    void shouldServeRedisCli() throws IOException, InterruptedException
    {
        assertEquals("OK\n", cli("", "set", "greeting", "hello world"));
        assertEquals("hello world\n", cli("", "get", "greeting"));
        assertEquals("OK\n", cli("\0\r\n\u00ff", "-x", "set", "binary"));
        client.expect("GET binary", "$\0\r\n\u00ff");
        assertEquals("OK\nQUEUED\nQUEUED\n1\n11\n", cli("multi\nincr n\nincrby n 10\nexec\n"));
        assertEquals("1) \"11\"\n2) (nil)\n", cli("", "-3", "--no-raw", "mget", "n", "none"));
        assertTrue(cli("", "-3", "info", "server").startsWith("# Server"));

        final String id = cli("", "xadd", "ticks", "*", "data", "buy").strip();
        assertEquals(id + "\ndata\nbuy\n", cli("", "xrange", "ticks", id, "+"));
    }

    @Test
    void shouldLoadWithPipeAndListWithScan() throws IOException, InterruptedException
    {
        final List<String> keys = IntStream.range(1000, 3000).mapToObj((i) -> "key:" + i).toList();
        final String requests = keys.stream().map((key) -> RespClient.request("SET", key, key)).collect(Collectors.joining());

        final String output = cli(requests, "--pipe");

        assertTrue(output.contains("errors: 0, replies: 2000"), output);
        assertEquals(keys, cli("", "--scan").lines().sorted().toList());
        assertEquals(List.of("key:1999", "key:2999"), cli("", "--scan", "--pattern", "*999").lines().sorted().toList());
    }

    @Test
    void shouldServeRedisBenchmark() throws IOException, InterruptedException
    {
        final String output = Programs.run(
            directory, Programs.tool("benchmark", gateway, "-t", "ping,set,get,incr,mset", "-n", "1000", "--csv"), "");

        assertEquals(List.of("test", "PING_INLINE", "PING_MBULK", "SET", "GET", "INCR", "MSET (10 keys)"),
            output.lines().filter((line) -> line.startsWith("\"")).map((line) -> line.split("\"", -1)[1]).toList(), output);
        client.expect("GET counter:__rand_int__", "$1000");
    }

    @Test
    void shouldServeRedisPy() throws IOException, InterruptedException
    {
        Programs.assumeRedisPy();

        assertEquals("done\n", Programs.run(directory, Programs.python("redis_py.py", gateway), ""));
    }

    @Test
    void shouldServeJedis()
    {
        try (redis.clients.jedis.RedisClient jedis =
            redis.clients.jedis.RedisClient.create(Programs.host(gateway), gateway.address().getPort()))
        {
            assertEquals("OK", jedis.set("a", "1", SetParams.setParams().nx().ex(1000)));
            assertNull(jedis.set("a", "2", SetParams.setParams().nx()));
            assertEquals(2, jedis.incr("a"));
            assertEquals(2.5, jedis.incrByFloat("a", 0.5));
            assertTrue(jedis.ttl("a") > 800);
            assertEquals(Arrays.asList("2.5", null), jedis.mget("a", "none"));
            assertEquals(List.of("a"), jedis.scan("0").getResult());
            assertThrows(JedisDataException.class, () -> jedis.lpush("list", "1"));

            try (AbstractPipeline pipeline = jedis.pipelined())
            {
                final List<Response<Long>> counts = IntStream.range(0, 100).mapToObj((i) -> pipeline.incr("n")).toList();
                pipeline.sync();
                assertEquals(IntStream.rangeClosed(1, 100).boxed().toList(),
                    counts.stream().map((n) -> n.get().intValue()).toList());
            }

            try (AbstractTransaction transaction = jedis.multi())
            {
                transaction.incr("n");
                transaction.get("n");
                assertEquals(List.of(101L, "101"), transaction.exec());
            }

            final StreamEntryID first = jedis.xadd("ticks", StreamEntryID.NEW_ENTRY, Map.of("data", "one"));
            final StreamEntryID second = jedis.xadd("ticks", StreamEntryID.NEW_ENTRY, Map.of("data", "two"));
            assertEquals(Map.of("data", "two"),
                jedis.xread(XReadParams.xReadParams().block(1000), Map.of("ticks", first)).get(0).getValue().get(0).getFields());
            final StreamInfo info = jedis.xinfoStream("ticks");
            assertEquals(second, info.getLastGeneratedId());
            assertEquals(jedis.xlen("ticks"), info.getLength());
        }

        try (Jedis jedis = new Jedis(Programs.host(gateway), gateway.address().getPort()))
        {
            assertEquals("OK", jedis.watch("n"));
            client.expect("INCR n", ":102");
            try (Transaction transaction = jedis.multi())
            {
                transaction.set("n", "0");
                assertNull(transaction.exec());
            }
        }
    }

    @Test
    void shouldServeLettuce()
    {
        final RedisClient lettuce = RedisClient.create(RedisURI.create(Programs.host(gateway), gateway.address().getPort()));
        try (StatefulRedisConnection<String, String> connection = lettuce.connect())
        {
            final RedisCommands<String, String> commands = connection.sync();
            assertEquals("OK", commands.set("a", "1", SetArgs.Builder.nx().ex(1000)));
            assertEquals(List.of(KeyValue.just("a", "1"), KeyValue.empty("none")), commands.mget("a", "none"));
            assertEquals(List.of("a"), ScanIterator.scan(commands).stream().toList());
            assertThrows(RedisCommandExecutionException.class, () -> commands.hget("hash", "field"));
            assertTrue(commands.info().contains("redis_version:"));
            assertFalse(commands.command().isEmpty());

            final List<RedisFuture<Long>> counts = IntStream.range(0, 100).mapToObj((i) -> connection.async().incr("n")).toList();
            assertEquals(IntStream.rangeClosed(1, 100).boxed().toList(),
                counts.stream().map((count) -> count.toCompletableFuture().join().intValue()).toList());

            commands.watch("n");
            commands.multi();
            commands.incr("n");
            assertEquals(List.of(101L), commands.exec().stream().toList());
            commands.watch("n");
            client.expect("INCR n", ":102");
            commands.multi();
            commands.incr("n");
            assertTrue(commands.exec().wasDiscarded());

            final String id = commands.xadd("ticks", Map.of("data", "one"));
            assertEquals(Map.of("data", "one"), commands.xrange("ticks", Range.create(id, "+")).get(0).getBody());
        }
        finally
        {
            lettuce.shutdown(Duration.ZERO, Duration.ofSeconds(60));
        }
    }
}
