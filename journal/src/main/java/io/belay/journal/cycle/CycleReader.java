package io.belay.journal.cycle;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

import io.belay.journal.CorruptJournalException;
import io.belay.journal.Cycle;
import io.belay.journal.CycleCursor;
import io.belay.journal.CycleDefect;
import io.belay.journal.CycleFile;
import io.belay.journal.EntryHandler;
import io.belay.journal.EntryRetiredException;
import io.belay.journal.JournalReader;
import io.belay.wire.FrameBatch;

/**
 * Reads a journal's entries across its cycle files, following Belay's own sequence numbers. A gap is an error, regardless of
 * Chronicle Queue's index and end-of-file markers. Not thread-safe.
 */
public final class CycleReader implements JournalReader
{
    /** Locates the cycle files, and limits how far they may be read. */
    public interface Source
    {
        /** Returns the last sequence that may be delivered. Later entries are invisible to the reader. */
        long readableSequence();

        /**
         * Returns whether every sequence up to {@link #readableSequence()} is known to exist, so that a missing one is
         * corruption.
         */
        boolean isExact();

        /** Returns the cycle that contains a sequence, or null if the sequence precedes all cycles. */
        Cycle containing(long sequence);

        /** Returns the cycle that follows the given one, or null if there is none yet. */
        Cycle after(int cycle);

        /**
         * Reads an invalid record in the last file again, since a write may be in progress. See {@code JournalFiles.reread}.
         */
        CycleCursor.Step reread(CycleCursor cursor);

        /** Returns the first sequence that the journal currently has. */
        long firstSequence();
    }

    /**
     * Size of one direct I/O read. On two shared cores, a catch-up spends more time waiting for the disk and the scheduler after
     * each read than reading: with half this size it sends a tenth fewer frames per second.
     */
    private static final int READ_CHUNK_BYTES = 512 << 10;

    private final Source source;
    private final int directBytes;
    private long nextSequence;
    private Path path;
    private CycleFile file;
    private CycleCursor cursor;

    /**
     * Creates a reader that starts at a sequence.
     *
     * @param directBytes block size for reading sealed files with direct I/O, which suits large one-time reads concurrent with
     *                    live appends; or 0 to read through the page cache.
     */
    public CycleReader(final Source source, final long fromSequence, final int directBytes)
    {
        if (fromSequence < 1)
        {
            throw new IllegalArgumentException("sequence numbers start at 1, not at " + fromSequence);
        }

        this.source = source;
        this.directBytes = directBytes;
        this.nextSequence = fromSequence;
        requireRetained();
    }

    @Override
    public int poll(final EntryHandler handler, final int countLimit)
    {
        try
        {
            return read(handler, countLimit);
        }
        catch (final UncheckedIOException ex)
        {
            throw unreadable(path, ex);
        }
        catch (final InternalError ex)
        {
            // The JVM reports an inaccessible mapped page (SIGBUS) this way, some time after the access. The cursor checks the
            // file's length first, so the cause is a faulty disk or a file that was truncated at that very moment.
            throw unreadable(path, ex);
        }
    }

    private int read(final EntryHandler handler, final int countLimit)
    {
        final long readable = source.readableSequence();
        if (null != cursor)
        {
            cursor.forgetLength();
        }

        int count = 0;
        while (count < countLimit && nextSequence <= readable && ensureFileOpen())
        {
            final CycleCursor.Step step = cursor.nextSequence() < nextSequence ? cursor.skip() : cursor.next();
            if (CycleCursor.Step.ENTRY == step)
            {
                if (cursor.sequence() < nextSequence)
                {
                    continue;
                }

                final long first = nextSequence;
                if (!deliver(handler))
                {
                    break;
                }

                count += (int)(nextSequence - first);
            }
            else if (!advanceToNextFile(step))
            {
                break;
            }
        }

        return count;
    }

    private boolean deliver(final EntryHandler handler)
    {
        final FrameBatch batch = handler.acceptsBatch() ? cursor.takeBatch() : null;
        if (null != batch)
        {
            handler.onBatch(nextSequence, batch, batch.count());
            nextSequence += batch.count();
            return true;
        }

        if (!handler.onEntry(nextSequence, cursor.buffer(), cursor.messageOffset(), cursor.messageLength()))
        {
            cursor.stepBack();

            return false;
        }

        nextSequence++;

        return true;
    }

    /** Opens the file of the next sequence, unless a file is open already. Returns false if there is no such file yet. */
    private boolean ensureFileOpen()
    {
        if (null != cursor)
        {
            return true;
        }

        final Cycle cycle = source.containing(nextSequence);
        if (null == cycle)
        {
            requireRetained();

            return false;
        }

        return open(cycle);
    }

    private boolean open(final Cycle cycle)
    {
        closeFile();
        path = cycle.path();
        try
        {
            file = directBytes > 0 && null != cycle.summary() && null == markIn(cycle) ?
                CycleFile.openInPassing(cycle.path(), directBytes, false) : CycleFile.open(cycle.path());
            file.bytes().pieceBytes(READ_CHUNK_BYTES);
        }
        catch (final NoSuchFileException ex)
        {
            return openRelocated(cycle, ex);
        }
        catch (final IOException ex)
        {
            throw unreadable(cycle.path(), ex);
        }

        if (CycleDefect.NONE != file.defect())
        {
            throw corrupt(file.defect(), file.defectOffset());
        }

        cursor = seek(cycle);
        cursor.skipBatchEnvelopeChecksums();

        return true;
    }

    /** Returns a cursor of the open file that is as close before the next sequence as is known. */
    private CycleCursor seek(final Cycle cycle)
    {
        // Looked up after the file was opened, because a repair invalidates the offsets before it replaces the file.
        final RecentRecords.Mark mark = file.bytes() instanceof MappedBytes ? markIn(cycle) : null;
        final boolean isUsable = null != mark && CycleCursor.Step.ENTRY == file.cursor(mark.offset(), mark.sequence()).next();

        return isUsable ? file.cursor(mark.offset(), mark.sequence()) : file.cursor();
    }

    private RecentRecords.Mark markIn(final Cycle cycle)
    {
        return source instanceof DurableCycles own ? own.catalog().markNotAfter(cycle, nextSequence) : null;
    }

    /** Handles a missing file. Unless retention deleted it or a recovery moved it, the file is lost. */
    private boolean openRelocated(final Cycle cycle, final NoSuchFileException cause)
    {
        requireRetained();

        final Cycle found = source.containing(nextSequence);
        if (null == found || found.path().equals(cycle.path()))
        {
            throw unreadable(cycle.path(), cause);
        }

        return open(found);
    }

    private boolean advanceToNextFile(final CycleCursor.Step step)
    {
        if (CycleCursor.Step.DEFECT == step)
        {
            return retryInvalidRecord();
        }

        final Cycle next = source.after(file.cycle());
        if (null != next && next.firstSequence() == cursor.nextSequence())
        {
            // The end-of-file marker is not required: the next file's first sequence proves that nothing is missing.
            return open(next);
        }

        // A running writer may have appended and rolled since the last step, so only a second read is conclusive.
        if (null != next && CycleCursor.Step.ENTRY == cursor.next())
        {
            cursor.stepBack();

            return true;
        }

        if (null != next || source.isExact())
        {
            requireRetained();

            throw corrupt(CycleDefect.SEQUENCE, cursor.offset());
        }

        return false;
    }

    private boolean retryInvalidRecord()
    {
        // If the file was truncated, even its header can no longer be read.
        // If a later file exists, a write that was in progress has ended since, so a second read is conclusive.
        final CycleCursor.Step again = !cursor.mayBeInFlight() ? CycleCursor.Step.DEFECT :
            null == source.after(file.cycle()) ? source.reread(cursor) : cursor.next();
        if (CycleCursor.Step.DEFECT == again)
        {
            throw corrupt(cursor.defect(), cursor.offset());
        }

        if (CycleCursor.Step.ENTRY == again)
        {
            cursor.stepBack();

            return true;
        }

        return advanceToNextFile(again);
    }

    private CorruptJournalException corrupt(final CycleDefect defect, final int offset)
    {
        return new CorruptJournalException(file.path() + " has " + defect.words() + " at offset " + offset +
            ", where sequence " + (null == cursor ? nextSequence : cursor.nextSequence()) +
            " should be. " + (source.isExact() ? CorruptionAdvice.RESTORE : CorruptionAdvice.RUN_VERIFY));
    }

    private CorruptJournalException unreadable(final Path path, final Throwable cause)
    {
        return new CorruptJournalException(path + " cannot be read, where sequence " + nextSequence + " should be: " +
            cause + ". " + CorruptionAdvice.RESTORE, cause);
    }

    /** Throws if retention has deleted the next sequence, so that this case is not reported as corruption. */
    private void requireRetained()
    {
        if (nextSequence < source.firstSequence())
        {
            throw new EntryRetiredException("sequence " + nextSequence +
                " was deleted by retention; the journal begins at " + source.firstSequence() +
                ". Start from that sequence, or from a snapshot.");
        }
    }

    @Override
    public long nextSequence()
    {
        return nextSequence;
    }

    private void closeFile()
    {
        cursor = null;
        if (null != file)
        {
            file.close();
            file = null;
        }
    }

    @Override
    public void close()
    {
        closeFile();
    }
}
