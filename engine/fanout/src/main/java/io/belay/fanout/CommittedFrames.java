package io.belay.fanout;

import io.belay.journal.CorruptJournalException;
import io.belay.journal.EntryHandler;
import io.belay.journal.EntryRetiredException;
import io.belay.support.api.Internal;
import io.belay.wire.Entry;
import io.belay.wire.FrameBatch;
import io.belay.wire.MarketId;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;

/**
 * Extracts the committed frames of selected markets from a node's log, and can continue on the log of another node. It uses no
 * clock and no files. Not thread-safe.
 */
@Internal
public final class CommittedFrames
{
    /** The number of entries read per requested frame, since some entries are control entries or belong to other markets. */
    private static final int ENTRIES_PER_FRAME = 4;
    private static final int ENTRIES_MAX = 1 << 16;
    /** By default, the maximum number of bytes read at once, which bounds the memory for buffered entries. */
    private static final int BYTES_MAX = 8 << 20;
    private static final int HLC_COUNTER_BITS = 16;

    private final Long2ObjectHashMap<FollowedMarket> markets = new Long2ObjectHashMap<>();
    private final List<FollowedMarket> inOrder = new ArrayList<>();
    /** The markets that have undelivered entries, in round-robin order. */
    private final ArrayDeque<FollowedMarket> waiting = new ArrayDeque<>();
    private final Consumer<FollowedMarket> updateWatermarks = this::updateWatermarks;
    private final LongUnaryOperator committedTxidOfLog = this::committedTxidOfLog;
    private final CommittedFrame frame = new CommittedFrame();
    private final EntryHandler onEntry = new Dispatcher();
    private final boolean isWholeEntries;
    private int bytesMax = BYTES_MAX;
    private BooleanSupplier skipDeletedFiles = () -> false;
    private Runnable updateMarkets = () -> { };
    private FollowedLog log;
    private boolean hasSampledWatermarks;
    /** Whether committed frames may still be buffered because of the poll's limit or back pressure. */
    private boolean hasMore;
    private boolean isRefused;
    private long sampledSequence;
    private long readBytes;

    /** Creates an instance that delivers frames only. */
    public CommittedFrames()
    {
        this(false);
    }

    /**
     * Creates an instance that optionally delivers whole entries.
     *
     * @param isWholeEntries whether to deliver control entries too, and to start each market with its last handled entry. A
     *                       journal needs the control entries, and uses the repeated entry to check that the logs have not
     *                       diverged.
     */
    public CommittedFrames(final boolean isWholeEntries)
    {
        this.isWholeEntries = isWholeEntries;
    }

    /**
     * Adds a market to follow.
     *
     * @param market the market's name.
     * @param from   the last frame that was handled.
     */
    public void add(final String market, final ReadPosition from)
    {
        final FollowedMarket followed = new FollowedMarket(market, MarketId.of(market), isWholeEntries);
        followed.begin(from);
        markets.put(followed.marketId, followed);
        inOrder.add(followed);
    }

    /** Forgets a market, including its undelivered entries. Must not be called by a handler. */
    public void remove(final long marketId)
    {
        final FollowedMarket market = markets.remove(marketId);
        inOrder.remove(market);
        waiting.remove(market);
    }

    /** Sets the action that may add and remove markets before the entry of an unknown market is skipped. */
    void whenMarketUnknown(final Runnable action)
    {
        updateMarkets = action;
    }

    /**
     * Switches to a log, and resumes each market after its last delivered frame.
     *
     * @param next a log that is positioned at or before the next entry of every market.
     */
    public void follow(final FollowedLog next)
    {
        log = next;
        hasSampledWatermarks = false;
        hasMore = false;
        isRefused = false;
        waiting.clear();
        for (final FollowedMarket market : inOrder)
        {
            market.begin(market.position());
            market.onDeleted(next.deletedEntries(market.marketId));
            if (market.lacksFrames())
            {
                market.isQueued = true;
                waiting.addLast(market);
            }
        }
    }

    /** Sets the action that moves the log past deleted files, and returns false if a frame would be missed. */
    void whenOvertaken(final BooleanSupplier action)
    {
        skipDeletedFiles = action;
    }

    /**
     * Delivers the next committed frames.
     *
     * @param handler receives the frames.
     * @param limit   the maximum number of frames to deliver.
     * @return the number of frames delivered.
     * @throws ReaderException if the reader cannot continue. No frame is skipped silently.
     */
    public int poll(final FrameHandler handler, final int limit)
    {
        int count = hasMore ? deliver(handler, limit) : 0; // Drain first, or the buffers would grow with the journal.
        if (count < limit && !isRefused)
        {
            final int entries = ENTRIES_PER_FRAME * Math.min(limit, ENTRIES_MAX / ENTRIES_PER_FRAME);
            read(entries);
            updateWatermarks();
            if (hasSampledWatermarks && sampledSequence - log.nextSequence() < entries)
            {
                read(entries); // Entries arrived meanwhile. The watermark waits for them, and no wake-up signal will follow.
                updateWatermarks();
            }

            hasMore = true; // If the handler throws, the next poll must drain first too.
            count += deliver(handler, limit - count);
        }

        hasMore = isRefused || count == limit;

        return count;
    }

    /** Makes a poll stop reading the log after this many bytes, of any market. */
    void limitReads(final int bytes)
    {
        bytesMax = bytes;
    }

    /** Returns whether the last poll may have left committed frames undelivered because of its limit or back pressure. */
    boolean hasMore()
    {
        return hasMore;
    }

    /** Returns whether any entry has been read but not delivered, because it is not yet known to be committed. */
    boolean isWaiting()
    {
        return !waiting.isEmpty();
    }

    private int deliver(final FrameHandler handler, final int limit)
    {
        isRefused = false;
        frame.clearRefusal();
        int count = 0;
        for (int left = waiting.size(); left > 0 && count < limit; left--)
        {
            final FollowedMarket market = waiting.peekFirst(); // The market stays at the head if the handler throws.
            count += market.deliver(handler, frame, limit - count);
            if (frame.isRefused())
            {
                isRefused = true;

                return count;
            }

            waiting.removeFirst();
            market.isQueued = market.isWaiting();
            if (market.isQueued)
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
            // Without the byte check, the log would fall back to its files.
            while (count > 0 && left > 0 && readBytes < bytesMax)
            {
                count = log.poll(onEntry, left);
                left -= count;
            }
        }
        catch (final EntryRetiredException ex)
        {
            if (!skipDeletedFiles.getAsBoolean())
            {
                throw new ReaderException(ReaderException.Code.RETIRED, ex.getMessage(), ex);
            }

            follow(log);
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
            if (readBytes >= bytesMax)
            {
                return false;
            }

            readBytes += length;
            final FollowedMarket market = length < Entry.PREFIX_LENGTH ? null : marketOf(Entry.marketId(buffer, offset));
            if (null != market)
            {
                market.onEntry(buffer, offset, length);
                enqueue(market);
            }

            return true;
        }

        @Override
        public boolean acceptsBatch()
        {
            return readBytes < bytesMax;
        }

        @Override
        public void onBatch(final long firstSequence, final FrameBatch batch, final int count)
        {
            readBytes += batch.length();
            final FollowedMarket market = marketOf(Entry.marketId(batch.buffer(), batch.offset()));
            if (null != market)
            {
                market.onBatch(batch);
                enqueue(market);
            }
        }

        private FollowedMarket marketOf(final long marketId)
        {
            final FollowedMarket market = markets.get(marketId);
            if (null != market)
            {
                return market;
            }

            updateMarkets.run();

            return markets.get(marketId);
        }

        private void enqueue(final FollowedMarket market)
        {
            if (!market.isQueued && market.isWaiting())
            {
                market.isQueued = true;
                waiting.addLast(market);
            }
        }
    }

    /**
     * Samples and applies the commit watermarks. A watermark describes the journal as it was when sampled, so it is applied only
     * once the journal has been read up to that point.
     */
    private void updateWatermarks()
    {
        if (!hasSampledWatermarks && !waiting.isEmpty())
        {
            waiting.forEach(updateWatermarks);
            sampledSequence = log.appendedSequence();
            hasSampledWatermarks = true;
        }

        if (hasSampledWatermarks && log.nextSequence() > sampledSequence)
        {
            waiting.forEach(FollowedMarket::applyWatermarks);
            hasSampledWatermarks = false;
        }
    }

    private void updateWatermarks(final FollowedMarket market)
    {
        market.sampleWatermarks(log.committedPosition(market.marketId), log.committedTxid(market.marketId), log.heartbeatCount());
    }

    /** Returns whether the node reports that it owns any of the markets. */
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

    /**
     * Returns whether the log has confirmed the start position of every market. Until then, the frames that were handled earlier
     * may belong to a history that the log does not contain.
     */
    public boolean isConfirmed()
    {
        for (int i = 0; i < inOrder.size(); i++)
        {
            if (!inOrder.get(i).isMatched())
            {
                return false;
            }
        }

        return true;
    }

    /** Returns the number of undelivered frames that the log reports as committed, or {@link BelayReader#UNKNOWN_LAG}. */
    long lagFrames()
    {
        return lagFrames(committedTxidOfLog);
    }

    /** Like {@link #lagFrames()}, with a function that returns the last committed txid for a market id. */
    long lagFrames(final LongUnaryOperator committedTxid)
    {
        final boolean isLogRead = log.nextSequence() > log.appendedSequence();
        boolean isKnown = true;
        long lag = 0;
        for (int i = 0; i < inOrder.size(); i++)
        {
            final FollowedMarket market = inOrder.get(i);
            final long lastTxid = committedTxid.applyAsLong(market.marketId);
            lag += market.lagFrames(lastTxid, isLogRead);
            // A node that has just started reports txid 0, although the unread part of its log may contain committed frames.
            isKnown &= market.isMatched() && (isLogRead || lastTxid > 0);
        }

        return lag > 0 || isKnown ? lag : BelayReader.UNKNOWN_LAG;
    }

    private long committedTxidOfLog(final long marketId)
    {
        return log.committedTxid(marketId);
    }

    /** Returns whether any market starts after the last frame that the node knows to be committed. */
    boolean isAhead()
    {
        for (int i = 0; i < inOrder.size(); i++)
        {
            final FollowedMarket market = inOrder.get(i);
            if (market.isAheadOf(log.committedTxid(market.marketId)))
            {
                return true;
            }
        }

        return false;
    }

    /**
     * Returns whether every frame up to a position has been delivered.
     *
     * @param position a position in the log of the only market.
     * @throws IllegalStateException unless exactly one market is followed.
     */
    public boolean hasConsumed(final long position)
    {
        requireOneMarket();

        return inOrder.get(0).hasConsumed(position);
    }

    void requireOneMarket()
    {
        if (1 != inOrder.size())
        {
            throw new IllegalStateException("a position needs a reader of exactly one market, not of " + inOrder.size());
        }
    }

    boolean anyMarket(final LongPredicate test)
    {
        for (int i = 0; i < inOrder.size(); i++)
        {
            if (test.test(inOrder.get(i).marketId))
            {
                return true;
            }
        }

        return false;
    }

    /** Returns whether a followed market has frames up to a txid that remain to be delivered. */
    boolean hasLag(final long marketId, final long lastTxid)
    {
        return markets.get(marketId).lagFrames(lastTxid, log.nextSequence() > log.appendedSequence()) > 0;
    }

    boolean follows(final long marketId)
    {
        return markets.containsKey(marketId);
    }

    int marketCount()
    {
        return inOrder.size();
    }

    /** Publishes the position in each market, and the reader's heartbeat. */
    void publishStatus(final ReaderStatusWriter row, final long nowNs, final Function<String, ReadPosition> stored)
    {
        boolean isAtHead = true;
        long lastHlc = 0;
        for (int i = 0; i < inOrder.size(); i++)
        {
            final FollowedMarket market = inOrder.get(i);
            isAtHead &= market.publishPosition(
                row, i, log.committedTxid(market.marketId), null == stored ? null : stored.apply(market.name));
            lastHlc = Math.max(lastHlc, market.lastHlc());
        }

        row.heartbeat(nowNs, isAtHead, lastHlc >>> HLC_COUNTER_BITS);
    }

    /**
     * Returns the last handled frame of each market, by name.
     */
    public Map<String, ReadPosition> positions()
    {
        final Map<String, ReadPosition> positions = new TreeMap<>();
        markets.values().forEach((market) -> positions.put(market.name, market.position()));

        return positions;
    }
}
