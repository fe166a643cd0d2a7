package io.belay.replication.term;

import io.belay.journal.EpochChain;
import io.belay.replication.feed.ReplicaSlot;
import io.belay.replication.log.Arbiter;
import io.belay.sbe.wal.Alone;
import io.belay.sbe.wal.Claim;

/**
 * Determines whether a journal holds a market's degraded-mode permit, either by its epoch chain or by a grant from the arbiter.
 */
final class DegradedPermitCheck
{
    private final MarketOwnership market;
    private final ReplicaSlot local;
    private final Arbiter arbiter;
    /** The immutable chain for which the standby has released the permit, unless another request has followed. */
    private EpochChain releasedChain;

    DegradedPermitCheck(final MarketOwnership market, final ReplicaSlot local, final Arbiter arbiter)
    {
        this.market = market;
        this.local = local;
        this.arbiter = arbiter;
    }

    /**
     * Returns whether a journal holds the permit. If the arbiter decides, requests the permit and returns false until it is
     * granted.
     */
    boolean isHeldBy(final long journalId, final EpochChain chain)
    {
        releasedChain = null;

        return chain.mayGoAlone(journalId) ||
            (chain.mayBeLetAlone(journalId) && arbiter.tryAcquirePermit(market.log().marketId(), journalId, chain));
    }

    /** Returns whether the local journal holds the permit, according to the owner's epoch chain. */
    boolean isHeld()
    {
        return isHeldBy(local.journalId, market.log().chain());
    }

    /** Returns the claim with which this node takes over from an unresponsive owner. */
    Claim claim()
    {
        final EpochChain chain = market.sharedState().chain();
        final int newest = chain.newestEstablished();

        return newest >= 0 && chain.mayBeLetAlone(chain.standbyJournalId(newest)) ? Claim.GRANTED : Claim.TOKEN;
    }

    /**
     * Releases any permit from the arbiter. Called while the market is at W=2 and this node is in contact with the other replica.
     */
    void release(final long journalId, final EpochChain chain)
    {
        releasedChain = null;
        if (Alone.ARBITER == market.definition.alone())
        {
            arbiter.releasePermit(market.log().marketId(), journalId, chain);
        }
    }

    /** Like {@link #release}, for a chain that the journal has published. A repetition costs nothing, and does not allocate. */
    void releaseOnce(final long journalId, final EpochChain publishedChain)
    {
        if (publishedChain != releasedChain)
        {
            release(journalId, publishedChain);
            releasedChain = publishedChain;
        }
    }
}
