package io.belay.replication.term;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.belay.replication.MarketDefinition;
import io.belay.replication.internal.follower.FollowerProgress;
import io.belay.replication.log.OwnerNode;
import io.belay.replication.log.OwnerState;
import io.belay.replication.log.Term;
import io.belay.sbe.wal.Claim;

/**
 * Forces the promotion of this node for all markets whose owner is at another site, or only checks that it could. All markets
 * continue from this node's logs, because only the logs of one node are known to be consistent with each other. The new standby
 * discards what it has beyond them.
 */
final class SitePromotion implements SiteChange
{
    private static final long PROGRESS_TIMEOUT_NS = 10_000_000_000L;
    private static final long LOCAL_RESPONSE_TIMEOUT_NS = 5_000_000_000L;

    private final OwnerNode node;
    private final PeerNodes nodes;
    private final CommandReply reply;
    private final boolean isLossAccepted;
    private final Map<OwnerMarket, ReplicaStatusSurvey> surveys = new LinkedHashMap<>();
    private final List<OwnerMarket> joining = new ArrayList<>();
    /** Whether this node has truncated a log or owns a market. Another follower is then ahead, but no better choice. */
    private final boolean hasBegun;
    private final long positionsAtStart;
    private String remarks = "";
    private boolean isClaimed;
    private long deadlineNs;

    SitePromotion(
        final List<OwnerMarket> markets,
        final OwnerNode node,
        final PeerNodes nodes,
        final CommandReply reply,
        final boolean isLossAccepted,
        final boolean hasTruncated)
    {
        this.node = node;
        this.nodes = nodes;
        this.reply = reply;
        this.isLossAccepted = isLossAccepted;
        hasBegun = hasTruncated || markets.stream().anyMatch(OwnerMarket::isOwnerByEpoch);
        markets.stream().filter((market) -> !nodes.isAtLocalSite(market.lastKnownOwnerNodeId()))
            .forEach((market) -> surveys.put(market, new ReplicaStatusSurvey(market, node, nodes)));
        positionsAtStart = positions();
        deadlineNs = node.nanoTime() + LOCAL_RESPONSE_TIMEOUT_NS;
    }

    private long positions()
    {
        return surveys.keySet().stream().mapToLong((market) -> market.sharedState().durablePosition()).sum();
    }

    @Override
    public void onPeerStatus(final OwnerMarket market, final long requestId, final PeerReplicaStatus status)
    {
        if (surveys.containsKey(market))
        {
            surveys.get(market).onResponse(requestId, status);
        }
    }

    @Override
    public boolean step(final long nowNs)
    {
        if (isClaimed)
        {
            return awaitStandbys(nowNs);
        }

        if (nowNs - deadlineNs < 0)
        {
            surveys.keySet().stream().filter(this::awaitsLocalPeer).forEach((market) -> surveys.get(market).extend(nowNs));
        }

        if (surveys.values().stream().filter((survey) -> survey.isComplete(nowNs)).count() < surveys.size())
        {
            return false;
        }

        final String refusal = refusal();
        if (null != refusal)
        {
            reply.refused(null, refusal);
            return true;
        }

        remarks = describeLastContacts(nowNs) + describeOtherNodes() + removeEmptyMarkets();
        if (!isLossAccepted || surveys.isEmpty())
        {
            reply.done(null, (surveys.isEmpty() ? "no market needs a promotion" : "nothing was changed") + remarks);
            return true;
        }

        surveys.forEach((market, survey) -> claim(market, survey, nowNs));
        isClaimed = true;
        deadlineNs = nowNs + PROGRESS_TIMEOUT_NS;

        return false;
    }

    /** A node that is only slow may have more frames, and is needed as the standby. */
    private boolean awaitsLocalPeer(final OwnerMarket market)
    {
        return SiteCommands.localPeers(market, node, nodes).stream()
            .anyMatch((nodeId) -> null == surveys.get(market).statusOf(nodeId) && market.selector.isAvailable(nodeId));
    }

    private String refusal()
    {
        for (final OwnerMarket market : surveys.keySet())
        {
            for (final int nodeId : nodes.otherNodeIds())
            {
                if (nodes.areAtSameSite(nodeId, market.lastKnownOwnerNodeId()) &&
                    (null != surveys.get(market).statusOf(nodeId) || market.selector.isAvailable(nodeId)))
                {
                    return nodes.describe(nodeId) + ", at the site that owns market " + market.name() + ", still responds. Use " +
                        "'belay site switch', which loses nothing. If that site cannot serve the markets, first stop its nodes";
                }
            }

            if (market.sharedState().followerProgress().isDiverged())
            {
                return "the log of market " + market.name() + " has diverged from that of its last owner: promote another " +
                    "node or, to continue from this log, run 'belay promote --market " + market.name() + " --accept-loss'";
            }

            final int replicaNodeId = surveys.get(market).replicaThatCanContinue();
            if (MarketDefinition.NOBODY != replicaNodeId)
            {
                return nodes.describe(replicaNodeId) + " responds, and has every acknowledged append of market " + market.name() +
                    " as its standby. Run the command there, or first 'belay promote --node " + nodes.name(replicaNodeId) +
                    " --market " + market.name() + "'";
            }

            if (market.isOwner() || market.ownerChangeRunner.isBusy())
            {
                return "another change of market " + market.name() + " is in progress";
            }
        }

        for (final int nodeId : nodes.otherNodeIds())
        {
            if (!hasBegun && nodes.isAtLocalSite(nodeId) && !aheadAt(nodeId).isEmpty() && surveys.keySet().stream().noneMatch(
                (market) -> null == surveys.get(market).statusOf(nodeId) ||
                hasMoreFrames(localStatus(market), surveys.get(market).statusOf(nodeId))))
            {
                return nodes.describe(nodeId) + " is the most advanced follower, so run the command there: " +
                    SiteCommands.list(aheadAt(nodeId));
            }
        }

        return positions() == positionsAtStart ? null : "this node still receives entries, so the other site is running";
    }

    private PeerReplicaStatus localStatus(final OwnerMarket market)
    {
        return PeerReplicaStatus.of(node.id(), market.sharedState());
    }

    /** A lead in control entries must not decide, least of all against a node that has more frames of another market. */
    private static boolean hasMoreFrames(final PeerReplicaStatus status, final PeerReplicaStatus other)
    {
        return status.isAheadOf(other) && status.txid() != other.txid();
    }

    /** Describes the markets of which another node has more than this one. */
    private List<String> aheadAt(final int nodeId)
    {
        final List<String> ahead = new ArrayList<>();
        surveys.forEach((market, survey) ->
        {
            if (null != survey.statusOf(nodeId) && hasMoreFrames(survey.statusOf(nodeId), localStatus(market)))
            {
                ahead.add(market.name() + " has txid " + survey.statusOf(nodeId).txid() + " there, and " +
                    localStatus(market).txid() + " here");
            }
        });

        return ahead;
    }

    private String describeOtherNodes()
    {
        final StringBuilder text = new StringBuilder();
        for (final int nodeId : nodes.otherNodeIds())
        {
            if (!aheadAt(nodeId).isEmpty())
            {
                text.append(". Entries that only ").append(nodes.describe(nodeId)).append(" has are lost too: ")
                    .append(SiteCommands.list(aheadAt(nodeId)));
            }
        }

        final boolean lacksStandby = surveys.entrySet().stream().anyMatch((each) ->
            each.getKey().definition.wMin() > 1 && MarketDefinition.NOBODY == chooseStandby(each.getKey(), each.getValue()));

        return text + (!lacksStandby ? "" : ". No second node of this site responds, so with w.min=2 the markets accept no " +
            "appends: start a second follower here, or restart this node with belay.market.w.min=1");
    }

    private String describeLastContacts(final long nowNs)
    {
        final Map<String, Long> silenceNs = new TreeMap<>();
        for (final OwnerMarket market : surveys.keySet())
        {
            final FollowerProgress progress = market.sharedState().followerProgress();
            silenceNs.merge(nodes.describe(market.lastKnownOwnerNodeId()),
                progress.isFollower() ? nowNs - progress.responseNs() : Long.MAX_VALUE, Math::min);
        }

        final StringBuilder text = new StringBuilder();
        silenceNs.forEach((owner, ns) -> text.append(". The last contact with the owner ").append(owner)
            .append(Long.MAX_VALUE == ns ? " is unknown" : " was " + ns / 1_000_000 + " ms ago"));

        return text.toString();
    }

    /** A promotion would start such a market again at txid 1. */
    private String removeEmptyMarkets()
    {
        final List<OwnerMarket> empty = surveys.keySet().stream().filter((each) -> 0 == localStatus(each).position()).toList();
        empty.forEach(surveys::remove);

        return empty.isEmpty() ? "" : ". These markets are left out, because this node has never received them: " +
            SiteCommands.list(empty.stream().map(OwnerMarket::name).toList());
    }

    private int chooseStandby(final OwnerMarket market, final ReplicaStatusSurvey survey)
    {
        PeerReplicaStatus best = PeerReplicaStatus.EMPTY;
        for (final int nodeId : SiteCommands.localPeers(market, node, nodes))
        {
            final PeerReplicaStatus status = survey.statusOf(nodeId);
            best = null != status && !best.isAheadOf(status) ? status : best;
        }

        return best.nodeId();
    }

    private void claim(final OwnerMarket market, final ReplicaStatusSurvey survey, final long nowNs)
    {
        final int standbyNodeId = chooseStandby(market, survey);
        market.replicas.acceptLossAt(standbyNodeId);
        market.selector.onAssigned(standbyNodeId);
        market.activate();
        market.termStateMachine.begin(MarketDefinition.NOBODY != standbyNodeId ? Term.degraded(Claim.FORCED, standbyNodeId) :
            market.rules.onPromoted(true, market.lastKnownOwnerNodeId(), false), nowNs, "the site was promoted");
        joining.add(market);
    }

    private boolean awaitStandbys(final long nowNs)
    {
        if (joining.removeIf((market) -> isPromoted(market) &&
            (2 == market.w() || MarketDefinition.NOBODY == chooseStandby(market, surveys.get(market)))))
        {
            deadlineNs = nowNs + PROGRESS_TIMEOUT_NS;
        }

        if (!joining.isEmpty() && nowNs - deadlineNs < 0)
        {
            return false;
        }

        surveys.keySet().forEach((market) -> market.replicas.acceptLossAt(MarketDefinition.NOBODY));
        final List<String> failures = joining.stream().filter((market) -> !isPromoted(market))
            .map((market) -> "market " + market.name() + ": " + market.problem()).toList();
        if (failures.isEmpty())
        {
            reply.done(null, "this node owns " + surveys.size() + (1 == surveys.size() ? " more market" : " more markets") +
                (joining.isEmpty() ? "" : ", and 'belay status' shows when their standby has caught up") + remarks);
        }
        else
        {
            reply.failed(null, "the promotion is incomplete, so repeat the command; " + SiteCommands.list(failures));
        }

        return true;
    }

    private static boolean isPromoted(final OwnerMarket market)
    {
        return market.isOwnerByEpoch() && OwnerState.LIVE == market.state();
    }

    @Override
    public void onMarketRemoved(final OwnerMarket market)
    {
        surveys.remove(market);
        joining.remove(market);
    }
}
