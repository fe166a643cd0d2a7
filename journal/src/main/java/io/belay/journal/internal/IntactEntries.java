package io.belay.journal.internal;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Set;

import io.belay.journal.CorruptJournalException;
import io.belay.journal.Cycle;
import io.belay.journal.EntryHandler;
import io.belay.journal.JournalFiles;
import io.belay.journal.JournalReader;
import io.belay.journal.cycle.CorruptionAdvice;
import io.belay.journal.cycle.Envelope;
import io.belay.journal.cycle.JournalPaths;
import io.belay.journal.disk.KernelDisk;
import io.belay.wire.Entry;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2LongCounterMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads one damaged cycle file. Each lost entry is delivered with a length of 0, so that sequences have no gaps. Blocks on disk
 * I/O. Not thread-safe.
 */
public final class IntactEntries implements JournalReader
{
    private static final UnsafeBuffer LOST = new UnsafeBuffer(new byte[0]);

    private final Cycle cycle;
    private final long lastSequence;
    private final IntactRecords records;
    /** The entries of the current record that have not been delivered. */
    private final ArrayDeque<Copy> copies = new ArrayDeque<>();
    private long nextSequence;

    private record Copy(long sequence, UnsafeBuffer bytes)
    {
    }

    IntactEntries(final JournalStorage storage, final Cycle cycle, final long fromSequence, final long lastSequence)
        throws IOException
    {
        this.cycle = cycle;
        this.lastSequence = lastSequence;
        records = IntactRecords.of(storage, cycle, lastSequence);
        nextSequence = fromSequence;
    }

    /**
     * Opens the file that contains a sequence, if its summary proves that none of the given markets has lost an entry. Otherwise
     * returns null.
     */
    public static IntactEntries openIfComplete(final JournalFiles files, final long fromSequence, final Set<Long> marketIds)
        throws IOException
    {
        final Cycle cycle = files.cycles().stream().filter((each) -> null != each.summary() &&
            each.firstSequence() <= fromSequence && fromSequence <= each.summary().lastSequence()).findFirst().orElse(null);
        if (null == cycle)
        {
            return null;
        }

        final JournalStorage storage =
            new JournalStorage(new JournalPaths(files.directory()), cycle.summary().journalId(), new KernelDisk(), 0, 0);
        final IntactEntries entries = new IntactEntries(storage, cycle, fromSequence, cycle.summary().lastSequence());
        boolean isComplete = false;
        try
        {
            isComplete = entries.hasAllOf(marketIds);

            return isComplete ? entries : null;
        }
        finally
        {
            CloseHelper.close(isComplete ? null : entries);
        }
    }

    private boolean hasAllOf(final Set<Long> marketIds) throws IOException
    {
        final Long2LongCounterMap counts = new Long2LongCounterMap(0);
        records.forEachRecord(
            (buffer, envelope, count) -> counts.addAndGet(Entry.marketId(buffer, envelope + Envelope.LENGTH), count));

        return cycle.summary().markets().stream().filter((market) -> marketIds.contains(market.marketId()))
            .allMatch((market) -> market.entries() == counts.get(market.marketId()));
    }

    @Override
    public int poll(final EntryHandler handler, final int countLimit)
    {
        int count = 0;
        for (; count < countLimit && !isAtEnd(); count++)
        {
            final Copy copy = nextIntact();
            final UnsafeBuffer entry = null != copy && copy.sequence == nextSequence ? copy.bytes : LOST;
            if (!handler.onEntry(nextSequence, entry, 0, entry.capacity()))
            {
                break;
            }

            nextSequence++;
        }

        return count;
    }

    private Copy nextIntact()
    {
        if (!copies.isEmpty() && copies.getFirst().sequence < nextSequence)
        {
            copies.removeFirst();
        }

        try
        {
            boolean hasMore = true;
            while (copies.isEmpty() && hasMore)
            {
                hasMore = records.nextRecord(this::copy);
            }
        }
        catch (final IOException ex)
        {
            throw new CorruptJournalException(cycle.path() + " cannot be read: " + ex + ". " + CorruptionAdvice.RESTORE, ex);
        }

        return copies.peekFirst();
    }

    private boolean copy(final long sequence, final DirectBuffer buffer, final int offset, final int length)
    {
        if (sequence >= nextSequence)
        {
            final byte[] bytes = new byte[length];
            buffer.getBytes(offset, bytes);
            copies.add(new Copy(sequence, new UnsafeBuffer(bytes)));
        }

        return true;
    }

    /** Returns whether the next sequence is in another file. */
    public boolean isAtEnd()
    {
        return nextSequence > lastSequence;
    }

    @Override
    public long nextSequence()
    {
        return nextSequence;
    }

    @Override
    public void close()
    {
        records.close();
    }
}
