package io.belay.replication.term;

import io.belay.journal.EpochChain;
import io.belay.replication.log.MarketShelf;
import io.belay.replication.log.OwnDisk;
import io.belay.replication.log.OwnerNode;

/**
 * Decides when a standby goes on by itself, without an operator: when the owner has said nothing for as long as the market's
 * configuration allows, and the standby may go on alone.
 * <p>
 * Where that right is always the standby's, nobody is asked: an owner that does not reach this node acknowledges nothing, so
 * nothing is lost when it lives after all. Where an arbiter gives it, the owner has it not. It follows as soon as the two meet.
 */
final class Heir
{
    /** Of the questions whether an owner lives: only who can store answers them. */
    static final long SIGN_OF_LIFE = 1;

    /** While the owner was not heard at all, it may be starting, too. */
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

    /** At every look, while another node owns the market: whether this one goes on in its place now. */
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
        final boolean isRightHeld = right.isHeldBy(chain.standbyJournalId(newest), chain); // Who gives it may need a moment.
        if (looks < limit || !isRightHeld)
        {
            return false; // The journal itself looks more closely, when the term begins.
        }

        triedLooks = looks; // When the journal refuses, it is asked ever more rarely.

        return true;
    }

    /** Its heartbeats come by way of the journal, and that may wait for its disk. */
    private void ask(final int ownerNodeId)
    {
        final PeerPublisher owner = nodes.publisher(ownerNodeId);
        if (null != owner && silent.mayAsk(ownerNodeId))
        {
            owner.holdingRequest(SIGN_OF_LIFE, market.log().marketId());
        }
    }
}
