package io.belay.redis.streams;

import io.belay.fanout.ReaderException;
import io.belay.redis.command.CommandException;
import io.belay.redis.command.GatewayRuntime;
import io.belay.redis.command.WorkerPool;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Reads frames from the journal, by id or by txid. The methods block, and throw {@link ReaderException} or
 * {@link UnavailableException} if the market cannot be read. Not thread-safe.
 */
final class JournalReads implements WorkerPool.Resource
{
    /** The start of a range that begins at the oldest frame that is retained. */
    static final long OLDEST = -1;

    /** A cursor skips up to this many frames, which is cheaper than opening another one. */
    private static final int SKIPPED_MAX = 4_096;

    private static final long OLDEST_CACHE_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final ReaderSource source;
    private final CursorCache cache;
    private final GatewayRuntime runtime;
    private final Map<String, Oldest> oldestByMarket = new HashMap<>();
    private BooleanSupplier isOverdue;

    private record Oldest(StreamEntry entry, long readNs)
    {
    }

    JournalReads(final ReaderSource source, final CursorCache cache, final GatewayRuntime runtime)
    {
        this.source = source;
        this.cache = cache;
        this.runtime = runtime;
    }

    /** Runs a read, and repeats it while no node is available, until it is overdue. The other methods are for such a read. */
    <T> T retrying(final BooleanSupplier isTooLate, final Supplier<T> read)
    {
        isOverdue = () -> isTooLate.getAsBoolean() || !runtime.isRunning();
        runtime.awaitDelivery();
        while (true)
        {
            try
            {
                return read.get();
            }
            catch (final UncheckedIOException ex)
            {
                throw new UnavailableException("the journal cannot be read: " + ex.getMessage());
            }
            catch (final ReaderException | UnavailableException ex)
            {
                if (isOverdue.getAsBoolean() || (ex instanceof ReaderException failure && !isTransient(failure)))
                {
                    throw ex;
                }

                LockSupport.parkNanos(RETRY_NS);
            }
        }
    }

    static boolean isTransient(final ReaderException exception)
    {
        return switch (exception.code())
        {
            case NO_NODE, REFUSED, INTERRUPTED -> true;
            default -> false;
        };
    }

    private <T> T using(final JournalCursor cursor, final Function<JournalCursor, T> read)
    {
        try
        {
            final T result = read.apply(cursor);
            cache.put(cursor);
            return result;
        }
        catch (final RuntimeException ex)
        {
            cursor.close();
            throw ex;
        }
    }

    /** Returns the oldest frame that was retained within the last second, or null if there is none. */
    StreamEntry oldest(final String market)
    {
        final Oldest known = oldestByMarket.get(market);
        if (null != known && System.nanoTime() - known.readNs() < OLDEST_CACHE_NS)
        {
            return known.entry();
        }

        try (JournalCursor cursor = new JournalCursor(source, market, 1))
        {
            final StreamEntry entry = cursor.peek(isOverdue, true);
            oldestByMarket.put(market, null == entry ? null : new Oldest(entry, System.nanoTime()));
            return entry;
        }
    }

    /** Returns the id of a committed frame, which the node may not have yet, or 0 if retention has deleted the frame. */
    long committedIdAt(final String market, final long txid)
    {
        final StreamEntry entry = entryAt(market, txid);
        if (null == entry && 1 == txid)
        {
            final StreamEntry oldest = oldest(market);
            if (null == oldest || 1 == oldest.txid)
            {
                throw new UnavailableException("the node does not have the frame");
            }
        }

        return null == entry ? 0 : entry.id;
    }

    /** Returns a committed frame, or null if retention has deleted it. */
    StreamEntry entryAt(final String market, final long txid)
    {
        try
        {
            return using(cursorNear(market, txid), (cursor) ->
            {
                // A reader from txid 1 does not fail if that frame is deleted, but begins with the oldest one, if there is any.
                StreamEntry entry = cursor.peek(isOverdue, 1 == txid);
                while (null != entry && entry.txid < txid)
                {
                    cursor.skip();
                    entry = cursor.peek(isOverdue, false);
                }

                return null != entry && txid == entry.txid ? entry : null;
            });
        }
        catch (final ReaderException ex)
        {
            if (ReaderException.Code.RETIRED == ex.code())
            {
                return null;
            }

            throw ex;
        }
    }

    private JournalCursor cursorNear(final String market, final long txid)
    {
        final JournalCursor cached =
            cache.take(market, (cursor) -> cursor.nextTxid <= txid && txid - cursor.nextTxid <= SKIPPED_MAX);
        return null == cached ? new JournalCursor(source, market, txid) : cached;
    }

    /**
     * Fills a page with the frames from an id on, up to a txid that is committed.
     *
     * @param firstId the lowest id, or {@link #OLDEST}.
     * @throws CommandException if retention may have deleted frames of the range.
     */
    void read(final String market, final long firstId, final long lastTxid, final Page page)
    {
        JournalCursor cursor = cache.take(market, (each) -> each.previousId == firstId - 1);
        if (null == cursor)
        {
            final long txid = seek(market, firstId, lastTxid);
            if (txid > lastTxid)
            {
                return;
            }

            cursor = cursorNear(market, txid);
        }

        using(cursor, (opened) ->
        {
            while (opened.nextTxid <= lastTxid && !page.isFull())
            {
                final long expectedTxid = opened.nextTxid;
                final StreamEntry entry = opened.peek(isOverdue, false);
                if (entry.txid != expectedTxid && OLDEST != firstId)
                {
                    throw behindRetention(market, entry);
                }

                if (entry.id >= firstId && !page.offer(entry))
                {
                    break;
                }

                opened.skip();
            }

            return page;
        });
    }

    /** Returns a txid at or shortly before the first frame with at least the given id. */
    private long seek(final String market, final long firstId, final long lastTxid)
    {
        if (OLDEST == firstId)
        {
            oldestByMarket.remove(market);
        }

        final StreamEntry oldest = oldest(market);
        if (OLDEST != firstId && (null == oldest ? lastTxid > 0 : oldest.txid > 1 && firstId < oldest.id))
        {
            throw behindRetention(market, oldest);
        }

        if (null == oldest || firstId <= oldest.id)
        {
            return null == oldest ? lastTxid + 1 : oldest.txid;
        }

        final long txid = source.findTxid(market, firstId);
        if (0 == txid)
        {
            return bisect(market, firstId, oldest.txid, lastTxid);
        }

        // The frame before the range proves that retention has deleted nothing of it, even if it has run just now.
        final StreamEntry before = entryAt(market, Math.max(oldest.txid, Math.min(txid - 1, lastTxid)));
        if (null == before)
        {
            oldestByMarket.remove(market);
            throw behindRetention(market, oldest(market));
        }

        return before.txid;
    }

    /** A server cannot search by time, so the frames are probed by txid. The frame at {@code first} is before the id. */
    private long bisect(final String market, final long id, final long first, final long last)
    {
        long low = first;
        long high = last;
        while (high - low > SKIPPED_MAX)
        {
            final long middle = low + (high - low) / 2;
            final StreamEntry entry = entryAt(market, middle);
            if (null == entry || entry.id < id)
            {
                low = middle;
            }
            else
            {
                high = middle;
            }
        }

        return low;
    }

    static CommandException behindRetention(final String market, final StreamEntry oldest)
    {
        return new CommandException("ERR retention has deleted frames of market '" + market + "' that may be in this range. " +
            (null == oldest ? "No frame is retained: continue with XREAD from $" : "The oldest retained entry is " +
            StreamIds.text(oldest.id) + ": to accept the gap, continue with XRANGE from that id or from -"));
    }

    @Override
    public void onIdle()
    {
        cache.closeIdle();
        oldestByMarket.clear();
    }

    @Override
    public void close()
    {
        cache.closeAll();
    }
}
