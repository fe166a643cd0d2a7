package io.belay.node.runtime;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.belay.client.BelayClient;
import io.belay.fixture.Cluster;
import io.belay.node.NodeStatus;
import io.belay.node.status.PublishedMarkets;
import io.belay.transport.Await;
import io.belay.wire.Epoch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Stress test: every row that two nodes publish during continuous hand-overs describes a state that can exist. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class MarketGaugesTest
{
    private static final List<String> MARKETS = IntStream.range(0, 16).mapToObj((i) -> "M" + i).toList();
    private static final int ROUNDS = 10;

    private final Set<String> impossible = new TreeSet<>();

    @ParameterizedTest
    @ValueSource(strings = {"DEDICATED", "SHARED"})
    void shouldPublishOnlyStatesThatExisted(final String threading, @TempDir final Path directory)
    {
        try (Cluster cluster = Cluster.withDriver(directory).with("belay.markets", String.join(",", MARKETS))
            .with("belay.threading", threading).with("belay.replica.timeout", "10s"))
        {
            List.of(ALPHA, BETA).forEach(cluster::start);
            final Map<String, BelayClient> clients = Map.of(ALPHA, cluster.connect(ALPHA), BETA, cluster.connect(BETA));
            awaitHealthy(cluster, ALPHA);
            for (int round = 0; round < ROUNDS; round++)
            {
                final String from = 0 == round % 2 ? ALPHA : BETA;
                for (final String market : MARKETS)
                {
                    Await.until("the hand-over of " + market,
                        () -> clients.get(from).operator().handOver(market, other(from), Cluster.TIMEOUT_NS).isDone());
                    check(cluster, ALPHA);
                    check(cluster, BETA);
                }
            }

            awaitHealthy(cluster, ALPHA);
        }

        assertEquals(Set.of(), impossible);
    }

    private static String other(final String node)
    {
        return ALPHA.equals(node) ? BETA : ALPHA;
    }

    private void awaitHealthy(final Cluster cluster, final String owner)
    {
        for (final String node : List.of(ALPHA, BETA))
        {
            Await.until("all markets are healthy at " + node, () -> MARKETS.size() ==
                check(cluster, node).stream().filter((row) -> row.isWell() && owner.equals(row.owner())).count());
        }
    }

    private List<NodeStatus.Market> check(final Cluster cluster, final String node)
    {
        final List<NodeStatus.Market> rows = PublishedMarkets.of(cluster.aeronDirectory(), node);
        rows.stream().filter((row) -> !isPossible(node, row)).forEach((row) -> impossible.add(node + " is " + row.role() + " " +
            row.state() + ": owner=" + row.owner() + " standby=" + row.standby() + " epoch of " + epochOwner(row) + "\n"));

        return rows;
    }

    private static String epochOwner(final NodeStatus.Market row)
    {
        return row.nodes().get(Epoch.nodeId(row.epoch()));
    }

    private static boolean isPossible(final String node, final NodeStatus.Market row)
    {
        if (!row.isWell())
        {
            return !row.owner().equals(row.standby()) && !row.state().matches("DIVERGED|OWNER_SILENT|STATE-.*");
        }

        final String owner = row.isOwner() ? node : other(node);

        return owner.equals(row.owner()) && owner.equals(epochOwner(row)) && other(owner).equals(row.standby()) &&
            2 == row.w() && ALPHA.equals(owner) != row.configDiffers();
    }
}
