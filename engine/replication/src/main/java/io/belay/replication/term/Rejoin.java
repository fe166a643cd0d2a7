package io.belay.replication.term;

import io.belay.replication.internal.follower.FollowerProgress;
import io.belay.replication.log.OwnerNode;
import io.belay.replication.log.OwnerState;
import io.belay.replication.log.SharedMarketStates;
import io.belay.sbe.repair.FollowerState;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Lists the entries that only this follower has and, if an operator accepts their loss, discards them and waits to follow. */
final class Rejoin implements SiteChange
{
    private static final long PROGRESS_TIMEOUT_NS = 10_000_000_000L;
    private static final String FOREIGN_OWNER = "the local journal belongs to another cluster than the owner's, so nothing " +
        "is discarded; check that both nodes use the right directories";

    private final List<OwnerMarket> markets;
    private final CommandReply reply;
    private final boolean isLossAccepted;
    private final Map<String, String> diverged = new TreeMap<>();
    private long deadlineNs;
    private long pendingPositions;

    Rejoin(final List<OwnerMarket> markets, final OwnerNode node, final CommandReply reply, final boolean isLossAccepted)
    {
        this.markets = new ArrayList<>(markets);
        this.reply = reply;
        this.isLossAccepted = isLossAccepted;
        deadlineNs = node.nanoTime() + PROGRESS_TIMEOUT_NS;
    }

    @Override
    public boolean step(final long nowNs)
    {
        for (final OwnerMarket market : markets)
        {
            final FollowerProgress progress = market.sharedState().followerProgress();
            if (progress.isDiverged())
            {
                diverged.put(market.name(), "market " + market.name() + " " + progress.divergedEntries());
                if (isLossAccepted)
                {
                    progress.acceptLoss();
                }
            }
        }

        final List<OwnerMarket> pending = markets.stream()
            .filter((market) -> !hasOwnersHistory(market) && (isLossAccepted || !diverged.containsKey(market.name()))).toList();
        final long positions = pending.stream().mapToLong((market) -> market.sharedState().durablePosition()).sum();
        deadlineNs = positions == pendingPositions ? deadlineNs : nowNs + PROGRESS_TIMEOUT_NS;
        pendingPositions = positions;
        if (!pending.stream().allMatch(this::hasForeignOwner) && nowNs - deadlineNs < 0)
        {
            return false;
        }

        markets.forEach((market) -> market.sharedState().followerProgress().endLossAcceptance());
        complete(pending);

        return true;
    }

    private void complete(final List<OwnerMarket> pending)
    {
        final String entries = SiteCommands.list(List.copyOf(diverged.values()));
        if (!pending.isEmpty())
        {
            reply.failed(null, "this node does not follow " + SiteCommands.list(pending.stream().map((market) ->
                "market " + market.name() + ": " + describeProblem(market)).toList()) +
                (diverged.isEmpty() ? "" : ". Diverged entries: " + entries));
        }
        else if (diverged.isEmpty())
        {
            reply.done(null, "no log has diverged from an owner that this node can reach");
        }
        else if (isLossAccepted)
        {
            reply.done(null, "this node follows again. Its journal keeps the discarded entries, marked as superseded: " +
                entries);
        }
        else
        {
            reply.refused(null, "only this node has these entries, which may have been acknowledged: " + entries +
                ". Export each market with 'belay export NODE-DIR --market NAME --from txid:FIRST', and then discard the " +
                "entries with --accept-loss");
        }
    }

    private String describeProblem(final OwnerMarket market)
    {
        final String problem = market.sharedState().followerProgress().problem();

        return hasForeignOwner(market) ? FOREIGN_OWNER : problem.isEmpty() ? "no owner responds" : problem;
    }

    private boolean hasForeignOwner(final OwnerMarket market)
    {
        final SharedMarketStates.SharedState state = market.sharedState();

        return state.followerProgress().hasSeenForeignOwner() && !diverged.containsKey(market.name()) &&
            (market.isOwner() || FollowerState.FOREIGN == state.followerProgress().state());
    }

    /** A follower that has only begun to compare the logs is FOLLOWING too, but lacks the owner's epoch. */
    private static boolean hasOwnersHistory(final OwnerMarket market)
    {
        final SharedMarketStates.SharedState state = market.sharedState();
        final boolean isStandby = !market.hasFollowerCopy() && !state.isIdle() &&
            state.newestEstablished() >= state.fenceEpoch() && market.selector.isAvailable(market.lastKnownOwnerNodeId());

        return market.isOwner() ? OwnerState.LIVE == market.reportedState() :
            state.newestEstablished() >= state.newestReportedEpoch() &&
            (isStandby || FollowerState.FOLLOWING == state.followerProgress().state());
    }

    @Override
    public void onMarketRemoved(final OwnerMarket market)
    {
        markets.remove(market);
    }
}
