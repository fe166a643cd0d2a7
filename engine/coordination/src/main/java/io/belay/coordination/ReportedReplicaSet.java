package io.belay.coordination;

import io.belay.journal.EpochChain;

/**
 * The replica set of a market in the newest established epoch that has been reported to the coordinators. A node that has been
 * replaced is not in the set, even if its own journal has not learned of the replacement.
 *
 * @param epoch   the epoch that has this replica set.
 * @param owner   the owner's replica.
 * @param standby the standby's replica, whose journal id is 0 if the owner ran at W=1.
 */
public record ReportedReplicaSet(long epoch, ReportedReplica owner, ReportedReplica standby)
{
    static final ReportedReplicaSet EMPTY = new ReportedReplicaSet(0, ReportedReplica.NONE, ReportedReplica.NONE);

    /**
     * One replica of a market.
     *
     * @param journalId the id of the replica's journal, or 0 for none.
     * @param nodeId    the id of the replica's node.
     * @param hasReported   whether this journal itself has reported the market to the coordinators.
     */
    public record ReportedReplica(long journalId, int nodeId, boolean hasReported)
    {
        static final ReportedReplica NONE = new ReportedReplica(0, 0, false);

        private boolean hasReported(final long id)
        {
            return hasReported && id == journalId;
        }

        private ReportedReplica with(final ReportedReplicaSet other)
        {
            return new ReportedReplica(
                journalId, nodeId, hasReported || other.owner.hasReported(journalId) || other.standby.hasReported(journalId));
        }
    }

    /** Returns the replica set that a journal reports: that of the newest established epoch in its chain. */
    static ReportedReplicaSet reported(final long journalId, final EpochChain chain)
    {
        final int newest = chain.newestEstablished();

        return new ReportedReplicaSet(
            chain.epoch(newest),
            replica(chain.ownerJournalId(newest), chain.ownerNodeId(newest), journalId),
            replica(chain.standbyJournalId(newest), chain.standbyNodeId(newest), journalId));
    }

    static ReportedReplica replica(final long journalId, final int nodeId, final long reportingJournalId)
    {
        return new ReportedReplica(journalId, nodeId, journalId == reportingJournalId);
    }

    /** Returns whether this is still the replica set of the chain's newest established epoch. Does not allocate. */
    boolean isNewestOf(final EpochChain chain)
    {
        final int newest = chain.newestEstablished();

        return epoch == chain.epoch(newest) && owner.journalId == chain.ownerJournalId(newest) &&
            standby.journalId == chain.standbyJournalId(newest);
    }

    /**
     * Merges a reported replica set into this one. The higher epoch wins, and a journal that has reported stays marked as such.
     *
     * @return a replica set equal to this one if the report adds nothing.
     */
    ReportedReplicaSet merge(final ReportedReplicaSet reported)
    {
        final boolean isNewer = Long.compareUnsigned(reported.epoch, epoch) > 0;
        final ReportedReplicaSet newer = isNewer ? reported : this;
        final ReportedReplicaSet older = isNewer ? this : reported;

        return new ReportedReplicaSet(newer.epoch, newer.owner.with(older), newer.standby.with(older));
    }

    boolean hasSameReplicasAs(final ReportedReplicaSet other)
    {
        return owner.journalId == other.owner.journalId && standby.journalId == other.standby.journalId;
    }

    boolean containsNode(final int nodeId)
    {
        return nodeId == owner.nodeId || nodeId == standby.nodeId;
    }

    boolean containsJournal(final long journalId)
    {
        return journalId == owner.journalId || journalId == standby.journalId;
    }

    boolean includes(final ReportedReplicaSet reported)
    {
        return equals(merge(reported));
    }

    /**
     * Returns whether a journal is in this replica set and the other replica has reported the market, which is a precondition for
     * granting the permit. Without that report the coordinators may lack what the other replica knows: their state may have been
     * reset, or the two nodes may be configured with different coordinators.
     *
     * @param journalId       the journal that requests the permit.
     * @param holderJournalId the journal that holds the permit. An owner that holds it and already runs at W=1 needs no other
     *                        report.
     */
    boolean isEligibleForPermit(final long journalId, final long holderJournalId)
    {
        final boolean isAlreadyDegraded = 0 == standby.journalId && journalId == holderJournalId;

        return journalId == owner.journalId ? isAlreadyDegraded || standby.hasReported :
            journalId == standby.journalId && owner.hasReported;
    }

    /**
     * Returns whether both replicas have reported the market. Until they have, neither is granted the permit.
     */
    public boolean isReportedByBoth()
    {
        return owner.hasReported && standby.hasReported;
    }
}
