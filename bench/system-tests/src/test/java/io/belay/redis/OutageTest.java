package io.belay.redis;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.redis.Gateways.PLAIN;
import static io.belay.redis.Gateways.TICKS;
import static io.belay.redis.RespClient.assertError;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.fixture.Cluster;
import io.belay.fixture.JournalContent;
import io.belay.redis.command.RedisStatistic;
import io.belay.transport.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A store or a node stops. Each test starts again what it has stopped. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class OutageTest
{
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    @TempDir
    private static Path directory;
    private static Cluster cluster;

    @RegisterExtension
    final Gateways gateways = new Gateways();

    private RedisGateway patient;
    private RedisGateway impatient;

    @BeforeAll
    static void startCluster()
    {
        cluster = Gateways.newCluster(directory, TICKS).withStore(PLAIN);
        Gateways.startWithStores(cluster);
    }

    @AfterAll
    static void stopCluster()
    {
        cluster.close();
    }

    @BeforeEach
    void startGateways()
    {
        patient = gateways.start(config().timeout(Duration.ofSeconds(100)));
        impatient = gateways.start(config().timeout(TIMEOUT));
        for (final RedisGateway gateway : List.of(patient, impatient))
        {
            Stream.of("SET a 1", "GET a", "APPEND used x", "XADD ticks * data first", "XLEN ticks")
                .forEach((command) -> awaitSuccess(gateway, command));
        }
    }

    private static RedisConfig config()
    {
        return GatewayConfigs.ofStore(cluster, PLAIN, TICKS);
    }

    /** Repeats a command until it succeeds, because a loaded machine may exceed the short timeout. */
    private Reply awaitSuccess(final RedisGateway gateway, final String command)
    {
        final List<Reply> replies = new ArrayList<>();
        Await.until(command + " succeeds", () ->
        {
            try (RespClient client = sent(gateway, command))
            {
                replies.add(0, client.readUnlessClosed());

                return null != replies.get(0) && !replies.get(0).isError();
            }
        }, () -> replies.get(0));

        return replies.get(0);
    }

    private RespClient sent(final RedisGateway gateway, final String... commands)
    {
        final RespClient client = gateways.connect(gateway);
        client.send(commands);

        return client;
    }

    @Test
    void shouldAnswerTryagainWhileTheStoreIsStoppedAndRecoverWhenItIsBack()
    {
        cluster.stores().stop(ALPHA);
        final RedisGateway late = gateways.start(config().timeout(TIMEOUT));
        final RespClient waiting = sent(patient, "INCR waited", "GET a");
        final long startNs = System.nanoTime();
        final List<RespClient> readers = Stream.of(impatient, late).flatMap((gateway) ->
            Stream.of("GET a", "MGET a b", "WATCH a", "SCAN 0", "APPEND a x").map((command) -> sent(gateway, command))).toList();
        final List<RespClient> writers = List.of(sent(impatient, "INCR written0"), sent(late, "INCR written1"));

        gateways.connect(patient).expect("PING", "+PONG");
        final String id = awaitSuccess(patient, "XADD ticks * data meanwhile").text();
        assertEquals(List.of(id), StreamsTest.ids(awaitSuccess(patient, "XRANGE ticks " + id + " +")));
        readers.forEach((reader) -> assertError(reader.read(), "TRYAGAIN"));
        assertTrue(System.nanoTime() - startNs >= TIMEOUT.toNanos());
        readers.get(0).expect("PING", "+PONG");
        final List<Reply> outcomes = writers.stream().map(RespClient::readUnlessClosed).toList();

        cluster.stores().serve(ALPHA);

        waiting.expectReplies(":1", "$1");
        Stream.of(impatient, late).forEach((gateway) -> assertEquals("1", awaitSuccess(gateway, "GET a").text()));
        Stream.of(impatient, late).forEach((gateway) -> awaitSuccess(gateway, "SET b 1"));
        for (int i = 0; i < outcomes.size(); i++)
        {
            // A write may have reached the log. Only one that has not may be answered with an error.
            if (null != outcomes.get(i))
            {
                assertError(outcomes.get(i), "TRYAGAIN");
                waiting.expect("GET written" + i, "$nil");
            }
        }
    }

    @Test
    void shouldCloseTheConnectionOfAWriteWhoseOutcomeIsUnknown()
    {
        final long unknownBefore = impatient.get(RedisStatistic.UNKNOWN_OUTCOMES);
        final String start = awaitSuccess(patient, "XADD ticks * data start").text();

        // The owner logs the writes, and then waits a minute for the standby.
        cluster.beta().crash();
        final RespClient counter = sent(impatient, "PING", "INCR unknown", "PING");
        final RespClient transaction = sent(impatient, "MULTI", "INCR queued", "EXEC");
        final RespClient appender = sent(impatient, "XADD ticks * data unknown");
        final RespClient waiting = sent(patient, "INCR resolved", "XADD ticks * data resolved");

        counter.expectReplies("+PONG");
        transaction.expectReplies("+OK", "+QUEUED");
        Stream.of(counter, transaction, appender).forEach((client) -> assertNull(client.readUnlessClosed()));
        Gateways.await(impatient, RedisStatistic.UNKNOWN_OUTCOMES, unknownBefore + 3);

        cluster.start(BETA);

        waiting.expectReplies(":1");
        assertEquals('$', waiting.read().type());
        waiting.expect("MGET unknown queued resolved", "*[$1, $1, $1]");
        assertEquals(List.of("resolved", "unknown"), waiting.run("XRANGE ticks (" + start + " +").items().stream()
            .map((entry) -> entry.item(1).item(1).text()).sorted().toList());
        awaitSuccess(impatient, "SET a 1");
        awaitSuccess(impatient, "XADD ticks * data last");
    }

    @Test
    void shouldKeepConnectionsAndResolveWritesWhileTheMediaDriverRestarts()
    {
        final String start = awaitSuccess(patient, "XADD ticks * data start").text();
        final RespClient reader = sent(patient, "XREAD BLOCK 0 STREAMS ticks " + start);
        Gateways.await(patient, RedisStatistic.BLOCKED_CONNECTIONS, 1);
        cluster.beta().crash();
        final RespClient counter = sent(patient, "INCR driver", "GET driver");
        final RespClient appender = sent(patient, "XADD ticks * data driver");
        Await.until("the owner has logged the frame", () -> JournalContent.of(cluster.alpha().directory()).frames(TICKS).stream()
            .anyMatch((frame) -> "driver".equals(new String(frame.bytes(), US_ASCII))));

        cluster.stores().stop(ALPHA);
        cluster.alpha().crash();
        cluster.machine().restartDriver();
        Gateways.startWithStores(cluster);

        counter.expectReplies(":1", "$1");
        final List<String> ids = List.of(appender.read().text());
        assertEquals(ids, StreamsTest.ids(reader.read().item(0).item(1)));
        assertEquals(ids, StreamsTest.ids(reader.run("XRANGE ticks (" + start + " +")));
    }

    @Test
    void shouldKeepConnectionsAndBlockedReadsWhileTheOwnerRestarts()
    {
        final String start = awaitSuccess(patient, "XADD ticks * data start").text();
        final RespClient reader = sent(patient, "XREAD BLOCK 0 STREAMS ticks " + start);
        Gateways.await(patient, RedisStatistic.BLOCKED_CONNECTIONS, 1);

        cluster.alpha().crash();
        final RespClient counter = sent(patient, "INCR restarted", "INCR restarted");
        final RespClient appender = sent(patient, "XADD ticks * data restarted");
        cluster.start(ALPHA);

        counter.expectReplies(":1", ":2");
        final List<String> ids = List.of(appender.read().text());
        assertEquals(ids, StreamsTest.ids(reader.read().item(0).item(1)));
        assertEquals(ids, StreamsTest.ids(reader.run("XRANGE ticks (" + start + " +")));
        cluster.alpha().awaitOwner(TICKS, 2);
        cluster.alpha().awaitOwner(PLAIN, 2);
    }
}
