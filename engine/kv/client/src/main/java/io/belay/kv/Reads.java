package io.belay.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.belay.support.api.PublicApi;
import org.agrona.collections.MutableLong;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The read operations that {@link BelayStore}, {@link View} and {@link Transaction} have in common. The subclass determines the
 * consistency and the thread safety:
 * <ul>
 * <li>{@link BelayStore}: each call is a linearizable read at its own timestamp.</li>
 * <li>{@link View}: all calls read at the same timestamp.</li>
 * <li>{@link Transaction}: all calls read at the same timestamp, and also see the transaction's own writes.</li>
 * </ul>
 * <p>
 * A read blocks until a replica responds, and throws {@link StoreException} if none does within
 * {@link BelayStore.Context#timeoutNs} or if its timestamp is compacted. A key has 1 to 500 bytes; any other length causes an
 * {@link IllegalArgumentException}. Strings are encoded as UTF-8. The returned items and lists belong to the caller.
 */
@PublicApi
public abstract class Reads
{
    Reads()
    {
    }

    /** Returns the key's item, or null if the key has no value. */
    abstract Item find(byte[] key, boolean isKeyOnly);

    abstract void scanRange(Range range, boolean isReverse, Predicate<Item> handler);

    /**
     * Reads the value of a key.
     *
     * @param key the key to read.
     * @return the item, or null if the key does not exist, is deleted or has expired.
     * @throws StoreException if the read fails.
     */
    public final Item get(final byte[] key)
    {
        return find(key, false);
    }

    /**
     * Reads the value of a key.
     *
     * @param key the key to read, encoded as UTF-8.
     * @return the item, or null if the key does not exist, is deleted or has expired.
     * @throws StoreException if the read fails.
     */
    public final Item get(final String key)
    {
        return get(key.getBytes(UTF_8));
    }

    /**
     * Checks whether a key has a value.
     *
     * @param key the key to check.
     * @return true if the key has a value, even an empty one.
     * @throws StoreException if the read fails.
     */
    public final boolean exists(final byte[] key)
    {
        return null != find(key, true);
    }

    /**
     * Checks whether a key has a value.
     *
     * @param key the key to check, encoded as UTF-8.
     * @return true if the key has a value, even an empty one.
     * @throws StoreException if the read fails.
     */
    public final boolean exists(final String key)
    {
        return exists(key.getBytes(UTF_8));
    }

    /**
     * Counts the keys of a range, as of one timestamp. The keys are fetched and discarded, so the time grows with their number.
     *
     * @param range the range to count; its limit applies.
     * @return the number of keys that have a value.
     * @throws StoreException if the read fails.
     */
    public final long count(final Range range)
    {
        final MutableLong count = new MutableLong();
        scanRange(range.keysOnly(), false, (item) -> count.incrementAndGet() > 0);

        return count.get();
    }

    /**
     * Reads a range into memory, as of one timestamp. For a large range use {@link #scan(Range, Predicate)}.
     *
     * @param range the range to read.
     * @return the items in ascending key order.
     * @throws StoreException if the read fails.
     */
    public final List<Item> scan(final Range range)
    {
        final List<Item> items = new ArrayList<>();
        scanRange(range, false, items::add);

        return items;
    }

    /**
     * Streams a range of any size to a handler, in ascending key order and as of one timestamp. Items are fetched one page at a
     * time.
     * <pre>{@code
     * store.scan(Range.prefix("limit/"), (item) ->
     * {
     *     System.out.println(item.keyText() + " = " + item.text());
     *     return true;
     * });
     * }</pre>
     *
     * @param range   the range to read.
     * @param handler called for each item on the calling thread; returns true to continue or false to stop. It may retain the
     *                item and may call the store.
     * @throws StoreException if the read fails, possibly after some items have been delivered.
     */
    public final void scan(final Range range, final Predicate<Item> handler)
    {
        scanRange(range, false, handler);
    }

    /**
     * Reads a range into memory in reverse, as of one timestamp. A {@linkplain Range#limit(long) limit} selects the last keys of
     * the range.
     *
     * @param range the range to read.
     * @return the items in descending key order.
     * @throws StoreException if the read fails.
     */
    public final List<Item> reverseScan(final Range range)
    {
        final List<Item> items = new ArrayList<>();
        scanRange(range, true, items::add);

        return items;
    }

    /**
     * Streams a range of any size to a handler, in descending key order and as of one timestamp. Items are fetched one page at a
     * time.
     *
     * @param range   the range to read.
     * @param handler called for each item on the calling thread; returns true to continue or false to stop. It may retain the
     *                item and may call the store.
     * @throws StoreException if the read fails, possibly after some items have been delivered.
     */
    public final void reverseScan(final Range range, final Predicate<Item> handler)
    {
        scanRange(range, true, handler);
    }
}
