package io.belay.system;

import io.belay.client.Change;
import io.belay.client.MarketInfo;
import io.belay.client.MarketReport;
import io.belay.client.Operator;
import io.belay.client.Outcome;
import io.belay.client.RefusalCode;
import io.belay.fixture.Cluster;
import io.belay.journal.internal.markets.MarketListFile;
import io.belay.journal.internal.markets.MarketRecord;
import io.belay.node.NodeStatus;
import io.belay.transport.Await;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.BTC;
import static io.belay.fixture.Cluster.GAMMA;
import static io.belay.fixture.Cluster.TIMEOUT_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Creates, closes and deletes the markets of running nodes. */
@Tag("slow")
class MarketListTest
{
    private static final String CALL = "OPT-CALL";
    private static final String PUT = "OPT-PUT";
    private static final long BRIEFLY_NS = 300_000_000L;

    @TempDir
    Path directory;

    private Cluster cluster;

    @BeforeEach
    void createCluster()
    {
        cluster = Cluster.withDriver(directory).with("belay.markets.dynamic", "OPT-*");
    }

    @AfterEach
    void closeCluster()
    {
        cluster.close();
    }

    private Operator at(final String node)
    {
        return cluster.connect(node).operator();
    }

    private static List<MarketInfo> done(final MarketReport report)
    {
        assertTrue(report.isDone(), report::toString);

        return report.markets();
    }

    private static void assertRefused(final String text, final MarketReport report)
    {
        assertEquals(Change.Ending.REFUSED, report.ending(), report::toString);
        assertTrue(report.text().contains(text), report::text);
    }

    private void awaitMarkets(final String node, final String... names)
    {
        final Supplier<Set<String>> shown =
            () -> cluster.node(node).status().markets().stream().map(NodeStatus.Market::name).collect(Collectors.toSet());
        Await.until(node + " has " + List.of(names), () -> Set.of(names).equals(shown.get()), () -> shown.get().toString());
    }

    private Outcome append(final String node, final String market)
    {
        return cluster.connect(node).market(market).appendAndAwait(new UnsafeBuffer(new byte[8]), 0, 8);
    }

    /** apache/kafka#5822: a topic was created although no replica was alive. */
    @Test
    void shouldRefuseAWholeCommandIfOneMarketIsWrong()
    {
        cluster.with("belay.markets.max", "4").withStore("OPT-STORE").startNodes();
        final Operator alpha = at(ALPHA);
        done(alpha.createMarkets(List.of(CALL), TIMEOUT_NS));

        assertRefused("belay.markets.dynamic does not allow", alpha.createMarkets(List.of(PUT, "FUT-1"), TIMEOUT_NS));
        assertRefused("run the command at node 'alpha'", at(BETA).createMarkets(List.of(PUT), TIMEOUT_NS));
        assertRefused("space for 1 more markets, but needs 2", alpha.createMarkets(List.of(PUT, "OPT-3"), BRIEFLY_NS));
        assertRefused("no such market", alpha.closeMarkets(List.of(CALL, PUT), TIMEOUT_NS));
        assertRefused("a key-value store uses it", alpha.closeMarkets(List.of(CALL, "OPT-STORE"), TIMEOUT_NS));
        assertRefused("run 'belay market close' first", alpha.deleteMarkets(List.of(CALL), true, TIMEOUT_NS));
        cluster.beta().crash();
        cluster.alpha().awaitState(BTC, "REPAIRING");
        assertRefused("node beta is down", alpha.createMarkets(List.of(PUT), BRIEFLY_NS));
        assertRefused("node beta is down", alpha.closeMarkets(List.of(CALL), BRIEFLY_NS));

        assertEquals(List.of(MarketInfo.State.OPEN),
            done(alpha.listMarkets(List.of(CALL, PUT), TIMEOUT_NS)).stream().map(MarketInfo::state).toList());
    }

    /** rabbitmq/rabbitmq-server#17531: repeating an interrupted creation succeeded, but the queue was unusable. */
    @Test
    void shouldNotReportAMarketAsCreatedWhoseOwnerDiedBeforeItsFirstEpoch() throws IOException
    {
        new MarketListFile(Files.createDirectories(cluster.directoryOf(BETA))).append(List.of(MarketRecord.created(CALL, 1, 2)));
        cluster.start(BETA);

        assertRefused("run the command at node 'alpha'", at(BETA).createMarkets(List.of(CALL), TIMEOUT_NS));

        cluster.start(ALPHA);
        awaitMarkets(ALPHA, BTC, CALL);
        done(at(ALPHA).createMarkets(List.of(CALL), TIMEOUT_NS));
        assertEquals(2, append(ALPHA, CALL).w());
        Await.until("the standby knows that it has started", () -> at(BETA).createMarkets(List.of(CALL), TIMEOUT_NS).isDone());
    }

    /** nats-io/nats-server#3677, nats-io/nats.go#949: concurrent creations of one stream failed. */
    @Test
    void shouldCreateAMarketOnceForConcurrentCommands()
    {
        cluster.startNodes();
        final List<Operator> operators = List.of(at(ALPHA), at(ALPHA), at(ALPHA));

        operators.stream()
            .map((operator) -> CompletableFuture.supplyAsync(
                () -> operator.createMarkets(List.of(CALL), TIMEOUT_NS), (task) -> new Thread(task).start()))
            .toList().forEach((report) -> done(report.join()));

        assertEquals(1, append(ALPHA, CALL).txid());
        awaitMarkets(BETA, BTC, CALL);
    }

    @Test
    void shouldCreateCloseAndDeleteWithoutDisturbingOtherMarkets()
    {
        cluster.startNodes();
        final long epoch = append(ALPHA, BTC).epoch();
        final Operator alpha = at(ALPHA);

        done(alpha.createMarkets(List.of(CALL, PUT), TIMEOUT_NS));
        done(alpha.createMarkets(List.of(CALL), TIMEOUT_NS));
        assertEquals(2, append(ALPHA, CALL).w());
        cluster.market(CALL).snapshot(ALPHA, 1);
        assertEquals(1, done(alpha.closeMarkets(List.of(CALL), TIMEOUT_NS)).get(0).lastTxid());
        assertEquals(RefusalCode.MARKET_CLOSED, append(ALPHA, CALL).code());
        done(alpha.deleteMarkets(List.of(CALL), false, TIMEOUT_NS));
        done(alpha.deleteMarkets(List.of(CALL), false, TIMEOUT_NS));

        assertRefused("a name is never reused", alpha.createMarkets(List.of(CALL), TIMEOUT_NS));
        awaitMarkets(ALPHA, BTC, PUT);
        awaitMarkets(BETA, BTC, PUT);
        assertEquals(epoch, append(ALPHA, BTC).epoch());
    }

    /** nats-io/nats-server#5382: a node without metadata made recovered streams look orphaned. */
    @Test
    void shouldKeepCreatedAndClosedMarketsAfterTheLossOfEachDisk()
    {
        cluster.startNodes();
        done(at(ALPHA).createMarkets(List.of(CALL), TIMEOUT_NS));
        append(ALPHA, CALL);
        done(at(ALPHA).closeMarkets(List.of(BTC), TIMEOUT_NS));

        for (final String node : List.of(BETA, ALPHA))
        {
            cluster.node(node).crash();
            IoUtil.delete(cluster.directoryOf(node).toFile(), false);
            cluster.start(node);
            awaitMarkets(node, BTC, CALL);
            for (final String market : List.of(BTC, CALL))
            {
                Await.until("it has caught up", () -> cluster.node(node).market(market).durablePosition() > 0);
                cluster.beta().awaitWell(market);
                cluster.alpha().awaitOwner(market, 2);
            }
        }

        assertEquals(2, append(ALPHA, CALL).txid());
        assertEquals(RefusalCode.MARKET_CLOSED, append(ALPHA, BTC).code());
    }

    /** nats-io/nats-server#8413, liftbridge-io/liftbridge#367, apache/kafka#15230 and #20242, linkedin/kafka#337. */
    @Test
    void shouldNotLetAnAbsentFollowerReviveADeletedMarket()
    {
        cluster.withGamma().with("belay.market.followers", GAMMA).start(GAMMA);
        cluster.startNodes();
        final Operator alpha = at(ALPHA);
        done(alpha.createMarkets(List.of(CALL), TIMEOUT_NS));
        append(ALPHA, CALL);
        awaitMarkets(GAMMA, BTC, CALL);
        Await.until("the follower has the frame", () -> 1 == cluster.node(GAMMA).market(CALL).committedTxid());
        cluster.node(GAMMA).crash();

        done(alpha.createMarkets(List.of(PUT, "OPT-3"), TIMEOUT_NS));
        final List<String> expired = List.of(BTC, CALL, PUT);
        assertEquals(List.of(GAMMA), done(alpha.closeMarkets(expired, TIMEOUT_NS)).get(0).unconfirmed());
        assertRefused("node gamma is down", alpha.deleteMarkets(expired, false, TIMEOUT_NS));
        done(alpha.deleteMarkets(expired, true, TIMEOUT_NS));
        cluster.start(GAMMA);
        cluster.beta().crash();
        cluster.start(BETA);

        List.of(GAMMA, BETA, ALPHA).forEach((node) -> awaitMarkets(node, "OPT-3"));
    }
}
