package io.belay.replication.term;

import io.belay.journal.EpochChain;
import io.belay.replication.log.MarketShelf;
import io.belay.replication.log.OwnDisk;
import io.belay.replication.log.OwnerNode;

/**
 * Decides when a standby fails over automatically: the owner must have been unresponsive for the market's failover timeout, and
 * the standby must hold the degraded-mode permit.
 * <p>
 * If the epoch gives the permit to the standby, no vote is needed. An owner that cannot reach its standby acknowledges nothing,
 * so nothing is lost even if the owner is still running. If the arbiter grants the permit to the standby, the owner does not hold
 * it. In both cases the old owner steps down when the two nodes reconnect.
 */
final class Heir
{
    /** The request id of a liveness probe. A node whose disk is stalled does not respond to it. */
    static final long SIGN_OF_LIFE = 1;

    /** Multiplies the timeout until the owner is first heard from, because the owner may still be starting. */
    private static final int START_PATIENCE = 10;

    private final PlacedMarket market;
    private final OwnerNode node;
    private final PeerNodes nodes;
    private final SilentOwners silent;
    private final SoloRight right;
    private final int patience;
    private long heardCountSeen;
    private int triedLooks;

    Heir(final PlacedMarket market, final OwnerNode node, final PeerNodes nodes, final SoloRight right)
    {
        this.market = market;
        this.node = node;
        this.nodes = nodes;
        this.right = right;
        silent = nodes.silent;
        final long lookNs = Math.max(1, node.config().heartbeatIntervalNs() / OwnDisk.LOOKS_A_BEAT);
        patience = (int)((market.definition.failoverAfterNs() + lookNs - 1) / lookNs);
    }

    /** Returns whether this node should take over. Called at every liveness check while another node owns the market. */
    boolean isDue()
    {
        final MarketShelf.Place place = market.place();
        final long heardCount = place.heardCount();
        if (heardCount != heardCountSeen)
        {
            heardCountSeen = heardCount;
            silent.hear(place.followedNodeId());
        }

        if (0 == patience)
        {
            return false;
        }

        final int ownerNodeId = market.ownerBesides();
        final EpochChain chain = place.chain();
        final int newest = chain.newestEstablished();
        final boolean isHeir = node.id() != ownerNodeId && newest >= 0 && node.id() == chain.standbyNodeId(newest);
        if (!isHeir || node.disk().isStalled())
        {
            return false;
        }

        final int looks = silent.looksSince(ownerNodeId);
        if (silent.wasHeard(ownerNodeId) && looks <= OwnDisk.LOOKS_A_BEAT && 2 == chain.w(newest))
        {
            right.rest(chain.standbyJournalId(newest), chain);
        }

        triedLooks = looks < triedLooks ? 0 : triedLooks;
        final int limit = Math.max(silent.wasHeard(ownerNodeId) ? patience : START_PATIENCE * patience, 2 * triedLooks);
        if (2 * looks < limit)
        {
            return false;
        }

        ask(ownerNodeId);
        final boolean isRightHeld = right.isHeldBy(chain.standbyJournalId(newest), chain); // Request it early.
        if (looks < limit || !isRightHeld)
        {
            return false; // Not yet. The journal validates the permit again when the term starts.
        }

        triedLooks = looks; // Doubles the timeout, in case the journal rejects the takeover.

        return true;
    }

    /**
     * Probes the owner directly, because its heartbeats arrive through the local journal agent, which may be blocked on the disk.
     */
    private void ask(final int ownerNodeId)
    {
        final PeerPublisher owner = nodes.publisher(ownerNodeId);
        if (null != owner && silent.mayAsk(ownerNodeId))
        {
            owner.holdingRequest(SIGN_OF_LIFE, market.log().marketId());
        }
    }
}
