package io.belay.cli.watch;

import java.util.Comparator;
import java.util.List;
import java.util.Map;

import io.belay.node.MarketFollower;
import io.belay.node.MayGoAlone;
import io.belay.node.NodeStatus;

/**
 * The state of one market, combined from the reports of its nodes.
 *
 * @param name    the market's name.
 * @param owner   the owner's name, or empty if no node reports it.
 * @param standby the standby's name, or empty if there is none.
 * @param state   the state reported by the owner, or a summary such as NO OWNER or UNKNOWN.
 * @param row     the owner's report of the market, or null if no owner responded.
 * @param nextFailureEffect    the effect of one more node failure; empty unless an owner reports that it accepts appends.
 * @param health the market's health.
 * @param advice  the problem and its remedy, or empty if the market is healthy. The text omits the market's name, so that markets
 *                with the same problem can be grouped.
 */
public record MarketView(
    String name, String owner, String standby, String state, NodeStatus.Market row, String nextFailureEffect,
    ClusterHealth health, String advice)
{
    /**
     * Combines the nodes' reports of one market.
     *
     * @param rows       the market's status by node name, for each node that responded and has the market.
     * @param effectWithArbiter the effect of one more node failure if the coordinators grant the degraded-mode permission.
     * @param oldNodes   the nodes that are reachable, but run a version that cannot send a report.
     */
    static MarketView of(
        final String name, final Map<String, NodeStatus.Market> rows, final String effectWithArbiter, final List<String> oldNodes)
    {
        final List<Map.Entry<String, NodeStatus.Market>> owners = rows.entrySet().stream()
            .filter((node) -> node.getValue().isOwner())
            .sorted(Comparator.comparing((Map.Entry<String, NodeStatus.Market> node) -> acceptsAppends(node.getValue()))
                .thenComparingLong((node) -> node.getValue().epoch()).reversed()).toList();
        if (owners.isEmpty())
        {
            return withoutOwner(name, rows, oldNodes);
        }

        final String owner = owners.get(0).getKey();
        final NodeStatus.Market row = owners.get(0).getValue();
        final String standby = owner.equals(row.standby()) ? "" : row.standby();
        final String other = standby.isEmpty() ? "its standby" : standby;
        if (owners.size() > 1 && (isForeignTo(row, owners.get(1).getKey()) || isForeignTo(owners.get(1).getValue(), owner)))
        {
            return new MarketView(name, owner, standby, "2 OWNERS", row, "",
                acceptsAppends(row) ? ClusterHealth.AT_RISK : ClusterHealth.DOWN, owner + " and " + owners.get(1).getKey() +
                " both own it, with the journals of different clusters, and either may be the wrong one: compare them with " +
                "'belay status', and stop the wrong node");
        }

        final boolean hasDiverged = rows.containsKey(standby) && "DIVERGED".equals(rows.get(standby).state());
        final String remedy = row.hasFollowers() ? "'belay rejoin' there" : "runbooks/diverged-logs.md in the manual";
        final String until = hasDiverged ? " because standby " + other + " has entries that the owner lacks: see " + remedy :
            " until " + other + " has caught up";
        if (!acceptsAppends(row))
        {
            return new MarketView(name, owner, standby, row.state().replaceFirst("(OPENING)_.*|ESTABLISHING", "OPENING"), row, "",
                ClusterHealth.DOWN, "not accepting appends" + (row.isBelowMinimumW() ? " at W=1, below w.min," : "") + until +
                    (hasDiverged ? "" : ": start that node if it is down") + ", or check 'belay status' of " + owner);
        }

        if (owners.size() > 1 && acceptsAppends(owners.get(1).getValue()) && 1 == row.w() && 1 == owners.get(1).getValue().w())
        {
            return new MarketView(name, owner, standby, "2 OWNERS", row, "loses data", ClusterHealth.AT_RISK,
                owners.get(1).getKey() +
                " also accepts appends, so the logs diverge: see runbooks/diverged-logs.md in the manual");
        }

        final String nextFailureEffect = nextFailureEffectOf(row, rows.get(standby), owner, other, effectWithArbiter);
        if (row.isStandbySlow())
        {
            return new MarketView(name, owner, standby, row.state(), row, nextFailureEffect, ClusterHealth.AT_RISK,
                (row.isShortOfDisks() ? "running degraded (W=1) on " + owner : "appends are delayed") + " because " + other +
                " is slow: check its disk and network");
        }

        return row.isShortOfDisks() ?
            new MarketView(name, owner, standby, row.state(), row, nextFailureEffect, ClusterHealth.AT_RISK,
            "running degraded (W=1) on " + owner + (standby.isEmpty() ? ": add a standby with 'belay assign'" : until)) :
            new MarketView(name, owner, standby, row.state(), row, nextFailureEffect, ClusterHealth.WELL, "");
    }

    private static boolean isForeignTo(final NodeStatus.Market row, final String node)
    {
        return row.followers().stream()
            .anyMatch((each) -> node.equals(each.name()) && MarketFollower.State.FOREIGN == each.state());
    }

    /**
     * Returns whether the owner accepts appends. A hand-over counts as accepting, because it pauses them for only milliseconds.
     */
    private static boolean acceptsAppends(final NodeStatus.Market row)
    {
        return row.isWell() || "PASSING".equals(row.state());
    }

    private static String nextFailureEffectOf(
        final NodeStatus.Market row,
        final NodeStatus.Market standbyRow,
        final String owner,
        final String standby,
        final String effectWithArbiter)
    {
        if (1 == row.w())
        {
            return "loses data";
        }

        return switch (row.mayGoAlone())
        {
            case COORDINATORS -> effectWithArbiter;
            case OWNER -> "stops if " + owner;
            // Automatic failover depends on the standby's own configuration, so prefer its report.
            case STANDBY -> (null == standbyRow ? row : standbyRow).failoverAfterNs() > 0 ? "stops if " + standby : "stops";
            default -> "stops";
        };
    }

    private static MarketView withoutOwner(
        final String name, final Map<String, NodeStatus.Market> rows, final List<String> oldNodes)
    {
        final Map.Entry<String, NodeStatus.Market> reporter = rows.entrySet().stream()
            .max(Comparator.comparing((Map.Entry<String, NodeStatus.Market> node) -> !node.getValue().isSpare())
                .thenComparingLong((node) -> node.getValue().epoch())).orElse(null);
        if (null == reporter)
        {
            return !oldNodes.isEmpty() ? unreported(name, "", "", oldNodes) :
                new MarketView(name, "", "", "UNKNOWN", null, "", ClusterHealth.DOWN,
                "no responding node has a replica of the market");
        }

        final NodeStatus.Market row = reporter.getValue();
        final String owner = row.owner().isEmpty() ? row.configuredOwner() : row.owner();
        if ("FOLLOWING".equals(row.state()))
        {
            return new MarketView(
                name, owner, row.isFollower() ? row.standby() : reporter.getKey(), "UNSURE", null, "", ClusterHealth.AT_RISK,
                "owner " + owner + (oldNodes.contains(owner) ? " runs an earlier version; " : " does not respond to this " +
                    "command, but ") +
                reporter.getKey() + " still receives its heartbeats");
        }

        // A spare may not know the market's current owner and standby.
        final List<String> possibleOwners =
            oldNodes.stream().filter((node) -> row.isSpare() || node.equals(owner) || node.equals(row.standby())).toList();
        if (!possibleOwners.isEmpty())
        {
            return unreported(name, owner, row.standby(), possibleOwners);
        }

        final String lostSite = row.followers().stream().anyMatch(MarketFollower::isRemote) ?
            "; if their site is lost, see 'belay site promote'" : "";
        final String next = row.isFollower() ? " or its standby; a follower may lack acknowledged entries" + lostSite :
            row.isSpare() ? "" : !row.heir().isEmpty() ? "; " + row.heir() + " will take over if permitted" :
            MayGoAlone.STANDBY == row.mayGoAlone() ? ", or 'belay promote' " + reporter.getKey() : "";

        return new MarketView(name, owner, row.standby(), "NO OWNER", null, "", ClusterHealth.DOWN,
            "not accepting appends: start " + owner + next);
    }

    /**
     * Returns the view of a market that a node of an earlier version may own. That node may be accepting appends, so the advice
     * must not be to promote another node.
     */
    private static MarketView unreported(final String name, final String owner, final String standby, final List<String> oldNodes)
    {
        return new MarketView(name, owner, standby, "UNKNOWN", null, "", ClusterHealth.AT_RISK,
            "may be owned by a node of an earlier version; check 'belay status' of " + String.join(", ", oldNodes));
    }
}
