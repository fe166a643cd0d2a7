package io.belay.redis.streams;

import io.belay.fanout.BelayReader;
import io.belay.fanout.CommittedFrame;
import io.belay.fanout.FrameHandler;
import io.belay.fanout.ReadPosition;
import io.belay.fanout.ReaderException;
import io.belay.redis.command.Inbox;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.agrona.CloseHelper;

/** Follows the ends of the readable markets with one reader, and keeps their newest frames in memory. Not thread-safe. */
final class MarketTails implements AutoCloseable
{
    private static final long BYTES_MAX = 32 << 20;
    private static final int POLL_FRAMES = 1_024;

    /** The local node may be stale for this long, as during a hand-over, before the tails move to the servers. */
    private static final long STALE_NS_MAX = 500_000_000L;

    private final ReaderSource source;
    private final String[] markets;
    private final Consumer<MarketTail> onChange;
    private final Map<String, MarketTail> tails = new HashMap<>();

    /** The tail of each frame in memory, from the oldest frame to the newest. */
    private final ArrayDeque<MarketTail> evictionOrder = new ArrayDeque<>();

    private final FrameHandler handler = this::onFrame;
    private Map<String, ReadPosition> positions = Map.of();
    private BelayReader reader;
    private long bytes;
    private long receivingNs = System.nanoTime();
    private int lastCount;

    MarketTails(final ReaderSource source, final Set<String> markets, final Consumer<MarketTail> onChange)
    {
        this.source = source;
        this.markets = markets.toArray(new String[0]);
        this.onChange = onChange;
    }

    /** Returns the tail of a market, once a poll has succeeded. */
    MarketTail get(final String market)
    {
        return tails.get(market);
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
        if (null == reader)
        {
            if (tails.isEmpty())
            {
                findEnds();
            }

            reader = source.open((context) -> context.markets(markets).positions(positions));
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
        receivingNs = isStale ? receivingNs : nowNs;
        if (reader.nodeName().isEmpty() || nowNs - receivingNs > STALE_NS_MAX)
        {
            closeReader();
        }

        return null != reader && !isStale && reader.isCaughtUp();
    }

    /** The txids that a node reports are only lower bounds, so the frames after them are read rather than skipped. */
    private void findEnds()
    {
        final Map<String, ReadPosition> starts = new HashMap<>();
        try (BelayReader probe = source.open((context) -> context.markets(markets).polled(true).liveOnly(true)))
        {
            // A node that has just started reports txid 0, whatever retention has deleted.
            probe.positions().forEach((market, end) -> starts.put(market, new ReadPosition(0, 0, end.txid())));
        }

        starts.forEach((market, start) -> tails.put(market, new MarketTail(market, start.txid())));
        positions = starts;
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
        positions = reader.positions();
        reader.close();
        reader = null;
    }

    /** Forgets everything. The next poll begins at the end of each market. */
    @Override
    public void close()
    {
        CloseHelper.quietClose(reader);
        reader = null;
        positions = Map.of();
        tails.clear();
        evictionOrder.clear();
        bytes = 0;
    }
}
