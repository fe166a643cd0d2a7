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
public record HeldBy(long epoch, Disk owner, Disk standby)
{
    static final HeldBy NOBODY = new HeldBy(0, Disk.NONE, Disk.NONE);

    /**
     * One replica of a market.
     *
     * @param journalId the id of the replica's journal, or 0 for none.
     * @param nodeId    the id of the replica's node.
     * @param hasTold   whether this journal itself has reported the market to the coordinators.
     */
    public record Disk(long journalId, int nodeId, boolean hasTold)
    {
        static final Disk NONE = new Disk(0, 0, false);

        private boolean hasTold(final long id)
        {
            return hasTold && id == journalId;
        }

        private Disk with(final HeldBy other)
        {
            return new Disk(
                journalId, nodeId, hasTold || other.owner.hasTold(journalId) || other.standby.hasTold(journalId));
        }
    }

    /** Returns the replica set that a journal reports: that of the newest established epoch in its chain. */
    static HeldBy told(final long journalId, final EpochChain chain)
    {
        final int newest = chain.newestEstablished();

        return new HeldBy(
            chain.epoch(newest),
            disk(chain.ownerJournalId(newest), chain.ownerNodeId(newest), journalId),
            disk(chain.standbyJournalId(newest), chain.standbyNodeId(newest), journalId));
    }

    static Disk disk(final long journalId, final int nodeId, final long tellingJournalId)
    {
        return new Disk(journalId, nodeId, journalId == tellingJournalId);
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
    HeldBy and(final HeldBy told)
    {
        final boolean isNewer = Long.compareUnsigned(told.epoch, epoch) > 0;
        final HeldBy newer = isNewer ? told : this;
        final HeldBy older = isNewer ? this : told;

        return new HeldBy(newer.epoch, newer.owner.with(older), newer.standby.with(older));
    }

    boolean isOfSameDisksAs(final HeldBy other)
    {
        return owner.journalId == other.owner.journalId && standby.journalId == other.standby.journalId;
    }

    boolean names(final int nodeId)
    {
        return nodeId == owner.nodeId || nodeId == standby.nodeId;
    }

    boolean includes(final HeldBy told)
    {
        return equals(and(told));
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
    boolean isKnownBeside(final long journalId, final long holderJournalId)
    {
        final boolean isAlone = 0 == standby.journalId && journalId == holderJournalId;

        return journalId == owner.journalId ? isAlone || standby.hasTold : journalId == standby.journalId && owner.hasTold;
    }

    /**
     * Returns whether both replicas have reported the market. Until they have, neither is granted the permit.
     */
    public boolean isKnownToBoth()
    {
        return owner.hasTold && standby.hasTold;
    }
}
