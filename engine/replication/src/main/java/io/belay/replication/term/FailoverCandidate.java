package io.belay.replication.term;

import io.belay.journal.EpochChain;
import io.belay.replication.log.LocalDiskMonitor;
import io.belay.replication.log.OwnerNode;
import io.belay.replication.log.SharedMarketStates;

/**
 * Decides when a standby fails over automatically: the owner must have been unresponsive for the market's failover timeout, and
 * the standby must hold the degraded-mode permit.
 * <p>
 * If the epoch gives the permit to the standby, no vote is needed. An owner that cannot reach its standby acknowledges nothing,
 * so nothing is lost even if the owner is still running. If the arbiter grants the permit to the standby, the owner does not hold
 * it. In both cases the old owner steps down when the two nodes reconnect.
 */
final class FailoverCandidate
{
    /** The request id of a liveness probe. A node whose disk is stalled does not respond to it. */
    static final long LIVENESS_PROBE_ID = 1;

    /** Multiplies the timeout until the owner is first heard from, because the owner may still be starting. */
    private static final int STARTUP_TIMEOUT_FACTOR = 10;

    private final MarketOwnership market;
    private final OwnerNode node;
    private final PeerNodes nodes;
    private final OwnerLivenessTracker liveness;
    private final DegradedPermitCheck permit;
    private final long tickNs;
    private final long timeoutTicks;
    private EpochChain lastChain;
    private long lastHeartbeatCount;
    private long lastAttemptTicks;

    /** Stays set while the owner is silent, so that the takeover of the first markets does not postpone that of the others. */
    private boolean hasTimedOut;

    FailoverCandidate(final MarketOwnership market, final OwnerNode node, final PeerNodes nodes, final DegradedPermitCheck permit)
    {
        this.market = market;
        this.node = node;
        this.nodes = nodes;
        this.permit = permit;
        liveness = nodes.liveness;
        tickNs = Math.max(1, node.config().heartbeatIntervalNs() / LocalDiskMonitor.CHECKS_PER_HEARTBEAT);
        timeoutTicks = (market.definition.failoverAfterNs() + tickNs - 1) / tickNs;
    }

    /** Returns whether this node should take over. Called at every liveness check while another node owns the market. */
    boolean isDue()
    {
        final SharedMarketStates.SharedState sharedState = market.sharedState();
        final long heartbeatCount = sharedState.heartbeatCount();
        if (heartbeatCount != lastHeartbeatCount)
        {
            lastHeartbeatCount = heartbeatCount;
            liveness.onHeartbeat(sharedState.followedNodeId());
        }

        if (0 == timeoutTicks)
        {
            return false;
        }

        final int ownerNodeId = market.lastKnownOwnerNodeId();
        final EpochChain chain = sharedState.chain();
        if (chain != lastChain && market.definition.hasFollowers())
        {
            lastChain = chain;
            node.onReplicasChanging();
        }

        final int newest = chain.newestEstablished();
        final boolean isCandidate = node.id() != ownerNodeId && newest >= 0 && node.id() == chain.standbyNodeId(newest);
        if (!isCandidate || node.disk().isStalled() || sharedState.newestReportedEpoch() > chain.epoch(newest))
        {
            return false;
        }

        final long unresponsiveTicks = liveness.ticksSinceHeard(ownerNodeId);
        if (liveness.wasHeard(ownerNodeId) && unresponsiveTicks <= LocalDiskMonitor.CHECKS_PER_HEARTBEAT && 2 == chain.w(newest))
        {
            permit.releaseOnce(chain.standbyJournalId(newest), chain);
        }

        lastAttemptTicks = unresponsiveTicks < lastAttemptTicks ? 0 : lastAttemptTicks;
        final long limit = Math.max(liveness.wasHeard(ownerNodeId) ? timeoutTicks : STARTUP_TIMEOUT_FACTOR * timeoutTicks,
            2 * lastAttemptTicks);
        if (2 * unresponsiveTicks < limit)
        {
            hasTimedOut = false;
            return false;
        }

        probe(ownerNodeId);
        hasTimedOut = hasTimedOut || !mayOwnerBeBusy(unresponsiveTicks, limit);
        if (!hasTimedOut)
        {
            return false;
        }

        final boolean holdsPermit = permit.isHeldBy(chain.standbyJournalId(newest), chain); // Request it early.
        if (unresponsiveTicks < limit || !holdsPermit)
        {
            return false; // Not yet. The journal validates the permit again when the term starts.
        }

        lastAttemptTicks = unresponsiveTicks; // Doubles the timeout, in case the journal rejects the takeover.

        return true;
    }

    /** With many markets, the permits are not requested early either, because every late heartbeat would cause a flood. */
    private boolean mayOwnerBeBusy(final long unresponsiveTicks, final long limitTicks)
    {
        return node.hasManyMarkets() && market.definition.hasFollowers() &&
            unresponsiveTicks < limitTicks + node.timeoutExtensionNs(unresponsiveTicks * tickNs, node.nanoTime()) / tickNs;
    }

    /**
     * Probes the owner directly, because its heartbeats arrive through the local journal agent, which may be blocked on the disk.
     */
    private void probe(final int ownerNodeId)
    {
        final PeerPublisher owner = nodes.publisher(ownerNodeId);
        if (null != owner && liveness.tryBeginProbe(ownerNodeId))
        {
            owner.statusRequest(LIVENESS_PROBE_ID, market.log().marketId());
        }
    }
}
