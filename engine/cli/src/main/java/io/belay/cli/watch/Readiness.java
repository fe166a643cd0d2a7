package io.belay.cli.watch;

import io.belay.node.MarketField;
import io.belay.node.MayGoAlone;
import io.belay.node.NodeStatus;
import io.belay.node.status.PublishedMarkets;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether a node is ready, which means that its peer can safely be stopped: the node is running and has every
 * acknowledged entry of its markets. Rolling updates and Kubernetes disruption budgets depend on the result.
 * <p>
 * Readiness is not the same as cluster health. An owner that runs degraded (at W=1) is ready, so that its failed standby can be
 * replaced. The loss of a minority of the coordinators does not affect readiness.
 */
public final class Readiness
{
    private static final int MARKETS_LISTED_MAX = 10;

    private Readiness()
    {
    }

    /** Returns why the node is not ready, one sentence for each reason; an empty list if it is ready. */
    public static List<String> problems(final MonitoredNodes.NodeSample node)
    {
        if (null == node.status())
        {
            return List.of(node.error());
        }

        final List<String> problems = nodeProblem(node.status()).map(List::of).orElseGet(() -> marketProblems(node.status()));

        return problems.stream()
            .map((problem) -> "node " + node.name() + " " + problem + ": belay status " + node.directory()).toList();
    }

    private static Optional<String> nodeProblem(final NodeStatus status)
    {
        if (status.starting())
        {
            return Optional.of("is starting");
        }

        if (!status.alive())
        {
            return Optional.of("is not running");
        }

        if (status.isStalled())
        {
            return Optional.of("is stalled");
        }

        if (status.journalFailed() || status.isJournalWaiting())
        {
            return Optional.of("cannot write its journal");
        }

        return PublishedMarkets.isTableMissing(status) ? Optional.of("reports no markets") : Optional.empty();
    }

    private static List<String> marketProblems(final NodeStatus status)
    {
        final List<String> all = status.markets().stream().flatMap((market) -> marketProblem(status, market).stream()).toList();
        final List<String> listed = new ArrayList<>(all.subList(0, Math.min(all.size(), MARKETS_LISTED_MAX)));
        if (all.size() > listed.size())
        {
            listed.add("is not ready for " + (all.size() - listed.size()) + " more markets");
        }

        if (status.coordinators().isSilent() && status.markets().stream().anyMatch(Readiness::needsCoordinators))
        {
            listed.add("cannot reach a majority of the coordinators, so it could not fail over");
        }

        return listed;
    }

    private static Optional<String> marketProblem(final NodeStatus status, final NodeStatus.Market market)
    {
        final String name = market.name();
        if (market.isOwner())
        {
            return unless(market.isWell(), "owns " + name + ", which is not accepting appends (" + market.state() + ")");
        }

        final long configuredW = market.values().getOrDefault(MarketField.CONFIGURED_W, 2L);
        if (market.isConfirmedSpare())
        {
            return unless(market.w() >= configuredW, "is a spare for " + name + ", whose only replica is on " + market.owner());
        }

        if (market.isFollower())
        {
            return unless(market.isWell() && market.w() >= configuredW,
                "follows " + name + ", and cannot replace a replica now (" + market.state() + ", W=" + market.w() + ")");
        }

        if ("-".equals(market.role()))
        {
            // A market that is configured without a standby has no second replica to wait for.
            return unless(1 == configuredW, "has not heard from the owner of " + name + " whether it is a spare or the standby");
        }

        // The owner names a standby in an epoch with W=2 only after that standby has all entries. From then on, every commit
        // requires the standby's acknowledgement.
        return unless(market.isWell() && 2 == market.w() && status.nodeName().equals(market.standby()),
            "may lack entries of " + name + " (" + market.state() + ", W=" + market.w() + ")");
    }

    /**
     * Returns whether a failover of the market needs the coordinators. An owner at W=1 already has the degraded-mode permission.
     */
    private static boolean needsCoordinators(final NodeStatus.Market market)
    {
        return !"-".equals(market.role()) && !market.isFollower() && 2 == market.w() &&
            MayGoAlone.COORDINATORS == market.mayGoAlone();
    }

    private static Optional<String> unless(final boolean isReady, final String problem)
    {
        return isReady ? Optional.empty() : Optional.of(problem);
    }
}
