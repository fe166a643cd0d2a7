package io.belay.fanout;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

import io.belay.journal.CorruptJournalException;
import io.belay.journal.EntryHandler;
import io.belay.journal.EntryRetiredException;
import io.belay.wire.Entry;
import io.belay.wire.FrameBatch;
import io.belay.wire.MarketId;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Makes of a node's log what a reader wants: the committed frames of some markets. It may go on with the log of another node.
 * Knows neither time nor files. Of one thread.
 */
public final class CommittedFrames
{
    /** Looked at for each frame that may be handed over: the others are of other markets, or control entries. */
    private static final int ENTRIES_A_FRAME = 4;
    private static final int ENTRIES_MAX = 1 << 16;
    /** No more is read at once: it is held in memory. */
    private static final int BYTES_MAX = 8 << 20;
    private static final int HLC_COUNTER_BITS = 16;

    private final Long2ObjectHashMap<FollowedMarket> markets = new Long2ObjectHashMap<>();
    private final List<FollowedMarket> inOrder = new ArrayList<>();
    /** Those with entries that were not handed over, each in its turn. */
    private final ArrayDeque<FollowedMarket> waiting = new ArrayDeque<>();
    private final Consumer<FollowedMarket> mark = this::mark;
    private final CommittedFrame frame = new CommittedFrame();
    private final EntryHandler onEntry = new Dispatcher();
    private final boolean isWhole;
    private FollowedLog log;
    private boolean isMarked;
    /** Committed frames are held that there was no room for. */
    private boolean hasMore;
    private boolean isRefused;
    private long markedSequence;
    private long readBytes;

    /** Frames alone. */
    public CommittedFrames()
    {
        this(false);
    }

    /**
     * @param isWhole whether control entries come, too, and first of each market the last entry that was handled: a journal needs
     *                them, and can see whether it is of the same history.
     */
    public CommittedFrames(final boolean isWhole)
    {
        this.isWhole = isWhole;
    }

    /**
     * Follows a market, too.
     *
     * @param market name of it.
     * @param from   the last frame that was handled.
     */
    public void add(final String market, final ReadPosition from)
    {
        final FollowedMarket followed = new FollowedMarket(market, MarketId.of(market), isWhole);
        followed.begin(from);
        markets.put(followed.marketId, followed);
        inOrder.add(followed);
    }

    /**
     * Goes on with a log, behind the frames that were handed over.
     *
     * @param next that stands at the next entry of each market, or before it.
     */
    public void follow(final FollowedLog next)
    {
        log = next;
        isMarked = false;
        hasMore = false;
        isRefused = false;
        waiting.clear();
        markets.values().forEach((market) -> market.begin(market.position()));
    }

    /**
     * Hands over the next frames that are committed.
     *
     * @param handler of the frames.
     * @param limit   how many at the most.
     * @return how many were handed over.
     * @throws ReaderException when it cannot go on; nothing is left out in silence.
     */
    public int poll(final FrameHandler handler, final int limit)
    {
        int count = hasMore ? deliver(handler, limit) : 0; // Else what is held would grow with the journal.
        if (count < limit && !isRefused)
        {
            final int entries = ENTRIES_A_FRAME * Math.min(limit, ENTRIES_MAX / ENTRIES_A_FRAME);
            read(entries);
            mark();
            if (isMarked && markedSequence - log.nextSequence() < entries)
            {
                read(entries); // Something was appended meanwhile. Nobody rings for that, and the mark would wait for it.
                mark();
            }

            count += deliver(handler, limit - count);
        }

        hasMore = isRefused || count == limit;

        return count;
    }

    /** Whether the last poll may have left committed frames, for want of room. */
    boolean hasMore()
    {
        return hasMore;
    }

    /** Whether something was read that is not handed over, since it is not known to be committed. */
    boolean isWaiting()
    {
        return !waiting.isEmpty();
    }

    private int deliver(final FrameHandler handler, final int limit)
    {
        isRefused = false;
        frame.forgetRefusal();
        int count = 0;
        for (int left = waiting.size(); left > 0 && count < limit; left--)
        {
            final FollowedMarket market = waiting.peekFirst(); // It stays the first when its handler throws.
            count += market.deliver(handler, frame, limit - count);
            if (frame.isRefused())
            {
                isRefused = true;

                return count;
            }

            waiting.removeFirst();
            market.isListed = market.isWaiting();
            if (market.isListed)
            {
                waiting.addLast(market);
            }
        }

        return count;
    }

    private void read(final int limit)
    {
        try
        {
            readBytes = 0;
            int left = limit;
            int count = 1;
            while (count > 0 && left > 0 && readBytes < BYTES_MAX) // Else a log would look for the next entry in its files.
            {
                count = log.poll(onEntry, left);
                left -= count;
            }
        }
        catch (final EntryRetiredException ex)
        {
            throw new ReaderException(ReaderException.Code.RETIRED, ex.getMessage(), ex);
        }
        catch (final CorruptJournalException ex)
        {
            throw new ReaderException(ReaderException.Code.DAMAGED, ex.getMessage(), ex);
        }
    }

    /** Passes entries and stored batches to their markets. */
    private final class Dispatcher implements EntryHandler
    {
        @Override
        public boolean onEntry(final long sequence, final DirectBuffer buffer, final int offset, final int length)
        {
            if (readBytes >= BYTES_MAX)
            {
                return false;
            }

            readBytes += length;
            final FollowedMarket market = length < Entry.PREFIX_LENGTH ? null : markets.get(Entry.marketId(buffer, offset));
            if (null != market)
            {
                market.onEntry(buffer, offset, length);
                list(market);
            }

            return true;
        }

        @Override
        public boolean acceptsBatch()
        {
            return readBytes < BYTES_MAX;
        }

        @Override
        public void onBatch(final long firstSequence, final FrameBatch batch, final int count)
        {
            readBytes += batch.length();
            final FollowedMarket market = markets.get(Entry.marketId(batch.buffer(), batch.offset()));
            if (null != market)
            {
                market.onBatch(batch);
                list(market);
            }
        }

        private void list(final FollowedMarket market)
        {
            if (!market.isListed && market.isWaiting())
            {
                market.isListed = true;
                waiting.addLast(market);
            }
        }
    }

    /** A mark speaks of the journal as it was then: it is believed once that was read. */
    private void mark()
    {
        if (!isMarked && !waiting.isEmpty())
        {
            waiting.forEach(mark);
            markedSequence = log.appendedSequence();
            isMarked = true;
        }

        if (isMarked && log.nextSequence() > markedSequence)
        {
            waiting.forEach(FollowedMarket::believeMark);
            isMarked = false;
        }
    }

    private void mark(final FollowedMarket market)
    {
        market.mark(log.committedPosition(market.marketId), log.committedTxid(market.marketId), log.pulse());
    }

    /** Whether the node owns one of the markets, as far as it has said. */
    boolean isOwned()
    {
        for (int i = 0; i < inOrder.size(); i++)
        {
            if (log.committedPosition(inOrder.get(i).marketId) > 0)
            {
                return true;
            }
        }

        return false;
    }

    boolean follows(final long marketId)
    {
        return markets.containsKey(marketId);
    }

    int marketCount()
    {
        return inOrder.size();
    }

    /** Writes down where each market stands, and that the reader lives. */
    void show(final ReaderRow row, final long nowNs, final Function<String, ReadPosition> stored)
    {
        boolean isAtHead = true;
        long lastHlc = 0;
        for (int i = 0; i < inOrder.size(); i++)
        {
            final FollowedMarket market = inOrder.get(i);
            isAtHead &= market.show(
                row, i, log.committedTxid(market.marketId), null == stored ? null : stored.apply(market.name));
            lastHlc = Math.max(lastHlc, market.lastHlc());
        }

        row.beat(nowNs, isAtHead, lastHlc >>> HLC_COUNTER_BITS);
    }

    /**
     * @return the last frame of each market that was handled.
     */
    public Map<String, ReadPosition> positions()
    {
        final Map<String, ReadPosition> positions = new TreeMap<>();
        markets.values().forEach((market) -> positions.put(market.name, market.position()));

        return positions;
    }
}
