package io.belay.redis;

import static io.belay.redis.Gateways.TICKS;
import static io.belay.redis.RespClient.assertError;
import static io.belay.redis.command.RedisStatistic.BLOCKED_CONNECTIONS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.transport.Await;
import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Situations from the public bug reports of Redis, of servers and proxies that imitate it, and of their clients. */
@Timeout(value = 120, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class BugReportsTest
{
    private static final String NOT_AN_INTEGER = "-ERR value is not an integer or out of range";
    private static final String ABORTED = "-EXECABORT Transaction discarded because of previous errors.";

    @RegisterExtension
    final Gateways gateways = new Gateways();

    private RedisGateway gateway;
    private RespClient client;

    @BeforeEach
    void connect()
    {
        gateway = gateways.emptied(Gateways.SHARDED);
        client = gateways.connect(gateway);
    }

    private void awaitExpiry(final String key)
    {
        final RespClient other = gateways.connect(gateway);
        Await.until(key + " has expired", () -> other.run("GET " + key).isNull());
    }

    // https://github.com/dragonflydb/dragonfly/issues/841
    @Test
    void shouldReturnTheOldValueFromSetWithGet()
    {
        client.expect("SET a Hello", "+OK");
        client.expect("SET a World GET", "$Hello");
        client.expect("SET a Ignored NX GET", "$World");
        client.expect("GET a", "$World");
    }

    // https://github.com/OpenAtomFoundation/pikiwidb/pull/1343
    @Test
    void shouldReplyWithANullStringAndNotANullArrayWhenTheConditionOfSetFails()
    {
        client.expect("SET a 1 XX", "$nil");
        client.expect("SET a 1 NX", "+OK");
        client.expect("SET a 2 NX", "$nil");
    }

    // https://github.com/apache/kvrocks/issues/2660
    @Test
    void shouldCountFromZeroAfterAKeyHasExpired()
    {
        client.expect("PSETEX a 20 text", "+OK");
        awaitExpiry("a");

        client.expect("INCRBY a 1", ":1");
        client.expect("TTL a", ":-1");
    }

    // https://github.com/apache/kvrocks/pull/2686
    @Test
    void shouldNotReviveTheValueOrTheExpiryOfAnExpiredKeyInSetrange()
    {
        client.expect("SET a old-value PX 20", "+OK");
        awaitExpiry("a");

        client.expect("SETRANGE a 1 aa", ":3");
        client.expect("GET a", "$\0aa");
        client.expect("TTL a", ":-1");
    }

    // https://github.com/dicedb/dicedb/issues/1036
    @Test
    void shouldKeepTheExactExpiryWhenAValueIsModified()
    {
        final long expiry = System.currentTimeMillis() + 3_600_000;
        client.expect("SET a 1 PXAT " + expiry, "+OK");
        for (final String command : List.of("APPEND a 0", "INCR a", "SETRANGE a 0 2", "INCRBYFLOAT a 0.5", "SET a 1 KEEPTTL"))
        {
            assertEquals(expiry, client.pipeline(command, "PEXPIRETIME a").number(), command);
        }
    }

    // https://github.com/microsoft/garnet/issues/504
    @Test
    void shouldAddDigitsToACounterThatHasAnExpiry()
    {
        for (int i = 1; i <= 12; i++)
        {
            client.expect("INCR a", ":" + i);
            client.expect("EXPIRE a 600", ":1");
        }

        client.expect("GET a", "$12");
    }

    // https://github.com/microsoft/garnet/issues/290
    @Test
    void shouldCountThroughZero()
    {
        client.send("SET a 0", "INCR a", "DECR a", "DECR a", "INCR a", "DECRBY a 50");
        client.expectReplies("+OK", ":1", ":0", ":-1", ":0", ":-50");
    }

    // https://github.com/apache/kvrocks/pull/3354
    // https://github.com/redis/redis/issues/1340
    @Test
    void shouldIncrementOnlyCanonicalIntegers()
    {
        for (final String value : List.of("", "\0", "99\0abc", "007", "+1", "-0", " 1", "1\n"))
        {
            assertEquals("+OK", client.call("SET", "a", value).toString());
            client.expect("INCR a", NOT_AN_INTEGER);
            client.expect("GET a", "$" + value);
        }
    }

    // https://github.com/apache/kvrocks/pull/1581
    @Test
    void shouldRefuseADecrementThatCannotBeNegated()
    {
        client.expect("SET a 0", "+OK");
        client.expect("DECRBY a -9223372036854775808", "-ERR decrement would overflow");
        client.expect("DECRBY a -9223372036854775807", ":9223372036854775807");
        client.expect("INCR a", "-ERR increment or decrement would overflow");
    }

    // https://github.com/redis/redis/issues/9825
    // https://github.com/redis/redis/issues/3739
    @Test
    void shouldNotDeleteAKeyWhoseExpiryOverflows()
    {
        client.expect("SET a 1", "+OK");
        client.expect("EXPIRE a 18446744073709561", "-ERR invalid expire time in 'expire' command");
        client.expect("PEXPIRE a 9223372036854775807", "-ERR invalid expire time in 'pexpire' command");
        client.expect("SET a 2 PX 9223372036854775807", "-ERR invalid expire time in 'set' command");
        client.expect("TTL a", ":-1");

        // Redis accepts these times, which overflow a timestamp of the store. Whatever the reply is, the key must remain.
        for (final String command : List.of("PEXPIREAT a 9223372036854775807", "PEXPIREAT a 281474976710657",
            "PEXPIRE a 281474976710657", "EXPIRE a 18446744074", "GETEX a PXAT 140737488355328"))
        {
            client.send(command, "GET a");
            final Reply reply = client.read();
            assertEquals("$1", client.read().toString(), command + ": " + reply);
        }
    }

    // https://github.com/microsoft/garnet/issues/980
    @Test
    void shouldSetNoKeyInMsetnxIfOneExists()
    {
        client.expect("MSETNX a 0 m 1", ":1");
        client.expect("MSETNX x 2 a 3", ":0");
        client.expect("MGET a m x", "*[$0, $1, $nil]");
    }

    // https://github.com/apache/kvrocks/pull/337
    @Test
    void shouldAcceptTheSameKeyTwiceInOneCommand()
    {
        client.expect("MSETNX a 1 a 2", ":1");
        client.expect("MSET x 3 x 4", "+OK");
        client.expect("MGET a x a", "*[$2, $4, $2]");
        client.expect("EXISTS a a x", ":3");
        client.expect("DEL a a x", ":2");
    }

    // https://github.com/dragonflydb/dragonfly/issues/3610
    // https://github.com/dragonflydb/dragonfly/pull/8281
    @Test
    void shouldKeepQueuingAfterAnErrorAndThenAbortTheTransaction()
    {
        for (final String wrong : List.of("MGET", "NOSUCH"))
        {
            client.expect("MULTI", "+OK");
            client.expectError(wrong, "ERR");
            client.expect("SET a 1", "+QUEUED");
            client.expect("EXEC", ABORTED);
            client.expect("GET a", "$nil");
        }
    }

    // https://github.com/microsoft/garnet/issues/715
    @Test
    void shouldAllowSelectInATransaction()
    {
        assertEquals("*[+OK, +OK, $1]", client.pipeline("MULTI", "SELECT 0", "SET a 1", "GET a", "EXEC").toString());
    }

    // https://github.com/redis/redis/issues/7918
    // https://github.com/redis/redis/issues/9068
    @Test
    void shouldAbortATransactionWhenAWatchedKeyHasExpired()
    {
        // On a loaded machine the key may expire before it is watched.
        Await.until("the key is watched", () -> !client.pipeline("SET a 1 PX 200", "WATCH a", "GET a").isNull());
        assertEquals("+QUEUED", client.pipeline("MULTI", "INCR a").toString());
        awaitExpiry("a");

        client.expect("EXEC", "*nil");
    }

    // https://github.com/redis/redis/pull/10256
    @Test
    void shouldNotAbortATransactionWhenAKeyHadExpiredBeforeItWasWatched()
    {
        client.expect("SET a 1 PX 20", "+OK");
        awaitExpiry("a");
        client.expect("WATCH a", "+OK");
        gateways.connect(gateway).expect("DEL a", ":0");

        assertEquals("*[:1]", client.pipeline("MULTI", "INCR a", "EXEC").toString());
    }

    // https://github.com/apache/kvrocks/issues/1305
    // https://github.com/apache/kvrocks/issues/1402
    // https://github.com/upstash/redis-py/pull/51
    @Test
    void shouldReturnCursorsThatSurviveConversionToANumberAndAChangeOfConnection()
    {
        final List<String> keys = IntStream.range(100, 160).mapToObj((i) -> "dba_" + i).toList();
        client.expect("MSET " + String.join(" 1 ", keys) + " 1", "+OK");

        final List<String> found = new ArrayList<>();
        double cursor = 0;
        do
        {
            final Reply page = gateways.connect(gateway).run("SCAN " + (long)cursor + " MATCH dba_*");
            cursor = Double.parseDouble(page.item(0).text());
            assertEquals(page.item(0).text(), Long.toString((long)cursor));
            found.addAll(page.item(1).texts());
        }
        while (cursor > 0);

        assertEquals(keys, found.stream().sorted().toList());
    }

    // https://github.com/apache/kvrocks/issues/3023
    // https://github.com/apache/kvrocks/issues/1836
    @Test
    void shouldFindMatchingKeysAfterManyOthersAndInLaterShards()
    {
        final String others =
            IntStream.range(0, 300).mapToObj((i) -> "a" + i + " 1 m" + i + " 1").collect(Collectors.joining(" "));
        client.expect("MSET " + others + " a:hit 1 n:hit 1 x:hit 1", "+OK");

        assertEquals(List.of("a:hit", "n:hit", "x:hit"), client.scan("MATCH", "*:hit", "COUNT", "7"));
        assertEquals(List.of("x:hit"), client.scan("MATCH", "x*"));
    }

    // https://github.com/CodisLabs/codis/pull/1514
    // https://github.com/apache/kvrocks/issues/807
    // https://github.com/twitter/twemproxy/issues/261
    @Test
    void shouldAcceptWhatRedisCliSendsInPipeMode()
    {
        client.write("set a 1\nset m 2\n\r\n" + RespClient.request("ECHO", "\0\r\n\u00ff"));
        client.expectReplies("+OK", "+OK", "$\0\r\n\u00ff");
    }

    // https://github.com/twitter/twemproxy/issues/259
    @Test
    void shouldAnswerInlineCommandsOfAClientThatHasClosedItsOutput() throws IOException
    {
        final Socket socket = gateways.socket(gateway);
        final RespClient netcat = RespClient.of(socket);
        netcat.write("SET a value\r\nAPPEND a s\r\nGET a\r\n\n");
        socket.shutdownOutput();

        netcat.expectReplies("+OK", ":6", "$values");
        netcat.expectClose();
    }

    // https://github.com/dragonflydb/dragonfly/issues/935
    @Test
    void shouldAnswerTheCommandsBeforeQuitAndRunNoneAfterIt()
    {
        client.write("set a 1\nincr a\nquit\nincr a\n");

        client.expectReplies("+OK", ":2", "+OK");
        client.expectClose();
        gateways.connect(gateway).expect("GET a", "$2");
    }

    // https://github.com/redis/redis/pull/15496
    @Test
    void shouldNotRepeatLineEndsFromArgumentsInErrors()
    {
        final String word = "x\r\n+OK\ny";
        for (final List<String> command : List.of(List.of(word), List.of("NOSUCH", word), List.of("CLIENT", word),
            List.of("EXPIRE", "a", "1", word), List.of("HELLO", "2", word), List.of("XLEN", word), List.of("XINFO", word, TICKS),
            List.of("XADD", word, "*", "data", "1"), List.of("XADD", TICKS, "*", word, "1"),
            List.of("CLIENT", "SETINFO", word, "1")))
        {
            client.write(RespClient.request(command));
            assertError(client.read(), "");
            client.expect("PING", "+PONG");
        }
    }

    // https://github.com/valkey-io/valkey/pull/2872
    @Test
    void shouldNotStoreAValueThatIsLongerThanItsStatedLength()
    {
        client.write("*3\r\n$3\r\nset\r\n$1\r\na\r\n$5\r\nvalue12\r\n");

        assertError(client.read(), "ERR Protocol error");
        client.expectClose();
        gateways.connect(gateway).expect("GET a", "$nil");
    }

    // https://github.com/envoyproxy/envoy/issues/40462
    // https://github.com/envoyproxy/envoy/issues/38517
    // https://github.com/dragonflydb/dragonfly/issues/126
    @Test
    void shouldAnswerTheCommandsThatClientsSendWhenTheyConnect()
    {
        assertEquals(3, client.run("HELLO 3 SETNAME first").field("proto").number());
        client.expect("CLIENT GETNAME", "$first");
        client.expect("CLIENT SETINFO LIB-NAME node-redis", "+OK");
        client.expect("CLIENT SETINFO lib-ver 6.4.0", "+OK");
        client.expectError("CLIENT MAINT_NOTIFICATIONS ON", "ERR");
        final String info = client.run("INFO").text();
        assertTrue(info.contains("\r\nredis_version:") && info.contains("\r\nloading:0\r\n") && info.contains("role:master"),
            info);
    }

    // https://github.com/oliver006/redis_exporter/issues/326
    // https://github.com/oliver006/redis_exporter/issues/650
    @Test
    void shouldReportTheKeysOfAllShardsInTheFormThatMonitoringToolsParse()
    {
        client.expect("MSET " + IntStream.range(0, 3000).mapToObj((i) -> "amx".charAt(i % 3) + (i + " " + "v".repeat(40)))
            .collect(Collectors.joining(" ")), "+OK");

        // The number includes the expired keys of other tests.
        Await.until("INFO has the keys", () -> client.run("INFO keyspace").text()
            .matches("# Keyspace\r\ndb0:keys=3\\d{3},expires=0,avg_ttl=0\r\n"), () -> client.run("INFO keyspace"));
        final String memory = client.run("INFO memory").text();
        assertTrue(Long.parseLong(memory.replaceFirst("(?s).*\nused_memory:(\\d+).*", "$1")) > 100_000, memory);
    }

    // https://github.com/dragonflydb/dragonfly/issues/8056
    @Test
    void shouldReplyWithAMapWhenABlockedReadIsWokenInResp3()
    {
        assertEquals('%', client.run("HELLO 3").type());
        final RespClient writer = gateways.connect(gateway);
        client.send("XREAD BLOCK 0 STREAMS ticks " + writer.run("XADD ticks * data before").text());
        Gateways.await(gateway, BLOCKED_CONNECTIONS, 1);
        final Reply id = writer.run("XADD ticks * data wake");

        client.expectReplies("%[$ticks, *[*[" + id + ", *[$data, $wake]]]]");
    }

    // https://github.com/redis/redis/issues/12998
    @Test
    void shouldEndABlockedReadOnTimeWhileFramesArriveThatItDoesNotWant()
    {
        final RespClient writer = gateways.connect(gateway);
        client.send("XREAD BLOCK 200 STREAMS ticks " + (System.currentTimeMillis() + 3_600_000) + "-0", "SET a ended");
        Await.until("the read has ended", () -> !writer.pipeline("XADD ticks * data 1", "GET a").isNull());

        client.expectReplies("*nil", "+OK");
    }

    // https://github.com/valkey-io/valkey-glide/pull/5900
    // https://github.com/redis/redis/pull/14667
    @Test
    void shouldKeepReadingFromAClientThatWritesAHugePipelineBeforeItReads()
    {
        final String text = "e".repeat(10_000);
        final String requests = RespClient.request("ECHO", text).repeat(100);
        for (int i = 0; i < 50; i++)
        {
            client.write(requests);
        }

        for (int i = 0; i < 5000; i++)
        {
            assertEquals(text, client.read().text());
        }
    }
}
