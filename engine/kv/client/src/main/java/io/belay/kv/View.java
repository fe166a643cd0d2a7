package io.belay.kv;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

import io.belay.kv.wire.Keys;
import io.belay.sbe.kv.ReadKind;
import io.belay.sbe.kv.ReadMode;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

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
 * A view holds no resources on the replica and need not be closed. It does not delay compaction: once compaction has passed its
 * timestamp, reads fail with {@link Result#COMPACTED}. Not thread-safe.
 */
public final class View extends Reads
{
    private static final byte[] NONE = {};

    private final Connection connection;
    private final PageReader pageReader;
    private final ReadMode firstMode;
    private ReadMode mode;
    private long timestamp;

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

    /** Fetches a page and returns its timestamp. The page is valid while the caller holds the lock. */
    private long fetchPage(final ReadKind kind, final byte[] from, final byte[] to, final long count, final boolean isKeysOnly)
    {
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
        connection.acquireLock();
        try
        {
            fetchPage(ReadKind.GET, Keys.checked(key), NONE, 1, false);
            if (!pageReader.next())
            {
                return -1;
            }

            final int length = pageReader.valueLength();
            fetchRemainder(key, target, pageReader.copyPart(target, 0), length);

            return length;
        }
        finally
        {
            connection.lock.unlock();
        }
    }

    /** Fetches the remaining parts of a value that spans pages. All parts are read at the same timestamp, so they match. */
    private void fetchRemainder(final byte[] key, final MutableDirectBuffer target, final int first, final int length)
    {
        for (int offset = first; offset < length; offset += pageReader.copyPart(target, offset))
        {
            pageReader.begin(ReadKind.GET, 1, false, offset);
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

            return readPage(items);
        });
    }

    /** Decodes the current page. Only its last value can be incomplete. */
    private byte[] readPage(final List<Item> items)
    {
        final UnsafeBuffer value = new UnsafeBuffer(NONE);
        int length = 0;
        while (pageReader.next())
        {
            final Item item =
                new Item(pageReader.key(), new byte[pageReader.valueLength()], pageReader.timestamp(), pageReader.expiry());
            value.wrap(item.value());
            length = pageReader.copyPart(value, 0);
            items.add(item);
        }

        final byte[] resume = pageReader.resume();
        if (length < value.capacity())
        {
            fetchRemainder(items.get(items.size() - 1).key(), value, length, value.capacity());
        }

        return resume;
    }

    @Override
    void scanRange(final Range range, final boolean isReverse, final Predicate<Item> handler)
    {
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
        }
    }
}
