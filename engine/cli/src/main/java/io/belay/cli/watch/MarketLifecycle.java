package io.belay.cli.watch;

import io.belay.node.NodeBackups;
import io.belay.node.NodeStatus;
import io.belay.support.text.JsonLine;

import java.util.Collection;
import java.util.Collections;
import java.util.List;

/** Applies the creation and the closing of markets to their health and their output. */
public final class MarketLifecycle
{
    public static final String CONFLICT_ADVICE = "closed, because it was created twice with different placements or names: " +
        "save its frames from each owner, run 'belay market delete', and create it with a new name";

    private MarketLifecycle()
    {
    }

    /** Returns the state for a table that has no space for a note. A problem takes precedence over CLOSED. */
    public static String stateOf(final NodeStatus.Market row)
    {
        return row.isConflicting() ? "CONFLICT" : row.isClosed() && row.isWell() ? "CLOSED" : row.state();
    }

    /** Adds to the JSON object of a market. An open market gets no key. */
    public static void writeTo(final NodeStatus.Market row, final JsonLine line)
    {
        if (row.isClosed())
        {
            line.flag("closed", true);
            line.flag("conflicting", row.isConflicting());
        }
    }

    /** Returns the markets whose health can be judged. */
    public static List<NodeStatus.Market> settled(final List<NodeStatus.Market> rows)
    {
        return rows.stream().filter((row) -> !row.isJustCreated()).toList();
    }

    /** Omits the new markets, which would keep an alert's count above 0 for as long as markets are being created. */
    static NodeStatus settled(final NodeStatus node)
    {
        final List<NodeStatus.Market> rows = settled(node.markets());

        return rows.size() == node.markets().size() ? node : new NodeStatus(node.nodeName(), node.pid(), node.alive(),
            node.starting(), node.silentMs(), node.startMs(), node.aeronDirectory(), node.journalSequence(),
            node.journalDurableSequence(), node.journalFailed(), node.clients(), node.refused(), node.defects(),
            node.errorCount(), node.instance(), node.values(), rows, node.errors(), node.coordinators(), node.readers(),
            new NodeBackups(node.backups().hasStatusFile(), node.backups().select(rows)));
    }

    /** A market is new only if all nodes say so, because one that was away adds old markets too. */
    static MarketView apply(final MarketView market, final Collection<NodeStatus.Market> rows)
    {
        if (rows.stream().anyMatch(NodeStatus.Market::isConflicting))
        {
            return with(market, "CONFLICT", Collections.max(List.of(market.health(), ClusterHealth.AT_RISK)), CONFLICT_ADVICE);
        }

        final boolean isClosed = "LIVE".equals(market.state()) && market.row().isClosed();
        if (ClusterHealth.WELL != market.health() && !rows.isEmpty() && rows.stream().allMatch(NodeStatus.Market::isJustCreated))
        {
            return with(market, isClosed ? "CLOSED" : "CREATING", ClusterHealth.WELL, "");
        }

        return isClosed ? with(market, "CLOSED", market.health(), market.advice()) : market;
    }

    private static MarketView with(final MarketView market, final String state, final ClusterHealth health, final String advice)
    {
        return new MarketView(
            market.name(), market.owner(), market.standby(), state, market.row(), market.nextFailureEffect(), health, advice);
    }
}
