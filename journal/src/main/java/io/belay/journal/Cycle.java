package io.belay.journal;

import java.nio.file.Path;

import io.belay.support.api.PublicApi;

/**
 * The metadata of one cycle file that is available without reading its entries. Immutable.
 *
 * @param path          the path of the file.
 * @param cycle         the cycle number, which increases from file to file but not necessarily by 1.
 * @param firstSequence the sequence of the file's first entry.
 * @param summary       the summary written when the file was sealed, or null if the file is not sealed.
 */
@PublicApi
public record Cycle(Path path, int cycle, long firstSequence, CycleSummary summary)
{
    /**
     * Returns a copy of this cycle with a summary.
     *
     * @param newSummary the summary of this cycle.
     * @return the sealed cycle.
     */
    public Cycle sealed(final CycleSummary newSummary)
    {
        return new Cycle(path, cycle, firstSequence, newSummary);
    }
}
