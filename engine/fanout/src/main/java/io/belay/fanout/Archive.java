package io.belay.fanout;

import java.io.IOException;

import org.agrona.DirectBuffer;

/** Where a reader finds entries that its node has deleted. The module belay-files has one for each kind of cold tier. */
public interface Archive
{
    /** The entries of one market: committed, live, and without a hole. Of one thread. */
    interface Entries extends AutoCloseable
    {
        /**
         * Waits for the next one.
         *
         * @return the entry, from 0 to its capacity and valid until the next call; null at the end.
         * @throws IOException when it cannot be read, or is damaged.
         */
        DirectBuffer next() throws IOException;

        @Override
        void close();
    }

    /**
     * @param market name of it.
     * @param from   what was read last.
     * @return entries from that one on, or from before it, as far as there are any.
     * @throws IOException when the archive cannot be read.
     */
    Entries open(String market, ReadPosition from) throws IOException;
}
