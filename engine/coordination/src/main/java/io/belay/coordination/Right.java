package io.belay.coordination;

/**
 * The degraded-mode permit of one market, as recorded by the coordinators. Only the holder may run the market at W=1, and there
 * is at most one holder at a time.
 *
 * @param marketName  the name of the market.
 * @param newestEpoch the newest epoch in the holder's journal when the permit was granted.
 * @param journalId   the holder's journal id, or 0 if there is no holder.
 * @param nodeId      the holder's node id.
 * @param heldBy      the market's replica set.
 * @param place       the position in the coordinators' log at which this record last changed.
 * @param sinceMs     the coordinators' time at which the holder or the replica set last changed, in milliseconds since 1970.
 */
public record Right(
    String marketName,
    long newestEpoch,
    long journalId,
    int nodeId,
    HeldBy heldBy,
    Place place,
    long sinceMs)
{
    /** Returns the initial record of a market that has not been reported. */
    static Right unknown(final String marketName)
    {
        return new Right(marketName, 0, 0, 0, HeldBy.NOBODY, Place.BEGINNING, 0);
    }

    Right named(final String name)
    {
        return new Right(name, newestEpoch, journalId, nodeId, heldBy, place, sinceMs);
    }

    /**
     * Returns the version, which differs after each change.
     */
    public long version()
    {
        return place.version();
    }

    /**
     * Returns whether the permit has a holder. A permit ends with the next epoch that is established on two replicas, even if the
     * holder has not released it.
     */
    public boolean isHeld()
    {
        return 0 != journalId &&
            (0 == heldBy.standby().journalId() || Long.compareUnsigned(heldBy.epoch(), newestEpoch) <= 0);
    }

    /**
     * Returns whether the permit is available to a journal: it has no holder, the journal is the holder, or the journal has an
     * established epoch that is newer than the grant and so supersedes it.
     */
    private boolean isFreeFor(final long askingJournalId, final long establishedEpoch)
    {
        return 0 == journalId || askingJournalId == journalId || Long.compareUnsigned(establishedEpoch, newestEpoch) > 0;
    }

    /**
     * Applies a request for the permit. A grant changes the version even if the journal is already the holder, which invalidates
     * any earlier release that is still in flight.
     *
     * @return this record if the request is denied and reports nothing new.
     */
    Right take(
        final HeldBy told,
        final long askingJournalId,
        final int askingNodeId,
        final long askingEpoch,
        final Place now,
        final long nowMs)
    {
        final HeldBy known = heldBy.and(told);
        if (known.isKnownBeside(askingJournalId, journalId) && isFreeFor(askingJournalId, told.epoch()))
        {
            return next(askingEpoch, askingJournalId, askingNodeId, known, now, nowMs);
        }

        return heldBy(known, now, nowMs);
    }

    /**
     * Applies a journal's report that the market has two replicas, and releases the permit if that journal holds it. The version
     * always changes, which invalidates any earlier request for the permit that is still in flight.
     */
    Right giveBack(final HeldBy told, final long askingJournalId, final Place now, final long nowMs)
    {
        final HeldBy known = heldBy.and(told);

        return askingJournalId == journalId ? next(0, 0, 0, known, now, nowMs) :
            next(newestEpoch, journalId, nodeId, known, now, nowMs);
    }

    private Right heldBy(final HeldBy known, final Place now, final long nowMs)
    {
        return known.equals(heldBy) ? this : next(newestEpoch, journalId, nodeId, known, now, nowMs);
    }

    private Right next(
        final long holderEpoch,
        final long holderJournalId,
        final int holderNodeId,
        final HeldBy known,
        final Place now,
        final long nowMs)
    {
        final boolean isSame = holderJournalId == journalId && known.isOfSameDisksAs(heldBy);

        return new Right(
            marketName, holderEpoch, holderJournalId, holderNodeId, known, now, isSame ? sinceMs : nowMs);
    }
}
