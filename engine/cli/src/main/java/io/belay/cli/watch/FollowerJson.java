package io.belay.cli.watch;

import java.util.List;

import io.belay.node.MarketFollower;
import io.belay.node.NodeStatus;
import io.belay.support.text.JsonLine;

/** Adds the followers and the minimum W to the JSON object of a market. A market without these settings gets no key. */
public final class FollowerJson
{
    private FollowerJson()
    {
    }

    /** Writes what one node's row says about the market's minimum W. */
    public static void writeMarket(final NodeStatus.Market row, final JsonLine line)
    {
        if (row.hasFollowers() || row.minimumW() > 1)
        {
            line.number("minimumW", row.minimumW());
            line.flag("belowMinimumW", row.isBelowMinimumW());
        }
    }

    public static void writeFollowers(final List<MarketFollower> followers, final JsonLine line)
    {
        if (!followers.isEmpty())
        {
            line.objects("followers", followers, (follower) -> write(follower, line));
        }
    }

    private static void write(final MarketFollower follower, final JsonLine line)
    {
        line.text("follower", follower.name());
        line.lead("site", follower.site().isEmpty() ? null : follower.site());
        line.flag("remote", follower.isRemote());
        line.text("state", follower.state().name());
        line.numberOrNull("txid", known(follower.txid()));
        line.numberOrNull("lag", known(follower.lag()));
        line.numberOrNull("lagNs", known(follower.lagNs()));
        line.numberOrNull("silentNs", known(follower.silentNs()));
        line.lead("problem", follower.isWell() ? null : follower.problem());
    }

    private static Long known(final long value)
    {
        return MarketFollower.UNKNOWN == value ? null : value;
    }
}
