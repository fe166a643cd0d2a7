package io.belay.journal.chronicle;

import io.belay.journal.CorruptJournalException;
import io.belay.journal.CycleCursor;
import io.belay.journal.CycleDefect;
import io.belay.journal.CycleFile;
import io.belay.journal.CycleSummary;
import io.belay.journal.Markets;
import io.belay.journal.NewerFormatException;
import io.belay.journal.cycle.CorruptionAdvice;
import io.belay.journal.cycle.CycleCatalog;
import io.belay.journal.cycle.CycleMap;
import io.belay.journal.cycle.CycleName;
import io.belay.journal.cycle.JournalPaths;
import io.belay.journal.cycle.MarkerFile;
import io.belay.journal.cycle.MissingEntry;
import io.belay.journal.cycle.RetentionMarker;
import io.belay.journal.cycle.SealedMarkets;
import io.belay.journal.internal.summary.Summaries;
import io.belay.wire.Entry;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * Finds the longest valid prefix of a journal, and fails if data that was once fsynced is missing. Does not modify any file.
 * <p>
 * A sealed file is represented by its summary, see {@link SealedFiles}. Any other file is read from its start to its end-of-file
 * marker, its first invalid record, or its unwritten space. The valid prefix ends at the first gap. If {@link MissingEntry} finds
 * proof that an entry which may have been acknowledged is missing there, the journal cannot be opened. Otherwise the data after
 * the gap was never acknowledged, and is discarded.
 */
public final class JournalScan
{
    private static final int TRAILER = CycleMap.TRAILER;
    private static final int NO_BASE = -1;

    private final JournalPaths paths;
    private final List<ScannedCycle> cycles = new ArrayList<>();
    private final List<Path> files;
    private final SealedFiles sealed;
    private final LongPredicate isDeleted;
    private MissingEntry gap;
    private Markets markets;
    private int base = NO_BASE;
    private int clientsCycle = SealedMarkets.NO_CYCLE;
    private boolean isDeduplicationIncomplete;
    private boolean isBaseMissing;
    private long journalId;
    private boolean hasJournalId;
    private long nextSequence = 1;

    private JournalScan(
        final JournalPaths paths, final List<Path> files, final SealedFiles sealed, final MarkerFile identity,
        final LongPredicate isDeleted)
    {
        this.isDeleted = isDeleted;
        this.markets = new Markets().ignoring(isDeleted);
        this.paths = paths;
        this.files = files;
        this.sealed = sealed;
        this.journalId = null == identity ? 0 : identity.first();
        this.hasJournalId = 0 != journalId; // 0 is never a journal id.
    }

    /**
     * Scans a journal.
     *
     * @param paths        locations of the journal's files.
     * @param checkedBytes how many bytes of the newest sealed files to verify.
     * @return the result of the scan.
     * @throws CorruptJournalException if data that was fsynced is missing.
     * @throws NewerFormatException if a file has a newer format than this version supports.
     */
    public static JournalScan of(final JournalPaths paths, final long checkedBytes) throws IOException
    {
        return of(paths, checkedBytes, (marketId) -> false);
    }

    static JournalScan of(final JournalPaths paths, final long checkedBytes, final LongPredicate isDeleted) throws IOException
    {
        final List<Path> files = paths.cycleFiles();
        final JournalScan scan = new JournalScan(
            paths, files, SealedFiles.of(files, checkedBytes), MarkerFile.read(paths.identity()), isDeleted);
        scan.run();

        return scan;
    }

    private void run() throws IOException
    {
        for (int i = 0; i < files.size(); i++)
        {
            if (!scanFile(i))
            {
                break;
            }
        }

        failIfDataLost(null == gap ? end() : gap);
        restoreBase();
        if (isBaseMissing)
        {
            throw new CorruptJournalException("the state of the markets before sequence " + cycles.get(0).firstSequence() +
                " is unknown: retention deleted their entries and no intact .summary file is left in " +
                files.get(0).getParent() + ". " + CorruptionAdvice.RESTORE);
        }
    }

    /** Scans one file. Returns false if the valid prefix ends at or in this file. */
    private boolean scanFile(final int index) throws IOException
    {
        final Path path = files.get(index);
        try (CycleFile file = CycleFile.open(path))
        {
            if (CycleDefect.NEWER_FORMAT == file.defect())
            {
                throw new NewerFormatException(path + " has format " + file.formatVersion() +
                    ", but this version supports formats up to " + CycleFile.BATCH_FORMAT_VERSION +
                    "; use a newer version of Belay");
            }

            if (CycleDefect.NONE != file.defect())
            {
                return stopAt(path, file.defectOffset());
            }

            checkJournalId(file);
            if (!checkFirstSequence(file))
            {
                return false;
            }

            final CycleSummary summary = CycleCatalog.share(
                Summaries.without(sealed.trustedSummary(index, file), isDeleted),
                cycles.isEmpty() ? null : cycles.get(cycles.size() - 1).summary());
            if (null != summary)
            {
                base = cycles.size();
                isBaseMissing = false;
                nextSequence = summary.lastSequence() + 1;
                cycles.add(new ScannedCycle(
                    path, file.cycle(), summary.firstSequence(), summary.lastSequence(),
                    (int)summary.bytesLength() - TRAILER, true, summary));

                return true;
            }

            return walk(index, file);
        }
    }

    private void checkJournalId(final CycleFile file)
    {
        if (hasJournalId && journalId != file.journalId())
        {
            throw new CorruptJournalException(file.path() + " belongs to journal " +
                Long.toHexString(file.journalId()) + ", not to " + Long.toHexString(journalId) +
                ". Move that file out of the journal, and find out how it came here.");
        }

        journalId = file.journalId();
        hasJournalId = true;
    }

    private boolean checkFirstSequence(final CycleFile file) throws IOException
    {
        if (cycles.isEmpty())
        {
            return beginWith(file);
        }

        if (file.firstSequence() == nextSequence)
        {
            return true;
        }

        if (file.firstSequence() < nextSequence)
        {
            throw new CorruptJournalException(file.path() + " begins with sequence " + file.firstSequence() +
                ", though " + last().path() + " goes up to sequence " + (nextSequence - 1) +
                ": one of the two files was added or replaced. " + CorruptionAdvice.RESTORE);
        }

        if (last().isSealed())
        {
            if (cycles.stream().allMatch(ScannedCycle::isEmpty))
            {
                // Empty files are deleted when a journal is opened, but may reappear after a power failure.
                return beginWith(file);
            }

            throw new CorruptJournalException("sequences " + nextSequence + " to " + (file.firstSequence() - 1) +
                " are missing: a cycle file between " + last().path() + " and " + file.path() + " is lost. " +
                CorruptionAdvice.RESTORE);
        }

        return stopAt(file.path(), 0);
    }

    /** Accepts a file as the start of the journal and returns true, or throws if older files are missing. */
    private boolean beginWith(final CycleFile file) throws IOException
    {
        final String loss = RetentionMarker.read(paths).lossBefore(file, paths);
        if (null != loss)
        {
            throw new CorruptJournalException(loss + ". " + CorruptionAdvice.RESTORE);
        }

        nextSequence = file.firstSequence();
        isBaseMissing = nextSequence > 1;

        return true;
    }

    private boolean walk(final int index, final CycleFile file) throws IOException
    {
        restoreBase();
        final CycleCursor cursor = file.cursor();
        CycleCursor.Step step = cursor.next();
        while (CycleCursor.Step.ENTRY == step)
        {
            if (cursor.messageLength() >= Entry.PREFIX_LENGTH)
            {
                markets.onEntry(cursor.buffer(), cursor.messageOffset());
            }

            step = cursor.next();
        }

        nextSequence = cursor.nextSequence();
        final boolean isSealed = CycleCursor.Step.SEALED == step;
        cycles.add(new ScannedCycle(
            file.path(), file.cycle(), file.firstSequence(), nextSequence - 1, cursor.nextOffset(), isSealed, null));

        return isSealed || doesNextFollow(index) || isOnlyEofMarkerInvalid(file, cursor) ||
            stopAt(file.path(), cursor.offset());
    }

    /**
     * Returns whether the next file starts with the expected sequence, which proves that only the end-of-file marker is missing.
     */
    private boolean doesNextFollow(final int index) throws IOException
    {
        if (index + 1 == files.size())
        {
            return false;
        }

        try (CycleFile next = CycleFile.open(files.get(index + 1)))
        {
            return CycleDefect.NONE == next.defect() && next.firstSequence() == nextSequence;
        }
    }

    /** Returns whether only the end-of-file marker is invalid. A recovered file ends directly after that marker. */
    private boolean isOnlyEofMarkerInvalid(final CycleFile file, final CycleCursor cursor)
    {
        return paths.isRecovered(file.path()) && file.length() - cursor.nextOffset() <= TRAILER;
    }

    /** Records where the valid prefix ends, and returns false. */
    private boolean stopAt(final Path path, final int offset)
    {
        gap = new MissingEntry(path, offset, missingSequence());

        return false;
    }

    /** Returns the end of the valid prefix when every file could be read to its end. */
    private MissingEntry end()
    {
        return isEmpty() ? new MissingEntry(paths.directory(), 0, 0) :
            new MissingEntry(last().path(), last().endOffset(), missingSequence());
    }

    private long missingSequence()
    {
        return isEmpty() ? 0 : nextSequence;
    }

    private void failIfDataLost(final MissingEntry entry) throws IOException
    {
        final String proof = entry.proof(paths, files);
        if (null != proof)
        {
            throw new CorruptJournalException(
                (isEmpty() ? "no sequence can be read: " : "sequence " + nextSequence + " is lost: ") + entry.file() +
                " can be read up to offset " + entry.offset() + ", but " + proof + ". " + CorruptionAdvice.RESTORE);
        }
    }

    private void restoreBase() throws IOException
    {
        if (NO_BASE != base)
        {
            final SealedMarkets sealedMarkets =
                SealedMarkets.at(cycles.stream().map(cycle -> cycle.at(cycle.path())).toList(), base, isDeleted);
            markets = sealedMarkets.markets();
            clientsCycle = sealedMarkets.clientsCycle();
            isDeduplicationIncomplete = sealedMarkets.isDeduplicationIncomplete();
            base = NO_BASE;
        }
    }

    private ScannedCycle last()
    {
        return cycles.get(cycles.size() - 1);
    }

    /** Returns the files of the valid prefix, oldest first. */
    List<ScannedCycle> cycles()
    {
        return cycles;
    }

    /** Returns the files in the queue directory that follow the valid prefix. They hold no acknowledged entries. */
    List<Path> leftoverFiles()
    {
        final List<Path> leftoverFiles = new ArrayList<>(files);
        cycles.forEach(cycle -> leftoverFiles.remove(cycle.path()));
        leftoverFiles.removeIf(paths::isRecovered);

        return leftoverFiles;
    }

    /** Returns the cycle whose deduplication tables were loaded, or {@link SealedMarkets#NO_CYCLE} if there is none. */
    int clientsCycle()
    {
        return clientsCycle;
    }

    /** Returns whether the deduplication tables are incomplete, because files were deleted or are corrupt. */
    boolean isDeduplicationIncomplete()
    {
        return isDeduplicationIncomplete;
    }

    /** Returns the state of every market at the end of the valid prefix. */
    Markets markets()
    {
        return markets;
    }

    boolean isEmpty()
    {
        return cycles.isEmpty();
    }

    long journalId()
    {
        return journalId;
    }

    public long lastSequence()
    {
        return nextSequence - 1;
    }

    /** Returns the highest cycle number of any file, valid or not. */
    int lastCycle()
    {
        return files.isEmpty() ? 0 : CycleName.parse(files.get(files.size() - 1), CycleName.SUFFIX);
    }
}
