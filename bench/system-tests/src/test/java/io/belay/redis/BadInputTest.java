package io.belay.redis;

import static io.belay.redis.Gateways.PLAIN;
import static io.belay.redis.RespClient.assertError;
import static io.belay.redis.RespClient.request;
import static io.belay.redis.command.RedisStatistic.BLOCKED_CONNECTIONS;
import static io.belay.redis.command.RedisStatistic.CONNECTIONS;
import static io.belay.redis.command.RedisStatistic.CONNECTIONS_MAX;
import static io.belay.redis.command.RedisStatistic.EVICTED_CONNECTIONS;
import static io.belay.redis.command.RedisStatistic.MEMORY_BYTES;
import static io.belay.redis.command.RedisStatistic.PROTOCOL_ERRORS;
import static io.belay.redis.command.RedisStatistic.REJECTED_CONNECTIONS;
import static io.belay.redis.command.RedisStatistic.STALLED_CONNECTIONS;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.belay.fixture.Cluster;
import io.belay.transport.Await;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Requests that are malformed or too large, and clients that take too much. Other clients must be unharmed. */
@Timeout(value = 120, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class BadInputTest
{
    private static final int MIB = 1 << 20;

    @RegisterExtension
    final Gateways gateways = new Gateways();

    private RedisGateway gateway;
    private RespClient client;

    @BeforeEach
    void connect()
    {
        gateway = gateways.emptied(PLAIN);
        client = gateways.connect(gateway);
    }

    private void useGateway(final RedisConfig config)
    {
        gateway = gateways.start(config);
        client = gateways.connect(gateway);
    }

    private RespClient written(final String bytes)
    {
        final RespClient other = gateways.connect(gateway);
        other.write(bytes);

        return other;
    }

    private void awaitMemoryBelow(final long bytes)
    {
        Await.until("the memory is released", () -> gateway.get(MEMORY_BYTES) < bytes, () -> gateway.get(MEMORY_BYTES));
    }

    @Test
    void shouldAnswerEarlierRequestsThenReportAMalformedOneAndClose()
    {
        final long errorsBefore = gateway.get(PROTOCOL_ERRORS);
        final List<String> requests = List.of("*x\r\n", "*1\r\n$-5\r\n", "*1\r\n+PING\r\n", "*1\r\n".repeat(1000),
            "*2\r\n$3\r\nGET\r\n*1\r\n$1\r\na\r\n", "*1\r\n$18446744073709551620\r\nPING\r\n", "*18446744073709551617\r\n",
            "GET \"a\r\n");
        for (int i = 0; i < requests.size(); i++)
        {
            final RespClient sender = written(request("INCR", "before") + requests.get(i) + request("SET", "after", "1"));

            sender.expectReplies(":" + (i + 1));
            assertError(sender.read(), "ERR Protocol error: ");
            sender.expectClose();
        }

        client.expect("GET after", "$nil");
        Gateways.await(gateway, PROTOCOL_ERRORS, errorsBefore + requests.size());
    }

    @Test
    void shouldCloseAConnectionThatSendsAnEndlessLine()
    {
        for (final String start : List.of("GET ", "*", "*1\r\n$"))
        {
            final RespClient sender = written(start);
            sender.write("1".repeat(70_000));

            assertError(sender.read(), "ERR Protocol error: ");
            sender.expectClose();
        }

        final RespClient endless = written("GET ");
        Await.until("a client that ignores the error is closed", () -> !endless.tryWrite("1".repeat(70_000)));
        client.expect("PING", "+PONG");
    }

    @Test
    void shouldRunARequestOnlyWhenItIsComplete() throws IOException
    {
        final String request = request("SET", "a", "value");
        for (int length = 1; length < request.length(); length++)
        {
            final Socket socket = gateways.socket(gateway);
            final RespClient truncated = RespClient.of(socket);
            truncated.write(request.substring(0, length));
            socket.shutdownOutput();
            truncated.expectClose();
        }

        final RespClient unfinished = gateways.connect(gateway);
        assertEquals("+QUEUED", unfinished.pipeline("MULTI", "SET a queued").toString());
        unfinished.close();
        final RespClient slow = gateways.connect(gateway);
        for (int i = 0; i < request.length(); i++)
        {
            client.expect("GET a", "$nil");
            slow.write(request.substring(i, i + 1));
        }

        slow.expectReplies("+OK");
        client.expect("GET a", "$value");
    }

    @Test
    void shouldRunTheCompleteRequestsOfAClientThatLeavesWithoutReading() throws IOException
    {
        for (final boolean isReset : List.of(false, true))
        {
            final String key = "job/" + isReset;
            final Socket socket = gateways.socket(gateway);
            final RespClient hasty = RespClient.of(socket);
            hasty.expect("PING", "+PONG");
            hasty.send("SELECT 0", "SETNX " + key + " a", "MGET a b", "APPEND " + key + " b", "MGET a b",
                "XREAD BLOCK 0 STREAMS empty $", "EXPIRE " + key + " 600");
            socket.setSoLinger(isReset, 0);
            socket.close();

            Await.until("the key has a TTL", () -> client.run("TTL " + key).number() > 0);
            client.expect("GET " + key, "$ab");
        }

        Gateways.await(gateway, CONNECTIONS, 1);
    }

    @Test
    void shouldCloseAConnectionThatSpeaksHttp()
    {
        written("POST / HTTP/1.1\r\n\r\nSET a 1\r\n").expectClose();
        final RespClient browser = written("PUT / HTTP/1.1\r\nHost: localhost\r\n\r\nSET a 1\r\n");
        final Reply first = browser.readUnlessClosed();

        assertTrue(null == first || first.isError());
        browser.expectClose();
        client.expect("GET a", "$nil");
    }

    @Test
    void shouldRefuseOtherDataTypesDatabasesAndSubcommands()
    {
        Stream.of("LPUSH a 1", "HSET a f 1", "SADD a 1", "ZADD a 1 m", "SUBSCRIBE a", "EVAL script 0")
            .forEach((command) -> client.expectError(command, "ERR unknown command"));
        Stream.of("CLIENT WHAT", "COMMAND WHAT", "CONFIG WHAT", "XINFO WHAT ticks")
            .forEach((command) -> client.expectError(command, "ERR unknown subcommand 'WHAT'."));
        client.expect("SELECT 1", "-ERR DB index is out of range");

        // Redis 7.0 would still run these transactions, but Valkey 8 does not.
        for (final String command : List.of("MULTI", "WATCH a"))
        {
            assertError(client.pipeline("MULTI", "SET a 1", command), "ERR");
            client.expectError("EXEC", "EXECABORT");
        }

        client.expect("DBSIZE", ":0");
    }

    @Test
    void shouldRefuseKeysThatTheStoreCannotHold()
    {
        client.expect("SET " + "k".repeat(500) + " 1", "+OK");
        for (final String key : List.of("", "k".repeat(501)))
        {
            Stream.of("SET # 1", "GET #", "INCR #", "MSET a 1 # 2", "MGET a #", "DEL a #", "EXPIRE # 9", "WATCH #", "APPEND # 1")
                .forEach((command) -> client.expectError(command.replace("#", key), "ERR", "500"));
        }

        client.expect("GET a", "$nil");
        client.expect("KEYS " + "k".repeat(600) + "*", "*[]");
        assertEquals(List.of(), client.scan("MATCH", "k".repeat(501) + "*"));
        assertEquals(List.of("k".repeat(500)), client.scan("MATCH", "k".repeat(500) + "*", "COUNT", "1"));
    }

    @Test
    void shouldRefuseAWriteThatExceedsAFrameAndWriteNoPartOfIt()
    {
        final String half = "h".repeat(Cluster.FRAME_LENGTH_MAX / 2);
        final String nearly = "n".repeat(Cluster.FRAME_LENGTH_MAX - 1000);
        client.expect("SET a " + nearly, "+OK");

        client.expectError("SET a " + half + half, "ERR");
        client.expectError("APPEND a " + half, "ERR");
        client.expectError("SETRANGE b 536870912 x", "ERR string exceeds maximum allowed size");
        client.expectError("MSET b " + half + " c " + half, "ERR");
        assertError(client.pipeline("MULTI", "SET b " + half, "SET c " + half, "EXEC"), "");

        assertEquals(nearly, client.run("GET a").text());
        client.expect("DBSIZE", ":1");

        // Each of these fits, although they do not fit together.
        client.send("SET b " + half, "SET c " + half, "SET d " + half, "MGET b c d");
        client.expectReplies("+OK", "+OK", "+OK");
        assertEquals(List.of(half, half, half), client.read().texts());
    }

    @Test
    void shouldRefuseAnOversizedRequestAtOnceAndSkipIt()
    {
        client.write("*3\r\n$3\r\nSET\r\n$1\r\na\r\n$" + 9 * MIB + "\r\n");
        assertError(client.read(), "ERR");
        client.write("SET b 1\r\n".repeat(MIB) + "\r\n");
        client.expect("DBSIZE", ":0");

        client.write("*131073\r\n$4\r\nPING\r\n");
        assertError(client.read(), "ERR");
        client.write("$4\r\nPING\r\n".repeat(131_072));
        client.expect("DBSIZE", ":0");

        client.send("MULTI", "SET b 1", "MSET" + (" a " + "v".repeat(MIB / 2)).repeat(5), "EXEC", "DBSIZE");
        client.expectReplies("+OK", "+QUEUED");
        assertError(client.read(), "ERR");
        assertError(client.read(), "EXECABORT");
        client.expectReplies(":0");
    }

    @Test
    void shouldNotReserveMemoryForLengthsThatAreOnlyAnnounced()
    {
        useGateway(gateways.config(PLAIN).memoryBytes(16 * MIB));
        final List<RespClient> announcers = Stream.of("*100000\r\n", "*2\r\n$4\r\nECHO\r\n$2000000\r\n")
            .flatMap((start) -> Stream.generate(() -> written("PING\r\n" + start)).limit(50)).toList();

        announcers.forEach((announcer) -> announcer.expectReplies("+PONG"));
        client.expect("SET a " + "v".repeat(MIB / 2), "+OK");
        assertEquals(0, gateway.get(EVICTED_CONNECTIONS));
    }

    @Test
    void shouldAnswerOomWhenTheStoreIsFullAndStillReadAndDelete()
    {
        final RespClient small = gateways.connect(gateways.emptied(Gateways.SMALL));
        final String value = "v".repeat(900_000);
        int keys = 0;
        Reply reply;
        do
        {
            reply = small.call("SET", "key" + keys++, value);
        }
        while (!reply.isError() && keys < 40);

        assertError(reply, "OOM");
        small.expectError("APPEND other " + value, "OOM");
        small.expect("DBSIZE", ":" + (keys - 1));
        small.expect("DEL key0", ":1");
        small.expect("SET other " + value, "+OK");
    }

    @Test
    void shouldCloseLargestConnectionAtMemoryLimit()
    {
        useGateway(gateways.config(PLAIN).memoryBytes(12 * MIB));
        final RespClient modest = written("*2\r\n$4\r\nECHO\r\n$100000\r\n" + "m".repeat(99_999));
        final String value = "v".repeat(MIB / 2);
        client.expect("SET a " + value, "+OK");

        // The first never reads its replies, and the second never ends its transaction.
        for (final RespClient greedy : List.of(written(""), written(request("MULTI"))))
        {
            final String requests = request("ECHO", value);
            assertFalse(Stream.generate(() -> greedy.tryWrite(requests)).limit(400).allMatch((isOpen) -> isOpen));
            assertEquals(value, client.run("GET a").text());
        }

        modest.write("m\r\n");
        assertEquals(100_000, modest.read().text().length());
        Gateways.await(gateway, EVICTED_CONNECTIONS, 2);
        awaitMemoryBelow(MIB);
    }

    @Test
    void shouldBoundTheMemoryOfSmallRequestsWithHugeReplies()
    {
        useGateway(gateways.config(PLAIN).memoryBytes(16 * MIB));
        final String value = "v".repeat(MIB / 2);
        client.expect("SET a " + value, "+OK");

        // The reply would have 50 GB.
        final Reply reply = written(request(("MGET" + " a".repeat(100_000)).split(" ", -1))).readUnlessClosed();
        assertTrue(null == reply || reply.isError());

        // A client that does read its replies may ask for more than the limit.
        final RespClient reader = written(request("GET", "a").repeat(100));
        Stream.generate(reader::read).limit(100).forEach((each) -> assertEquals(value, each.text()));
        awaitMemoryBelow(MIB);
    }

    @Test
    void shouldServeASlowReaderOfLargeValuesWithinALowMemoryLimit()
    {
        useGateway(gateways.config(PLAIN).memoryBytes(16 * MIB));
        final String value = "v".repeat(1_000_000);
        client.expect("SET a " + value, "+OK");

        final RespClient reader = written(request("GET", "a").repeat(40));
        for (int i = 0; i < 40; i++)
        {
            client.expect("SET b 1", "+OK"); // Replies pile up during this round trip.
            assertEquals(value, reader.read().text());
        }
    }

    @Test
    void shouldCloseStalledClientsButNotIdleOrBlockedOnes()
    {
        client.expect("SET a " + "v".repeat(MIB / 2), "+OK");
        useGateway(gateways.config(PLAIN).stallTimeout(Duration.ofMillis(700)));
        client.expect("PING", "+PONG");
        final RespClient silent = written("");
        final RespClient blocked = written(request("XREAD", "BLOCK", "0", "STREAMS", "ticks", "$"));
        Gateways.await(gateway, BLOCKED_CONNECTIONS, 1);

        written(request("GET", "a").repeat(100));
        final RespClient unfinished = written("*2\r\n$3\r\nGET\r\n");
        final RespClient trickling = written("*2\r\n$4\r\nECHO\r\n$1000000\r\n");
        Await.until("a client that sends single bytes is closed", () -> !trickling.tryWrite("x"));

        unfinished.expectClose();
        Gateways.await(gateway, STALLED_CONNECTIONS, 3);
        silent.expect("PING", "+PONG");
        assertFalse(client.run("XADD ticks * data 1").isError());
        assertEquals(1, blocked.read().items().size());
        awaitMemoryBelow(MIB);
    }

    @Test
    void shouldRejectConnectionsAboveTheLimitUntilOneCloses()
    {
        useGateway(gateways.config(PLAIN).connectionsMax(2));
        final RespClient second = gateways.connect(gateway);
        Stream.of(client, second).forEach((each) -> each.expect("PING", "+PONG"));

        final RespClient rejected = gateways.connect(gateway);
        rejected.expectReplies("-ERR max number of clients reached");
        rejected.expectClose();
        Gateways.await(gateway, REJECTED_CONNECTIONS, 1);

        second.close();
        Gateways.await(gateway, CONNECTIONS, 1);
        gateways.connect(gateway).expect("PING", "+PONG");
    }

    /** The clients are in another process, so that each process needs only half of the file descriptors. */
    @Test
    void shouldServeTenThousandConnections() throws IOException
    {
        assumeTrue(gateway.get(CONNECTIONS_MAX) > 10_100, "the limit of open files is too low");
        final Process clients = new ProcessBuilder(Programs.python("connections.py", gateway)).redirectErrorStream(true).start();
        try (BufferedReader output = clients.inputReader(ISO_8859_1))
        {
            expectLine(output, "connected");
            Gateways.await(gateway, CONNECTIONS, 10_001);
            awaitMemoryBelow(32 * MIB);
            client.expect("SET shared value", "+OK");

            clients.getOutputStream().close();
            expectLine(output, "done");
        }
        finally
        {
            clients.destroyForcibly();
        }

        Gateways.await(gateway, CONNECTIONS, 1);
    }

    private static void expectLine(final BufferedReader output, final String line) throws IOException
    {
        assertEquals(line, output.readLine(), () -> String.join("\n", output.lines().toList()));
    }
}
