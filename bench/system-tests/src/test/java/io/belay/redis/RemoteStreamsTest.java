package io.belay.redis;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.GAMMA;
import static io.belay.redis.Gateways.TICKS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.belay.fanout.FrameServer;
import io.belay.fixture.Cluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A gateway without a replica on its machine, which reads markets from {@code belay serve}. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class RemoteStreamsTest
{
    private static final int FRAME_COUNT = 20_000;

    @RegisterExtension
    final Gateways gateways = new Gateways();

    private RedisConfig withoutNode()
    {
        return GatewayConfigs.ofStreams(gateways.cluster(),
            TICKS).reader(() -> gateways.cluster().machine().readerContext().node("absent"));
    }

    private String serve()
    {
        return serve(gateways.cluster(), ALPHA);
    }

    private String serve(final Cluster cluster, final String node)
    {
        final FrameServer server = gateways.closeLater(
            FrameServer.launch(cluster.machine().readerContext().node(node), "127.0.0.1:0",
                Throwable::printStackTrace));
        final AtomicBoolean isStopping = new AtomicBoolean();
        final Thread thread = new Thread(() -> server.run(isStopping::get));
        thread.start();
        gateways.<AutoCloseable>closeLater(() ->
        {
            isStopping.set(true);
            thread.join();
        });

        return server.endpoint();
    }

    @Test
    void shouldReportThatThereIsNoNodeInsteadOfAnEmptyStream()
    {
        final RespClient client = gateways.connect(gateways.start(withoutNode().timeout(Duration.ofMillis(200))));

        client.expectError("XLEN ticks", "TRYAGAIN", "absent");
        client.expectError("XREAD BLOCK 1 STREAMS ticks $", "TRYAGAIN", "absent");
    }

    @Test
    void shouldFindEveryIdAndFollowNewFrames()
    {
        final RespClient client = gateways.connect(gateways.start(withoutNode().servers(serve())));
        client.send(Collections.nCopies(FRAME_COUNT, "XADD ticks * data x").toArray(new String[0]));
        final List<String> ids = Stream.generate(() -> client.read().text()).limit(FRAME_COUNT).toList();
        final RedisGateway reloaded = gateways.start(withoutNode());
        reloaded.replaceServers(serve());
        final RespClient reader = gateways.connect(reloaded);

        for (final int index : List.of(FRAME_COUNT - 2, 12_345, 0, FRAME_COUNT / 2, 4_096))
        {
            assertEquals(ids.get(index), reader.run("XRANGE ticks " + ids.get(index) + " + COUNT 1").item(0).item(0).text());
            assertEquals(ids.get(index + 1), firstId(reader.run("XREAD COUNT 1 STREAMS ticks " + ids.get(index))));
        }

        reader.send("XREAD BLOCK 0 STREAMS ticks " + ids.get(FRAME_COUNT - 1));
        assertEquals(client.run("XADD ticks * data last").text(), firstId(reader.read()));
    }

    @Test
    void shouldReadMarketsThatAreOnDifferentPairsOfNodes(@TempDir final Path directory)
    {
        final Cluster cluster = gateways.closeLater(Gateways.newCluster(directory, "ab", "bc", "ca").withGamma()
            .with("belay.market.bc.owner", BETA).with("belay.market.bc.standby", GAMMA)
            .with("belay.market.ca.owner", GAMMA).with("belay.market.ca.standby", ALPHA));
        final List<String> nodes = List.of(ALPHA, BETA, GAMMA);
        nodes.forEach(cluster::start);
        for (int i = 0; i < nodes.size(); i++)
        {
            cluster.node(nodes.get(i)).awaitOwner(cluster.markets().get(i), 2);
        }

        final RespClient client = gateways.connect(gateways.start(GatewayConfigs.ofStreams(cluster, "ab", "bc", "ca")
            .timeout(Duration.ofSeconds(20))
            .servers(String.join(",", nodes.stream().map((node) -> serve(cluster, node)).toList()))));
        client.run("XADD bc * data first");

        // The first read needs the journal, and the later ones the tails.
        for (final String market : List.of("bc", "ab", "ca", "bc"))
        {
            final String id = client.run("XADD " + market + " * data x").text();
            assertEquals(id, client.run("XRANGE " + market + " " + id + " " + id).item(0).item(0).text());
        }

        client.expect("XLEN bc", ":3");
    }

    private static String firstId(final Reply streams)
    {
        return streams.item(0).item(1).item(0).item(0).text();
    }
}
