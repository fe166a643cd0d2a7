package io.belay.files.cold;

import io.belay.files.store.SegmentStore;
import io.belay.wire.Entry;
import org.agrona.DirectBuffer;

import java.io.IOException;
import java.util.PriorityQueue;

/**
 * Merges the entries of markets by timestamp. Retention deletes a journal's files from the front, so a market's newest entries
 * must not precede the old entries of another market. Not thread-safe.
 * <p>
 * Memory limits the number of markets that are merged entry by entry. Each object of a further market is returned as a whole,
 * at the time of its last entry.
 */
final class MergedEntries implements AutoCloseable
{
    /** With frames of 1 MiB, the buffers of an open market take up to half of its 8 MiB. */
    static final int OPEN_MARKETS_MAX = (int)Math.max(1, Math.min(256, Runtime.getRuntime().maxMemory() / (8 << 20)));

    private static final int RANGE_LENGTH_MAX = 8 << 20;
    private static final int HEAP_FRACTION_FOR_RANGES = 8;

    private final PriorityQueue<Cursor> waiting = new PriorityQueue<>();
    private final long rangeLength;
    /** The cursor that was read last. It is not in the queue. */
    private Cursor current;

    MergedEntries(final int marketCount)
    {
        rangeLength = rangeLength(marketCount);
    }

    /** Returns how many bytes of an object to download at a time while several markets are read together. */
    static long rangeLength(final int marketCount)
    {
        return marketCount <= 1 ? SegmentStore.TO_THE_END : Math.min(RANGE_LENGTH_MAX,
            Runtime.getRuntime().maxMemory() / HEAP_FRACTION_FOR_RANGES / Math.min(marketCount, OPEN_MARKETS_MAX));
    }

    /**
     * Adds the entries of a market from one position up to another.
     *
     * @param index numbers the markets from 0, and orders entries with equal timestamps.
     */
    void add(final int index, final MarketPlan plan, final long firstPosition, final long lastPosition) throws IOException
    {
        if (firstPosition <= lastPosition)
        {
            final RunReader reader = plan.read(firstPosition, index < OPEN_MARKETS_MAX ? rangeLength : SegmentStore.TO_THE_END);
            final Cursor cursor = new Cursor(index, reader, lastPosition - firstPosition + 1);
            try
            {
                cursor.advance();
            }
            catch (final IOException ex)
            {
                reader.close();
                throw ex;
            }

            waiting.add(cursor);
        }
    }

    /** Returns the next entry, which is valid until the next call, or null. After an exception, call {@link #removeFailed}. */
    DirectBuffer next() throws IOException
    {
        if (null != current && current.advance())
        {
            waiting.add(current);
        }

        current = waiting.poll();

        return null == current ? null : current.entry();
    }

    /** Removes the market that could not be read, and returns its index. */
    int removeFailed()
    {
        final Cursor failed = current;
        current = null;
        failed.reader.close();

        return failed.index;
    }

    @Override
    public void close()
    {
        waiting.forEach((cursor) -> cursor.reader.close());
        if (null != current)
        {
            current.reader.close();
        }
    }

    private static final class Cursor implements Comparable<Cursor>
    {
        private final int index;
        private final RunReader reader;
        private long remainingCount;
        /** Null while the next object is not open. */
        private DirectBuffer entry;
        private long hlc;

        Cursor(final int index, final RunReader reader, final long count)
        {
            this.index = index;
            this.reader = reader;
            remainingCount = count;
        }

        /** Determines when the next entry is due. Returns false at the end. */
        boolean advance() throws IOException
        {
            if (0 == remainingCount--)
            {
                reader.close();
                return false;
            }

            entry = index >= OPEN_MARKETS_MAX && reader.isBetweenPieces() ? null : reader.next();
            hlc = null == entry ? reader.finishPiece().lastHlc() : Entry.hlc(entry, 0);

            return true;
        }

        DirectBuffer entry() throws IOException
        {
            return null == entry ? reader.next() : entry;
        }

        @Override
        public int compareTo(final Cursor other)
        {
            return hlc == other.hlc ? Integer.compare(index, other.index) : Long.compare(hlc, other.hlc);
        }
    }
}
