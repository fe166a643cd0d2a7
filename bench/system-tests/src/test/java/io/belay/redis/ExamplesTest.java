package io.belay.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.belay.bench.build.Repository;
import io.belay.fixture.Child;
import io.belay.transport.Await;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The example programs and the recipes of the guide. Each loses its connection once, after a write and before its reply. */
class ExamplesTest
{
    private static final Path EXAMPLES = Repository.root().resolve("scripts/package/examples");
    private static final String NODE_MODULES = "/usr/share/nodejs";

    @RegisterExtension
    final Gateways gateways = new Gateways();

    private final AtomicBoolean isReplyLost = new AtomicBoolean();
    private final AtomicBoolean isTryAgainDue = new AtomicBoolean();

    @TempDir
    private Path directory;
    private RedisGateway gateway;
    private RespClient client;

    @BeforeEach
    void connect()
    {
        gateway = gateways.emptied(Gateways.PLAIN);
        client = gateways.connect(gateway);
    }

    @Test
    void shouldAppendOnceAndFollowInPython() throws IOException, InterruptedException
    {
        Programs.assumeRedisPy();

        appendAndFollow("python", Programs.PYTHON, EXAMPLES.resolve("orders.py").toString());
    }

    /** Recent versions of redis-py raise a class of its own for {@code TRYAGAIN}, and remove that word from the message. */
    @Test
    void shouldRepeatAfterTheTryAgainErrorOfRecentRedisPy() throws IOException, InterruptedException
    {
        Programs.assumeRedisPy();

        appendAndFollow("recent-python", Programs.PYTHON, "-c", """
            import redis, runpy, sys
            redis.connection.DefaultParser.EXCEPTION_CLASSES["TRYAGAIN"] = redis.exceptions.TryAgainError
            runpy.run_path(sys.argv.pop(1))
            """, EXAMPLES.resolve("orders.py").toString());
    }

    @Test
    void shouldAppendOnceAndFollowInNode() throws IOException, InterruptedException
    {
        assumeTrue(Programs.isOnPath("node") && Files.exists(Path.of(NODE_MODULES, "redis")), "needs nodejs and node-redis");

        appendAndFollow("node", "env", "NODE_PATH=" + NODE_MODULES, "node", EXAMPLES.resolve("orders.js").toString());
    }

    @Test
    @Tag("slow")
    void shouldAppendOnceAndFollowInC() throws IOException, InterruptedException
    {
        assumeTrue(Programs.isOnPath("gcc") && Files.exists(Path.of("/usr/include/hiredis")), "needs gcc and libhiredis-dev");
        final String program = directory.resolve("orders").toString();
        Programs.run(directory,
            List.of("gcc", "-Wall", "-Werror", EXAMPLES.resolve("orders.c").toString(), "-o", program, "-lhiredis"), "");

        appendAndFollow("c", program);
    }

    private void appendAndFollow(final String producer, final String... program) throws IOException, InterruptedException
    {
        final String start = client.run("XADD orders * data start").text();
        final Child follower = gateways.closeLater(Child.start(
            new ProcessBuilder(command(program, gateway.address().getPort(), "follow", start)).redirectErrorStream(true)));
        final List<String> append = command(program, startProxy("\\$\\d+\r\n\\d+-\\d+\r\n"), "append", producer);

        final List<String> first = Programs.run(directory, append, "buy 1\nbuy 1\n").lines().toList();
        isTryAgainDue.set(true);
        final List<String> ids = Programs.run(directory, append, "buy 1\nbuy 1\nsell 2\n").lines().toList();

        assertTrue(isReplyLost.get());
        assertFalse(isTryAgainDue.get());
        assertEquals(first, ids.subList(0, 2));
        assertEquals(ids, StreamsTest.ids(client.run("XRANGE orders (" + start + " +")));
        Await.until("the last order is printed", () -> follower.output().contains("sell 2"), follower::output);
        assertEquals(List.of(ids.get(0) + " buy 1", ids.get(1) + " buy 1", ids.get(2) + " sell 2"),
            follower.output().lines().toList());
    }

    private List<String> command(final String[] program, final int port, final String mode, final String argument)
    {
        return Stream.concat(Stream.of(program),
            Stream.of(Programs.host(gateway), Integer.toString(port), Gateways.ORDERS, mode, argument)).toList();
    }

    @Test
    void shouldRepeatTheRecipesOfTheGuide() throws IOException, InterruptedException
    {
        Programs.assumeRedisPy();
        final String recipes = programOfTheGuide("### Locks and counters without scripts", "\\*2\r\n:5\r\n");

        Programs.run(directory, List.of(Programs.PYTHON, "-"), recipes + """
            assert acquire("lock", b"mine", 100_000) and acquire("lock", "mine", 100_000)
            assert not acquire("lock", b"other", 100_000) and not extend("lock", b"other", 100_000)
            assert extend("lock", b"mine", 900_000) and r.pttl("lock") > 500_000
            release("lock", b"mine")
            assert acquire("lock", b"other", 100_000)
            release("lock", b"mine")
            assert not extend("lock", b"mine", 100_000)

            for request_id in ("a", "a", "b", "a"):
                try:
                    add_once("count", 5, request_id)
                except redis.ConnectionError:
                    add_once("count", 5, request_id)
            """);

        assertTrue(isReplyLost.get());
        client.expect("MGET lock count", "*[$other, $10]");
    }

    /** redis-py reports a lost reply to {@code EXEC} as a conflict, and runs the transaction again. */
    @Test
    void shouldTransferOnceWithTheProgramOfTheGuide() throws IOException, InterruptedException
    {
        Programs.assumeRedisPy();
        client.expect("SET limit/anna 100", "+OK");

        Programs.run(directory, List.of(Programs.PYTHON, "-"), programOfTheGuide("## Keys", "\\*\\d\r\n:70\r\n"));

        assertTrue(isReplyLost.get());
        client.expect("MGET limit/anna limit/ben", "*[$70, $30]");
    }

    /** Returns the first Python program after the heading. It connects through a proxy that loses the given reply once. */
    private String programOfTheGuide(final String heading, final String lostReply) throws IOException
    {
        return Pattern.compile("(?s)\n" + heading + "\n.*?```python\n(.*?)```")
            .matcher(Files.readString(Repository.manual().resolve("guides/redis.md"))).results().findFirst().orElseThrow()
            .group(1).replace("Redis()", "Redis('" + Programs.host(gateway) + "', " + startProxy(lostReply) + ")");
    }

    @Test
    void shouldPointToTheRecipesInsteadOfRunningScripts()
    {
        Stream.of("EVAL script 0", "EVALSHA abc 1 lock", "SCRIPT LOAD script", "FCALL name 0").forEach((command) ->
            client.expectError(command, "ERR unknown command", "Locks and counters without scripts", "guides/redis.md"));
    }

    @Test
    void shouldSetAndDeleteOnlyIfTheValueIsEqual()
    {
        client.send("SET k new IFEQ old", "DELIFEQ k old", "SET k old EX 1000", "SET k new IFEQ OLD", "SET k new IFEQ x GET",
            "SET k nx ifeq old KEEPTTL", "PERSIST k", "SET k last GET IFEQ nx", "DELIFEQ k las", "DELIFEQ k last", "EXISTS k");
        client.expectReplies("$nil", ":0", "+OK", "$nil", "$old", "+OK", ":1", "$nx", ":0", ":1", ":0");
        assertTrue(client.call("SET", "k", "v", "IFEQ", "").isNull(), "a missing key is not an empty one");
        Stream.of("IFEQ", "IFEQ a NX", "NX IFEQ a", "IFEQ a XX", "XX IFEQ a", "IFEQ a IFEQ a")
            .forEach((options) -> client.expect("SET k v " + options, "-ERR syntax error"));
        client.expect("GETEX k IFEQ a", "-ERR syntax error");
        assertEquals("*[+OK, +OK, :0, :1]",
            client.pipeline("MULTI", "SET k 1", "SET k 2 IFEQ 1", "DELIFEQ k 1", "DELIFEQ k 2", "EXEC").toString());

        // A command whose condition fails changes nothing, so it does not abort a transaction.
        client.pipeline("SET k 1", "WATCH k");
        gateways.connect(gateway).pipeline("SET k 3 IFEQ 2", "DELIFEQ k 2");
        assertEquals("*[$1]", client.pipeline("MULTI", "GET k", "EXEC").toString());
    }

    /** See valkey-io/valkey#2120 for the watch, and valkey-io/valkey#1324 for the TTL and for concurrent writers. */
    @Test
    void shouldTreatAConditionalWriteThatSucceedsLikeAnyOther()
    {
        final RespClient other = gateways.connect(gateway);
        for (final String command : List.of("DELIFEQ k 1", "SET k 1 IFEQ 1"))
        {
            client.pipeline("SET k 1 EX 1000", "WATCH k");
            other.run(command);
            assertEquals("*nil", client.pipeline("MULTI", "GET k", "EXEC").toString());
        }

        client.expect("TTL k", ":-1");
        client.send("SET expired 1 PXAT 1", "SET expired 2 IFEQ 1", "DELIFEQ expired 1");
        client.expectReplies("+OK", "$nil", ":0");

        final List<RespClient> rivals = List.of(client, other, gateways.connect(gateways.start(gateways.config(Gateways.PLAIN))));
        rivals.forEach((rival) -> rival.expect("GET k", "$1"));
        rivals.forEach((rival) -> rival.send("SET k 2 IFEQ 1"));
        assertEquals(List.of("$nil", "$nil", "+OK"), rivals.stream().map((rival) -> rival.read().toString()).sorted().toList());
    }

    /** Returns the port of a proxy to the gateway, which closes the connection instead of passing on the first matching reply. */
    private int startProxy(final String lostReply) throws IOException
    {
        final ServerSocket proxy = gateways.closeLater(new ServerSocket(0, 0, InetAddress.getLoopbackAddress()));
        untilClosed(() ->
        {
            while (!proxy.isClosed())
            {
                final Socket front = gateways.closeLater(proxy.accept());
                final Socket back = gateways.socket(gateway);
                untilClosed(() -> front.getInputStream().transferTo(back.getOutputStream()));
                untilClosed(() -> passReplies(back.getInputStream(), front, Pattern.compile(lostReply)));
            }
        });

        return proxy.getLocalPort();
    }

    private void passReplies(final InputStream replies, final Socket front, final Pattern lostReply) throws IOException
    {
        try (front)
        {
            final byte[] bytes = new byte[1 << 16];
            for (int length = replies.read(bytes); length > 0; length = replies.read(bytes))
            {
                final String reply = new String(bytes, 0, length, ISO_8859_1);
                final boolean isMatch = lostReply.matcher(reply).find();
                if (isMatch && !isReplyLost.getAndSet(true))
                {
                    return;
                }

                front.getOutputStream().write(
                    (isMatch && isTryAgainDue.getAndSet(false) ? "-TRYAGAIN no owner\r\n" : reply).getBytes(ISO_8859_1));
            }
        }
    }

    private interface SocketWork
    {
        void run() throws IOException;
    }

    private static void untilClosed(final SocketWork work)
    {
        new Thread(() ->
        {
            try
            {
                work.run();
            }
            catch (final IOException ignored)
            {
                // A socket has been closed.
            }
        }).start();
    }
}
