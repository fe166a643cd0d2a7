package io.belay.journal.cycle;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

import io.belay.journal.CycleFile;
import io.belay.journal.CycleSummary;
import io.belay.journal.JournalFiles;
import io.belay.wire.Crc32c;

/**
 * An entry that cannot be read but may once have been fsynced. This class decides whether it was, and modifies no file.
 * <p>
 * Any of the following proves that the entry was fsynced, and so may have been acknowledged:
 * <ul>
 * <li>A later entry whose envelope shows that the missing entry, or a later one, was fsynced. All data after the gap is searched
 *     for such an entry, in steps of four bytes.</li>
 * <li>The summary of a file that ends directly before the missing entry, or later. A file is sealed only after the first entry of
 *     the next file is fsynced.</li>
 * <li>A clean-stop file that names the missing entry or a later one.</li>
 * <li>The entry's file is among those that an earlier recovery found intact.</li>
 * <li>If no file can be read at all, the identity file, which is written after the first cycle file is fsynced.</li>
 * </ul>
 * <p>
 * Without proof, the data after the gap was written after the last completed fsync, and was never acknowledged. The kernel may
 * write pages in any order, so such leftovers are normal after a power failure.
 * <p>
 * One case cannot be detected: the disk loses exactly the last batch that it reported as fsynced, and nothing was written after
 * that batch. Only the other replica can reveal this loss.
 *
 * @param file     the file that should contain the entry.
 * @param offset   the file offset from which nothing can be read.
 * @param sequence the entry's sequence; 0 if no earlier file could be read, in which case any entry is proof.
 */
public record MissingEntry(Path file, int offset, long sequence)
{
    /**
     * Searches for proof that the entry was fsynced.
     *
     * @param files the journal's files.
     * @return a description of the proof, or null if there is none.
     * @throws IOException if a file cannot be read.
     */
    public String proof(final JournalFiles files) throws IOException
    {
        return proof(new JournalPaths(files.directory()), files.paths());
    }

    /** Like {@link #proof(JournalFiles)}, but searches the given files, which must be ordered oldest first. */
    public String proof(final JournalPaths paths, final List<Path> files) throws IOException
    {
        final MarkerFile cleanStop = MarkerFile.read(paths.cleanStop());
        if (null != cleanStop && cleanStop.second() >= minSequence())
        {
            return "the journal was closed cleanly at sequence " + cleanStop.second();
        }

        final MarkerFile identity = MarkerFile.read(paths.identity());
        if (0 == sequence && null != identity)
        {
            return "the journal has been used before, so its first cycle file was fsynced";
        }

        if (paths.isRecovered(file) && isInside())
        {
            return "the file was intact when an earlier recovery stored it";
        }

        final long journalId = null == identity ? 0 : identity.first();
        for (final Path candidate : files)
        {
            final int order = candidate.getFileName().compareTo(file.getFileName());
            final String sealed = proofFromSummary(candidate, journalId);
            final String proof =
                null == sealed && order >= 0 ? proofFromEntries(candidate, 0 == order ? offset : 0) : sealed;
            if (null != proof)
            {
                return proof;
            }
        }

        return null;
    }

    private long minSequence()
    {
        return Math.max(1, sequence);
    }

    /** Returns whether the gap is inside the file, and not at its end, where at most the end-of-file marker would be missing. */
    private boolean isInside() throws IOException
    {
        try
        {
            return 0 == offset || Files.size(file) - offset > CycleMap.TRAILER;
        }
        catch (final NoSuchFileException ex)
        {
            return false; // Retention deleted the file concurrently, and it deletes only complete files.
        }
    }

    private String proofFromSummary(final Path path, final long journalId) throws IOException
    {
        final CycleSummary summary = SummaryFile.read(path);
        final boolean isProof = null != summary && summary.lastSequence() >= minSequence() - 1 &&
            (0 == journalId || summary.journalId() == journalId);

        return isProof ? CycleName.summary(path) + " was written after sequence " + (summary.lastSequence() + 1) +
            " was fsynced" : null;
    }

    private String proofFromEntries(final Path path, final int fromOffset) throws IOException
    {
        try (CycleFile file = CycleFile.open(path))
        {
            final Crc32c crc = new Crc32c();
            final int endOffset = (int)Math.min(file.length(), fromOffset + CycleTail.bytesAfter(path, fromOffset));
            int found = file.findEntry(fromOffset, endOffset, crc);
            while (found >= 0)
            {
                final long later = Envelope.sequence(file.buffer(), found);
                if (0 == sequence ? later > 0 : Envelope.synced(file.buffer(), found) >= sequence)
                {
                    return "sequence " + later + " at offset " + found + " of " + path +
                        " was written after the missing entry was fsynced";
                }

                found = file.findEntry(
                    found + Envelope.alignedLength(Envelope.length(file.buffer(), found)), endOffset, crc);
            }
        }
        catch (final NoSuchFileException ignore)
        {
            // Retention deleted the file concurrently, and it deletes only complete files.
        }

        return null;
    }
}
