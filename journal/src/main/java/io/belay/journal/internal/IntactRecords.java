package io.belay.journal.internal;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

import io.belay.journal.Cycle;
import io.belay.journal.CycleFile;
import io.belay.journal.EntryHandler;
import io.belay.journal.cycle.Envelope;
import io.belay.journal.disk.internal.ReusedFile;
import io.belay.sbe.journal.CycleHeaderDecoder;
import io.belay.wire.Crc32c;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.FrameBatch;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * Finds the intact records of a damaged cycle file. Not thread-safe.
 * <p>
 * After an invalid record, the search continues in steps of four bytes. It can then find bytes that only look like a record: a
 * payload that contains one, or a sector that was written to the wrong place. Of two runs of records whose sequences are out of
 * order, only the longer one is therefore kept.
 */
final class IntactRecords implements AutoCloseable
{
    private static final int WORD = Integer.BYTES;
    private static final int MESSAGE_OFFSET = WORD + Envelope.LENGTH;

    private final DeviceReader file;
    private final Crc32c crc = new Crc32c();
    private final FrameBatch batch = new FrameBatch();
    private final List<Run> runs = new ArrayList<>();
    /** The records of the {@link LocalEntriesFile}, or null if they are not used. */
    private IntactRecords copy;
    private byte[] header;
    private long[] lastSequences = {};
    private long previousEnd;
    private long expectedSequence;
    private boolean hasBatches;
    private long syncedSequence;
    /** The index of the current record's envelope in the file's buffer. */
    private int envelope;
    private int nextRun;
    private long nextOffset;

    /** Receives a record, whose envelope starts at an index and which takes a number of sequences. */
    @FunctionalInterface
    interface RecordHandler
    {
        void onRecord(DirectBuffer buffer, int envelope, int count) throws IOException;
    }

    /** Adjacent records with consecutive sequences. */
    private static final class Run
    {
        private long offset;
        private long endOffset;
        private long firstSequence;
        private long nextSequence;
        private long syncedSequence;

        long length()
        {
            return endOffset - offset;
        }
    }

    private IntactRecords(final JournalStorage storage)
    {
        file = new DeviceReader(storage);
    }

    /** Searches a file for the records from its first sequence to {@code lastSequence}. */
    static IntactRecords of(final JournalStorage storage, final Cycle cycle, final long lastSequence) throws IOException
    {
        final IntactRecords records = new IntactRecords(storage);
        try
        {
            records.file.open(cycle.path());
            records.search(storage.journalId(), cycle, lastSequence);

            return records;
        }
        catch (final IOException | RuntimeException ex)
        {
            records.close();
            throw ex;
        }
    }

    /** Searches only the file's {@link LocalEntriesFile}. */
    static IntactRecords ofCopy(final JournalStorage storage, final Cycle cycle, final long lastSequence) throws IOException
    {
        final Path path = LocalEntriesFile.pathOf(storage, cycle.cycle());

        return of(storage, new Cycle(path, cycle.cycle(), cycle.firstSequence(), null), lastSequence);
    }

    /** Like {@link #of}, but the header and the forEach methods take what the file has lost from its {@link LocalEntriesFile}. */
    static IntactRecords withCopy(final JournalStorage storage, final Cycle cycle, final long lastSequence) throws IOException
    {
        final IntactRecords records = of(storage, cycle, lastSequence);
        try
        {
            records.copy = ofCopy(storage, cycle, lastSequence);
            records.header = null == records.header ? records.copy.header : records.header;
            records.hasBatches |= records.copy.hasBatches;

            return records;
        }
        catch (final IOException | RuntimeException ex)
        {
            records.close();
            throw ex;
        }
    }

    private void search(final long journalId, final Cycle cycle, final long lastSequence) throws IOException
    {
        final boolean isReused = file.length() >= ReusedFile.MARK_LENGTH &&
            ReusedFile.mark().equals(file.bytes(file.length() - ReusedFile.MARK_LENGTH, ReusedFile.MARK_LENGTH));
        Run run = null;
        long offset = 0;
        while (offset + MESSAGE_OFFSET <= file.length() &&
            (null == run || run.firstSequence > cycle.firstSequence() || run.nextSequence <= lastSequence))
        {
            // The length of a stale record may extend over new ones.
            final int length = isReused && isStale(offset, cycle) ? 0 : declaredLength(offset);
            final int count = 0 == length ? 0 : verify(offset, length);
            final long sequence = 0 == count ? 0 : Envelope.sequence(file.buffer(), envelope);
            if (count > 0 && CycleHeaderDecoder.TEMPLATE_ID == templateId())
            {
                if (null == run && null == header && !acceptHeader(journalId, cycle))
                {
                    return;
                }
            }
            else if (sequence >= cycle.firstSequence() && sequence <= lastSequence - count + 1 && !isEmbedded(offset, sequence))
            {
                if (null == run || run.endOffset != offset || run.nextSequence != sequence)
                {
                    add(run);
                    run = new Run();
                    run.offset = offset;
                    run.firstSequence = sequence;
                }

                run.endOffset = offset + length;
                run.nextSequence = sequence + count;
                run.syncedSequence = Math.max(run.syncedSequence, Envelope.synced(file.buffer(), envelope));
                hasBatches |= FrameBatch.TEMPLATE_ID == templateId();
            }

            if (count > 0)
            {
                previousEnd = offset + length;
                expectedSequence = sequence + count;
            }

            offset += Math.max(WORD, length);
        }

        add(run);
        lastSequences = runs.stream().mapToLong((kept) -> kept.nextSequence - 1).toArray();
        syncedSequence = runs.stream().mapToLong((kept) -> kept.syncedSequence).max().orElse(0);
    }

    private boolean isStale(final long offset, final Cycle cycle) throws IOException
    {
        final int index = file.load(offset, MESSAGE_OFFSET);

        return Envelope.sequence(file.buffer(), index + WORD) < cycle.firstSequence() - 1;
    }

    private void add(final Run run)
    {
        if (null == run)
        {
            return;
        }

        int from = runs.size();
        long conflictingBytes = 0;
        while (from > 0 && runs.get(from - 1).nextSequence > run.firstSequence)
        {
            conflictingBytes += runs.get(--from).length();
        }

        if (run.length() > conflictingBytes)
        {
            runs.subList(from, runs.size()).clear();
            runs.add(run);
        }
    }

    /**
     * Returns whether a record has the sequence of the invalid record in which it lies. Only Chronicle Queue's index pages, of 64
     * KiB, take space but no sequence.
     */
    private boolean isEmbedded(final long offset, final long sequence)
    {
        return sequence == expectedSequence && offset > previousEnd && offset - previousEnd < 64 << 10;
    }

    /** Returns the length of the record at an offset if its length word and its envelope agree, and otherwise 0. */
    private int declaredLength(final long offset) throws IOException
    {
        final int index = file.load(offset, MESSAGE_OFFSET);
        final int word = file.buffer().getInt(index, LITTLE_ENDIAN);
        final boolean isValid = Envelope.hasMagic(file.buffer(), index + WORD) &&
            word >= Envelope.LENGTH + Entry.HEADER_LENGTH && word <= file.length() - offset - WORD &&
            word == Envelope.alignedLength(Envelope.length(file.buffer(), index + WORD));

        return isValid ? WORD + word : 0;
    }

    /** Loads a record, and returns the number of its entries, or 0 if it is corrupt. */
    private int verify(final long offset, final int length) throws IOException
    {
        envelope = file.load(offset, length) + WORD;
        final DirectBuffer buffer = file.buffer();
        final int message = envelope + Envelope.LENGTH;
        if (!Envelope.isIntact(buffer, envelope, envelope - WORD + length, crc))
        {
            return 0;
        }

        if (FrameBatch.TEMPLATE_ID != templateId())
        {
            return 1;
        }

        final int batchLength = Envelope.length(buffer, envelope);

        return Defect.NONE == FrameBatch.check(buffer, message, batchLength) && crc.matches(buffer, message, batchLength) ?
            FrameBatch.count(buffer, message) : 0;
    }

    private int templateId()
    {
        return Entry.templateId(file.buffer(), envelope + Envelope.LENGTH);
    }

    /** Returns false if the header is that of another file, whose records must not be used. */
    private boolean acceptHeader(final long journalId, final Cycle cycle)
    {
        final CycleHeaderDecoder decoder = new CycleHeaderDecoder().wrap(
            file.buffer(), envelope + Envelope.LENGTH + Entry.HEADER_LENGTH, CycleHeaderDecoder.BLOCK_LENGTH, 0);
        if (journalId != decoder.journalId() || cycle.cycle() != (int)decoder.cycle())
        {
            return false;
        }

        hasBatches = CycleFile.BATCH_FORMAT_VERSION == decoder.formatVersion();
        header = new byte[Envelope.length(file.buffer(), envelope)];
        file.buffer().getBytes(envelope + Envelope.LENGTH, header);

        return true;
    }

    /** Reads and verifies the records again, and throws if the damage has spread since the search. */
    void forEachRecord(final RecordHandler handler) throws IOException
    {
        long next = 0;
        for (final Run run : runs)
        {
            forEachCopy(next, run.firstSequence, handler);
            read(run, handler);
            next = run.nextSequence;
        }

        forEachCopy(next, Long.MAX_VALUE, handler);
    }

    private void forEachCopy(final long from, final long end, final RecordHandler handler) throws IOException
    {
        if (null == copy || from == end)
        {
            return;
        }

        for (int i = copy.firstRunAfter(from); i < copy.runs.size() && copy.runs.get(i).firstSequence < end; i++)
        {
            copy.read(copy.runs.get(i), (buffer, index, count) ->
            {
                if (Envelope.sequence(buffer, index) >= from && Envelope.sequence(buffer, index) + count <= end)
                {
                    handler.onRecord(buffer, index, count);
                }
            });
        }
    }

    boolean isCopied(final long sequence)
    {
        final int index = copy.firstRunAfter(sequence);

        return index < copy.runs.size() && copy.runs.get(index).firstSequence <= sequence;
    }

    /** Returns the index of the first run that has this sequence or a later one. */
    private int firstRunAfter(final long sequence)
    {
        final int index = Arrays.binarySearch(lastSequences, sequence);

        return index < 0 ? -index - 1 : index;
    }

    /** Like {@link #forEachRecord}, but expands batches. Ignores the handler's result. */
    void forEachEntry(final EntryHandler handler) throws IOException
    {
        forEachRecord(expanding(handler));
    }

    /** Like {@link #forEachEntry}, with one record per call. Returns false if there is none left. */
    boolean nextRecord(final EntryHandler handler) throws IOException
    {
        if (nextRun == runs.size())
        {
            return false;
        }

        final Run run = runs.get(nextRun);
        nextOffset = Math.max(nextOffset, run.offset);
        nextOffset += read(nextOffset, expanding(handler));
        nextRun += nextOffset < run.endOffset ? 0 : 1;

        return true;
    }

    private void read(final Run run, final RecordHandler handler) throws IOException
    {
        long offset = run.offset;
        while (offset < run.endOffset)
        {
            offset += read(offset, handler);
        }
    }

    /** Passes the record at an offset to a handler, and returns its length. */
    private int read(final long offset, final RecordHandler handler) throws IOException
    {
        final int length = declaredLength(offset);
        final int count = 0 == length ? 0 : verify(offset, length);
        if (0 == count)
        {
            throw new IOException("the record at offset " + offset + " has become unreadable");
        }

        handler.onRecord(file.buffer(), envelope, count);

        return length;
    }

    private RecordHandler expanding(final EntryHandler handler)
    {
        return (buffer, index, count) ->
        {
            final long sequence = Envelope.sequence(buffer, index);
            if (FrameBatch.TEMPLATE_ID == Entry.templateId(buffer, index + Envelope.LENGTH))
            {
                handler.onBatch(sequence, batch.wrap(buffer, index + Envelope.LENGTH), count);
            }
            else
            {
                handler.onEntry(sequence, buffer, index + Envelope.LENGTH, Envelope.length(buffer, index));
            }
        };
    }

    /** Returns the CycleHeader message, or null if it is lost. */
    byte[] header()
    {
        return header;
    }

    /** Returns whether the file is known to have the format that allows batches. */
    boolean hasBatches()
    {
        return hasBatches;
    }

    long recordBytes()
    {
        return runs.stream().mapToLong(Run::length).sum();
    }

    long entryCount()
    {
        return runs.stream().mapToLong((run) -> run.nextSequence - run.firstSequence).sum();
    }

    /** Returns the sequence at which a torn tail starts: the first missing one that is not known to have been fsynced. */
    long tailSequence(final long knownSynced)
    {
        long next = Math.max(knownSynced, syncedSequence) + 1;
        for (final Run run : runs)
        {
            next = run.firstSequence <= next ? Math.max(next, run.nextSequence) : next;
        }

        return next;
    }

    /** Returns the last intact sequence, or 0 if there is none. */
    long lastSequence()
    {
        return runs.isEmpty() ? 0 : runs.get(runs.size() - 1).nextSequence - 1;
    }

    String describeDamage()
    {
        return file.describeDamage();
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(copy, file);
    }
}
