package io.belay.fanout;

import java.io.IOException;

import io.belay.support.api.PublicApi;
import org.agrona.DirectBuffer;

/**
 * A source for the entries that a node's retention has deleted; see {@link BelayReader.Context#archive}. The {@code belay-files}
 * library provides implementations for the cold tier through {@code ColdTier.archive}. A reader calls its archive only from the
 * thread that is using the reader, and the calls may block.
 */
@PublicApi
public interface Archive
{
    /**
     * A cursor over the committed entries of one market, in order, without gaps and without superseded entries. Not thread-safe.
     */
    interface Entries extends AutoCloseable
    {
        /**
         * Returns the next entry, blocking until it has been read.
         *
         * @return a buffer that contains the entry from index 0 to its capacity, and is valid until the next call; null at the
         *         end of the archive.
         * @throws IOException if the entry cannot be read or is corrupt.
         */
        DirectBuffer next() throws IOException;

        @Override
        void close();
    }

    /**
     * Opens a cursor over the archived entries of a market.
     *
     * @param market the market's name.
     * @param from   the last entry that the reader has read.
     * @return a cursor that starts at or before that entry, if the archive has it. The caller closes the cursor.
     * @throws IOException if the archive cannot be read.
     */
    Entries open(String market, ReadPosition from) throws IOException;
}
