package io.belay.simulator;

import java.util.Set;

import io.belay.journal.CorruptJournalException;
import io.belay.journal.EntryHandler;
import io.belay.journal.Journal;
import io.belay.journal.JournalReader;
import io.belay.journal.Markets;
import io.belay.journal.internal.SalvageReader;
import io.belay.wire.FrameBatch;
import org.agrona.DirectBuffer;

/** A node's view of its journal, in which some entries are unreadable. The simulator's checks still see the original entries. */
final class SimDamagedJournal implements Journal, SalvageReader.Source
{
    private final Journal journal;
    private final Set<Long> unreadable;

    SimDamagedJournal(final Journal journal, final Set<Long> unreadable)
    {
        this.journal = journal;
        this.unreadable = unreadable;
    }

    @Override
    public JournalReader newReader(final long fromSequence)
    {
        return new Reader(journal.newReader(fromSequence), false);
    }

    @Override
    public JournalReader readAhead(final long fromSequence)
    {
        return new Reader(journal.readAhead(fromSequence), false);
    }

    @Override
    public JournalReader readPastDamage(final long fromSequence)
    {
        return new Reader(journal.newReader(fromSequence), true);
    }

    private final class Reader implements JournalReader
    {
        private final JournalReader reader;
        private final boolean skipsDamage;

        Reader(final JournalReader reader, final boolean skipsDamage)
        {
            this.reader = reader;
            this.skipsDamage = skipsDamage;
        }

        @Override
        public int poll(final EntryHandler handler, final int countLimit)
        {
            return reader.poll(unreadable.isEmpty() ? handler : (sequence, buffer, offset, length) ->
            {
                if (!skipsDamage && unreadable.contains(sequence))
                {
                    throw new CorruptJournalException("sequence " + sequence + " is unreadable (injected fault)");
                }

                return handler.onEntry(sequence, buffer, offset, unreadable.contains(sequence) ? 0 : length);
            }, countLimit);
        }

        @Override
        public long nextSequence()
        {
            return reader.nextSequence();
        }

        @Override
        public void close()
        {
            reader.close();
        }
    }

    @Override
    public long journalId()
    {
        return journal.journalId();
    }

    @Override
    public long append(final DirectBuffer buffer, final int offset, final int length)
    {
        return journal.append(buffer, offset, length);
    }

    @Override
    public void appendBatch(final FrameBatch batch)
    {
        journal.appendBatch(batch);
    }

    @Override
    public boolean hasRoom()
    {
        return journal.hasRoom();
    }

    @Override
    public int entryLengthMax()
    {
        return journal.entryLengthMax();
    }

    @Override
    public void sync()
    {
        journal.sync();
    }

    @Override
    public long appendedSequence()
    {
        return journal.appendedSequence();
    }

    @Override
    public long durableSequence()
    {
        return journal.durableSequence();
    }

    @Override
    public Markets markets()
    {
        return journal.markets();
    }

    @Override
    public long sequenceNotAfter(final long marketId, final long position)
    {
        return journal.sequenceNotAfter(marketId, position);
    }

    @Override
    public long sequenceAfterTxid(final long marketId, final long txid)
    {
        return journal.sequenceAfterTxid(marketId, txid);
    }

    @Override
    public long firstTxid(final long marketId)
    {
        return journal.firstTxid(marketId);
    }

    @Override
    public long firstPosition(final long marketId)
    {
        return journal.firstPosition(marketId);
    }

    @Override
    public void close()
    {
        journal.close();
    }
}
