package io.belay.cli.common;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import io.belay.node.MarketField;
import io.belay.node.MarketTable;
import io.belay.node.MayGoAlone;
import io.belay.node.NodeStatus;

/**
 * Predicts a node's response to an operator command from the node's published status. The node's real decision uses more state
 * than it publishes (see {@code OperatorCommands}, {@code Promotion} and {@code StandbyAssignment}), so each prediction lists
 * what it cannot know.
 */
public final class DryRunPredictor
{
    private static final String HAND_OVER_EXPLANATION =
        "the owner hands the market over, and appends pause for a few milliseconds";

    private final String self;
    private final List<NodeStatus.Market> markets;
    private final Map<String, NodeStatus.Market> byName;

    DryRunPredictor(final String self, final List<NodeStatus.Market> markets)
    {
        this.self = self;
        this.markets = markets;
        byName = markets.stream().collect(Collectors.toMap(NodeStatus.Market::name, (market) -> market));
    }

    public List<DryRunResult> promoteAllOf(final String owner, final boolean isLossAccepted)
    {
        final List<DryRunResult> all = markets.stream().filter((market) -> !market.isOwner() && owner.equals(market.owner()))
            .map((market) -> promote(market.name(), isLossAccepted)).toList();

        return !all.isEmpty() ? all : List.of(DryRunResult.refused("promote all of " + owner, self.equals(owner) ?
            owner + " is the node being promoted; name the node that currently owns the markets" :
            owner + " owns no market that has a replica on node " + self));
    }

    public DryRunResult promote(final String name, final boolean isLossAccepted)
    {
        final String description = "promote " + name;
        final NodeStatus.Market market = byName.get(name);
        if (null == market)
        {
            return unknownMarket(description);
        }

        if (market.isOwner())
        {
            return market.isWell() ? unchanged(description, market, self + " is already the owner") :
                DryRunResult.refused(description, self + " is already the owner, but is not accepting appends (" +
                market.state() +
                    "): start its standby, or see 'belay assign'")
                    .withUnknown("whether the node is still trying to become the owner, as after a restart; if so, it is " +
                    "promoted like a standby");
        }

        if (MarketPair.isLive(market) && self.equals(market.standby()))
        {
            return DryRunResult.done(description, self, market.owner(), HAND_OVER_EXPLANATION)
                .withUnknown("whether " + market.owner() +
                " responds within 100 ms; if not, it is treated as dead" + (isLossAccepted && !hasDegradedPermit(market) ?
                ", and --accept-loss discards anything that it later acknowledges at W=1" : ""));
        }

        return switch (market.state())
        {
            case "FOLLOWING", "BEHIND",
                "RELEASED" -> DryRunResult.refused(description, market.owner() + " is running, and " + self +
                " is not its in-sync standby (" + market.state() + ", W=" + market.w() + "): wait for it to catch up, or first " +
                "make it the standby with 'belay assign'");
            case "OWNER_SILENT" -> promoteDegraded(description, market, isLossAccepted)
                .withUnknown("whether " + market.owner() + " is dead, or only unreachable from this node");
            default -> promoteDegraded(description, market, isLossAccepted)
                .withUnknown("whether " + market.owner() + " is running, which " +
                "the state " + market.state() + " does not show; if it responds as the owner, the command is refused");
        };
    }

    private boolean hasDegradedPermit(final NodeStatus.Market market)
    {
        return MayGoAlone.STANDBY == market.mayGoAlone() && self.equals(market.standby()) && market.position() > 0;
    }

    private DryRunResult promoteDegraded(final String description, final NodeStatus.Market market, final boolean isLossAccepted)
    {
        final long followers = market.values().getOrDefault(MarketField.FOLLOWERS, 0L);
        if (isLossAccepted && MarketTable.IS_FOLLOWER_AND_STANDBY_RESPONDS == followers &&
            MayGoAlone.OWNER != market.mayGoAlone() && !market.standby().isEmpty())
        {
            return DryRunResult.refused(description, self + " is a follower, and the standby " + market.standby() + " responds " +
                "and has every acknowledged append: promote that node or, to promote this one anyway, stop it first")
                .withUnknown("whether " + market.standby() + " has lost its log; if so, " + self + " is promoted");
        }

        final String explanation = self + " continues after txid " + market.txid() +
            (market.minimumW() > 1 ? ", and accepts no appends" : " at W=1,") + " until another node has caught up";
        final DryRunResult withPermit =
            DryRunResult.done(description, self, "", explanation + ": it has permission to run degraded")
            .withUnknown("whether the node runs on an old copy of its directory, or on a disk that was declared wiped; if so, " +
                "it lacks later entries");
        if (isLossAccepted)
        {
            return (hasDegradedPermit(market) ? withPermit :
                DryRunResult.done(description, self, "", explanation + ", because of --accept-loss")
                .withLoss("all appends that " + market.owner() +
                " acknowledged without this node, which has entries up to txid " +
                    market.txid() + ", position " + market.position())
                .withUnknown("how many appends that is; run 'belay status' on the old owner's directory, which also works for " +
                "a " +
                    "dead node"))
                .withUnknown("whether another node reports more entries; if so, the command is refused");
        }

        if (MayGoAlone.COORDINATORS == market.mayGoAlone() && self.equals(market.standby()))
        {
            return DryRunResult.done(description, self, "", explanation + ", if the coordinators grant permission")
                .withUnknown("whether the coordinators grant it: a majority must be running, and must not have permitted " +
                    market.owner() + " to run degraded; see 'belay cluster status'");
        }

        return hasDegradedPermit(market) ? withPermit :
            DryRunResult.refused(description, self + " has no permission to run degraded, and " +
            "may lack appends that " + market.owner() + " acknowledged after txid " + market.txid() +
            ": start that node or, if it is lost for good, use --accept-loss");
    }

    public DryRunResult handOver(final String name, final String target)
    {
        final String description = "hand " + name + " over to " + target;
        final NodeStatus.Market market = byName.get(name);
        final DryRunResult refusal = refusalAtOwner(description, market, target);
        if (null != refusal)
        {
            return refusal;
        }

        return MarketPair.isLive(market) && target.equals(market.standby()) ?
            DryRunResult.done(description, target, self, HAND_OVER_EXPLANATION)
                .withUnknown("whether " + target + " takes over within 2 s; if not, " + self + " remains the owner") :
            DryRunResult.refused(description, target + " is not the market's standby, or has not caught up (" + market.state() +
            ", W=" +
                market.w() + ")");
    }

    /**
     * Predicts the result of {@code belay assign}.
     *
     * @param standby the name of the new standby, or "none".
     */
    public DryRunResult assign(final String name, final String standby, final boolean isLossAccepted,
        final boolean isOldDiskWiped)
    {
        final String description = "assign standby " + standby + " to " + name;
        final String newStandby = "none".equals(standby) ? "" : standby;
        final NodeStatus.Market market = byName.get(name);
        final DryRunResult refusal = refusalAtOwner(description, market, newStandby);
        if (null != refusal)
        {
            return refusal;
        }

        if (2 == market.w() && newStandby.equals(market.standby()) && market.isWell())
        {
            return unchanged(description, market, newStandby + " is already the standby");
        }

        final DryRunResult result = !newStandby.isEmpty() && newStandby.equals(market.standby()) ?
            unchanged(description, market, newStandby + " is already the standby, and counts towards W once it has caught up") :
            replace(description, market, newStandby, isLossAccepted, isOldDiskWiped);
        if (newStandby.isEmpty() || !result.isDone())
        {
            return result;
        }

        final String extraEntries = "whether " + newStandby + " has entries that " + self + " lacks, which 'belay status' on " +
            self + " would list";

        return !isLossAccepted ? result.withUnknown(extraEntries + "; if so, --accept-loss is required") :
            result.withLoss((result.loss().isEmpty() ? "" : result.loss() + "; ") + "all entries that only " + newStandby +
            " has, even if they were acknowledged there").withUnknown(extraEntries);
    }

    private DryRunResult replace(
        final String description,
        final NodeStatus.Market market,
        final String newStandby,
        final boolean isLossAccepted,
        final boolean isOldDiskWiped)
    {
        final String old = market.standby().isEmpty() ? "the old standby" : market.standby();
        final String consequence = "the market runs at W=1" +
            (newStandby.isEmpty() ? " from then on" : " until " + newStandby + " has caught up");
        final DryRunResult result;
        if (market.isWell() || MayGoAlone.OWNER == market.mayGoAlone())
        {
            result = DryRunResult.done(description, self, newStandby,
                (2 == market.w() ? old + " is released; " : "") + consequence);
        }
        else if (isOldDiskWiped)
        {
            final DryRunResult forcedRelease =
                DryRunResult.done(description, self, newStandby, old + " is released without its confirmation; " + consequence)
                .withLoss("all appends that " + old + " has acknowledged or will acknowledge if it runs degraded; " + self +
                    " has entries up to txid " + market.txid())
                    .withUnknown("whether " + old + " has run degraded, and whether its disk is really wiped");
            result = isLossAccepted || MayGoAlone.COORDINATORS != market.mayGoAlone() ? forcedRelease :
                forcedRelease.withUnknown("whether the coordinators permit " + self +
                " to run degraded; if not, the command is " +
                "refused");
        }
        else
        {
            return DryRunResult.refused(description, old + " is not currently following (" + market.state() + "), and may have " +
                "permission to run degraded: restart it or, if it is lost for good, use --old-disk-is-wiped");
        }

        return newStandby.isEmpty() ? result :
            result.withUnknown("whether " + newStandby + " is running; if it does not respond, the " +
            "command is refused");
    }

    /**
     * Returns the refusal of a command that must be sent to the owner, or null if this node owns the market and {@code other} is
     * empty or another configured node.
     */
    private DryRunResult refusalAtOwner(final String description, final NodeStatus.Market market, final String other)
    {
        if (null == market)
        {
            return unknownMarket(description);
        }

        if (!market.isOwner())
        {
            return DryRunResult.refused(description, self + " does not own the market: run the command on " +
                (market.owner().isEmpty() || self.equals(market.owner()) ? "its owner" : market.owner()));
        }

        if (self.equals(other))
        {
            return DryRunResult.refused(description, self + " owns the market: name another node");
        }

        final List<String> nodes = market.nodes().entrySet().stream() // Ids below 1 belong to coordinators.
            .filter((node) -> node.getKey() > 0).map(Map.Entry::getValue).sorted().toList();

        return other.isEmpty() || nodes.contains(other) ? null :
            DryRunResult.refused(description, other + " is not a configured node; the nodes are " + String.join(", ", nodes));
    }

    private DryRunResult unknownMarket(final String description)
    {
        return DryRunResult.refused(description, "node " + self + " does not know the market");
    }

    private DryRunResult unchanged(final String description, final NodeStatus.Market market, final String why)
    {
        return DryRunResult.done(description, self, 2 == market.w() ? market.standby() : "", why);
    }
}
