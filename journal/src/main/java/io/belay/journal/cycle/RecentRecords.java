package io.belay.journal.cycle;

import io.belay.journal.MarketHistory;
import io.belay.journal.Markets;
import io.belay.wire.internal.MarketCounts;
import org.agrona.collections.Long2ObjectHashMap;

import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * A sparse index of the end of a journal, so that a replica that is only slightly behind is served without searching a file from
 * its start. It is a ring of <i>marks</i>. Each has the sequence and the file offset of a record, and the last position of every
 * market before that record.
 * <p>
 * One thread writes, never waits, and allocates only for a new market. Any thread may query.
 */
final class RecentRecords
{
    static final int MARKS = 64;
    static final int INTERVAL_BYTES_MIN = 256 << 10;
    /** A mark visits all markets, so the interval grows with their number, and the cost per byte does not. */
    private static final int INTERVAL_BYTES_PER_MARKET = 512;

    private final AtomicLongArray sequences = new AtomicLongArray(MARKS);
    private final AtomicLongArray offsets = new AtomicLongArray(MARKS);
    private final Map<Long, AtomicLongArray> positionsByMarket = new ConcurrentHashMap<>();
    private final Long2ObjectHashMap<IndexedMarket> markets = new Long2ObjectHashMap<>();
    private final Collection<IndexedMarket> indexed = markets.values();
    private long bytesSinceMark;
    private long intervalBytes = INTERVAL_BYTES_MIN;
    /** The number of complete marks. The slot of the next one may be half written. */
    private volatile long count;
    private volatile long lastMovedSequence;

    record Mark(long sequence, int offset)
    {
    }

    private record IndexedMarket(MarketHistory history, AtomicLongArray positions)
    {
    }

    /** Called before a record is written, and before it is applied to the markets. */
    void onAppend(final Markets current, final long sequence, final int offset, final int length)
    {
        // Only a mark needs the new markets. Searching many markets for each new one would take quadratic time.
        if (current.count() != markets.size() &&
            (bytesSinceMark >= intervalBytes || current.count() <= MarketCounts.FEW_MAX || current.count() > 2 * markets.size()))
        {
            addNewMarkets(current);
        }

        if (bytesSinceMark >= intervalBytes)
        {
            mark(sequence, offset);
        }

        bytesSinceMark += length;
    }

    /** The earlier marks correctly show position 0 for a new market. */
    private void addNewMarkets(final Markets current)
    {
        for (final MarketHistory history : current.all())
        {
            if (!markets.containsKey(history.marketId()))
            {
                final AtomicLongArray positions = new AtomicLongArray(MARKS);
                positionsByMarket.put(history.marketId(), positions);
                markets.put(history.marketId(), new IndexedMarket(history, positions));
            }
        }

        intervalBytes = Math.max(INTERVAL_BYTES_MIN, (long)markets.size() * INTERVAL_BYTES_PER_MARKET);
    }

    /** Must be called on the writer thread for each market that is removed. */
    void forgetMarket(final long marketId)
    {
        markets.remove(marketId);
        positionsByMarket.remove(marketId);
    }

    private void mark(final long sequence, final int offset)
    {
        final long number = count;
        final int slot = slot(number);
        sequences.lazySet(slot, sequence);
        offsets.lazySet(slot, offset);
        for (final IndexedMarket market : indexed)
        {
            market.positions.lazySet(slot, market.history.lastPosition());
        }

        count = number + 1;
        bytesSinceMark = 0;
    }

    /**
     * Returns the sequence of the newest mark before which a market's history ends below a position, or 0 if there is none. Any
     * earlier entry with that position has been superseded.
     */
    long sequenceNotAfter(final long marketId, final long position)
    {
        final long newest = count - 1; // Read first: the markets of these marks are then in the map.
        final AtomicLongArray positions = positionsByMarket.get(marketId);
        for (long number = newest; isIntact(number); number--)
        {
            final long sequence = sequences.get(slot(number));
            if ((null == positions ? 0 : positions.get(slot(number))) < position && isIntact(number))
            {
                return sequence;
            }
        }

        return 0;
    }

    /** Returns the newest mark in a range of sequences, both inclusive, or null if there is none with a valid offset. */
    Mark newestIn(final long firstSequence, final long lastSequence)
    {
        for (long number = count - 1; isIntact(number); number--)
        {
            final long sequence = sequences.get(slot(number));
            final int offset = (int)offsets.get(slot(number));
            if (sequence <= lastSequence && isIntact(number))
            {
                return sequence >= firstSequence && sequence > lastMovedSequence ? new Mark(sequence, offset) : null;
            }
        }

        return null;
    }

    /** Invalidates the offsets up to a sequence. The caller must serialise its calls. */
    void forgetOffsets(final long lastSequence)
    {
        lastMovedSequence = Math.max(lastMovedSequence, lastSequence);
    }

    private boolean isIntact(final long number)
    {
        return number >= 0 && count - number < MARKS;
    }

    private static int slot(final long number)
    {
        return (int)(number & (MARKS - 1));
    }
}
