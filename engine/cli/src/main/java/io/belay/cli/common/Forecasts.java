package io.belay.cli.common;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import io.belay.node.MayGoAlone;
import io.belay.node.NodeStatus;

/**
 * Predicts a node's response to an operator command from the node's published status. The node's real decision uses more state
 * than it publishes (see {@code OperatorCommands}, {@code Promotion} and {@code Assignment}), so each prediction lists what it
 * cannot know.
 */
public final class Forecasts
{
    private static final String PASSED = "the owner hands the market over, and appends pause for a few milliseconds";

    private final String self;
    private final List<NodeStatus.Market> markets;
    private final Map<String, NodeStatus.Market> byName;

    Forecasts(final String self, final List<NodeStatus.Market> markets)
    {
        this.self = self;
        this.markets = markets;
        byName = markets.stream().collect(Collectors.toMap(NodeStatus.Market::name, (market) -> market));
    }

    public List<Forecast> promoteAllOf(final String owner, final boolean isLossAccepted)
    {
        final List<Forecast> all = markets.stream().filter((market) -> !market.isOwner() && owner.equals(market.owner()))
            .map((market) -> promote(market.name(), isLossAccepted)).toList();

        return !all.isEmpty() ? all : List.of(Forecast.refused("promote all of " + owner, self.equals(owner) ?
            owner + " is the node being promoted; name the node that currently owns the markets" :
            owner + " owns no market that has a replica on node " + self));
    }

    public Forecast promote(final String name, final boolean isLossAccepted)
    {
        final String what = "promote " + name;
        final NodeStatus.Market market = byName.get(name);
        if (null == market)
        {
            return unknownMarket(what);
        }

        if (market.isOwner())
        {
            return market.isWell() ? asItIs(what, market, self + " is already the owner") :
                Forecast.refused(what, self + " is already the owner, but is not accepting appends (" + market.state() +
                    "): start its standby, or see 'belay assign'")
                    .notKnowing("whether the node is still trying to become the owner, as after a restart; if so, it is " +
                    "promoted like a standby");
        }

        if (MarketPair.isLive(market) && self.equals(market.standby()))
        {
            return Forecast.done(what, self, market.owner(), PASSED).notKnowing("whether " + market.owner() +
                " responds within 100 ms; if not, it is treated as dead" + (isLossAccepted && !hasRight(market) ?
                ", and --accept-loss discards anything that it later acknowledges at W=1" : ""));
        }

        return switch (market.state())
        {
            case "FOLLOWING", "BEHIND", "RELEASED" -> Forecast.refused(what, market.owner() + " is running, and " + self +
                " is not its in-sync standby (" + market.state() + ", W=" + market.w() + "): wait for it to catch up, or first " +
                "make it the standby with 'belay assign'");
            case "OWNER_SILENT" -> promoteAlone(what, market, isLossAccepted)
                .notKnowing("whether " + market.owner() + " is dead, or only unreachable from this node");
            default -> promoteAlone(what, market, isLossAccepted).notKnowing("whether " + market.owner() + " is running, which " +
                "the state " + market.state() + " does not show; if it responds as the owner, the command is refused");
        };
    }

    private boolean hasRight(final NodeStatus.Market market)
    {
        return MayGoAlone.STANDBY == market.mayGoAlone() && self.equals(market.standby()) && market.position() > 0;
    }

    private Forecast promoteAlone(final String what, final NodeStatus.Market market, final boolean isLossAccepted)
    {
        final String alone = self + " continues after txid " + market.txid() + " at W=1, until another node has caught up";
        final Forecast byRight = Forecast.done(what, self, "", alone + ": it has permission to run degraded")
            .notKnowing("whether the node runs on an old copy of its directory, or on a disk that was declared wiped; if so, " +
                "it lacks later entries");
        if (isLossAccepted)
        {
            return (hasRight(market) ? byRight : Forecast.done(what, self, "", alone + ", because of --accept-loss")
                .losing("all appends that " + market.owner() + " acknowledged without this node, which has entries up to txid " +
                    market.txid() + ", position " + market.position())
                .notKnowing("how many appends that is; run 'belay status' on the old owner's directory, which also works for a " +
                    "dead node"))
                .notKnowing("whether another node reports more entries; if so, the command is refused");
        }

        if (MayGoAlone.COORDINATORS == market.mayGoAlone() && self.equals(market.standby()))
        {
            return Forecast.done(what, self, "", alone + ", if the coordinators grant permission")
                .notKnowing("whether the coordinators grant it: a majority must be running, and must not have permitted " +
                    market.owner() + " to run degraded; see 'belay cluster status'");
        }

        return hasRight(market) ? byRight : Forecast.refused(what, self + " has no permission to run degraded, and " +
            "may lack appends that " + market.owner() + " acknowledged after txid " + market.txid() +
            ": start that node or, if it is lost for good, use --accept-loss");
    }

    public Forecast handOver(final String name, final String target)
    {
        final String what = "hand " + name + " over to " + target;
        final NodeStatus.Market market = byName.get(name);
        final Forecast refusal = refusalAtOwner(what, market, target);
        if (null != refusal)
        {
            return refusal;
        }

        return MarketPair.isLive(market) && target.equals(market.standby()) ?
            Forecast.done(what, target, self, PASSED)
                .notKnowing("whether " + target + " takes over within 2 s; if not, " + self + " remains the owner") :
            Forecast.refused(what, target + " is not the market's standby, or has not caught up (" + market.state() + ", W=" +
                market.w() + ")");
    }

    /**
     * Predicts the result of {@code belay assign}.
     *
     * @param standby the name of the new standby, or "none".
     */
    public Forecast assign(final String name, final String standby, final boolean isLossAccepted, final boolean isVouched)
    {
        final String what = "assign standby " + standby + " to " + name;
        final String next = "none".equals(standby) ? "" : standby;
        final NodeStatus.Market market = byName.get(name);
        final Forecast refusal = refusalAtOwner(what, market, next);
        if (null != refusal)
        {
            return refusal;
        }

        if (2 == market.w() && next.equals(market.standby()) && market.isWell())
        {
            return asItIs(what, market, next + " is already the standby");
        }

        final Forecast forecast = !next.isEmpty() && next.equals(market.standby()) ?
            asItIs(what, market, next + " is already the standby, and counts towards W once it has caught up") :
            replace(what, market, next, isLossAccepted, isVouched);
        if (next.isEmpty() || !forecast.isDone())
        {
            return forecast;
        }

        final String onlyThere = "whether " + next + " has entries that " + self + " lacks, which 'belay status' on " +
            self + " would list";

        return !isLossAccepted ? forecast.notKnowing(onlyThere + "; if so, --accept-loss is required") :
            forecast.losing((forecast.loss().isEmpty() ? "" : forecast.loss() + "; ") + "all entries that only " + next +
            " has, even if they were acknowledged there").notKnowing(onlyThere);
    }

    private Forecast replace(
        final String what,
        final NodeStatus.Market market,
        final String next,
        final boolean isLossAccepted,
        final boolean isVouched)
    {
        final String old = market.standby().isEmpty() ? "the old standby" : market.standby();
        final String then = "the market runs at W=1" + (next.isEmpty() ? " from then on" : " until " + next + " has caught up");
        final Forecast forecast;
        if (market.isWell() || MayGoAlone.OWNER == market.mayGoAlone())
        {
            forecast = Forecast.done(what, self, next, (2 == market.w() ? old + " is released; " : "") + then);
        }
        else if (isVouched)
        {
            final Forecast vouched = Forecast.done(what, self, next, old + " is released without its confirmation; " + then)
                .losing("all appends that " + old + " has acknowledged or will acknowledge if it runs degraded; " + self +
                    " has entries up to txid " + market.txid())
                    .notKnowing("whether " + old + " has run degraded, and whether its disk is really wiped");
            forecast = isLossAccepted || MayGoAlone.COORDINATORS != market.mayGoAlone() ? vouched :
                vouched.notKnowing("whether the coordinators permit " + self + " to run degraded; if not, the command is " +
                "refused");
        }
        else
        {
            return Forecast.refused(what, old + " is not currently following (" + market.state() + "), and may have " +
                "permission to run degraded: restart it or, if it is lost for good, use --old-disk-is-wiped");
        }

        return next.isEmpty() ? forecast : forecast.notKnowing("whether " + next + " is running; if it does not respond, the " +
            "command is refused");
    }

    /**
     * Returns the refusal of a command that must be sent to the owner, or null if this node owns the market and {@code other} is
     * empty or another configured node.
     */
    private Forecast refusalAtOwner(final String what, final NodeStatus.Market market, final String other)
    {
        if (null == market)
        {
            return unknownMarket(what);
        }

        if (!market.isOwner())
        {
            return Forecast.refused(what, self + " does not own the market: run the command on " +
                (market.owner().isEmpty() || self.equals(market.owner()) ? "its owner" : market.owner()));
        }

        if (self.equals(other))
        {
            return Forecast.refused(what, self + " owns the market: name another node");
        }

        final List<String> nodes = market.nodes().entrySet().stream() // Ids below 1 belong to coordinators.
            .filter((node) -> node.getKey() > 0).map(Map.Entry::getValue).sorted().toList();

        return other.isEmpty() || nodes.contains(other) ? null :
            Forecast.refused(what, other + " is not a configured node; the nodes are " + String.join(", ", nodes));
    }

    private Forecast unknownMarket(final String what)
    {
        return Forecast.refused(what, "node " + self + " does not know the market");
    }

    private Forecast asItIs(final String what, final NodeStatus.Market market, final String why)
    {
        return Forecast.done(what, self, 2 == market.w() ? market.standby() : "", why);
    }
}
