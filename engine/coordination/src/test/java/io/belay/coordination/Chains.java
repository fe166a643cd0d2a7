package io.belay.coordination;

import io.belay.journal.EpochChain;
import io.belay.sbe.wal.Alone;

/** Builds epoch chains for a market whose coordinators decide which node may run degraded. */
public final class Chains
{
    private Chains()
    {
    }

    /**
     * Returns a chain in which the journal with the lower id is the owner's.
     *
     * @param journalId the id of one journal.
     * @param otherJournalId the id of the other journal, or 0 if the owner has no standby.
     * @param establishedEpoch the last established epoch.
     * @param newestEpoch the newest epoch. If it is a different one, it has the same journals and is not established.
     */
    public static EpochChain of(
        final long journalId, final long otherJournalId, final long establishedEpoch, final long newestEpoch)
    {
        final EpochChain chain = new EpochChain();
        add(chain, establishedEpoch, journalId, otherJournalId);
        chain.establish(establishedEpoch);
        if (newestEpoch != establishedEpoch)
        {
            add(chain, newestEpoch, journalId, otherJournalId);
        }

        return chain;
    }

    private static void add(final EpochChain chain, final long epoch, final long journalId, final long otherJournalId)
    {
        final boolean isOwner = 0 == otherJournalId || journalId < otherJournalId;
        chain.add(epoch, epoch, 1, isOwner ? journalId : otherJournalId, isOwner ? otherJournalId : journalId);
        chain.keptBy(1, 2, 0 == otherJournalId ? 1 : 2, Alone.ARBITER);
    }
}
