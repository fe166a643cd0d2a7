package io.belay.journal;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToLongFunction;

import io.belay.support.api.PublicApi;
import io.belay.wire.Entry;
import io.belay.wire.FrameBatch;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * An in-memory {@link Journal} for tests and simulation. Nothing survives the process. Additional methods inject the faults of a
 * real disk: loss of unsynced entries, a failed fsync and a full disk. Call them on the writer thread.
 * <pre>{@code
 * MemoryJournal journal = new MemoryJournal(1);
 * journal.append(entry, 0, length);
 * journal.sync();
 * journal.append(nextEntry, 0, nextLength);
 *
 * journal.loseUnsynced(); // simulates a power loss
 * long last = journal.appendedSequence(); // 1
 * }</pre>
 */
@PublicApi
public final class MemoryJournal implements Journal
{
    private final long journalId;
    private final int entryLengthMax;
    private final List<byte[]> entries = new ArrayList<>();
    /** The batches that an on-disk journal would store as one record, by first sequence. Their frames are entries too. */
    private final Map<Long, UnsafeBuffer> batches = new ConcurrentHashMap<>();
    private Markets markets = new Markets();
    private volatile long durableSequence;
    private volatile long firstSequence = 1;
    private volatile long sealedSequence;
    private JournalFailedException failure;
    private boolean failsNextSync;
    private long sequenceMax = Long.MAX_VALUE;
    private volatile boolean hasRoom = true;
    private boolean isClosed;

    /**
     * Creates an empty journal without a limit on the length of entries.
     *
     * @param journalId the id of the journal.
     */
    public MemoryJournal(final long journalId)
    {
        this(journalId, Integer.MAX_VALUE);
    }

    /**
     * Creates an empty journal with a limit on the length of entries.
     *
     * @param journalId      the id of the journal.
     * @param entryLengthMax the maximum length of an entry in bytes.
     */
    public MemoryJournal(final long journalId, final int entryLengthMax)
    {
        this.journalId = journalId;
        this.entryLengthMax = entryLengthMax;
    }

    @Override
    public long journalId()
    {
        return journalId;
    }

    @Override
    public long append(final DirectBuffer buffer, final int offset, final int length)
    {
        checkWritable();
        if (length < Entry.HEADER_LENGTH || length > entryLengthMax)
        {
            throw new IllegalArgumentException(
                "entry length must be " + Entry.HEADER_LENGTH + " to " + entryLengthMax + " bytes, not " + length);
        }

        if (appendedSequence() >= sequenceMax)
        {
            throw new JournalFullException(
                "in-memory journal is full at sequence " + appendedSequence() + " (injected fault)");
        }

        final byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);
        synchronized (entries)
        {
            entries.add(bytes);
        }

        onEntry(bytes);

        return appendedSequence();
    }

    @Override
    public void appendBatch(final FrameBatch batch)
    {
        final long first = appendedSequence() + 1;
        Journal.super.appendBatch(batch);
        if (batch.isCompact())
        {
            final byte[] bytes = new byte[batch.length()];
            batch.buffer().getBytes(batch.offset(), bytes);
            batches.put(first, new UnsafeBuffer(bytes));
        }
    }

    private void removeIncompleteBatches()
    {
        batches.entrySet().removeIf((batch) -> batch.getKey() + FrameBatch.count(batch.getValue(), 0) - 1 > appendedSequence());
    }

    private void onEntry(final byte[] bytes)
    {
        if (bytes.length >= Entry.PREFIX_LENGTH)
        {
            markets.onEntry(new UnsafeBuffer(bytes), 0);
        }
    }

    @Override
    public int entryLengthMax()
    {
        return entryLengthMax;
    }

    @Override
    public void sync()
    {
        syncUpTo(appendedSequence());
    }

    /**
     * Like {@link #sync()}, but simulates an fsync during which more entries were appended.
     *
     * @param sequence the last entry that becomes durable.
     */
    public void syncUpTo(final long sequence)
    {
        checkWritable();
        if (failsNextSync)
        {
            failure = new JournalFailedException("in-memory journal failed to sync (injected fault)");
            throw failure;
        }

        durableSequence = Math.max(durableSequence, Math.min(sequence, appendedSequence()));
    }

    private void checkWritable()
    {
        if (null != failure)
        {
            throw new JournalFailedException(
                "the journal has failed and rejects appends and syncs: " + failure.getMessage(), failure);
        }

        if (isClosed)
        {
            throw new IllegalStateException("in-memory journal is closed");
        }
    }

    @Override
    public long appendedSequence()
    {
        synchronized (entries)
        {
            return entries.size();
        }
    }

    @Override
    public long durableSequence()
    {
        return durableSequence;
    }

    @Override
    public Markets markets()
    {
        return markets;
    }

    @Override
    public JournalReader newReader(final long fromSequence)
    {
        return openReader(fromSequence, false);
    }

    /** Returns a reader that passes compact batches whole to a handler that accepts them. It has no thread of its own. */
    @Override
    public JournalReader readAhead(final long fromSequence)
    {
        return openReader(fromSequence, true);
    }

    private JournalReader openReader(final long fromSequence, final boolean readsBatches)
    {
        if (fromSequence < 1)
        {
            throw new IllegalArgumentException("sequence must be at least 1, not " + fromSequence);
        }

        final Reader reader = new Reader(fromSequence, readsBatches);
        reader.checkRetained();

        return reader;
    }

    /**
     * {@inheritDoc}
     * <p>
     * The result is exact for entries that have been {@link #seal() sealed}.
     */
    @Override
    public long sequenceNotAfter(final long marketId, final long position)
    {
        final UnsafeBuffer entry = new UnsafeBuffer();
        synchronized (entries)
        {
            // Positions decrease only where entries are superseded, so the last entry with this position or a lower one cannot
            // come after the live entry.
            for (long sequence = sealedSequence; sequence >= firstSequence; sequence--)
            {
                entry.wrap(entries.get((int)sequence - 1));
                if (entry.capacity() >= Entry.PREFIX_LENGTH && marketId == Entry.marketId(entry, 0) &&
                    Entry.position(entry, 0) <= position)
                {
                    return sequence;
                }
            }
        }

        return firstSequence;
    }

    @Override
    public long sequenceAfterTxid(final long marketId, final long txid)
    {
        final UnsafeBuffer entry = new UnsafeBuffer();
        long sequence = firstSequence;
        synchronized (entries)
        {
            for (; sequence <= sealedSequence; sequence++)
            {
                entry.wrap(entries.get((int)sequence - 1));
                if (entry.capacity() >= Entry.PREFIX_LENGTH && Entry.WAL_FRAME == Entry.templateId(entry, 0) &&
                    marketId == Entry.marketId(entry, 0) && Entry.txid(entry, 0) > txid)
                {
                    break;
                }
            }
        }

        return sequence;
    }

    @Override
    public long firstTxid(final long marketId)
    {
        if (1 == firstSequence)
        {
            return 1;
        }

        final MarketHistory history = markets.get(marketId);

        return lowest(null == history ? 1 : 1 + history.lastTxid(), (entry) ->
            Entry.WAL_FRAME == Entry.templateId(entry, 0) && marketId == Entry.marketId(entry, 0) ?
                Entry.txid(entry, 0) : Long.MAX_VALUE);
    }

    @Override
    public long firstPosition(final long marketId)
    {
        final MarketHistory history = markets.get(marketId);

        return lowest(null == history ? 1 : 1 + history.lastPosition(), (entry) ->
            marketId == Entry.marketId(entry, 0) && Entry.takesPosition(Entry.templateId(entry, 0)) ?
                Entry.position(entry, 0) : Long.MAX_VALUE);
    }

    /**
     * Returns the lowest number among the retained entries. Superseded numbers are reused later, so all higher ones exist too.
     */
    private long lowest(final long nextNumber, final ToLongFunction<DirectBuffer> number)
    {
        long lowest = nextNumber;
        final UnsafeBuffer entry = new UnsafeBuffer();
        synchronized (entries)
        {
            for (int i = (int)firstSequence - 1; i < entries.size(); i++)
            {
                entry.wrap(entries.get(i));
                lowest = Math.min(lowest, number.applyAsLong(entry));
            }
        }

        return lowest;
    }

    /**
     * Returns the journal that a restart would find if only the first entries had survived. This journal is not modified.
     *
     * @param count the number of entries that survive.
     * @return a new journal with the same id, which contains those entries as durable ones.
     */
    public MemoryJournal cutBehind(final long count)
    {
        final MemoryJournal truncated = new MemoryJournal(journalId, entryLengthMax);
        synchronized (entries)
        {
            truncated.entries.addAll(entries.subList(0, (int)count));
        }

        truncated.batches.putAll(batches);
        truncated.removeIncompleteBatches();
        truncated.entries.forEach(truncated::onEntry);
        truncated.durableSequence = count;
        truncated.firstSequence = Math.min(firstSequence, count + 1);
        truncated.sealedSequence = Math.min(sealedSequence, count);

        return truncated;
    }

    /**
     * Simulates a power loss and restart: discards the entries that were not synced, clears any failure, and reopens the journal.
     */
    public void loseUnsynced()
    {
        synchronized (entries)
        {
            entries.subList((int)durableSequence, entries.size()).clear();
        }

        removeIncompleteBatches();
        markets = new Markets();
        entries.forEach(this::onEntry);
        failure = null;
        failsNextSync = false;
        isClosed = false;
    }

    /** Makes the next {@link #sync()} throw {@link JournalFailedException}, which fails the journal. */
    public void refuseSync()
    {
        failsNextSync = true;
    }

    /**
     * Simulates a full disk, or ends the simulation. Does not affect {@link #hasRoom()}.
     *
     * @param full whether appends throw {@link JournalFullException} from now on.
     */
    public void full(final boolean full)
    {
        sequenceMax = full ? 0 : Long.MAX_VALUE;
    }

    /**
     * Simulates a disk that becomes full later, for example in the middle of a batch.
     *
     * @param count the number of entries that are still accepted.
     */
    public void fullAfter(final int count)
    {
        sequenceMax = appendedSequence() + count;
    }

    /**
     * Sets the result of {@link #hasRoom()}, which is initially true.
     *
     * @param room whether owners should accept new appends.
     */
    public void room(final boolean room)
    {
        hasRoom = room;
    }

    @Override
    public boolean hasRoom()
    {
        return hasRoom;
    }

    /** Makes all durable entries available to {@link #sequenceNotAfter}, as sealing a file does in an on-disk journal. */
    public void seal()
    {
        sealedSequence = durableSequence;
    }

    /**
     * Returns the sequence of the oldest entry that {@link #retireBefore} has not deleted.
     */
    public long firstSequence()
    {
        return firstSequence;
    }

    /**
     * Simulates retention: reading an earlier entry throws {@link EntryRetiredException}. No memory is freed.
     *
     * @param sequence the first sequence that remains readable.
     */
    public void retireBefore(final long sequence)
    {
        firstSequence = sequence;
    }

    @Override
    public void close()
    {
        if (!isClosed && null == failure)
        {
            sync();
        }

        isClosed = true;
    }

    private final class Reader implements JournalReader
    {
        private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
        /** Null if the reader delivers only single entries. */
        private final FrameBatch batch;
        private long nextSequence;

        Reader(final long fromSequence, final boolean readsBatches)
        {
            batch = readsBatches ? new FrameBatch() : null;
            nextSequence = fromSequence;
        }

        void checkRetained()
        {
            if (nextSequence < firstSequence)
            {
                throw new EntryRetiredException("sequence " + nextSequence +
                    " was deleted by retention; the journal begins at " + firstSequence);
            }
        }

        @Override
        public int poll(final EntryHandler handler, final int countLimit)
        {
            final long durable = durableSequence;
            int count = 0;
            while (count < countLimit && nextSequence <= durable)
            {
                checkRetained();
                if (null != batch && handler.acceptsBatch() && batches.containsKey(nextSequence))
                {
                    handler.onBatch(nextSequence, batch.wrap(batches.get(nextSequence), 0), batch.count());
                    nextSequence += batch.count();
                    count += batch.count();
                    continue;
                }

                final byte[] bytes;
                synchronized (entries)
                {
                    bytes = entries.get((int)nextSequence - 1);
                }

                buffer.wrap(bytes);
                if (!handler.onEntry(nextSequence, buffer, 0, bytes.length))
                {
                    break;
                }

                nextSequence++;
                count++;
            }

            return count;
        }

        @Override
        public long nextSequence()
        {
            return nextSequence;
        }

        @Override
        public void close()
        {
            buffer.wrap(0, 0);
        }
    }

    @Override
    public void forgetMarket(final long marketId)
    {
        markets.remove(marketId);
    }
}
