package io.belay.redis;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.redis.Gateways.EMPTY;
import static io.belay.redis.Gateways.ORDERS;
import static io.belay.redis.Gateways.TICKS;
import static io.belay.redis.RespClient.assertError;
import static io.belay.redis.command.RedisStatistic.BLOCKED_CONNECTIONS;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.client.BelayClient;
import io.belay.client.Outcome;
import io.belay.fanout.BelayReader;
import io.belay.fixture.Cluster;
import io.belay.transport.Await;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Markets as streams. Other tests have appended to the markets before, so each test reads from an id of its own. */
@Timeout(value = 120, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class StreamsTest
{
    @RegisterExtension
    final Gateways gateways = new Gateways();

    private Cluster cluster;
    private RedisGateway gateway;
    private RespClient client;

    @BeforeEach
    void connect()
    {
        cluster = gateways.cluster();
        gateway = gateways.emptied(Gateways.PLAIN);
        client = gateways.connect(gateway);
    }

    static String id(final long timestamp)
    {
        return (timestamp >>> 16) + "-" + (timestamp & 0xFFFF);
    }

    static List<String> ids(final Reply entries)
    {
        assertEquals('*', entries.type(), entries::toString);

        return entries.items().stream().map((entry) -> entry.item(0).text()).toList();
    }

    private static String entry(final String id, final String data)
    {
        return "*[$" + id + ", *[$data, $" + data + "]]";
    }

    private String add(final String market, final String data)
    {
        final Reply id = client.call("XADD", market, "*", "data", data);
        assertEquals('$', id.type(), id::toString);

        return id.text();
    }

    /** Appends the numbers from 0 in one pipeline, and returns their ids. */
    private List<String> addMany(final String market, final int count)
    {
        client.send(IntStream.range(0, count).mapToObj((i) -> "XADD " + market + " * data " + i).toArray(String[]::new));

        return Stream.generate(() -> client.read().text()).limit(count).toList();
    }

    private RespClient blocked(final String command, final int blockedBefore)
    {
        final RespClient reader = gateways.connect(gateway);
        Gateways.await(gateway, BLOCKED_CONNECTIONS, blockedBefore);
        reader.send(command);
        Gateways.await(gateway, BLOCKED_CONNECTIONS, blockedBefore + 1);

        return reader;
    }

    @Test
    void shouldAppendFramesWhoseTimestampsAreTheIds()
    {
        final Map<String, String> added = new LinkedHashMap<>();
        for (final String data : List.of("buy 5", "", "\0\r\n\u00ff", "b".repeat(Cluster.FRAME_LENGTH_MAX)))
        {
            final String id = add(ORDERS, data);
            added.put(id, data);
            client.expect("XRANGE orders " + id + " " + id, "*[" + entry(id, data) + "]");
        }

        final Map<String, String> frames = new LinkedHashMap<>();
        final BelayReader reader =
            gateways.closeLater(BelayReader.connect(cluster.machine().readerContext().node(BETA).markets(ORDERS)));
        Await.until("the standby delivers the frames", () ->
        {
            reader.poll((frame) ->
            {
                final byte[] bytes = new byte[frame.length()];
                frame.buffer().getBytes(frame.offset(), bytes);
                frames.put(id(frame.hlc()), new String(bytes, ISO_8859_1));
            }, 10_000);

            return frames.keySet().containsAll(added.keySet());
        });
        client.expect("XLEN orders", ":" + frames.size());
        assertEquals(List.copyOf(frames.keySet()), ids(client.run("XRANGE orders - +")));
        frames.keySet().retainAll(added.keySet());
        assertEquals(List.copyOf(added.entrySet()), List.copyOf(frames.entrySet()));
    }

    @Test
    void shouldReadTheFramesOfJavaClientsAsSoonAsTheyAreAcknowledged()
    {
        final BelayClient java = gateways.closeLater(BelayClient.connect(cluster.context(ALPHA)));
        String last = add(TICKS, "first");
        final long length = client.run("XLEN ticks").number();
        for (int i = 1; i <= 30; i++)
        {
            final byte[] bytes = ("java" + i).getBytes(ISO_8859_1);
            final Outcome outcome = java.market(TICKS).appendAndAwait(new UnsafeBuffer(bytes), 0, bytes.length);
            assertTrue(outcome.isDurable(), outcome::toString);

            client.expect("XREAD STREAMS ticks " + last, "*[*[$ticks, *[" + entry(id(outcome.hlc()), "java" + i) + "]]]");
            client.expect("XLEN ticks", ":" + (length + i));
            last = id(outcome.hlc());
        }
    }

    @Test
    void shouldShowAConnectionItsOwnAppendsInAPipeline()
    {
        final String start = add(TICKS, "first");
        for (int i = 1; i <= 20; i++)
        {
            assertEquals(1 + i, ids(client.pipeline("XADD ticks * data " + i, "XRANGE ticks " + start + " +")).size());
        }
    }

    @Test
    void shouldPageThroughPipelinedAppendsInTheirOrder()
    {
        final List<String> ids = addMany(TICKS, 3000);
        final Reply all = client.run("XRANGE ticks " + ids.get(0) + " +");
        assertEquals(ids, ids(all));
        assertEquals(IntStream.range(0, 3000).mapToObj(Integer::toString).toList(),
            all.items().stream().map((entry) -> entry.item(1).item(1).text()).toList());

        for (int i = 0; i < ids.size(); i += 271)
        {
            final List<String> page = ids.subList(i + 1, Math.min(i + 272, ids.size()));
            assertEquals(page, ids(client.run("XRANGE ticks (" + ids.get(i) + " + COUNT 271")));
            assertEquals(page, ids(client.run("XREAD COUNT 271 STREAMS ticks " + ids.get(i)).item(0).item(1)));
        }

        assertEquals(ids.subList(5, 10), ids(client.run("XRANGE ticks " + ids.get(5) + " " + ids.get(9))));
        assertEquals(ids.subList(6, 9), ids(client.run("XRANGE ticks (" + ids.get(5) + " (" + ids.get(9))));
        client.expect("XRANGE ticks " + ids.get(9) + " " + ids.get(5), "*[]");
        client.expect("XRANGE ticks (" + ids.get(2999) + " +", "*[]");
        client.expect("XREAD STREAMS ticks " + ids.get(2999), "*nil");
        client.expect("XREAD STREAMS ticks $", "*nil");

        // An id without a counter covers its whole millisecond, and a counter may be larger than any in a timestamp.
        final String ms = ids.get(1500).substring(0, ids.get(1500).indexOf('-'));
        final List<String> ofMs = ids.stream().filter((id) -> id.startsWith(ms + "-")).toList();
        assertEquals(ofMs, ids(client.run("XRANGE ticks " + ms + " " + ms)));
        assertEquals(ofMs, ids(client.run("XRANGE ticks " + ms + "-0 " + ms + "-18446744073709551615")));
        assertEquals(ids.subList(ids.indexOf(ofMs.get(ofMs.size() - 1)) + 1, 3000),
            ids(client.run("XRANGE ticks " + ms + "-65536 18446744073709551615")));
    }

    @Test
    void shouldDescribeAStream()
    {
        final String last = add(ORDERS, "last");
        final Reply info = client.run("XINFO STREAM orders");
        assertEquals(client.run("XLEN orders"), info.field("length"));
        assertEquals(last, info.field("last-generated-id").text());
        assertEquals(client.run("XRANGE orders - + COUNT 1").item(0), info.field("first-entry"));
        assertEquals(entry(last, "last"), info.field("last-entry").toString());

        client.expect("XLEN empty", ":0");
        client.expect("XRANGE empty - +", "*[]");
        client.expect("XREAD STREAMS empty 0", "*nil");
        assertEquals("0-0", client.run("XINFO STREAM empty").field("last-generated-id").text());
        assertTrue(client.run("XINFO STREAM empty").field("first-entry").isNull());
    }

    @Test
    void shouldEndABlockedReadAfterItsTimeout()
    {
        final long startNs = System.nanoTime();
        client.send("XREAD BLOCK 200 STREAMS empty ticks 0 $", "PING");

        client.expectReplies("*nil", "+PONG");
        assertTrue(System.nanoTime() - startNs >= TimeUnit.MILLISECONDS.toNanos(199));
        assertEquals("_nil", client.pipeline("HELLO 3", "XREAD BLOCK 1 STREAMS empty $").toString());
    }

    @Test
    void shouldWakeEveryReaderOfAStreamWithOnlyTheNewFrame()
    {
        add(TICKS, "old");
        final String order = add(ORDERS, "old");
        final RespClient ofTicks = blocked("XREAD BLOCK 0 STREAMS ticks $", 0);
        final RespClient ofAll = blocked("XREAD COUNT 5 BLOCK 100000 STREAMS empty orders ticks 0 " + order + " $", 1);
        final RespClient ofOrders = blocked("XREAD BLOCK 0 STREAMS orders $", 2);

        final String ticks = "*[$ticks, *[" + entry(add(TICKS, "new"), "new") + "]]";
        ofTicks.expectReplies("*[" + ticks + "]");
        ofAll.expectReplies("*[" + ticks + "]");
        Gateways.await(gateway, BLOCKED_CONNECTIONS, 1);
        ofOrders.expectReplies("*[*[$orders, *[" + entry(add(ORDERS, "new"), "new") + "]]]");
    }

    @Test
    void shouldApplyTheCountToEachOfSeveralStreams()
    {
        final List<String> ticks = addMany(TICKS, 4);
        final List<String> orders = addMany(ORDERS, 4);

        final Reply reply =
            client.run("XREAD COUNT 2 BLOCK 0 STREAMS ticks empty orders " + ticks.get(0) + " 0 " + orders.get(2));

        assertEquals(List.of(TICKS, ORDERS), ids(reply));
        assertEquals(ticks.subList(1, 3), ids(reply.item(0).item(1)));
        assertEquals(orders.subList(3, 4), ids(reply.item(1).item(1)));
    }

    @Test
    void shouldForgetAClientThatDisconnectsWhileItIsBlocked()
    {
        final RespClient leaving = blocked("XREAD BLOCK 0 STREAMS ticks $", 0);
        final RespClient staying = blocked("XREAD BLOCK 0 STREAMS ticks $", 1);

        leaving.close();

        Gateways.await(gateway, BLOCKED_CONNECTIONS, 1);
        staying.expectReplies("*[*[$ticks, *[" + entry(add(TICKS, "new"), "new") + "]]]");
    }

    @Test
    void shouldForgetABlockedClientThatDisconnectsAfterALongPipeline()
    {
        final RespClient leaving = blocked("XREAD BLOCK 0 STREAMS empty $", 0);
        leaving.write(RespClient.request("GET", "a").repeat(8000));

        leaving.close();

        Gateways.await(gateway, BLOCKED_CONNECTIONS, 0);
    }

    @Test
    void shouldResumeAtAnotherGatewayWithoutAGapOrADuplicate()
    {
        final RespClient ofStandby = gateways.connect(gateways.start(
            GatewayConfigs.ofStreams(cluster).readableMarkets(Set.of(TICKS)).reader(() ->
                cluster.machine().readerContext().node(BETA))));
        final List<RespClient> readers = List.of(ofStandby, gateways.connect(gateway));
        final List<String> read = new ArrayList<>(List.of(add(TICKS, "start")));
        final List<String> added = new ArrayList<>(read);
        for (int i = 0; i < 10; i++)
        {
            added.addAll(addMany(TICKS, 100));
            for (int turn = i; read.size() < added.size(); turn++)
            {
                read.addAll(ids(readers.get(turn % 2)
                    .run("XREAD COUNT 37 BLOCK 0 STREAMS ticks " + read.get(read.size() - 1)).item(0).item(1)));
            }
        }

        assertEquals(added, read);
    }

    @Test
    void shouldRefuseWhatDoesNotMapToAMarketAndAppendNothing()
    {
        client.expectError("XADD empty * data 1 more 2", "ERR", "field");
        client.expectError("XADD empty * price 1", "ERR", "data");
        client.expectError("XADD empty 5-1 data 1", "ERR", "*");
        client.expectError("XADD empty 5-* data 1", "ERR", "*");
        client.expectError("XADD empty MAXLEN ~ 10 * data 1", "ERR", "retention");
        client.expectError("XADD empty * data", "ERR wrong number of arguments");
        client.expectError("XADD empty * data " + "x".repeat(Cluster.FRAME_LENGTH_MAX + 1), "ERR");
        for (final String command : List.of(
            "XGROUP CREATE empty group $", "XREADGROUP GROUP group me STREAMS empty >", "XACK empty group 1-1"))
        {
            client.expectError(command, "ERR", "consumer groups");
        }

        client.expectError("XDEL empty 1-1", "ERR");
        client.expectError("XTRIM empty MAXLEN 0", "ERR");
        client.expect("MULTI", "+OK");
        client.expectError("XADD empty * data 1", "ERR");
        client.expectError("XLEN empty", "ERR");
        client.expectError("EXEC", "EXECABORT");
        client.expect("XLEN empty", ":0");
    }

    @Test
    void shouldRejectInvalidArgumentsOfReads()
    {
        for (final String id : List.of("x", "1-x", "1-2-3", "-1", "18446744073709551616", "", "(-", "$"))
        {
            assertError(client.call("XRANGE", EMPTY, id, "+"), "ERR Invalid stream ID specified as stream command argument");
        }

        client.expectError("XRANGE empty - + COUNT x", "ERR value is not an integer");
        client.expectError("XRANGE empty - + LIMIT 1", "ERR syntax error");
        client.expectError("XREAD STREAMS empty ticks 0", "ERR Unbalanced");
        client.expectError("XREAD STREAMS empty x", "ERR Invalid stream ID");
        client.expectError("XREAD BLOCK -1 STREAMS empty 0", "ERR timeout is negative");
        client.expectError("XREAD BLOCK x STREAMS empty 0", "ERR timeout is not an integer");
        client.expectError("XREAD COUNT 1 empty 0", "ERR syntax error");
    }

    @Test
    void shouldExposeOnlyTheConfiguredMarketsAndOnlyInTheConfiguredDirection()
    {
        final RespClient limited = gateways.connect(gateways.start(
            GatewayConfigs.ofStreams(cluster).readableMarkets(Set.of(EMPTY)).writableMarkets(Set.of(TICKS),
                () -> cluster.context(ALPHA))));

        limited.expect("XLEN empty", ":0");
        assertFalse(limited.run("XADD ticks * data 1").isError());
        for (final String market : List.of(EMPTY, ORDERS, Gateways.PLAIN, "nosuch"))
        {
            limited.expectError("XADD " + market + " * data 1", "", market);
        }

        for (final String market : List.of(TICKS, ORDERS, Gateways.PLAIN, "nosuch"))
        {
            Stream.of("XLEN #", "XRANGE # - +", "XINFO STREAM #", "XREAD BLOCK 0 STREAMS empty # 0 0")
                .forEach((command) -> limited.expectError(command.replace("#", market), "", market));
        }

        limited.expectError("GET a", "ERR", "store");
        limited.expect("XLEN empty", ":0");
    }
}
