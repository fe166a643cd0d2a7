package io.belay.cli.watch;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Lowers the health of a market by what its own status does not show: full disks, and the replicas of its state machine. */
final class ServiceHealth
{
    private final Map<String, NodeView> nodes = new HashMap<>();
    /** The replicas that can become the primary, by market and node. One that was closed and is not required does not count. */
    private final Map<String, Map<String, ReportedReplicas.Row>> replicas = new HashMap<>();

    ServiceHealth(final List<NodeView> views)
    {
        for (final NodeView node : views.stream().filter((view) -> null != view.report()).toList())
        {
            nodes.put(node.name(), node);
            for (final ReportedReplicas.Row row : ReportedReplicas.rows(node.report().replicas()))
            {
                if (row.name().contains("@") && (row.isRequired() || !"STOPPED".equals(row.role())))
                {
                    replicas.computeIfAbsent(row.name().substring(0, row.name().indexOf('@')), (market) -> new HashMap<>())
                        .put(node.name(), row);
                }
            }
        }
    }

    MarketView apply(final MarketView market)
    {
        if (null == market.row() || ClusterHealth.DOWN == market.health())
        {
            return market;
        }

        final String full = isFull(market.owner()) ? market.owner() :
            2 == market.row().w() && isFull(market.standby()) ? market.standby() : null;
        if (null != full)
        {
            return with(market, ClusterHealth.DOWN, "not accepting appends while the disk of " + full + " is full: free space");
        }

        return replicas.containsKey(market.name()) ? applyReplicas(market, replicas.get(market.name())) : market;
    }

    private boolean isFull(final String node)
    {
        return nodes.containsKey(node) && "DISK FULL".equals(nodes.get(node).state());
    }

    private static MarketView applyReplicas(final MarketView market, final Map<String, ReportedReplicas.Row> byNode)
    {
        final ReportedReplicas.Row primary = byNode.get(market.owner());
        // The reports are up to a second old, and a healthy standby beside the owner becomes the primary within moments.
        if (null == primary || !("PRIMARY".equals(primary.role()) || isHealthy(primary)))
        {
            return with(market, ClusterHealth.DOWN, "the state machine does not answer, because its replica at " +
                describe(market.owner(), primary) + ". Start the application, or if it has stopped for good, run " +
                "'belay engine retire' on each of its machines");
        }

        if (ClusterHealth.WELL != market.health())
        {
            return market;
        }

        if (!isHealthy(primary))
        {
            return with(market, ClusterHealth.AT_RISK, "the state machine's primary at " + describe(market.owner(), primary));
        }

        final ReportedReplicas.Row standby = byNode.get(market.standby());

        return market.standby().isEmpty() || isHealthy(standby) ? market : with(market, ClusterHealth.AT_RISK,
            "the state machine has no ready standby, because its replica at " + describe(market.standby(), standby));
    }

    private static boolean isHealthy(final ReportedReplicas.Row replica)
    {
        return null != replica && replica.problem().isEmpty() && List.of("PRIMARY", "STANDBY").contains(replica.role());
    }

    private static String describe(final String node, final ReportedReplicas.Row replica)
    {
        return node + (null == replica ? " is not running" : !replica.problem().isEmpty() && replica.role().matches(
            "PRIMARY|STANDBY") ? " has a problem" : " is " + replica.role());
    }

    private static MarketView with(final MarketView market, final ClusterHealth health, final String advice)
    {
        return new MarketView(market.name(), market.owner(), market.standby(), market.state(), market.row(),
            market.nextFailureEffect(), health, advice);
    }
}
