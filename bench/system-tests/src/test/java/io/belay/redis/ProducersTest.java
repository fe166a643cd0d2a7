package io.belay.redis;

import static io.belay.fixture.Cluster.BETA;
import static io.belay.redis.Gateways.ORDERS;
import static io.belay.redis.Gateways.TICKS;
import static io.belay.redis.RespClient.assertError;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.belay.fixture.Cluster;
import io.belay.fixture.JournalContent;
import io.belay.journal.ClientWindows;
import io.belay.redis.command.RedisStatistic;
import io.belay.transport.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code XADD} with {@code IDMP}. The markets are shared, so each test has its own producer and reads from its own id. */
class ProducersTest
{
    private static final AtomicInteger PRODUCER_COUNT = new AtomicInteger();

    @RegisterExtension
    final Gateways gateways = new Gateways();

    private final String producer = "desk-" + PRODUCER_COUNT.incrementAndGet();
    private RedisGateway gateway;
    private RespClient client;
    private String start;

    @BeforeEach
    void connect()
    {
        connect(gateways.emptied(Gateways.PLAIN));
    }

    private void connect(final RedisGateway target)
    {
        gateway = target;
        client = gateways.connect(gateway);
        start = client.run("XADD ticks * data start").text();
    }

    private RespClient atAnotherGateway()
    {
        return gateways.connect(gateways.start(GatewayConfigs.ofStreams(gateways.cluster(), TICKS)));
    }

    private String add(final int id)
    {
        return "XADD ticks IDMP " + producer + " " + id + " * data " + id;
    }

    private void send(final RespClient connection, final int first, final int last)
    {
        connection.send(IntStream.rangeClosed(first, last).mapToObj(this::add).toArray(String[]::new));
    }

    private static List<String> readIds(final RespClient connection, final int count)
    {
        final List<Reply> replies = Stream.generate(connection::read).limit(count).toList();
        replies.forEach((reply) -> assertEquals('$', reply.type(), reply::toString));

        return replies.stream().map(Reply::text).toList();
    }

    private List<String> append(final RespClient connection, final int first, final int last)
    {
        send(connection, first, last);

        return readIds(connection, last - first + 1);
    }

    private List<String> stored()
    {
        return client.run("XRANGE ticks (" + start + " +").items().stream().map((entry) -> entry.item(1).item(1).text()).toList();
    }

    private static List<String> numbers(final int last)
    {
        return IntStream.rangeClosed(1, last).mapToObj(Integer::toString).toList();
    }

    @Test
    void shouldStoreOnceAndReturnTheOriginalIdsAtAnyGateway()
    {
        final RespClient other = atAnotherGateway();
        final long framesBefore = gateway.get(RedisStatistic.APPENDED_FRAMES);
        final List<String> ids = append(client, 1, 20);

        assertEquals(ids, append(client, 1, 20));
        assertEquals(20, gateway.get(RedisStatistic.APPENDED_FRAMES) - framesBefore);
        final List<String> overlapping = append(other, 11, 30);
        assertEquals(ids.subList(10, 20), overlapping.subList(0, 10));

        // Each gateway's client is now behind: first it takes a stored id for the next one, then it sees a gap.
        assertEquals(overlapping.subList(10, 20), append(client, 21, 40).subList(0, 10));
        append(other, 41, 50);
        append(client, 51, 51);
        assertEquals(numbers(51), stored());
    }

    @Test
    void shouldStoreOnceWhatTwoGatewaysReceiveAtTheSameTime()
    {
        final RespClient other = atAnotherGateway();
        send(client, 1, 200);
        send(other, 1, 200);

        assertEquals(readIds(client, 200), readIds(other, 200));
        assertEquals(numbers(200), stored());
    }

    @Test
    void shouldRefuseGapsOtherDataAndIdsThatAreTooOld()
    {
        client.expectError(add(2), "ERR", "begins with id 1");
        append(client, 1, 5_000);

        client.expectError(add(5_002), "ERR", "gap", "next id is 5001");
        client.expectError(add(5_000) + "x", "ERR", "other data");
        client.expectError(add(1), "ERR", "too old");
        atAnotherGateway().expectError(add(1), "ERR", "too old");
        append(client, 5_001 - 2_048, 5_001 - 2_048);

        // A refused frame does not use up its id, and the frames behind it must wait for that id.
        client.send(add(5_001) + "x".repeat(Cluster.FRAME_LENGTH_MAX), add(5_002));
        assertError(client.read(), "ERR", "bytes");
        assertError(client.read(), "ERR", "next id is 5001");
        append(client, 5_001, 5_002);
        assertEquals(numbers(5_002), stored());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepProducersAndMarketsApartAndTheCommandsOfAConnectionInOrder(final boolean isOrderPerMarket)
    {
        connect(gateways.start(GatewayConfigs.ofStreams(gateways.cluster(), TICKS, ORDERS).orderPerMarket(isOrderPerMarket)));
        final String other = client.run("XPRODUCER ticks").text();
        assertNotEquals(other, client.run("XPRODUCER ticks").text());

        client.pipeline("XADD " + ORDERS + " IDMP " + producer + " 1 * data elsewhere", add(1), "XADD ticks * data 2",
            "XADD ticks NOMKSTREAM idmp " + other + " 1 * data 3", "XADD ticks IDMP " + producer + " 2 NOMKSTREAM * data 4",
            "XADD ticks * data 5");

        assertEquals(numbers(5), stored());
    }

    @Test
    @Tag("slow")
    void shouldRecogniseAProducerAfterOthersHaveTakenItsPlaceInTheGateway()
    {
        connect(gateways.start(GatewayConfigs.ofStreams(gateways.cluster(), TICKS)));
        final List<String> ids = append(client, 1, 2);
        appendAsNewProducers(64);

        assertEquals(ids, append(client, 1, 3).subList(0, 2));
        assertEquals(List.of("1", "2", "3"), stored().stream().filter((data) -> !"other".equals(data)).toList());
    }

    @Test
    @Tag("soak")
    void shouldRefuseAForgottenProducerAndAcceptANewName(@TempDir final Path directory)
    {
        final Cluster cluster = gateways.closeLater(Gateways.newCluster(directory, TICKS)).startNodes();
        connect(gateways.start(GatewayConfigs.ofStreams(cluster, TICKS)));
        append(client, 1, 2);
        appendAsNewProducers(ClientWindows.CLIENTS_MAX + 2);

        client.expectError(add(1), "ERR", "forgotten", "XPRODUCER ticks");
        client.expectError(add(3), "ERR", "forgotten", "XPRODUCER ticks");
        client.expectError("XADD ticks IDMP picked 1 * data other", "ERR", "XPRODUCER ticks", "from id 1");

        // A name stays new while more producers come and go than the gateway has places for.
        final String name = client.run("XPRODUCER ticks").text();
        appendAsNewProducers(100);
        client.send("XADD ticks IDMP " + name + " 1 * data other");
        readIds(client, 1);
        assertEquals(numbers(2), stored().stream().filter((data) -> !"other".equals(data)).toList());
    }

    /** See redis/redis#15840 for producers that stay after a failed first append. */
    @Test
    @Tag("slow")
    void shouldKeepPlacesForProducersWhateverNamesAreLeftUnused()
    {
        connect(gateways.start(GatewayConfigs.ofStreams(gateways.cluster(), TICKS, Gateways.ORDERS)));
        final List<String> names = Stream.generate(() -> client.run("XPRODUCER ticks").text()).limit(32).toList();
        client.expectError("XPRODUCER ticks", "TRYAGAIN", "first frame");
        assertEquals('$', client.run("XPRODUCER orders").type());
        for (int i = 0; i < 33; i++)
        {
            client.expectError("XADD ticks IDMP refused" + i + " 2 * data other", "ERR", "begins with id 1");
        }

        append(client, 1, 1);
        client.expectError("XPRODUCER ticks", "TRYAGAIN", "first frame");
        client.send("XADD ticks IDMP " + names.get(0) + " 1 * data 2", "XPRODUCER ticks");
        readIds(client, 2);
    }

    /** See apache/kafka#23234. */
    @Test
    void shouldNotBeginWithTheSecondFrameIfTheFirstIsRefused()
    {
        client.send(add(1) + "x".repeat(Cluster.FRAME_LENGTH_MAX), add(2));
        assertError(client.read(), "ERR", "bytes");
        assertError(client.read(), "ERR", "begins with id 1");

        append(client, 1, 2);
        assertEquals(numbers(2), stored());
    }

    private void appendAsNewProducers(final int count)
    {
        for (int i = 0; i < count; i++)
        {
            client.send("XADD ticks IDMP " + client.run("XPRODUCER ticks").text() + " 1 * data other");
            readIds(client, 1);
        }
    }

    @Test
    void shouldRefuseBadArguments()
    {
        Stream.of("0", "-1", "01", "1.0", "order-1", "9223372036854775808")
            .forEach((id) -> client.expectError("XADD ticks IDMP p " + id + " * data x", "ERR", id, "1, 2, 3"));
        Stream.of("IDMP p 1 *", "IDMP p 1 * data", "NOMKSTREAM IDMP p 1", "IDMP p 1 NOMKSTREAM *", "NOMKSTREAM IDMP p 1 *")
            .forEach((rest) -> client.expectError("XADD ticks " + rest, "ERR wrong number"));
        Stream.of("", "p".repeat(129))
            .forEach((name) -> assertError(client.call("XADD", TICKS, "IDMP", name, "1", "*", "data", "x"), "ERR", "128 bytes"));
        client.expectError("XADD ticks IDMPAUTO p * data x", "ERR", "IDMP PRODUCER NUMBER");
        client.expectError("XADD ticks IDMP p 1 5-0 data x", "ERR", "must be *");
        client.expectError("XADD ticks IDMP p 1 IDMP q 1 * data x", "ERR");
        client.expectError("XADD ticks IDMP p 9223372036854775807 * data x", "ERR", "begins with id 1");
        client.expectError("XPRODUCER unknown", "ERR no such stream");

        assertEquals(List.of(), stored());
    }

    @Test
    void shouldStoreOnceWhatIsRepeatedAfterATimeoutAndAReadThatFindsNothing(@TempDir final Path directory)
    {
        final Cluster cluster = gateways.closeLater(Gateways.newCluster(directory, TICKS)).startNodes();
        connect(gateways.start(GatewayConfigs.ofStreams(cluster, TICKS).timeout(Duration.ofSeconds(100))));
        final RedisGateway impatient = gateways.start(GatewayConfigs.ofStreams(cluster, TICKS).timeout(Duration.ofSeconds(2)));
        Await.until("the first frame is appended", () ->
        {
            final RespClient attempt = gateways.connect(impatient);
            send(attempt, 1, 1);
            final Reply reply = attempt.readUnlessClosed();

            return null != reply && !reply.isError();
        });

        // The owner logs the frames, and then waits a minute for the standby. It gets all of them because they are pipelined.
        cluster.beta().crash();
        final RespClient first = gateways.connect(impatient);
        send(first, 2, 100);
        assertNull(first.readUnlessClosed());
        Await.until("the owner has logged the frames",
            () -> 101 == JournalContent.of(cluster.alpha().directory()).frames(TICKS).size());
        Await.until("the first frame is readable", () -> !stored().isEmpty());
        assertEquals(numbers(1), stored());

        send(client, 2, 110);
        cluster.start(BETA);

        readIds(client, 109);
        assertEquals(numbers(110), stored());
    }
}
