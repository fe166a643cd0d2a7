package io.belay.replication.feed;

import io.belay.replication.MarketDefinition;
import io.belay.replication.log.OwnerNode;
import io.belay.wire.Features;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntPredicate;

/**
 * The outbound WAL streams of a node. Sends heartbeats on them, and detects standbys that are unresponsive or have restarted.
 */
public final class OwnerLinks
{
    public static final int HEARTBEAT_MARKETS_MAX = 24;

    private final OwnerNode node;
    private final List<OwnerLink> links = new CopyOnWriteArrayList<>();
    private final long startNs;

    public OwnerLinks(final OwnerNode node)
    {
        this.node = node;
        startNs = node.nanoTime();
    }

    /** Returns how much longer than one interval it takes for the heartbeats to cover all markets. */
    public static long rotationNs(final int marketCount, final long heartbeatIntervalNs)
    {
        return marketCount / HEARTBEAT_MARKETS_MAX * heartbeatIntervalNs;
    }

    public void add(final OwnerLink link)
    {
        links.add(link);
        link.entries.allowBatches(MarketDefinition.NOBODY == link.standbyNodeId);
    }

    /** Returns the link to a node, or the local-only link for {@link MarketDefinition#NOBODY}; null if there is no such link. */
    public OwnerLink to(final int standbyNodeId)
    {
        for (int i = links.size() - 1; i >= 0; i--)
        {
            final OwnerLink link = links.get(i);
            if (link.standbyNodeId == standbyNodeId)
            {
                return link;
            }
        }

        return null;
    }

    /** Returns whether another node is reachable and answers RepairRequest. Thread-safe once all links have been added. */
    public boolean servesRepairs(final int nodeId)
    {
        return null != to(nodeId) && to(nodeId).servesRepairs;
    }

    /** See {@link OwnerLink#hasAnnouncedStop}. Thread-safe once all links have been added. */
    public boolean hasAnnouncedStop(final int nodeId)
    {
        final OwnerLink link = to(nodeId);

        return null != link && link.hasAnnouncedStop();
    }

    /**
     * Returns a node other than {@code excludedNodeId} that is reachable and not shutting down. If there is none, returns
     * {@code fallbackNodeId} if it has a link, and {@link MarketDefinition#NOBODY} if not.
     */
    public int reachableOtherThan(final int excludedNodeId, final IntPredicate isShuttingDown, final int fallbackNodeId)
    {
        return links.stream()
            .filter((link) -> link.isAlive() && link.standbyNodeId != excludedNodeId && !isShuttingDown.test(link.standbyNodeId))
            .mapToInt((link) -> link.standbyNodeId)
            .findFirst().orElse(null == to(fallbackNodeId) ? MarketDefinition.NOBODY : fallbackNodeId);
    }

    public void doPeriodicWork(final long nowNs)
    {
        for (int i = links.size() - 1; i >= 0; i--)
        {
            final OwnerLink link = links.get(i);
            if (MarketDefinition.NOBODY == link.standbyNodeId)
            {
                continue;
            }

            link.hasAnnouncedLeases = false;
            link.catchUp.expireSuspended(nowNs);
            heartbeat(link);
            if (!expire(link, nowNs) && link.isFirstHeartbeatOverdue(nowNs, startNs, node.config().replicaTimeoutNs()))
            {
                link.unresponsiveMessage = "standby " + link.standbyName +
                    " has not responded yet; until it does, markets that need it accept no appends";
                node.reportCondition(link.unresponsiveMessage, true); // Not an error, because nodes may be started in any order.
            }
        }
    }

    /** Detects a timeout between two heartbeats, where a follower may be waiting to replace the standby. */
    public void checkLiveness(final long nowNs)
    {
        for (int i = links.size() - 1; i >= 0; i--)
        {
            if (links.get(i).hasAnnouncedFollowers)
            {
                expire(links.get(i), nowNs);
            }
        }
    }

    private boolean expire(final OwnerLink link, final long nowNs)
    {
        final boolean hasExpired =
            link.expire(nowNs, node.config().replicaTimeoutNs() + node.timeoutExtensionNs(link.silenceNs(nowNs), nowNs));
        if (hasExpired)
        {
            link.unresponsiveMessage = link.describeSilence();
            loseStandby(link, nowNs, link.unresponsiveMessage);
        }

        return hasExpired;
    }

    /** Retries the heartbeats that were back pressured, so that a busy owner is not mistaken for an unresponsive one. */
    public void retryHeartbeats()
    {
        for (int i = links.size() - 1; i >= 0; i--)
        {
            if (links.get(i).isHeartbeatPending && links.get(i).isAlive())
            {
                heartbeat(links.get(i));
            }
        }
    }

    /** Sends a heartbeat. If the local disk is stalled the heartbeat lists no market, so that standbys can take over. */
    private void heartbeat(final OwnerLink link)
    {
        link.heartbeat(node.disk().isStalled() ? 0 : HEARTBEAT_MARKETS_MAX);
    }

    private void loseStandby(final OwnerLink link, final long nowNs, final String reason)
    {
        if (!link.feeds.isEmpty())
        {
            node.reportCondition(reason, link.hasAnnouncedStop());
        }

        for (int i = link.feeds.size() - 1; i >= 0; i--)
        {
            link.feeds.get(i).market().onStandbyLost(nowNs, reason);
        }
    }

    public void onReplicaHeartbeat(
        final int replicaNodeId, final long replicaInstance, final long ownerInstance, final long features, final long nowNs)
    {
        final OwnerLink link = to(replicaNodeId);
        if (null == link || ownerInstance != node.instance())
        {
            return;
        }

        link.entries.allowBatches(Features.has(features, Features.WAL_BATCH));
        link.publisher.onReplicaFeatures(features);
        link.hasAnnouncedLeases = Features.has(features, Features.READ_LEASE);
        link.servesRepairs = Features.has(features, Features.REPAIR);
        link.hasAnnouncedReadiness = Features.has(features, Features.RUNNER_READINESS);
        link.hasAnnouncedFollowers = Features.has(features, Features.FOLLOWERS);
        link.hasAnnouncedMarketList = Features.has(features, Features.MARKET_LIST);
        link.hasAnnouncedClockReports = Features.has(features, Features.CLOCK_REPORT);
        link.hasAnnouncedForcedEpochs = Features.has(features, Features.FORCED_EPOCH_NOTICE);
        final boolean wasAlive = link.isAlive();
        final boolean isNew = link.onHeartbeat(replicaInstance, nowNs);
        if (isNew)
        {
            if (wasAlive)
            {
                loseStandby(link, nowNs, "standby " + link.standbyName + " has restarted");
            }

            reportReachable(link);
            link.isClockReportDue = true;
            link.hasMissedForcedEpochs = true;
            link.feeds.forEach((feed) -> feed.market().onStandbyReachable());
        }

        link.expireAnnouncedStop(isNew, nowNs, node.config().replicaTimeoutNs());
    }

    private void reportReachable(final OwnerLink link)
    {
        if (null != link.unresponsiveMessage && !link.feeds.isEmpty())
        {
            node.reportCleared(link.unresponsiveMessage, "standby " + link.standbyName + " is reachable now");
        }

        link.unresponsiveMessage = null;
    }

    /** Sends standbys the entries that they lack. Returns the amount of work done. */
    public int catchUp()
    {
        int work = 0;
        for (int i = links.size() - 1; i >= 0; i--)
        {
            work += links.get(i).catchUp.work();
        }

        return work;
    }

    /** Closes the readers of the local journal. */
    public void close()
    {
        links.forEach((link) -> link.catchUp.close());
    }
}
