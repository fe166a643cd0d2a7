package io.belay.files.cold;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.belay.journal.HlcText;
import io.belay.sbe.wal.EpochStartDecoder;
import io.belay.wire.Entry;
import org.agrona.DirectBuffer;

/**
 * The start of an epoch that an operator forced with {@code --accept-loss}. Histories can diverge only at such a point.
 *
 * @param epoch         the forced epoch.
 * @param previousEpoch the epoch of the entry before the fork.
 * @param journalId     the journal id of the forced epoch's owner.
 * @param hlc           the timestamp of the epoch's first entry.
 */
record Fork(long epoch, long previousEpoch, long journalId, long hlc)
{
    /**
     * Earlier releases forced the epoch of each market as soon as it was rebuilt, so the forks of one rebuild may be hours apart.
     */
    private static final long SAME_OPERATION_MS = TimeUnit.DAYS.toMillis(1);

    /** Returns the forks of a history above the given epoch, oldest first. Reads the objects in which the epoch changes. */
    static List<Fork> above(final long lowEpoch, final ColdHistory history) throws IOException
    {
        final List<Fork> forks = new ArrayList<>();
        long epoch = lowEpoch;
        for (final ColdHistory.Run run : history.runs())
        {
            for (final ColdHistory.Piece piece : run.pieces())
            {
                if (piece.name().epoch() > epoch)
                {
                    epoch = collect(history, piece, epoch, forks);
                }
            }
        }

        return forks;
    }

    /** Adds the forks in a piece that are above the given epoch, and returns the highest epoch found. */
    private static long collect(
        final ColdHistory history, final ColdHistory.Piece piece, final long lowEpoch, final List<Fork> forks) throws IOException
    {
        long epoch = lowEpoch;
        try (RunReader reader = history.read(new ColdHistory.Run(List.of(piece)), 0))
        {
            for (DirectBuffer entry = reader.next(); null != entry; entry = reader.next())
            {
                if (Entry.epoch(entry, 0) > epoch && HistoryBranch.isLossAccepted(entry))
                {
                    forks.add(of(entry));
                }

                epoch = Math.max(epoch, Entry.epoch(entry, 0));
            }
        }

        return epoch;
    }

    private static Fork of(final DirectBuffer entry)
    {
        final EpochStartDecoder start = new EpochStartDecoder().wrap(entry, Entry.HEADER_LENGTH, Entry.blockLength(entry, 0), 0);

        return new Fork(start.epoch(), start.previousEpoch(), start.ownerJournalId(), start.hlc());
    }

    /** Returns whether the fork of another market was created by the same rebuild or promotion. */
    boolean isOfSameOperation(final Fork other)
    {
        return journalId == other.journalId && (Math.abs(hlc - other.hlc) >>> HlcText.LOGICAL_BITS) <= SAME_OPERATION_MS;
    }
}
