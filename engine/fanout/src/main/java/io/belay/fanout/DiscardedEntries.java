package io.belay.fanout;

import java.util.ArrayList;
import java.util.List;

import io.belay.journal.CorruptJournalException;
import io.belay.journal.Cycle;
import io.belay.journal.CycleSummary;
import io.belay.journal.EntryHandler;
import io.belay.journal.EntryRetiredException;
import io.belay.journal.JournalFiles;
import io.belay.journal.JournalReader;
import io.belay.sbe.wal.BooleanType;
import io.belay.sbe.wal.EpochStartDecoder;
import io.belay.wire.Entry;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongHashSet;

/**
 * Hides the committed entries that an operator has discarded from a reader that starts before them. They carry the evidence of
 * their commit, so the reader would deliver them before it reaches the entry that supersedes them, and fail there at every start.
 */
final class DiscardedEntries implements EntryHandler
{
    private static final int POLL_LIMIT = 1024;

    private final List<Discard> discards = new ArrayList<>();
    private long lastSequence;
    private EntryHandler consumer;

    private record Discard(long sequence, long marketId, long firstPosition)
    {
    }

    /** Searches the journal between two sequences. The range is empty unless a loss may have been accepted. */
    DiscardedEntries(final JournalFiles files, final LongHashSet marketIds, final long fromSequence, final long toSequence)
    {
        if (fromSequence > toSequence)
        {
            return;
        }

        long next = fromSequence;
        for (final Cycle cycle : List.copyOf(files.cycles()))
        {
            final CycleSummary summary = cycle.summary();
            if (null != summary && summary.markets().stream()
                .allMatch((market) -> !marketIds.contains(market.marketId()) || hasOnlyAdvanced(market)))
            {
                search(files, next, Math.min(toSequence, summary.firstSequence() - 1));
                next = Math.max(next, summary.lastSequence() + 1);
            }
        }

        search(files, next, toSequence);
    }

    /** Returns whether an entry discards committed frames, or starts the epoch for which that may have been done earlier. */
    static boolean mayFollowDiscard(final DirectBuffer buffer, final int offset)
    {
        return isDiscard(buffer, offset) || (Entry.EPOCH_START == Entry.templateId(buffer, offset) && BooleanType.T ==
            new EpochStartDecoder().wrap(buffer, offset + Entry.HEADER_LENGTH, Entry.blockLength(buffer, offset), 0)
            .lossAccepted());
    }

    private static boolean isDiscard(final DirectBuffer buffer, final int offset)
    {
        return Entry.SUPERSEDED == Entry.templateId(buffer, offset) &&
            Entry.committedTxid(buffer, offset) >= Entry.txid(buffer, offset);
    }

    private static boolean hasOnlyAdvanced(final CycleSummary.Market market)
    {
        return 0 == market.entries() ||
            (0 != market.firstPosition() && market.lastPosition() - market.firstPosition() + 1 == market.entries());
    }

    private void search(final JournalFiles files, final long fromSequence, final long toSequence)
    {
        if (fromSequence > toSequence)
        {
            return;
        }

        try (JournalReader reader = files.newReader(fromSequence))
        {
            int count = 1;
            while (count > 0 && reader.nextSequence() <= toSequence)
            {
                count = reader.poll(this::note, (int)Math.min(POLL_LIMIT, toSequence - reader.nextSequence() + 1));
            }
        }
        catch (final CorruptJournalException | EntryRetiredException ignore)
        {
            // The reader meets the same problem when it gets there, and handles it.
        }
    }

    private boolean note(final long sequence, final DirectBuffer buffer, final int offset, final int length)
    {
        if (length >= Entry.PREFIX_LENGTH && isDiscard(buffer, offset))
        {
            discards.add(new Discard(sequence, Entry.marketId(buffer, offset), Entry.position(buffer, offset)));
            lastSequence = sequence;
        }

        return true;
    }

    /** Returns the handler for a poll that starts at a sequence. */
    EntryHandler filter(final EntryHandler handler, final long nextSequence)
    {
        consumer = handler;

        return nextSequence < lastSequence ? this : handler;
    }

    @Override
    public boolean onEntry(final long sequence, final DirectBuffer buffer, final int offset, final int length)
    {
        for (int i = 0; length >= Entry.PREFIX_LENGTH && i < discards.size(); i++)
        {
            final Discard discard = discards.get(i);
            if (sequence < discard.sequence && discard.marketId == Entry.marketId(buffer, offset) &&
                Entry.takesPosition(Entry.templateId(buffer, offset)) && Entry.position(buffer, offset) >= discard.firstPosition)
            {
                return true;
            }
        }

        return consumer.onEntry(sequence, buffer, offset, length);
    }
}
