package io.belay.redis;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.redis.Gateways.ORDERS;
import static io.belay.redis.Gateways.TICKS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.belay.client.BelayClient;
import io.belay.fixture.Cluster;
import io.belay.fixture.JournalContent;
import io.belay.redis.command.RedisStatistic;
import io.belay.transport.Await;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** {@code XADD} with {@code IDMP} while a market loses frames, cannot be read, or has no owner. */
@Tag("slow")
class ProducerOutageTest
{
    @RegisterExtension
    final Gateways gateways = new Gateways();

    @TempDir
    private Path directory;
    private volatile String clientNode = ALPHA;

    private static String add(final String market, final String producer, final int id)
    {
        return "XADD " + market + " IDMP " + producer + " " + id + " * data " + id;
    }

    private static String append(final RespClient client, final String market, final String producer, final int id)
    {
        final Reply reply = client.run(add(market, producer, id));
        assertEquals('$', reply.type(), reply::toString);

        return reply.text();
    }

    private void promoteTheStandbyWithLoss(final Cluster cluster)
    {
        cluster.alpha().crash();
        clientNode = BETA;
        cluster.start(BETA);
        cluster.market(TICKS).operate("promote", BETA, "--accept-loss");
    }

    private RedisConfig config(final Cluster cluster, final String readNode, final String... markets)
    {
        return GatewayConfigs.ofStreams(cluster).reader(() -> cluster.machine().readerContext().node(readNode))
            .writableMarkets(Set.of(markets),
                () -> new BelayClient.Context().aeronDirectoryName(cluster.aeronDirectory()).node(clientNode))
            .timeout(Duration.ofMinutes(10));
    }

    /** After the test, the gateway need not wait for a client that has reset its connection. */
    private RespClient connectForWaiting(final RedisGateway gateway) throws IOException
    {
        final Socket socket = gateways.socket(gateway);
        socket.setSoLinger(true, 0);

        return RespClient.of(socket);
    }

    @Test
    void shouldRefuseTheIdsBehindAnAcceptedLossUntilTheLostFramesAreSentAgain()
    {
        final Cluster cluster = gateways.closeLater(Cluster.withDriver(directory).with("belay.markets", TICKS)
            .with("belay.market.standby.lost", "DEGRADE")).startNodes();
        cluster.alpha().awaitOwner(TICKS, 2);
        final RespClient writer = gateways.connect(gateways.start(config(cluster, BETA, TICKS)));
        final RespClient other = gateways.connect(gateways.start(config(cluster, BETA, TICKS)));
        append(writer, TICKS, "desk", 1);
        cluster.beta().crash();
        cluster.alpha().awaitOwner(TICKS, 1);
        append(writer, TICKS, "desk", 2);

        // This gateway has only been told of the frame that will be lost.
        other.expectError(add(TICKS, "desk", 9), "ERR", "next id is 3");
        promoteTheStandbyWithLoss(cluster);

        other.expectError(add(TICKS, "desk", 3), "ERR", "gap", "next id is 2");
        writer.expectError(add(TICKS, "desk", 3), "ERR", "gap", "next id is 2");
        Stream.of(2, 3).forEach((id) -> append(writer, TICKS, "desk", id));
        assertEquals(3, JournalContent.of(cluster.beta().directory()).frames(TICKS).size());
    }

    /** See apache/kafka#23234 for the gap, and nats-io/nats-server#6415 for an id that stays blocked although it was lost. */
    @Test
    void shouldLeaveNoGapIfAFrameThatHasTimedOutIsLostWithItsOwner()
    {
        final Cluster cluster = gateways.closeLater(Gateways.newCluster(directory, TICKS)).startNodes();
        cluster.alpha().awaitOwner(TICKS, 2);
        final RespClient patient = gateways.connect(gateways.start(config(cluster, BETA, TICKS)));
        final RedisGateway impatient = gateways.start(config(cluster, BETA, TICKS).timeout(Duration.ofSeconds(2)));
        Await.until("the first frame is appended", () ->
        {
            final RespClient attempt = gateways.connect(impatient);
            attempt.send(add(TICKS, "desk", 1));
            final Reply reply = attempt.readUnlessClosed();

            return null != reply && !reply.isError();
        });

        cluster.beta().crash();
        final RespClient first = gateways.connect(impatient);
        first.send(add(TICKS, "desk", 2));
        assertNull(first.readUnlessClosed());
        patient.expectError(add(TICKS, "desk", 9), "ERR", "next id is 3");
        patient.send(add(TICKS, "desk", 3));
        promoteTheStandbyWithLoss(cluster);

        RespClient.assertError(patient.read(), "ERR", "gap", "next id is 2");
        Stream.of(2, 3).forEach((id) -> append(patient, TICKS, "desk", id));
        assertEquals(3, JournalContent.of(cluster.beta().directory()).frames(TICKS).size());
    }

    /** Each of the two markets is only at one node, and the gateway reads at that of "ticks". */
    private Cluster startSeparateMarkets()
    {
        final Cluster cluster = gateways.closeLater(Gateways.newCluster(directory, TICKS, ORDERS));
        for (final String market : List.of(TICKS, ORDERS))
        {
            cluster.with("belay.market." + market + ".w", "1").with("belay.market." + market + ".standby", "")
                .with("belay.market." + market + ".owner", ORDERS.equals(market) ? BETA : ALPHA);
        }

        Stream.of(ALPHA, BETA).forEach(cluster::start);

        return cluster;
    }

    @Test
    void shouldAnswerTheRepeatedFramesOfOneMarketWhileAnotherCannotBeRead() throws IOException
    {
        final RedisGateway gateway = gateways.start(config(startSeparateMarkets(), ALPHA, TICKS, ORDERS));
        final RespClient client = gateways.connect(gateway);
        final String id = append(client, TICKS, "desk", 1);
        append(client, ORDERS, "desk", 1);

        // The id of the repeated frame cannot be read. The producer's next frame shows that the gateway has begun to try.
        connectForWaiting(gateway).send(add(ORDERS, "desk", 1), add(ORDERS, "desk", 2));
        Gateways.await(gateway, RedisStatistic.APPENDED_FRAMES, 3);
        assertEquals(id, append(client, TICKS, "desk", 1));
    }

    @Test
    @Tag("soak")
    void shouldServeTheProducersOfOneMarketWhileManyWaitForAnother() throws IOException
    {
        final Cluster cluster = startSeparateMarkets();
        final RedisGateway gateway = gateways.start(config(cluster, ALPHA, TICKS, ORDERS));
        cluster.beta().crash();
        for (int i = 0; i < 100; i++)
        {
            connectForWaiting(gateway).send(add(ORDERS, "waiting" + i, 1));
        }

        Gateways.await(gateway, RedisStatistic.COMMANDS, 100);
        append(gateways.connect(gateway), TICKS, "late", 1);
    }
}
