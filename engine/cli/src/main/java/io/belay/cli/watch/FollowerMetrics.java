package io.belay.cli.watch;

import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

import io.belay.node.MarketField;
import io.belay.node.MarketFollower;
import io.belay.node.NodeStatus;

/** Exports the followers and the minimum W. A market without these settings has no series, and neither has an unknown value. */
final class FollowerMetrics
{
    private final List<NodeStatus> nodes;
    private final MetricWriter out;

    private FollowerMetrics(final List<NodeStatus> nodes, final MetricWriter out)
    {
        this.nodes = nodes;
        this.out = out;
    }

    static void write(final List<NodeStatus> running, final MetricWriter out)
    {
        new FollowerMetrics(running, out).write();
    }

    private void write()
    {
        out.begin("belay_market_below_minimum_w", "gauge",
            "the market accepts no appends, because it has fewer replicas than belay.market.w.min");
        markets((row) -> row.isOwner() && (row.hasFollowers() || row.minimumW() > 1), (row) -> row.isBelowMinimumW() ? 1 : 0);
        // Every role exports the counter, so that it exists at 0 before the node's first swap.
        out.begin("belay_market_unplanned_swaps_total", "counter",
            "times that the node, as the owner, has made a follower the standby because a replica had failed or was slow");
        markets(NodeStatus.Market::hasFollowers, (row) -> row.values().getOrDefault(MarketField.UNPLANNED_SWAPS, 0L));

        out.begin("belay_follower_info", "gauge",
            "always 1: the labels give a follower's site and state, according to the owner or the follower itself");
        forEachFollower((labels, follower) ->
            out.sample(labels + ',' + MetricWriter.labels("site", follower.site(), "state", follower.state().name()), 1));
        gauge("belay_follower_txid", "last txid that the follower has fsynced", MarketFollower::txid);
        gauge("belay_follower_lag_entries", "committed entries that the follower lacks", MarketFollower::lag);
        gauge("belay_follower_lag_seconds", "age of the oldest committed entry that the follower lacks; on the owner, an upper " +
            "bound", MarketFollower::lagNs);
        gauge("belay_follower_silent_seconds", "time since the follower's last report or, on the follower, since the owner's " +
            "last response", MarketFollower::silentNs);
    }

    private void markets(final Predicate<NodeStatus.Market> isIncluded, final ToLongFunction<NodeStatus.Market> value)
    {
        nodes.forEach((node) -> node.markets().stream().filter(isIncluded).forEach((row) ->
            out.sample(MetricWriter.labels("node", node.nodeName(), "market", row.name()), value.applyAsLong(row))));
    }

    private void gauge(final String name, final String help, final ToLongFunction<MarketFollower> valueOf)
    {
        out.begin(name, "gauge", help);
        forEachFollower((labels, follower) ->
        {
            final long value = valueOf.applyAsLong(follower);
            if (MarketFollower.UNKNOWN != value && name.endsWith("_seconds"))
            {
                out.seconds(labels, value);
            }
            else if (MarketFollower.UNKNOWN != value)
            {
                out.sample(labels, value);
            }
        });
    }

    private void forEachFollower(final BiConsumer<String, MarketFollower> action)
    {
        nodes.forEach((node) -> node.markets().forEach((row) -> row.followers().forEach((follower) -> action.accept(
            MetricWriter.labels("node", node.nodeName(), "market", row.name(), "follower", follower.name()), follower))));
    }
}
