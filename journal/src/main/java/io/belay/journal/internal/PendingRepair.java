package io.belay.journal.internal;

import java.util.List;

import org.agrona.DirectBuffer;

/** A repair that waits for the entries that a damaged file has lost. */
public interface PendingRepair
{
    /** Returns what is still missing, in ascending order within each market. Empty once the repair is complete or abandoned. */
    List<MissingRange> missing();

    /**
     * Offers a single entry, not a batch. The entries of a range must arrive in order, but ranges may be interleaved. May block
     * on disk I/O.
     *
     * @param sourceOrigin the id of the journal in which the source's history of the market started, or 0 if that is unknown.
     */
    Verdict offer(long sourceOrigin, DirectBuffer buffer, int offset, int length);
}
