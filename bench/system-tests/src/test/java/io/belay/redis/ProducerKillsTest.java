package io.belay.redis;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.BTC;
import static io.belay.redis.RespClient.assertError;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.node.config.ClusterConfig;
import io.belay.transport.Await;
import io.belay.wire.TestLevel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A producer pipelines its frames while its gateway's process and the market's owner are killed, alone and together. */
@Tag("slow")
class ProducerKillsTest
{
    private static final int ROUND_COUNT = Integer.getInteger("belay.test.redis.kills", TestLevel.count(3, 3, 100));
    private static final int FRAMES_PER_ROUND = 1_500;
    private static final List<String> NODES = List.of(ALPHA, BETA);

    /** The stream id of each frame that has been answered. */
    private final List<String> ids = new ArrayList<>();
    private final Random random = new Random(Long.getLong("belay.test.seed", 1));
    private Cluster cluster;
    private String servers;
    private Child gateway;
    private RespClient client;

    @Test
    void shouldLeaveNoDuplicateAndNoGap(@TempDir final Path directory) throws IOException
    {
        try (Cluster opened = Cluster.onMachines(directory))
        {
            cluster = opened.with("belay.market.failover.after", "1s");
            NODES.forEach((node) -> cluster.with("belay.node." + node + ".clients", ClusterConfig.freeEndpoint()));
            cluster.startNodes();
            servers = NODES.stream().map((node) -> "" + cluster.machine(node).serveReaders()).collect(Collectors.joining(","));
            startGateway();
            for (int round = 0; round < ROUND_COUNT; round++)
            {
                runRound(1 != round % 3, 0 != round % 3);
            }

            verify();
        }
    }

    private void runRound(final boolean killsGateway, final boolean killsOwner) throws IOException
    {
        final String owner = awaitOwner();
        final int last = ids.size() + FRAMES_PER_ROUND;
        send(last);
        receive(ids.size() + 1 + random.nextInt(FRAMES_PER_ROUND / 10));
        if (killsOwner)
        {
            cluster.node(owner).crash();
        }

        if (killsGateway)
        {
            gateway.kill();
            client.close(); // The replies that it has not read are lost.
            startGateway();
            send(last);
        }

        for (int attempts = 1; !receive(last); attempts++)
        {
            assertTrue(attempts < 5, cluster::log);
            client.close();
            connect();
            send(last);
        }

        if (killsOwner)
        {
            cluster.start(owner);
        }
    }

    private String awaitOwner()
    {
        NODES.forEach((node) -> cluster.node(node).awaitWell(BTC));
        Await.until("the market has one owner, and W=2", () -> 1 == owners().size());

        return owners().stream().findFirst().orElse(ALPHA);
    }

    private List<String> owners()
    {
        return NODES.stream()
            .filter((node) -> cluster.node(node).market(BTC).isOwner() && 2 == cluster.node(node).market(BTC).w()).toList();
    }

    private void startGateway() throws IOException
    {
        gateway = cluster.children().belay("redis", "--config", cluster.file(NODES.get(random.nextInt(2))).toString(),
            "--listen", "0", "--no-store", "--read-markets", BTC, "--write-markets", BTC, "--from", servers);
        connect();
    }

    private void connect() throws IOException
    {
        final String port =
            gateway.awaitLine("READY redis").output().replaceFirst("(?s).*READY redis [^\n]*address=[\\d.]+:(\\d+).*", "$1");
        client = cluster.closeLater(RespClient.of(new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(port))));
    }

    private void send(final int last)
    {
        client.send(IntStream.rangeClosed(ids.size() + 1, last)
            .mapToObj((id) -> "XADD " + BTC + " IDMP desk " + id + " * data " + id).toArray(String[]::new));
    }

    /** Reads the replies up to a frame, and returns false if the rest must be sent again. */
    private boolean receive(final int last)
    {
        while (ids.size() < last)
        {
            final Reply reply = client.readUnlessClosed();
            if (null == reply)
            {
                return false;
            }

            if (reply.isError())
            {
                assertError(reply, "TRYAGAIN");
                return false;
            }

            ids.add(reply.text());
        }

        return true;
    }

    private void verify()
    {
        client.expect("XLEN " + BTC, ":" + ids.size());
        for (int first = 0; first < ids.size(); first += FRAMES_PER_ROUND)
        {
            final Reply page = client.run(
                "XRANGE " + BTC + " " + (0 == first ? "-" : "(" + ids.get(first - 1)) + " + COUNT " + FRAMES_PER_ROUND);
            for (int i = 0; i < FRAMES_PER_ROUND; i++)
            {
                assertEquals("*[$" + ids.get(first + i) + ", *[$data, $" + (first + i + 1) + "]]", page.item(i).toString());
            }
        }
    }
}
