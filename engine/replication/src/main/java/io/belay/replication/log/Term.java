package io.belay.replication.log;

import io.belay.replication.MarketDefinition;
import io.belay.sbe.wal.Alone;
import io.belay.sbe.wal.Claim;

/**
 * The placement that an owner proposes for an epoch, and writes into its EpochStart.
 *
 * @param claim          the basis on which this node claims the market.
 * @param w              the number of replicas that must fsync a frame.
 * @param partnerNodeId  the standby or, if W is 1, the node that is to become the standby once it has caught up;
 *                       {@link MarketDefinition#NOBODY} if there is none, as after a release.
 * @param alone          which node holds the degraded-mode permit.
 * @param releasedNodeId the previous standby, which must durably accept its removal; {@link MarketDefinition#NOBODY} if there is
 *                       none.
 * @param lossAccepted   whether an operator forced the promotion.
 * @param wipeConfirmed        whether an operator confirmed that the previous standby's disk is wiped.
 */
public record Term(
    Claim claim,
    int w,
    int partnerNodeId,
    Alone alone,
    int releasedNodeId,
    boolean lossAccepted,
    boolean wipeConfirmed)
{
    /** Returns a term at W=2. */
    public static Term replicated(final Claim claim, final int standbyNodeId, final Alone alone)
    {
        return new Term(claim, 2, standbyNodeId, alone, MarketDefinition.NOBODY, false, false);
    }

    /** Returns a degraded term at W=1, which lasts until the partner has caught up. */
    public static Term degraded(final Claim claim, final int partnerNodeId)
    {
        return new Term(claim, 1, partnerNodeId, Alone.OWNER, MarketDefinition.NOBODY, Claim.FORCED == claim, false);
    }

    /** Returns a term at W=1 that is established only once the previous standby has accepted its release. */
    public static Term release(final int standbyNodeId, final int partnerNodeId)
    {
        return new Term(Claim.OWNS, 1, partnerNodeId, Alone.OWNER, standbyNodeId, false, false);
    }

    /**
     * Returns a term at W=1 after a hand-over. It is established only once the previous owner has accepted that it is not the
     * standby either.
     */
    public static Term degradedAfterHandover(final int previousOwnerNodeId)
    {
        return new Term(Claim.HANDED, 1, previousOwnerNodeId, Alone.OWNER, previousOwnerNodeId, false, false);
    }

    /** Returns {@link #releaseWiped(int, boolean)} without a forced promotion. */
    public static Term releaseWiped(final int partnerNodeId)
    {
        return releaseWiped(partnerNodeId, false);
    }

    /**
     * Returns a term at W=1 that releases an unreachable standby, because an operator has confirmed that its disk will be wiped.
     *
     * @param isForced whether the term is a forced promotion, which fences any nodes that have continued without this one.
     */
    public static Term releaseWiped(final int partnerNodeId, final boolean isForced)
    {
        return new Term(
            isForced ? Claim.FORCED : Claim.OWNS, 1, partnerNodeId, Alone.OWNER, MarketDefinition.NOBODY, isForced, true);
    }

    /** Returns the remote replica that counts towards the quorum, or {@link MarketDefinition#NOBODY} if W is 1. */
    public int standbyNodeId()
    {
        return 2 == w ? partnerNodeId : MarketDefinition.NOBODY;
    }

    /** Returns the node on whose WAL stream the term begins, or {@link MarketDefinition#NOBODY}. */
    public int linkNodeId()
    {
        return 2 == w ? partnerNodeId : releasedNodeId;
    }

    /** Returns the number of replicas that must fsync the EpochStart before the epoch is established. */
    public int establishingW()
    {
        return MarketDefinition.NOBODY == linkNodeId() ? 1 : 2;
    }

    /** Returns a term with the same placement, claimed as the current owner. */
    public Term renewed()
    {
        return new Term(Claim.OWNS, w, partnerNodeId, alone, releasedNodeId, false, wipeConfirmed);
    }
}
