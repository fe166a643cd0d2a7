package io.belay.redis.streams;

import io.belay.fanout.BelayReader;
import io.belay.fanout.CommittedFrame;
import io.belay.fanout.FrameHandler;
import io.belay.fanout.ReadPosition;
import io.belay.fanout.ReaderException;
import io.belay.redis.command.Inbox;
import org.agrona.CloseHelper;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Follows the ends of a changing set of markets with one reader, and keeps their newest frames in memory. Not thread-safe. */
final class MarketTails implements AutoCloseable
{
    private static final long BYTES_MAX = 32 << 20;
    private static final int POLL_FRAMES = 1_024;

    /** The local node may be stale for this long, as during a hand-over, before the tails move to the servers. */
    private static final long STALE_NS_MAX = 500_000_000L;
    /** A reader drops a deleted market without an error, so its markets are counted at this interval. */
    private static final long COUNT_INTERVAL_NS = 250_000_000L;

    private final ReaderSource source;
    private final Consumer<MarketTail> onChange;
    private final Map<String, MarketTail> tails = new HashMap<>();

    /** The tail of each frame in memory, from the oldest frame to the newest. */
    private final ArrayDeque<MarketTail> evictionOrder = new ArrayDeque<>();

    private final FrameHandler handler = this::onFrame;
    private final Map<String, ReadPosition> positions = new HashMap<>();
    private BelayReader reader;
    private long bytes;
    private long receivingNs = System.nanoTime();
    private long countedNs = receivingNs;
    private int lastCount;
    private boolean mayHaveDeleted;

    MarketTails(final ReaderSource source, final Consumer<MarketTail> onChange)
    {
        this.source = source;
        this.onChange = onChange;
    }

    /** Returns the tail of a market, or null if it has not been added, or has been deleted. */
    MarketTail get(final String market)
    {
        return tails.get(market);
    }

    boolean isEmpty()
    {
        return tails.isEmpty();
    }

    boolean isOpen()
    {
        return null != reader;
    }

    /** Returns whether the last poll has found no frame, although the node has not confirmed that there is none. */
    boolean isStalled()
    {
        return 0 == lastCount;
    }

    /**
     * Reads new frames, and returns whether the tails have all frames that the node knows to be committed. If the node has died,
     * the next call continues wherever the markets can be read.
     *
     * @param inbox ends the wait for frames when it receives an element.
     * @throws ReaderException if the markets cannot be read. Unless that is transient, the tails must be closed.
     */
    boolean poll(final long waitNs, final Inbox<?> inbox)
    {
        try
        {
            return pollReader(waitNs, inbox);
        }
        catch (final ReaderException ex)
        {
            if (!isUnknownMarket(ex))
            {
                throw ex;
            }

            onUnknownMarket();

            return pollAfterDeletion(inbox);
        }
    }

    /** Reopens the reader at once, so that the other markets are not delayed. */
    private boolean pollAfterDeletion(final Inbox<?> inbox)
    {
        try
        {
            return pollReader(0, inbox);
        }
        catch (final ReaderException ex)
        {
            if (!isUnknownMarket(ex))
            {
                throw ex;
            }

            return false; // A further market has just been deleted.
        }
    }

    static boolean isUnknownMarket(final RuntimeException exception)
    {
        return exception instanceof ReaderException failure && ReaderException.Code.UNKNOWN_MARKET == failure.code();
    }

    /** Makes the next poll drop the markets that have been deleted. */
    void onUnknownMarket()
    {
        mayHaveDeleted = true;
    }

    private boolean pollReader(final long waitNs, final Inbox<?> inbox)
    {
        if (mayHaveDeleted)
        {
            removeDeleted();
        }

        if (tails.isEmpty())
        {
            return true;
        }

        if (null == reader)
        {
            reader = source.open(
                (context) -> context.markets(tails.keySet().toArray(new String[0])).positions(Map.copyOf(positions)));
        }

        try
        {
            lastCount = reader.await(handler, POLL_FRAMES, waitNs > 0 && inbox.beginWait(reader::wakeUp) ? waitNs : 0);
        }
        catch (final ReaderException ex)
        {
            closeReader();
            throw ex;
        }
        finally
        {
            inbox.endWait();
        }

        final boolean isStale = source.shouldReopen(reader);
        final long nowNs = System.nanoTime();
        if (nowNs - countedNs > COUNT_INTERVAL_NS)
        {
            countedNs = nowNs;
            mayHaveDeleted = reader.positions().size() < tails.size();
        }

        receivingNs = isStale ? receivingNs : nowNs;
        if (reader.nodeName().isEmpty() || nowNs - receivingNs > STALE_NS_MAX)
        {
            closeReader();
        }

        return null != reader && !isStale && reader.isCaughtUp();
    }

    /** Begins to follow markets that have no tail. Returns false if the node lacks one of them. */
    boolean add(final List<String> markets)
    {
        final Map<String, ReadPosition> ends = findEnds(markets);
        ends.forEach(this::addTail);

        return ends.keySet().containsAll(markets);
    }

    /** Like {@link #add}, but skips the markets that the node lacks. */
    void addExisting(final List<String> markets)
    {
        findExistingEnds(markets).forEach(this::addTail);
    }

    /** The txids that a node reports are only lower bounds, so the frames after them are read rather than skipped. */
    private void addTail(final String market, final ReadPosition end)
    {
        closeReader();
        tails.put(market, new MarketTail(market, end.txid()));
        // A node that has just started reports txid 0, whatever retention has deleted.
        positions.put(market, new ReadPosition(0, 0, end.txid()));
    }

    /** Leaves out deleted markets, and returns an empty map if the node has never had one of the markets. */
    private Map<String, ReadPosition> findEnds(final List<String> markets)
    {
        final String[] names = markets.toArray(new String[0]);
        try (BelayReader probe = source.open((context) -> context.markets(names).polled(true).liveOnly(true)))
        {
            return probe.positions();
        }
        catch (final ReaderException ex)
        {
            if (isUnknownMarket(ex))
            {
                return Map.of();
            }

            closeReader();
            throw ex;
        }
    }

    /** Bisects, because a refusal does not say which markets are missing. */
    private Map<String, ReadPosition> findExistingEnds(final List<String> markets)
    {
        final Map<String, ReadPosition> ends = new HashMap<>(markets.isEmpty() ? Map.of() : findEnds(markets));
        if (ends.isEmpty() && markets.size() > 1)
        {
            ends.putAll(findExistingEnds(markets.subList(0, markets.size() / 2)));
            ends.putAll(findExistingEnds(markets.subList(markets.size() / 2, markets.size())));
        }

        return ends;
    }

    private void removeDeleted()
    {
        closeReader();
        final Set<String> existing = findExistingEnds(tails.keySet().stream().sorted().toList()).keySet();
        tails.values().stream().filter((tail) -> !existing.contains(tail.market)).forEach(onChange);
        tails.keySet().retainAll(existing);
        positions.keySet().retainAll(existing);
        for (final MarketTail tail : evictionOrder)
        {
            bytes -= existing.contains(tail.market) ? 0 : tail.evict();
        }
        evictionOrder.removeIf((tail) -> !existing.contains(tail.market));
        mayHaveDeleted = false;
    }

    private void onFrame(final CommittedFrame frame)
    {
        final MarketTail tail = tails.get(frame.market());
        if (frame.txid() != tail.lastTxid + 1)
        {
            throw new UnavailableException("the node did not yet know where market '" + tail.market + "' ends");
        }

        final StreamEntry entry = new StreamEntry(frame);
        tail.add(entry);
        evictionOrder.add(tail);
        bytes += entry.memoryBytes();
        while (bytes > BYTES_MAX)
        {
            bytes -= evictionOrder.remove().evict();
        }

        onChange.accept(tail);
    }

    private void closeReader()
    {
        if (null != reader)
        {
            positions.putAll(reader.positions());
            reader.close();
            reader = null;
        }
    }

    /** Forgets all markets. */
    @Override
    public void close()
    {
        CloseHelper.quietClose(reader);
        reader = null;
        positions.clear();
        tails.clear();
        evictionOrder.clear();
        bytes = 0;
    }
}
