package io.belay.cli.watch;

import java.util.Comparator;
import java.util.List;
import java.util.Map;

import io.belay.node.MayGoAlone;
import io.belay.node.NodeStatus;

/**
 * A market as its nodes tell it together.
 *
 * @param name    of it.
 * @param owner   empty when nobody tells.
 * @param standby empty for none.
 * @param state   the owner's, or what is known in its place.
 * @param row     of the owner; null when no owner has answered.
 * @param loss    what the loss of one more node would mean; empty while it takes no appends.
 * @param verdict of it.
 * @param advice  what is wrong and what to do, in words that fit all markets in that case; empty when it is well.
 */
public record MarketView(
    String name, String owner, String standby, String state, NodeStatus.Market row, String loss, Verdict verdict, String advice)
{
    /**
     * @param rows       by the name of each node that has answered, and keeps the market.
     * @param arbitrated what one more loss means where coordinators decide.
     * @param oldNodes   that are reachable, but run a version that cannot send a report.
     */
    static MarketView of(
        final String name, final Map<String, NodeStatus.Market> rows, final String arbitrated, final List<String> oldNodes)
    {
        final List<Map.Entry<String, NodeStatus.Market>> owners = rows.entrySet().stream()
            .filter((node) -> node.getValue().isOwner())
            .sorted(Comparator.comparing((Map.Entry<String, NodeStatus.Market> node) -> takesAppends(node.getValue()))
                .thenComparingLong((node) -> node.getValue().epoch()).reversed()).toList();
        if (owners.isEmpty())
        {
            return withoutOwner(name, rows, oldNodes);
        }

        final String owner = owners.get(0).getKey();
        final NodeStatus.Market row = owners.get(0).getValue();
        final String standby = owner.equals(row.standby()) ? "" : row.standby();
        final String other = standby.isEmpty() ? "its standby" : standby;
        if (!takesAppends(row))
        {
            return new MarketView(name, owner, standby, row.state().replaceFirst("(OPENING)_.*|ESTABLISHING", "OPENING"), row, "",
                Verdict.DOWN, "no appends until " + other + " holds all: start it, or look at 'belay status' of " + owner);
        }

        if (owners.size() > 1 && takesAppends(owners.get(1).getValue()) && 1 == row.w() && 1 == owners.get(1).getValue().w())
        {
            return new MarketView(name, owner, standby, "2 OWNERS", row, "loses data", Verdict.AT_RISK,
                owners.get(1).getKey() + " takes appends, too: see 'Two histories' in the manual");
        }

        final String loss = lossOf(row, rows.get(standby), owner, other, arbitrated);

        return row.isShortOfDisks() ?
            new MarketView(name, owner, standby, row.state(), row, loss, Verdict.AT_RISK, "on one disk, that of " + owner +
                (standby.isEmpty() ? ": name a standby by 'belay assign'" : ", until " + standby + " holds all")) :
            new MarketView(name, owner, standby, row.state(), row, loss, Verdict.WELL, "");
    }

    /** A hand-over is a pause of milliseconds. */
    private static boolean takesAppends(final NodeStatus.Market row)
    {
        return row.isWell() || "PASSING".equals(row.state());
    }

    private static String lossOf(
        final NodeStatus.Market row,
        final NodeStatus.Market standbys,
        final String owner,
        final String standby,
        final String arbitrated)
    {
        if (1 == row.w())
        {
            return "loses data";
        }

        return switch (row.mayGoAlone())
        {
            case COORDINATORS -> arbitrated;
            case OWNER -> "stops if " + owner;
            // It is the heir's own file that counts.
            case STANDBY -> (null == standbys ? row : standbys).failoverAfterNs() > 0 ? "stops if " + standby : "stops";
            default -> "stops";
        };
    }

    private static MarketView withoutOwner(
        final String name, final Map<String, NodeStatus.Market> rows, final List<String> oldNodes)
    {
        final Map.Entry<String, NodeStatus.Market> teller = rows.entrySet().stream()
            .max(Comparator.comparing((Map.Entry<String, NodeStatus.Market> node) -> !node.getValue().isSpare())
                .thenComparingLong((node) -> node.getValue().epoch())).orElse(null);
        if (null == teller)
        {
            return !oldNodes.isEmpty() ? unreported(name, "", "", oldNodes) :
                new MarketView(name, "", "", "UNKNOWN", null, "", Verdict.DOWN, "no node that answers keeps it");
        }

        final NodeStatus.Market row = teller.getValue();
        final String owner = row.owner().isEmpty() ? row.configuredOwner() : row.owner();
        if ("FOLLOWING".equals(row.state()))
        {
            return new MarketView(name, owner, teller.getKey(), "UNSURE", null, "", Verdict.AT_RISK,
                "owner " + owner + (oldNodes.contains(owner) ? " runs an earlier version; " : " does not answer here, but ") +
                teller.getKey() + " still hears it");
        }

        // A spare may not know who holds the market now.
        final List<String> possibleOwners =
            oldNodes.stream().filter((node) -> row.isSpare() || node.equals(owner) || node.equals(row.standby())).toList();
        if (!possibleOwners.isEmpty())
        {
            return unreported(name, owner, row.standby(), possibleOwners);
        }

        final String next = row.isSpare() ? "" : !row.heir().isEmpty() ? "; " + row.heir() + " takes over if it may" :
            MayGoAlone.STANDBY == row.mayGoAlone() ? ", or 'belay promote' " + teller.getKey() : "";

        return new MarketView(name, owner, row.standby(), "NO OWNER", null, "", Verdict.DOWN,
            "no appends: start " + owner + next);
    }

    /** One of the nodes may be taking appends, so the advice must not be to promote another. */
    private static MarketView unreported(final String name, final String owner, final String standby, final List<String> oldNodes)
    {
        return new MarketView(name, owner, standby, "UNKNOWN", null, "", Verdict.AT_RISK,
            "may be owned by a node of an earlier version; check 'belay status' of " + String.join(", ", oldNodes));
    }
}
