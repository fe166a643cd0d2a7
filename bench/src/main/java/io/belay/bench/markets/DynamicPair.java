package io.belay.bench.markets;

import io.belay.bench.change.PacedTrader;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.system.BelaySettings;
import io.belay.node.MarketSettings;
import io.belay.node.NodeStatus;

import java.util.List;
import java.util.concurrent.TimeUnit;

import static io.belay.bench.process.LocalCluster.OWNER;
import static io.belay.bench.process.LocalCluster.STANDBY;

/** An owner and a standby that have one configured market, and allow the creation of more. */
record DynamicPair(LocalCluster cluster, BelaySettings settings)
{
    static final String PREFIX = "OPT-";
    static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(2);
    static final long POLL_INTERVAL_MS = 10;

    void start() throws RunException, InterruptedException
    {
        cluster.config().with(MarketSettings.DYNAMIC_KEY, PREFIX + "*");
        cluster.prepare(settings.profile(), List.of(PacedTrader.MARKET), settings.nodeLines());
        cluster.start(OWNER, STANDBY);
        awaitOnlyConfiguredMarket();
    }

    /** Waits until the configured market is live at W=2, and neither node has another. Returns its status at the owner. */
    NodeStatus.Market awaitOnlyConfiguredMarket() throws RunException, InterruptedException
    {
        cluster.await("a node still has deleted markets, or lacks the configured one", POLL_INTERVAL_MS, TIMEOUT_NS,
            () -> LocalCluster.NODES.stream().allMatch((node) -> 1 == cluster.markets(node).size()));
        cluster.awaitLive(OWNER, 2, POLL_INTERVAL_MS, TIMEOUT_NS);

        return cluster.markets(OWNER).get(0);
    }
}
