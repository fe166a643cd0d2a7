package io.belay.replication.log;

import io.belay.journal.EpochChain;

/**
 * Grants the degraded-mode permit for markets in which either replica may request to run at W=1. The methods are called on the
 * owner agent's thread and must not block; the caller polls until the permit is granted.
 */
public interface Arbiter
{
    /** An arbiter that never grants the permit. */
    Arbiter NONE = new Arbiter()
    {
        @Override
        public boolean tryAcquirePermit(final long marketId, final long journalId, final EpochChain chain)
        {
            return false;
        }

        @Override
        public void releasePermit(final long marketId, final long journalId, final EpochChain chain)
        {
            // No permit was granted.
        }
    };

    /**
     * Requests the degraded-mode permit.
     *
     * @param marketId  the id of the market.
     * @param journalId the id of the local journal.
     * @param chain     the epoch chain of the local journal, with at least one established epoch.
     * @return whether this node holds the permit and may use it now.
     */
    boolean tryAcquirePermit(long marketId, long journalId, EpochChain chain);

    /**
     * Releases the permit, if this node holds it. Called when the market has two replicas, or when this node follows another
     * owner.
     *
     * @param marketId  the id of the market.
     * @param journalId the id of the local journal.
     * @param chain     the epoch chain of the local journal, whose newest established epoch has W=2.
     */
    void releasePermit(long marketId, long journalId, EpochChain chain);
}
