package io.belay.kv;

import io.belay.kv.wire.Keys;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.ReadKind;
import io.belay.sbe.kv.ReadMode;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * A consistent, read-only view of the store as of one timestamp. For {@link BelayStore#current} and {@link BelayStore#applied},
 * the first read fixes the timestamp; for {@link BelayStore#at(long)}, the caller does. Later reads use the same timestamp and
 * take one round trip to the replica.
 * <pre>{@code
 * View view = store.current();
 * Item anna = view.get("limit/anna"); // A linearizable read, which fixes the timestamp.
 * Item ben = view.get("limit/ben");   // Read at the same timestamp.
 * }</pre>
 * <p>
 * A view holds no resources on the replica and need not be closed. Once compaction has passed its timestamp, reads fail with
 * {@link Result#COMPACTED}; {@link #pin} prevents that. A scan that takes longer than a second is pinned automatically until
 * it ends, if the store has format 4 and the client can reach the market's owner. Not thread-safe.
 */
public final class View extends Reads
{
    private static final byte[] NONE = {};
    private static final long LONG_SCAN_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long SCAN_PIN_MS = TimeUnit.MINUTES.toMillis(1);

    private final Connection connection;
    private final PageReader pageReader;
    private final ReadMode firstMode;
    private ReadMode mode;
    private long timestamp;
    /** The pin that the application has set, and the one of a long scan in progress; each may be null. */
    private Pin pin;
    private Pin scanPin;

    View(final Connection connection, final ReadMode mode, final long timestamp)
    {
        this.connection = connection;
        this.mode = mode;
        this.timestamp = timestamp;
        pageReader = connection.pageReader;
        firstMode = mode;
    }

    /**
     * Returns the timestamp at which this view reads. If it is not fixed yet, this call fixes it, and blocks like a first read.
     *
     * @return the read timestamp.
     * @throws StoreException if the request fails.
     */
    public long timestamp()
    {
        return ReadMode.AT == mode ? timestamp : connection.withLock(() -> fetchPage(ReadKind.GET, NONE, NONE, 0, true));
    }

    /**
     * Makes the next read choose a new timestamp, so that the view can be reused without allocating. Has no effect on a view
     * created with an explicit timestamp. Does not block.
     *
     * @return this view.
     */
    public View renew()
    {
        mode = firstMode;
        return this;
    }

    /**
     * Pins this view's timestamp, which this call fixes if no read has, and blocks until the pin is durable. Needs format 4.
     *
     * @param duration how long the pin lasts after the last renewal: 1 s to 1 day. A read through this view renews the pin once
     *                 a third of that has passed.
     * @return the pin, which the caller should close.
     * @throws IllegalArgumentException if the duration is out of range.
     * @throws StoreException with {@link Result#COMPACTED} if the timestamp is no longer readable, with {@link Result#TOO_LARGE}
     *         if the store has 10,000 pins, or with the result of any other failure.
     */
    public Pin pin(final Duration duration)
    {
        if (duration.compareTo(Duration.ofSeconds(1)) < 0 || duration.compareTo(Duration.ofMillis(StoreFormat.PIN_MS_MAX)) > 0)
        {
            throw new IllegalArgumentException("a pin must last from 1 s to 1 day, not " + duration);
        }

        final Pin created = connection.withLock(() ->
        {
            connection.requireUpgraded("a pin");
            // Reading makes sure that the timestamp is not in the future.
            return new Pin(connection, fetchPage(ReadKind.GET, NONE, NONE, 0, true), duration.toMillis());
        });
        created.renew();
        pin = created;

        return created;
    }

    private void renewIfDue(final Pin candidate)
    {
        if (null != candidate && ReadMode.AT == mode && timestamp == candidate.timestamp())
        {
            candidate.renewIfDue();
        }
    }

    /** Fetches a page and returns its timestamp. The page is valid while the caller holds the lock. */
    private long fetchPage(final ReadKind kind, final byte[] from, final byte[] to, final long count, final boolean isKeysOnly)
    {
        renewIfDue(pin);
        renewIfDue(scanPin);
        pageReader.begin(kind, count, isKeysOnly, 0);
        timestamp = connection.fetch(mode, timestamp, from, to);
        mode = ReadMode.AT;

        return timestamp;
    }

    /**
     * Reads the value of a key into a buffer, without allocating. Blocks like any other read.
     *
     * @param key    the key, 1 to 500 bytes.
     * @param target receives the value at offset 0. It must be large enough or expandable, and is not retained.
     * @return the length of the value in bytes, or -1 if the key has no value.
     * @throws StoreException if the read fails.
     */
    public int get(final byte[] key, final MutableDirectBuffer target)
    {
        connection.lock.acquire();
        try
        {
            fetchPage(ReadKind.GET, Keys.checked(key), NONE, 1, false);
            if (!pageReader.next())
            {
                return -1;
            }

            final int length = pageReader.valueLength();
            fetchRemainder(ReadKind.GET, key, target, pageReader.copyPart(target, 0), length);

            return length;
        }
        finally
        {
            connection.lock.release();
        }
    }

    /** Fetches the remaining parts of a value that spans pages. All parts are read at the same timestamp, so they match. */
    private void fetchRemainder(
        final ReadKind kind, final byte[] key, final MutableDirectBuffer target, final int first, final int length)
    {
        for (int offset = first; offset < length; offset += pageReader.copyPart(target, offset))
        {
            pageReader.begin(kind, 1, false, offset);
            connection.fetch(ReadMode.AT, timestamp, key, NONE);
            if (!pageReader.next() || length != pageReader.valueLength())
            {
                throw new StoreException(Result.COMPACTED,
                    "the store's history changed while a value was being read: read it again");
            }
        }
    }

    /**
     * Returns when a key was last written, up to this view's timestamp. Unlike {@link Item#timestamp}, this includes deletes and
     * values that have expired. Blocks like any other read.
     *
     * @param key the key, 1 to 500 bytes.
     * @return the commit timestamp of the last write, or 0 if the key was never written or its last version is compacted.
     * @throws StoreException if the read fails.
     */
    public long newestTimestamp(final byte[] key)
    {
        final List<Item> items = new ArrayList<>(1);
        readPage(ReadKind.NEWEST, Keys.checked(key), NONE, 1, true, items);

        return items.isEmpty() ? 0 : items.get(0).timestamp();
    }

    /**
     * Streams the retained writes of a key to a handler, from the newest one up to this view's timestamp back to the oldest one
     * that compaction has left. A value whose TTL has ended appears only as its put, with the expiry. Each write takes one round
     * trip to the replica.
     *
     * @param key     the key, 1 to 500 bytes.
     * @param handler called for each put or delete on the calling thread; returns true to continue or false to stop.
     * @throws StoreException if a read fails.
     */
    public void history(final byte[] key, final Predicate<Change> handler)
    {
        final List<Item> items = new ArrayList<>(1);
        readPage(ReadKind.NEWEST, Keys.checked(key), NONE, 1, false, items);
        while (!items.isEmpty() && handler.test(new Change(items.get(0))))
        {
            final View earlier = new View(connection, ReadMode.AT, items.remove(0).timestamp() - 1);
            try
            {
                earlier.readPage(ReadKind.NEWEST, key, NONE, 1, false, items);
            }
            catch (final StoreException ex)
            {
                if (Result.COMPACTED != ex.result())
                {
                    throw ex;
                }

                return;
            }
        }
    }

    @Override
    Item find(final byte[] key, final boolean isKeyOnly)
    {
        final List<Item> items = new ArrayList<>(1);
        readPage(ReadKind.GET, Keys.checked(key), NONE, 1, isKeyOnly, items);

        return items.isEmpty() ? null : items.get(0);
    }

    /** Adds the items of one page to the list, and returns the key at which the next page begins. */
    private byte[] readPage(
        final ReadKind kind, final byte[] from, final byte[] to, final long count, final boolean isKeysOnly,
        final List<Item> items)
    {
        return connection.withLock(() ->
        {
            fetchPage(kind, from, to, count, isKeysOnly);

            return readPage(ReadKind.NEWEST == kind ? kind : ReadKind.GET, items);
        });
    }

    /** Decodes the current page. Only its last value can be incomplete. */
    private byte[] readPage(final ReadKind remainderKind, final List<Item> items)
    {
        Item last = null;
        int length = 0;
        while (pageReader.next())
        {
            last = pageReader.item();
            length = pageReader.partLength();
            items.add(last);
        }

        final byte[] resume = pageReader.resume();
        if (null != last && length < last.value().length)
        {
            fetchRemainder(remainderKind, last.key(), new UnsafeBuffer(last.value()), length, last.value().length);
        }

        return resume;
    }

    @Override
    void scanRange(final Range range, final boolean isReverse, final Predicate<Item> handler)
    {
        final boolean isOutermost = null == scanPin;
        try
        {
            scanPages(range, isReverse, handler);
        }
        finally
        {
            if (isOutermost && null != scanPin)
            {
                scanPin.closeInBackground();
                scanPin = null;
            }
        }
    }

    private void scanPages(final Range range, final boolean isReverse, final Predicate<Item> handler)
    {
        final long startNs = System.nanoTime();
        final List<Item> items = new ArrayList<>();
        final ReadKind kind = isReverse ? ReadKind.REVERSE_SCAN : ReadKind.SCAN;
        byte[] from = range.from;
        byte[] to = range.to;
        for (long remaining = range.limit; remaining > 0; remaining -= items.size())
        {
            items.clear();
            final byte[] resume = readPage(kind, from, to, remaining, range.isKeysOnly, items);
            for (final Item item : items)
            {
                if (!handler.test(item))
                {
                    return;
                }
            }

            if (0 == resume.length)
            {
                return;
            }

            from = isReverse ? from : resume;
            to = isReverse ? resume : to;
            if (null == scanPin && System.nanoTime() - startNs >= LONG_SCAN_NS)
            {
                scanPin = connection.withLock(() -> new Pin(connection, timestamp, SCAN_PIN_MS));
            }
        }
    }
}
