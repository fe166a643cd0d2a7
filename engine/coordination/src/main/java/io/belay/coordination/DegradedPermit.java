package io.belay.coordination;

/**
 * The degraded-mode permit of one market, as recorded by the coordinators. Only the holder may run the market at W=1, and there
 * is at most one holder at a time.
 *
 * @param marketName  the name of the market.
 * @param newestEpoch the newest epoch in the holder's journal when the permit was granted.
 * @param journalId   the holder's journal id, or 0 if there is no holder.
 * @param nodeId      the holder's node id.
 * @param replicaSet      the market's replica set.
 * @param changedAt       the position in the coordinators' log at which this record last changed.
 * @param sinceMs     the coordinators' time at which the holder or the replica set last changed, in milliseconds since 1970.
 */
public record DegradedPermit(
    String marketName,
    long newestEpoch,
    long journalId,
    int nodeId,
    ReportedReplicaSet replicaSet,
    RaftPosition changedAt,
    long sinceMs)
{
    /** Returns the initial record of a market that has not been reported. */
    static DegradedPermit unknown(final String marketName)
    {
        return new DegradedPermit(marketName, 0, 0, 0, ReportedReplicaSet.EMPTY, RaftPosition.BEGINNING, 0);
    }

    DegradedPermit named(final String name)
    {
        return new DegradedPermit(name, newestEpoch, journalId, nodeId, replicaSet, changedAt, sinceMs);
    }

    /**
     * Returns the version, which differs after each change.
     */
    public long version()
    {
        return changedAt.version();
    }

    /**
     * Returns whether the permit has a holder. A permit ends with the next epoch that is established on two replicas, even if the
     * holder has not released it.
     */
    public boolean isHeld()
    {
        return 0 != journalId &&
            (0 == replicaSet.standby().journalId() || Long.compareUnsigned(replicaSet.epoch(), newestEpoch) <= 0);
    }

    /**
     * Returns whether the permit is available to a journal: it has no holder, the journal is the holder, or the journal has an
     * established epoch that is newer than the grant and so supersedes it.
     */
    private boolean isAvailableTo(final long requestingJournalId, final long establishedEpoch)
    {
        return 0 == journalId || requestingJournalId == journalId || Long.compareUnsigned(establishedEpoch, newestEpoch) > 0;
    }

    /**
     * Applies a request for the permit. A grant changes the version even if the journal is already the holder, which invalidates
     * any earlier release that is still in flight.
     *
     * @return this record if the request is denied and reports nothing new.
     */
    DegradedPermit acquire(
        final ReportedReplicaSet reported,
        final long requestingJournalId,
        final int requestingNodeId,
        final long requestingEpoch,
        final RaftPosition commandPosition,
        final long nowMs)
    {
        final ReportedReplicaSet known = replicaSet.merge(reported);
        if (known.isEligibleForPermit(requestingJournalId, journalId) && isAvailableTo(requestingJournalId, reported.epoch()))
        {
            return next(requestingEpoch, requestingJournalId, requestingNodeId, known, commandPosition, nowMs);
        }

        return replicaSet(known, commandPosition, nowMs);
    }

    /**
     * Applies a journal's report that the market has two replicas, and releases the permit if that journal holds it. The version
     * always changes, which invalidates any earlier request for the permit that is still in flight.
     */
    DegradedPermit release(final ReportedReplicaSet reported, final long requestingJournalId, final RaftPosition commandPosition,
        final long nowMs)
    {
        final ReportedReplicaSet known = replicaSet.merge(reported);

        return requestingJournalId == journalId ? next(0, 0, 0, known, commandPosition, nowMs) :
            next(newestEpoch, journalId, nodeId, known, commandPosition, nowMs);
    }

    private DegradedPermit replicaSet(final ReportedReplicaSet known, final RaftPosition commandPosition, final long nowMs)
    {
        return known.equals(replicaSet) ? this : next(newestEpoch, journalId, nodeId, known, commandPosition, nowMs);
    }

    private DegradedPermit next(
        final long holderEpoch,
        final long holderJournalId,
        final int holderNodeId,
        final ReportedReplicaSet known,
        final RaftPosition commandPosition,
        final long nowMs)
    {
        final boolean isSame = holderJournalId == journalId && known.hasSameReplicasAs(replicaSet);

        return new DegradedPermit(
            marketName, holderEpoch, holderJournalId, holderNodeId, known, commandPosition, isSame ? sinceMs : nowMs);
    }
}
