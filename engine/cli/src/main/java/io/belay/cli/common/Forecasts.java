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
    private static final String PASSED = "the owner hands the market over, and appends wait for some milliseconds";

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
            owner + " is this node itself; name the node that the markets are to be taken from" :
            owner + " owns no market that node " + self + " keeps"));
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
            return market.isWell() ? asItIs(what, market, self + " is the owner already") :
                Forecast.refused(what, self + " is the owner already, and takes no appends (" + market.state() + "): start its " +
                    "standby, or see 'belay assign'").notKnowing("whether it only tries to be the owner, as after a start; " +
                    "then it is promoted as a standby is");
        }

        if (MarketPair.isLive(market) && self.equals(market.standby()))
        {
            return Forecast.done(what, self, market.owner(), PASSED).notKnowing("whether " + market.owner() + " answers " +
                "within 100 ms; if not, it counts as dead" + (isLossAccepted && !hasRight(market) ?
                ", and --accept-loss gives up what it acknowledges alone from then on" : ""));
        }

        return switch (market.state())
        {
            case "FOLLOWING", "BEHIND", "RELEASED" -> Forecast.refused(what, market.owner() + " lives, and " + self +
                " is not its standby in step (" + market.state() + ", W=" + market.w() + "): wait, or assign it first");
            case "OWNER_SILENT" -> promoteAlone(what, market, isLossAccepted)
                .notKnowing("whether " + market.owner() + " is dead, or only not heard here");
            default -> promoteAlone(what, market, isLossAccepted).notKnowing("whether " + market.owner() + " lives, which " +
                market.state() + " does not tell: if it answers as the owner, this is refused");
        };
    }

    private boolean hasRight(final NodeStatus.Market market)
    {
        return MayGoAlone.STANDBY == market.mayGoAlone() && self.equals(market.standby()) && market.position() > 0;
    }

    private Forecast promoteAlone(final String what, final NodeStatus.Market market, final boolean isLossAccepted)
    {
        final String alone = self + " goes on behind txid " + market.txid() + " on one disk, until another node has caught up";
        final Forecast byRight = Forecast.done(what, self, "", alone + ": it has the right to go on alone")
            .notKnowing("whether it runs on an old copy of its directory, or on a disk that was said to be wiped; then it " +
                "lacks what came since");
        if (isLossAccepted)
        {
            return (hasRight(market) ? byRight : Forecast.done(what, self, "", alone + ", by --accept-loss")
                .losing("all that " + market.owner() + " has acknowledged without this node; this one holds up to txid " +
                    market.txid() + ", position " + market.position())
                .notKnowing("how much that is: 'belay status' of its directory says it, also when it is dead"))
                .notKnowing("whether another node answers that it holds more; then this is refused");
        }

        if (MayGoAlone.COORDINATORS == market.mayGoAlone() && self.equals(market.standby()))
        {
            return Forecast.done(what, self, "", alone + ", if the coordinators let it")
                .notKnowing("whether they do: more than half must run, and not have let " + market.owner() +
                    " go on alone; see 'belay cluster status'");
        }

        return hasRight(market) ? byRight : Forecast.refused(what, self + " has no right to go on alone, and may lack what " +
            market.owner() + " has acknowledged after txid " + market.txid() + ": start that node or, if it never comes back, " +
            "say --accept-loss");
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
                .notKnowing("whether " + target + " takes it within 2 s; if not, " + self + " takes it back") :
            Forecast.refused(what, target + " is not its standby, or does not hold all of it (" + market.state() + ", W=" +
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
            return asItIs(what, market, next + " is the standby already");
        }

        final Forecast forecast = !next.isEmpty() && next.equals(market.standby()) ?
            asItIs(what, market, next + " is the standby already, and counts once it has caught up") :
            replace(what, market, next, isLossAccepted, isVouched);
        if (next.isEmpty() || !forecast.isDone())
        {
            return forecast;
        }

        final String onlyThere = "whether " + next + " holds entries that " + self + " lacks, which 'belay status' of " +
            self + " names";

        return !isLossAccepted ? forecast.notKnowing(onlyThere + "; then it needs --accept-loss") :
            forecast.losing((forecast.loss().isEmpty() ? "" : forecast.loss() + "; ") + "all that only " + next +
                " holds, though it may have been acknowledged there").notKnowing(onlyThere);
    }

    private Forecast replace(
        final String what,
        final NodeStatus.Market market,
        final String next,
        final boolean isLossAccepted,
        final boolean isVouched)
    {
        final String old = market.standby().isEmpty() ? "the old standby" : market.standby();
        final String then = "the market is on one disk" + (next.isEmpty() ? " from then on" : " until " + next + " holds all");
        final Forecast forecast;
        if (market.isWell() || MayGoAlone.OWNER == market.mayGoAlone())
        {
            forecast = Forecast.done(what, self, next, (2 == market.w() ? old + " is released; " : "") + then);
        }
        else if (isVouched)
        {
            final Forecast vouched = Forecast.done(what, self, next, old + " is released unasked; " + then)
                .losing("all that " + old + " has acknowledged, or will, if it goes on alone; " + self + " holds up to txid " +
                    market.txid()).notKnowing("whether " + old + " has gone on alone, and whether its disk is wiped");
            forecast = isLossAccepted || MayGoAlone.COORDINATORS != market.mayGoAlone() ? vouched :
                vouched.notKnowing("whether the coordinators let " + self + " go on alone; if not, this is refused");
        }
        else
        {
            return Forecast.refused(what, old + " does not follow now (" + market.state() + "), and may hold the right to go " +
                "on alone: start it again or, if it never comes back, say --old-disk-is-wiped");
        }

        return next.isEmpty() ? forecast : forecast.notKnowing("whether " + next + " runs; if it is silent, this is refused");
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
            return Forecast.refused(what, self + " does not own the market: tell it to " +
                (market.owner().isEmpty() || self.equals(market.owner()) ? "its owner" : market.owner()));
        }

        if (self.equals(other))
        {
            return Forecast.refused(what, self + " owns the market: name another node");
        }

        final List<String> nodes = market.nodes().entrySet().stream() // Ids below 1 belong to coordinators.
            .filter((node) -> node.getKey() > 0).map(Map.Entry::getValue).sorted().toList();

        return other.isEmpty() || nodes.contains(other) ? null :
            Forecast.refused(what, other + " is not configured here; the nodes are " + String.join(", ", nodes));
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
