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
 * Reads a journal's entries across its cycle files, driven by our own sequence: a hole is an error, whatever the
 * queue's index or end marks say. Of one thread.
 */
public final class CycleReader implements JournalReader
{
    /** Where the files are and how far they may be read. */
    public interface Source
    {
        /** Last sequence that may be handed over; anything behind it is not there for a reader. */
        long readableSequence();

        /** Whether every sequence up to {@link #readableSequence()} must be found. */
        boolean isExact();

        /** The cycle of a sequence, null when it is older than all. */
        Cycle containing(long sequence);

        /** The cycle that follows, null when there is none yet. */
        Cycle after(int cycle);

        /** Looks again where the last file looks damaged, see {@code JournalFiles.lookAgain}. */
        CycleCursor.Step lookAgain(CycleCursor cursor);

        /** First sequence that is still there, as of now. */
        long firstSequence();
    }

    /**
     * Read at once past the page cache. On two shared cores a catch-up waited longer for the disk and for its turn after each
     * piece than it took to read it: with pieces of half the length it sent a tenth fewer frames a second.
     */
    private static final int PIECE_BYTES = 512 << 10;

    private final Source source;
    private final int directBytes;
    private long nextSequence;
    private Path path;
    private CycleFile file;
    private CycleCursor cursor;

    /**
     * @param directBytes  in which blocks finished files are read past the page cache: for much that is read once, beside live
     *                     appends. 0 for through it.
     */
    public CycleReader(final Source source, final long fromSequence, final int directBytes)
    {
        if (fromSequence < 1)
        {
            throw new IllegalArgumentException("sequences begin at 1, not at " + fromSequence);
        }

        this.source = source;
        this.directBytes = directBytes;
        this.nextSequence = fromSequence;
        requireKept();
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
            // So the machine tells of a mapped page that is not there, somewhat later than it was touched. The cursor
            // looks before it touches, so this is left for a bad disk, or a file that is cut in that very moment.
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
        while (count < countLimit && nextSequence <= readable && stand())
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
            else if (!goOn(step))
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

    /** Whether a file is open that holds the next sequence or comes before it. */
    private boolean stand()
    {
        if (null != cursor)
        {
            return true;
        }

        final Cycle cycle = source.containing(nextSequence);
        if (null == cycle)
        {
            requireKept();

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
            file = directBytes > 0 && null != cycle.summary() ?
                CycleFile.openInPassing(cycle.path(), directBytes, false) : CycleFile.open(cycle.path());
            file.bytes().pieceBytes(PIECE_BYTES);
        }
        catch (final NoSuchFileException ex)
        {
            return openElsewhere(cycle, ex);
        }
        catch (final IOException ex)
        {
            throw unreadable(cycle.path(), ex);
        }

        if (CycleDefect.NONE != file.defect())
        {
            throw corrupt(file.defect(), file.defectOffset());
        }

        cursor = file.cursor();
        cursor.skipBatchEnvelopeChecksums();

        return true;
    }

    /** A file that is not there was retired, or moved by a recovery; a file that is lost is what remains. */
    private boolean openElsewhere(final Cycle cycle, final NoSuchFileException cause)
    {
        requireKept();

        final Cycle found = source.containing(nextSequence);
        if (null == found || found.path().equals(cycle.path()))
        {
            throw unreadable(cycle.path(), cause);
        }

        return open(found);
    }

    private boolean goOn(final CycleCursor.Step step)
    {
        if (CycleCursor.Step.DEFECT == step)
        {
            return goOnAfterDefect();
        }

        final Cycle next = source.after(file.cycle());
        if (null != next && next.firstSequence() == cursor.nextSequence())
        {
            // Also without an end mark: the next file says itself that nothing is missing.
            return open(next);
        }

        // A live writer may have appended and rolled since the step, so only a second look is final.
        if (null != next && CycleCursor.Step.ENTRY == cursor.next())
        {
            cursor.stepBack();

            return true;
        }

        if (null != next || source.isExact())
        {
            requireKept();

            throw corrupt(CycleDefect.SEQUENCE, cursor.offset());
        }

        return false;
    }

    private boolean goOnAfterDefect()
    {
        // In a file that was cut short not even the header can be asked any more.
        final CycleCursor.Step again = cursor.mayBeInFlight() && null == source.after(file.cycle()) ?
            source.lookAgain(cursor) : CycleCursor.Step.DEFECT;
        if (CycleCursor.Step.DEFECT == again)
        {
            throw corrupt(cursor.defect(), cursor.offset());
        }

        if (CycleCursor.Step.ENTRY == again)
        {
            cursor.stepBack();

            return true;
        }

        return goOn(again);
    }

    private CorruptJournalException corrupt(final CycleDefect defect, final int offset)
    {
        return new CorruptJournalException(file.path() + " has " + defect.words() + " at offset " + offset +
            ", where sequence " + (null == cursor ? nextSequence : cursor.nextSequence()) +
            " should be. " + (source.isExact() ? Advice.SAVE : Advice.JUDGE));
    }

    private CorruptJournalException unreadable(final Path path, final Throwable cause)
    {
        return new CorruptJournalException(path + " cannot be read, where sequence " + nextSequence + " should be: " +
            cause + ". " + Advice.SAVE, cause);
    }

    /** What retention has deleted is not damaged. */
    private void requireKept()
    {
        if (nextSequence < source.firstSequence())
        {
            throw new EntryRetiredException("sequence " + nextSequence +
                " was deleted by retention; the journal begins at " + source.firstSequence() +
                ". Begin there, or from a snapshot.");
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
