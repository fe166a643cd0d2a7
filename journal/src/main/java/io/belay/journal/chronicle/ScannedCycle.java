package io.belay.journal.chronicle;

import java.nio.file.Path;

import io.belay.journal.Cycle;
import io.belay.journal.CycleSummary;

/**
 * The result of scanning one cycle file.
 *
 * @param path          path of the file.
 * @param cycle         cycle number.
 * @param firstSequence sequence of the first entry.
 * @param lastSequence  sequence of the last valid entry, or {@code firstSequence - 1} if there is none.
 * @param endOffset     offset at which the valid prefix ends.
 * @param isSealed      whether the end-of-file marker follows the valid prefix.
 * @param summary       the summary that the scan relied on, or null if the scan read the entries instead.
 */
record ScannedCycle(
    Path path,
    int cycle,
    long firstSequence,
    long lastSequence,
    int endOffset,
    boolean isSealed,
    CycleSummary summary)
{
    boolean isEmpty()
    {
        return lastSequence < firstSequence;
    }

    Cycle at(final Path newPath)
    {
        return new Cycle(newPath, cycle, firstSequence, summary);
    }
}
