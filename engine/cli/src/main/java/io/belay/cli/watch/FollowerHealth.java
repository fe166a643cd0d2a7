package io.belay.cli.watch;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

import io.belay.node.MarketFollower;
import io.belay.node.MarketFollower.State;
import io.belay.node.NodeStatus;

/** Lowers the health of a market by the problems of its followers, and applies its minimum W to the effect of a failure. */
final class FollowerHealth
{
    private FollowerHealth()
    {
    }

    /**
     * Returns a market's followers as its owner reports them or, without such a report, as they report themselves.
     *
     * @param rows the market's status by node name.
     */
    static List<MarketFollower> followersOf(final MarketView market, final Map<String, NodeStatus.Market> rows)
    {
        return null != market.row() && market.row().hasFollowers() ? market.row().followers() :
            rows.values().stream().filter(NodeStatus.Market::isFollower).flatMap((row) -> row.followers().stream()).toList();
    }

    static MarketView apply(final MarketView market, final Map<String, NodeStatus.Market> rows)
    {
        if (null == market.row())
        {
            return market;
        }

        final boolean acceptsAppends = !market.nextFailureEffect().isEmpty();
        final List<MarketFollower> followers = followersOf(market, rows);
        final List<String> problems = new ArrayList<>();
        for (final MarketFollower follower : followers)
        {
            // A market that accepts no appends may have none for its followers.
            if (!follower.isWell() && (acceptsAppends || State.WAITING != follower.state()))
            {
                final boolean isRecoveryPoint = follower.isRemote() && State.NOT_CONFIGURED != follower.state();
                problems.add(follower.problem() + (isRecoveryPoint ? "; the recovery point at its site is not current" : ""));
            }
        }

        if (followers.stream().noneMatch((follower) -> State.NOT_CONFIGURED == follower.state()))
        {
            problems.addAll(minimumWDifferences(rows));
        }

        final String effect = acceptsAppends && 2 == market.row().minimumW() ?
            effectWithMinimumW(market.nextFailureEffect(), followers) : market.nextFailureEffect();
        if (!problems.isEmpty() && !effect.equals(market.nextFailureEffect()))
        {
            problems.add("with w.min=2, the next failure stops appends" +
                (followers.stream().allMatch(MarketFollower::isRemote) ? "" : " until a follower has caught up"));
        }

        final ClusterHealth health =
            problems.isEmpty() ? market.health() : Collections.max(List.of(market.health(), ClusterHealth.AT_RISK));
        if (!market.advice().isEmpty())
        {
            problems.add(0, market.advice());
        }

        return new MarketView(market.name(), market.owner(), market.standby(), market.state(), market.row(), effect, health,
            String.join("; ", problems));
    }

    /** Only the owner's own setting has an effect, so a failover would change the guarantee. */
    private static List<String> minimumWDifferences(final Map<String, NodeStatus.Market> rows)
    {
        return rows.values().stream().allMatch((row) -> 1 == row.minimumW()) ? List.of() :
            rows.entrySet().stream().filter((row) -> 1 == row.getValue().minimumW() && !"-".equals(row.getValue().role()))
            .map((row) -> "node " + row.getKey() + " lacks w.min=2, so as the owner it acknowledges appends from one disk: " +
                "restart it with the same version and settings as the others").toList();
    }

    private static String effectWithMinimumW(final String effect, final List<MarketFollower> followers)
    {
        final List<State> local =
            followers.stream().filter((follower) -> !follower.isRemote()).map(MarketFollower::state).toList();
        if (local.contains(State.FOLLOWING))
        {
            return effect;
        }

        return local.contains(State.BEHIND) && !effect.startsWith("stops") ? "may stop" : "stops";
    }
}
