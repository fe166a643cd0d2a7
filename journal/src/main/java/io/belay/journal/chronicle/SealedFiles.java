package io.belay.journal.chronicle;

import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.belay.journal.CycleCursor;
import io.belay.journal.CycleFile;
import io.belay.journal.CycleSummary;
import io.belay.journal.cycle.CycleMap;
import io.belay.journal.cycle.SummaryFile;

/**
 * Decides for which sealed files a scan may rely on the summary. Every summary is validated against its own checksum and its
 * file's header. The newest files, up to a size limit, are also read in full, because a lagging replica will request those.
 * Corruption in an older file is detected when the file is read, and by {@code belay verify}.
 */
final class SealedFiles
{
    private final List<Path> files;
    private final int firstChecked;

    private SealedFiles(final List<Path> files, final int firstChecked)
    {
        this.files = files;
        this.firstChecked = firstChecked;
    }

    /** Selects the files to read in full: the newest ones, up to {@code checkedBytes} in total. */
    static SealedFiles of(final List<Path> files, final long checkedBytes) throws IOException
    {
        long remaining = checkedBytes;
        int first = files.size();
        while (first > 0 && remaining > 0)
        {
            remaining -= Files.size(files.get(first - 1));
            first -= remaining >= 0 ? 1 : 0;
        }

        return new SealedFiles(files, first);
    }

    /**
     * Returns the summary that a scan may use instead of reading a file.
     *
     * @param index index of the file.
     * @param file  the open file, which has a valid header.
     * @return the summary, or null if the file must be read: because it is the last file, has no intact summary of its own, or
     *         does not match its summary.
     */
    CycleSummary trustedSummary(final int index, final CycleFile file) throws IOException
    {
        final CycleSummary summary = index < files.size() - 1 ? SummaryFile.read(file.path()) : null;
        final boolean isMatching = null != summary && summary.cycle() == file.cycle() &&
            summary.journalId() == file.journalId() && summary.firstSequence() == file.firstSequence() &&
            summary.bytesLength() <= file.length() && hasEofMarker(file, summary);

        return isMatching && (index < firstChecked || isIntact(file, summary)) ? summary : null;
    }

    /**
     * Checks for the end-of-file marker at the offset that the summary gives. The file's length cannot be used, because the file
     * is truncated after the marker only by the next recovery.
     */
    private static boolean hasEofMarker(final CycleFile file, final CycleSummary summary)
    {
        final long end = summary.bytesLength() - CycleMap.TRAILER;

        return end >= 0 && CycleCursor.END_OF_DATA == file.buffer().getInt((int)end, ByteOrder.LITTLE_ENDIAN);
    }

    private static boolean isIntact(final CycleFile file, final CycleSummary summary)
    {
        final CycleCursor cursor = file.cursor();
        CycleCursor.Step step = cursor.next();
        while (CycleCursor.Step.ENTRY == step)
        {
            step = cursor.next();
        }

        return CycleCursor.Step.SEALED == step && cursor.nextSequence() - 1 == summary.lastSequence() &&
            cursor.offset() + CycleMap.TRAILER == summary.bytesLength();
    }
}
