package io.belay.redis;

import io.belay.fixture.Cluster;
import io.belay.journal.internal.markets.MarketListFile;
import io.belay.journal.internal.markets.MarketRecord;
import io.belay.wire.MarketId;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.redis.command.RedisStatistic.BLOCKED_CONNECTIONS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The markets of a running gateway change. */
@Tag("slow")
class ChangingMarketsTest
{
    private static final String UNKNOWN = "ERR no such stream";

    @RegisterExtension
    final Gateways gateways = new Gateways();

    private Cluster cluster;
    private RedisGateway gateway;
    private RespClient client;

    @BeforeEach
    void start(@TempDir final Path directory)
    {
        cluster = gateways.closeLater(Gateways.newCluster(directory, "OPT-1", "OPT-2", "OPT-kv", "FUT-1")
            .with("belay.market.w", "1").with("belay.market.standby", "none"));
        cluster.markets().forEach(cluster.start(ALPHA)::awaitLive);
        gateway = gateways.start(GatewayConfigs.ofStreams(cluster, "OPT-*", "OPT-1", "gone").internalMarkets(Set.of("OPT-kv")));
        client = gateways.connect(gateway);
    }

    private void expectUnknown(final String market)
    {
        Stream.of("XADD # * data 1", "XADD # IDMP p 1 * data 1", "XPRODUCER #", "XLEN #", "XREAD BLOCK 0 STREAMS OPT-1 # $ $")
            .forEach((command) -> client.expectError(command.replace("#", market), UNKNOWN, market));
    }

    private void expectUsable(final String market)
    {
        assertFalse(client.run("XADD " + market + " * data 1").isError());
        client.expect("XLEN " + market, ":1");
    }

    private RespClient blockedOn(final String market)
    {
        final long count = gateway.get(BLOCKED_CONNECTIONS);
        final RespClient reader = gateways.connect(gateway);
        reader.send("XREAD BLOCK 0 STREAMS " + market + " $");
        Gateways.await(gateway, BLOCKED_CONNECTIONS, count + 1);

        return reader;
    }

    @Test
    void shouldRefuseHiddenAndMissingMarketsWithoutDisturbingOtherReads()
    {
        final RespClient reader = blockedOn("OPT-1");

        Stream.of("OPT-kv", "FUT-1", "OPT-*", "OPT-3").forEach(this::expectUnknown);
        gateways.connect(gateway).expectError("XLEN gone", "TRYAGAIN", "gone");
        expectUsable("OPT-2");
        expectUsable("OPT-1");

        assertEquals(1, reader.read().item(0).item(1).items().size());
    }

    @Test
    void shouldFollowReloadedLists()
    {
        final RespClient reader = blockedOn("OPT-2");

        gateway.expose(Set.of("*"), Set.of("*"), Set.of("OPT-kv", "OPT-2"));
        gateway.replaceClients();

        assertTrue(reader.read().text().startsWith(UNKNOWN));
        expectUnknown("OPT-2");
        expectUsable("FUT-1");
        expectUsable("OPT-1");
    }

    /** redis/redis#5625 and dragonflydb/dragonfly#7903: a blocked read does not notice that its stream has been deleted. */
    @Test
    void shouldEndTheReadsOfADeletedMarketAndFindANewOne() throws IOException
    {
        expectUnknown("OPT-3");
        expectUsable("OPT-2");
        final RespClient ofKept = blockedOn("OPT-1");
        final RespClient ofDeleted = blockedOn("OPT-2");

        cluster.alpha().close();
        new MarketListFile(cluster.directoryOf(ALPHA))
            .append(List.of(MarketRecord.advanced(MarketId.of("OPT-2"), "", MarketRecord.State.DELETED, 0)));
        List.of("OPT-1", "OPT-3").forEach(cluster.start(ALPHA, "belay.markets", "OPT-1,OPT-3,OPT-kv,FUT-1")::awaitLive);

        assertTrue(ofDeleted.read().text().startsWith(UNKNOWN));
        expectUsable("OPT-3");
        expectUsable("OPT-1");
        client.expectError("XADD OPT-2 * data 1", "ERR", "OPT-2");
        expectUnknown("OPT-2");
        assertEquals(1, ofKept.read().item(0).item(1).items().size());
    }
}
