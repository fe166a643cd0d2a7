package io.belay.kv;

import io.belay.kv.wire.Keys;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.ReadKind;
import io.belay.sbe.kv.ReadMode;
import io.belay.sbe.kv.ReadSubject;
import io.belay.support.api.PublicApi;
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
 * <p>
 * In a sharded store a view never shows part of a transaction. Of two unrelated writes to different shards that both complete
 * after the view's first read has begun, it may have the later one without the earlier one. A {@link Transaction} excludes that.
 */
@PublicApi
public final class View extends Reads
{
    private static final byte[] NONE = {};
    private static final long LONG_SCAN_NS = TimeUnit.SECONDS.toNanos(1);
    /** How far a transaction may move its timestamp back. Further back, its other shards may have compacted their history. */
    private static final long LOWERING_MAX = Timestamps.SECOND;
    private static final long SCAN_PIN_MS = TimeUnit.MINUTES.toMillis(1);

    private final Connection connection;
    private final PageReader pageReader;
    private final ReadMode firstMode;
    private final Purpose purpose;
    private ReadMode mode;
    private long timestamp;
    /** For a transaction, the lowest timestamp at which all of its reads so far would have had the same results. */
    private long lowestTimestamp;
    /** The pin that the application has set, and the one of a long scan in progress; each may be null. */
    private Pin pin;
    private Pin scanPin;

    /** What a view is used for. That matters only in a sharded store. */
    enum Purpose
    {
        /** Any reads, so the timestamp must suit all shards. */
        GENERAL,
        /** One get or scan, so the timestamp must suit only its keys. */
        SINGLE_CALL,
        /** The reads of a transaction, which are validated later. */
        TRANSACTION,
        /** The copy of a range. Items have their remaining TTL as their expiry. */
        EXPORT
    }

    /** @param timestamp the timestamp to read at; for a transaction, the lowest one to choose; otherwise 0. */
    View(final Connection connection, final ReadMode mode, final long timestamp, final Purpose purpose)
    {
        this.connection = connection;
        this.mode = mode;
        this.timestamp = timestamp;
        this.purpose = purpose;
        pageReader = connection.read.page;
        firstMode = mode;
        lowestTimestamp = timestamp;
    }

    /**
     * Returns the timestamp at which this view reads. If it is not fixed yet, this call fixes it, and blocks like a first read.
     *
     * @return the read timestamp.
     * @throws StoreException if the request fails.
     */
    public long timestamp()
    {
        lowestTimestamp =
            ReadMode.AT == mode ? timestamp : connection.withLock(() -> fetchPage(ReadKind.GET, NONE, NONE, 0, true));

        return timestamp;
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

        return pin(Range.all(), duration);
    }

    /** Pins the timestamp in the shards that serve a range. */
    Pin pin(final Range range, final Duration duration)
    {
        final Pin created = connection.withLock(() ->
        {
            connection.requireUpgraded("a pin");
            if (ReadMode.AT != mode || !connection.router.isSharded())
            {
                fetchPage(ReadKind.GET, NONE, NONE, 0, true); // This makes sure that the timestamp is not in the future.
            }

            if (connection.router.isSharded() && timestamp > ShardQueries.currentTimestamp(connection, range, false))
            {
                fetchPage(ReadKind.SCAN, range.from, range.to, 1, true);
            }

            // A shard that is behind could otherwise pass a range, with this timestamp, to a shard that lacks the pin.
            ShardQueries.raiseClocks(connection, range, timestamp);
            return new Pin(connection, range, timestamp, duration.toMillis());
        });
        try
        {
            created.renew();
        }
        catch (final StoreException ex)
        {
            created.closeInBackground(); // Other shards may have set it.
            throw ex;
        }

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
        return fetchPage(kind, from, to, count, isKeysOnly, ReadMode.APPLIED == mode && Purpose.GENERAL == purpose);
    }

    private long fetchPage(
        final ReadKind kind, final byte[] from, final byte[] to, final long count, final boolean isKeysOnly,
        final boolean checksClock)
    {
        renewIfDue(pin);
        renewIfDue(scanPin);
        // A request for the timestamp alone names no keys, so the reads that follow it may be in any shard.
        final boolean isWholeStore = Purpose.SINGLE_CALL != purpose || 0 == count;
        final RoutedRead read = connection.beginRead(kind, count, isKeysOnly, 0).subject(subject());
        if (ReadMode.CURRENT == mode)
        {
            read.coverage(isWholeStore ? RoutedRead.Coverage.STORE : RoutedRead.Coverage.RANGE).start(mode, 0, from, to);
        }
        else if (ReadMode.APPLIED == mode)
        {
            read.start(mode, Purpose.TRANSACTION == purpose ? lowestTimestamp : connection.router.observedTimestamp(), from, to);
        }
        else if (Purpose.TRANSACTION == purpose && ReadKind.GET == kind && connection.router.isSharded())
        {
            // Raising the clock of a shard that is behind takes an append, which an earlier timestamp can often avoid.
            read.timestampMax(timestamp).start(ReadMode.APPLIED, Math.max(lowestTimestamp, timestamp - LOWERING_MAX), from, to);
        }
        else
        {
            read.start(mode, timestamp, from, to);
        }

        final boolean isCovered = connection.awaitRead();
        // A transaction discards an exception if its reads conflict, and the copy of a range has writes in flight.
        if (Purpose.GENERAL == purpose || Purpose.SINGLE_CALL == purpose)
        {
            connection.throwHandlerFailure();
        }

        if (isCovered)
        {
            timestamp = pageReader.open(timestamp);
            if (checksClock && connection.router.isSharded() &&
                IdleClocks.raiseIfBehind(connection, timestamp, read.isWholeRange() ? null : Range.of(from, to)))
            {
                return fetchPage(kind, from, to, count, isKeysOnly, false);
            }

            mode = ReadMode.AT;
            noteDependency(ReadKind.GET == kind ? pageReader.firstTimestamp(timestamp) : timestamp);

            return timestamp;
        }

        timestamp = ShardQueries.currentTimestamp(connection, isWholeStore ? Range.all() : Range.of(from, to), !isWholeStore);
        mode = ReadMode.AT;
        noteDependency(0 == count ? timestamp : 0);

        return 0 == count ? timestamp : fetchPage(kind, from, to, count, isKeysOnly);
    }

    private ReadSubject subject()
    {
        return Purpose.EXPORT == purpose ? ReadSubject.EXPORT : ReadSubject.KEYS;
    }

    /** Notes that the result of a read holds only from a timestamp on. */
    private void noteDependency(final long since)
    {
        lowestTimestamp = Math.max(lowestTimestamp, since);
        connection.router.observe(since);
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
            connection.beginRead(kind, 1, false, offset).start(ReadMode.AT, timestamp, key, NONE);
            connection.awaitRead();
            pageReader.open(timestamp);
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
     * Returns when any of several keys was last written, up to this view's timestamp. Each key takes one round trip.
     *
     * @param keys the keys, which may be in different shards.
     * @return the highest {@link #newestTimestamp} of the keys, or 0 if there are none.
     * @throws StoreException if a read fails.
     */
    public long newestTimestampAmong(final List<byte[]> keys)
    {
        return keys.stream().mapToLong(this::newestTimestamp).max().orElse(0);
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
        long at = timestamp;
        while (items.isEmpty() || handler.test(new Change(items.get(0))))
        {
            try
            {
                // A deleted key does not move, so its writes may be in a shard that has held it before.
                final long emptyAt = at;
                at = !items.isEmpty() ? items.remove(0).timestamp() - 1 :
                    connection.withLock(() -> ShardQueries.acquiredAt(connection, key, emptyAt));
                if (0 == at)
                {
                    return;
                }

                new View(connection, ReadMode.AT, at, purpose).readPage(ReadKind.NEWEST, key, NONE, 1, false, items);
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
            final RoutedRead read = connection.read;
            final byte[] nextPart = read.isWholeRange() ? NONE : ReadKind.SCAN == kind ? read.partTo : read.partFrom;
            final byte[] resume = readPage(ReadKind.NEWEST == kind ? kind : ReadKind.GET, items);

            return 0 == resume.length ? nextPart : resume;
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
        final long startNs = connection.nanoTime();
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
            if (null == scanPin && connection.nanoTime() - startNs >= LONG_SCAN_NS)
            {
                scanPin = connection.withLock(() -> new Pin(connection, range, timestamp, SCAN_PIN_MS));
            }
        }
    }
}
