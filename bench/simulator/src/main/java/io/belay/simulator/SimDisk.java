package io.belay.simulator;

import io.belay.journal.JournalReader;
import io.belay.journal.MemoryJournal;
import io.belay.journal.internal.markets.MarketRecord;
import io.belay.replication.internal.fencing.HistoryFence;
import io.belay.wire.Entry;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.file.Path;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The disk of a simulated node. Fsynced entries survive every crash of the process, unless a disk fault is injected.
 */
final class SimDisk
{
    private static final int TAIL_COUNT_MAX = 60;

    /** The sequences of the entries that the node cannot read. */
    final NavigableSet<Long> unreadable = new TreeSet<>();
    /** The stored fences, by market id. */
    final Map<Long, HistoryFence> fences = new TreeMap<>();
    /** The stored market list, by market id. */
    final Map<Long, MarketRecord> marketRecords = new TreeMap<>();
    /** The markets in which a named reader of this machine is behind. */
    final Set<Long> neededMarketIds = new TreeSet<>();

    /** Whether a test lets this disk fill up within a batch, as the mix BATCHES does. */
    boolean tearsBatches;
    private final long journalId;
    private final SimRandom random;
    /** The directory of its snapshots, or null if the mix has none. */
    private final Path snapshots;
    private MemoryJournal journal;
    private boolean isFailing;

    SimDisk(final long journalId, final SimRandom random, final Path snapshots)
    {
        this.journalId = journalId;
        this.random = random;
        this.snapshots = snapshots;
        journal = new MemoryJournal(journalId);
    }

    Path snapshots()
    {
        return snapshots;
    }

    boolean isDeleted(final long marketId)
    {
        return marketRecords.containsKey(marketId) && marketRecords.get(marketId).isDeleted();
    }

    MemoryJournal journal()
    {
        return journal;
    }

    /** Returns copies of the fsynced entries as they were written, by sequence. */
    NavigableMap<Long, UnsafeBuffer> entries()
    {
        final NavigableMap<Long, UnsafeBuffer> entries = new TreeMap<>();
        try (JournalReader reader = journal.newReader(journal.firstSequence()))
        {
            reader.poll((sequence, buffer, offset, length) ->
            {
                final byte[] bytes = new byte[length];
                buffer.getBytes(offset, bytes);
                entries.put(sequence, new UnsafeBuffer(bytes));

                return true;
            }, Integer.MAX_VALUE);
        }

        return entries;
    }

    /** Returns whether an entry of this disk has a position, and has not been superseded. */
    boolean isLive(final DirectBuffer entry)
    {
        return journal.markets().get(Entry.marketId(entry, 0)).chain().holds(entry, 0);
    }

    /** Makes the next fsync fail, after which the journal stays failed until the process restarts. */
    void failNextSync()
    {
        isFailing = true;
        journal.refuseSync();
    }

    boolean isFailing()
    {
        return isFailing;
    }

    /**
     * Handles a crash of the process: all, some or none of the unsynced entries are lost.
     *
     * @return whether any entry was lost.
     */
    boolean onProcessDied()
    {
        final int tail = (int)(journal.appendedSequence() - journal.durableSequence());
        final int kept = isFailing || random.nextBoolean() ? 0 : random.nextInt(tail + 1);
        if (kept > 0)
        {
            final int count = (int)journal.durableSequence() + kept;
            journal.sync();
            journal = journal.cutBehind(count);
        }
        else
        {
            journal.loseUnsynced();
        }

        if (journal.firstSequence() > 1)
        {
            SimSnapshots.trimEpochs(journal); // A MemoryJournal has replayed the deleted entries too.
        }

        isFailing = false;
        journal.full(false);

        return kept < tail;
    }

    /** Returns a random sequence that a few fsynced entries follow. */
    int randomSequenceNearEnd()
    {
        final int count = (int)journal.durableSequence();

        return count - (0 == count ? 0 : 1 + random.nextInt(Math.min(count, TAIL_COUNT_MAX)));
    }

    /** Drops the entries after a sequence although they were fsynced. Call only while the process is down. */
    void loseEntriesAfter(final long sequence)
    {
        journal = journal.cutBehind(sequence);
    }

    /** Returns another disk with a copy of this journal. */
    SimDisk copy()
    {
        final SimDisk copy = new SimDisk(journalId, random, null);
        copy.journal = journal.cutBehind(journal.durableSequence());

        return copy;
    }
}
