package io.belay.journal.tools.read;

import java.io.IOException;
import java.nio.file.Path;

import io.belay.journal.CycleCursor;
import io.belay.journal.CycleDefect;
import io.belay.journal.CycleFile;
import io.belay.journal.CycleSummary;
import io.belay.journal.EntryRetiredException;
import io.belay.journal.JournalFiles;

/**
 * Iterates over the entries of a journal in order, across files, up to the last one written. Never modifies the journal. Not
 * thread-safe.
 * <p>
 * A running node may be appending to the journal, so {@link #next()} may be called again after {@link Step#END}.
 */
public final class EntryWalk implements AutoCloseable
{
    /** The result of {@link #next()}. */
    public enum Step
    {
        /** A file was opened. */
        FILE,
        /** An entry is available from {@link #entry()}. */
        ENTRY,
        /** The end of a file that is followed by another. The file is still open. */
        FILE_END,
        /** The end of the data written so far. */
        END,
        /** Unreadable data, described by {@link #finding()}. The walk cannot continue past it. */
        DEFECT
    }

    private static final int EOF_MARKER_LENGTH = 2 * Integer.BYTES;

    private final FileOrder order;
    private final SchemaCache schemas = new SchemaCache();
    private final EntryView entry = new EntryView();
    private CycleFile file;
    private CycleCursor cursor;
    private Path from;
    private boolean isAtFileEnd;
    private boolean hasEofMarker;
    private boolean hasFoundOtherJournal;
    private long journalId;
    private long nextSequence;
    private long entriesDeletedByRetention;
    private Finding finding;

    /**
     * Creates a walk that is positioned before the journal's first file.
     */
    public EntryWalk(final JournalFiles files)
    {
        this.order = new FileOrder(files);
    }

    /**
     * Restarts the walk at the beginning of the file that contains a sequence, or at the first file if retention has deleted that
     * one. The walk also returns the entries that precede the sequence in that file.
     *
     * @param sequence the sequence of interest.
     * @throws IOException if a file cannot be read.
     */
    public void startNear(final long sequence) throws IOException
    {
        closeFile();
        nextSequence = 0;
        from = null;
        for (final Path path : order.paths())
        {
            try (CycleFile candidate = FileOrder.open(path))
            {
                if (null != candidate)
                {
                    if (CycleDefect.NONE != candidate.defect() ||
                        Long.compareUnsigned(candidate.firstSequence(), sequence) > 0)
                    {
                        break;
                    }

                    from = path;
                }
            }
        }
    }

    /**
     * Advances one step, verifying the entry's envelope.
     *
     * @return what was found.
     * @throws IOException if a file cannot be read.
     */
    public Step next() throws IOException
    {
        return next(true);
    }

    /**
     * Advances one step without verifying the entry's checksum.
     *
     * @return what was found.
     * @throws IOException if a file cannot be read.
     */
    public Step skip() throws IOException
    {
        return next(false);
    }

    /**
     * Skips all entries of the file that was just opened, trusting its summary.
     */
    void skipFile(final CycleSummary summary)
    {
        nextSequence = summary.lastSequence() + 1;
        hasEofMarker = true;
        isAtFileEnd = true;
    }

    private Step next(final boolean checkBytes) throws IOException
    {
        if (null == cursor || isAtFileEnd)
        {
            return openNext();
        }

        final CycleCursor.Step step = checkBytes ? cursor.next() : cursor.skip();
        if (CycleCursor.Step.ENTRY == step)
        {
            return onEntry();
        }

        final Path successor = order.successor(file.path());
        if (null == successor)
        {
            return onLastStep(CycleCursor.Step.DEFECT == step ? reread() : step);
        }

        // The writer finishes a file before it starts the next one, so a second read is conclusive.
        return onFinishedStep(checkBytes ? cursor.next() : cursor.skip(), successor);
    }

    private Step onEntry()
    {
        nextSequence = cursor.nextSequence();
        entry.wrap(
            schemas.last(), cursor.sequence(), cursor.buffer(), cursor.messageOffset(), cursor.messageLength());

        return Step.ENTRY;
    }

    private CycleCursor.Step reread()
    {
        return CycleDefect.INCOMPLETE == cursor.defect() ? CycleCursor.Step.DEFECT : order.reread(cursor);
    }

    /** Handles a step in the last file, where an incomplete entry counts as not yet written. */
    private Step onLastStep(final CycleCursor.Step step)
    {
        if (CycleCursor.Step.ENTRY == step)
        {
            return onEntry();
        }

        hasEofMarker = CycleCursor.Step.SEALED == step;

        return CycleCursor.Step.DEFECT == step && CycleDefect.INCOMPLETE != cursor.defect() ? stopAtInvalidRecord() : Step.END;
    }

    private Step onFinishedStep(final CycleCursor.Step step, final Path successor) throws IOException
    {
        if (CycleCursor.Step.ENTRY == step)
        {
            return onEntry();
        }

        hasEofMarker = CycleCursor.Step.SEALED == step;
        isAtFileEnd = CycleCursor.Step.DEFECT != step || FileOrder.startsWithSequence(successor, nextSequence);

        return isAtFileEnd ? Step.FILE_END : stopAtInvalidRecord();
    }

    private Step stopAtInvalidRecord()
    {
        final Path path = file.path();
        final String description = cursor.defect().words();

        // No writer truncates a visible file, so truncation cannot be the result of a crash.
        return found(CycleDefect.CUT_SHORT == cursor.defect() ?
            Finding.corruption(path, cursor.offset(), cursor.nextSequence(), description) :
            Finding.hole(path, cursor.offset(), cursor.nextSequence(), description));
    }

    private Step found(final Finding newFinding)
    {
        finding = newFinding;

        return Step.DEFECT;
    }

    /** Opens the next file, unless it is the last one and has no valid header yet. */
    private Step openNext() throws IOException
    {
        for (final Path path : order.paths())
        {
            final boolean isNext = null == file ? null == from || FileOrder.compare(path, from) >= 0 :
                FileOrder.compare(path, file.path()) > 0;
            if (!isNext)
            {
                continue;
            }

            final boolean isLast = null == order.successor(path);
            final CycleFile candidate = FileOrder.open(path);
            if (null == candidate)
            {
                return openNext(); // The file was deleted or moved after it was listed.
            }

            if (CycleDefect.NONE == candidate.defect())
            {
                return enter(candidate);
            }

            candidate.close();
            if (isLast && CycleDefect.NEWER_FORMAT != candidate.defect() && !order.isRecovered(path))
            {
                return Step.END; // The file is being created, or its creation was interrupted, so it has no entries.
            }

            return found(headerFinding(candidate));
        }

        return Step.END;
    }

    private Finding headerFinding(final CycleFile candidate)
    {
        final String description = candidate.defect().words();

        return CycleDefect.NEWER_FORMAT == candidate.defect() ?
            Finding.newerFormat(candidate.path(), candidate.defectOffset(), nextSequence, description) :
            Finding.hole(candidate.path(), candidate.defectOffset(), nextSequence, description);
    }

    private Step enter(final CycleFile candidate) throws IOException
    {
        final long first = candidate.firstSequence();
        final long candidateId = candidate.journalId();
        if (0 != journalId && journalId != candidateId)
        {
            candidate.close();
            hasFoundOtherJournal = true;

            return found(Finding.corruption(candidate.path(), 0, nextSequence, "the file belongs to journal " +
                Long.toHexString(candidateId) + ", not to " + Long.toHexString(journalId)));
        }

        if (0 != nextSequence && first != nextSequence)
        {
            final boolean isDeletedByRetention = Long.compareUnsigned(first, nextSequence) > 0 &&
                order.isRetiredBefore(candidate);
            if (!isDeletedByRetention)
            {
                candidate.close();
                if (!candidate.path().equals(order.successor(file.path())))
                {
                    return openNext(); // A recovery was moving the intervening file while the files were listed.
                }

                return found(gap(candidate.path(), first));
            }

            entriesDeletedByRetention += first - nextSequence;
        }

        closeFile();
        file = candidate;
        cursor = candidate.cursor();
        journalId = candidateId;
        nextSequence = first;
        schemas.load(candidate);

        return Step.FILE;
    }

    /** Describes a sequence gap between two files. After an end-of-file marker, a gap is always data loss. */
    private Finding gap(final Path path, final long first)
    {
        final String description = "the file begins with sequence " + Long.toUnsignedString(first) +
            ", but the previous file ends with " + Long.toUnsignedString(nextSequence - 1);

        return hasEofMarker || Long.compareUnsigned(first, nextSequence) < 0 ?
            Finding.corruption(path, 0, nextSequence, description + "; a file between them is missing, or one was replaced") :
            Finding.hole(file.path(), cursor.offset(), nextSequence, description);
    }

    /**
     * Returns the current entry, which is valid until the next step.
     */
    public EntryView entry()
    {
        return entry;
    }

    /**
     * Returns the open file.
     */
    public CycleFile file()
    {
        return file;
    }

    /**
     * Returns the cursor in the open file.
     */
    public CycleCursor cursor()
    {
        return cursor;
    }

    /**
     * Returns whether {@link Step#FILE_END} was returned for the open file, and the next file has not been opened yet.
     */
    public boolean isBetweenFiles()
    {
        return isAtFileEnd;
    }

    /**
     * Returns the offset after the last entry of the open file, and after its end-of-file marker if it has one.
     */
    int endOffset()
    {
        return cursor.offset() + (hasEofMarker ? EOF_MARKER_LENGTH : 0);
    }

    /**
     * Returns whether the open file ends with the end-of-file marker. Valid after {@link Step#FILE_END} or {@link Step#END}.
     */
    public boolean hasEofMarker()
    {
        return hasEofMarker;
    }

    /**
     * Returns the sequence of the next entry, or 0 before the first file.
     */
    public long nextSequence()
    {
        return nextSequence;
    }

    /**
     * Checks whether a different journal has replaced the one that this walk started in, as when a node is resynchronised into an
     * empty directory. The new journal's sequences start again from 1.
     *
     * @return true if the journal was replaced; always false before the first file.
     * @throws IOException if the journal's identity file cannot be read.
     */
    public boolean isReplaced() throws IOException
    {
        if (0 == journalId)
        {
            return false;
        }

        final long currentId = order.journalId();

        return 0 == currentId ? hasFoundOtherJournal : currentId != journalId;
    }

    /**
     * Returns the number of entries that retention deleted before they could be read.
     */
    public long entriesDeletedByRetention()
    {
        return entriesDeletedByRetention;
    }

    /** Throws if retention has deleted entries between the previous file and the one that was just opened. */
    public void requireNoneSkipped()
    {
        requireFrom(nextSequence - entriesDeletedByRetention);
    }

    /** Throws if the file that was just opened begins after a sequence. */
    void requireFrom(final long sequence)
    {
        if (sequence < nextSequence)
        {
            throw new EntryRetiredException("retention deleted sequences " + sequence + " to " + (nextSequence - 1) +
                " before they were read, so the result is incomplete. Read a copy of the journal, or raise the retention limits");
        }
    }

    public Finding finding()
    {
        return finding;
    }

    private void closeFile()
    {
        isAtFileEnd = false;
        hasEofMarker = false;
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
