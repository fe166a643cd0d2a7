package io.belay.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;

import io.belay.support.api.PublicApi;

/**
 * One attempt of an optimistic transaction, passed to the body of {@link BelayStore#transaction} or {@link BelayStore#compute}.
 * <pre>{@code
 * store.transaction((transaction) ->
 * {
 *     Item limit = transaction.get("limit/anna");
 *     long remaining = null == limit ? 0 : Long.parseLong(limit.text());
 *     if (remaining < 30)
 *     {
 *         throw new IllegalStateException("limit exceeded"); // Aborts the transaction.
 *     }
 *     transaction.put("limit/anna", Long.toString(remaining - 30));
 * });
 * }</pre>
 * <p>
 * Reads see the store as of one timestamp, plus the transaction's own writes. Writes are buffered in the client, so they do not
 * block, and other clients see them only after the commit. The commit fails, and the body runs again with a new instance, if a
 * key or range that was read has changed in the meantime.
 * <p>
 * The write methods copy their arrays, and validate their arguments as {@link Batch} does. A transaction may contain up to
 * {@link Batch#COUNT_MAX} reads and writes.
 * <p>
 * Not thread-safe. An instance is valid only while the body runs; reading or writing afterwards throws
 * {@link IllegalStateException}.
 */
@PublicApi
public final class Transaction extends Reads
{
    private final ViewFactory viewFactory;
    private final Batch batch = new Batch();
    /** The keys read so far. The value is null for a key that had no value. */
    private final NavigableMap<byte[], Item> read = new TreeMap<>(Arrays::compareUnsigned);
    private final NavigableMap<byte[], Item> written = new TreeMap<>(Arrays::compareUnsigned);
    /** The total of the adds to each key that no read has taken into account yet. */
    private final NavigableMap<byte[], Long> added = new TreeMap<>(Arrays::compareUnsigned);
    private final List<Range> deleted = new ArrayList<>();
    /** The read set alone, used to validate the reads of a body that has thrown an exception. */
    private final Batch conditions = new Batch();
    /** Null until it is needed. */
    private View view;
    private boolean hasWritten;
    private boolean hasEnded;

    /** Opens the view of an attempt when it is first needed. */
    interface ViewFactory
    {
        /**
         * Both arguments are null if the transaction has written already, or asks only for its timestamp.
         *
         * @param key   the key of the first read if that is a get, otherwise null.
         * @param range the range of the first read if that is a scan, otherwise null.
         */
        View open(byte[] key, Range range);
    }

    Transaction(final ViewFactory viewFactory)
    {
        this.viewFactory = viewFactory;
    }

    private View view(final byte[] key, final Range range)
    {
        if (null == view)
        {
            view = hasWritten ? viewFactory.open(null, null) : viewFactory.open(key, range);
        }

        return view;
    }

    /**
     * Returns the timestamp at which this attempt reads. If nothing has been read yet, blocks for one round trip to the replica.
     *
     * @return the read timestamp, which is not the commit timestamp.
     * @throws StoreException if the request fails.
     */
    public long timestamp()
    {
        return view(null, null).timestamp();
    }

    /**
     * Sets the value of a key at commit, and removes any TTL.
     *
     * @param key   the key, 1 to 500 bytes.
     * @param value the new value; may be empty.
     */
    public void put(final byte[] key, final byte[] value)
    {
        put(key, value, null);
    }

    /**
     * Sets the value of a key at commit, and removes any TTL.
     *
     * @param key   the key, 1 to 500 bytes in UTF-8.
     * @param value the new value, encoded as UTF-8; may be empty.
     */
    public void put(final String key, final String value)
    {
        put(key.getBytes(UTF_8), value.getBytes(UTF_8));
    }

    /**
     * Sets the value of a key at commit, with a time to live (TTL).
     *
     * @param key   the key, 1 to 500 bytes.
     * @param value the new value; may be empty.
     * @param ttl  the TTL, counted from the commit timestamp: 1 ms to 100 years, or null for no expiry.
     */
    public void put(final byte[] key, final byte[] value, final Duration ttl)
    {
        writes().put(key, value, ttl);
        onWritten(key, value);
    }

    /**
     * Sets the value of a key at commit, and keeps its TTL if it has one. Needs format 4.
     *
     * @param key   the key, 1 to 500 bytes.
     * @param value the new value; may be empty.
     */
    public void putKeepingTtl(final byte[] key, final byte[] value)
    {
        writes().putKeepingTtl(key, value);
        onWritten(key, value);
    }

    /**
     * Sets the value of a key at commit, until a point in time; see {@link Batch#putUntil}. Reads within this transaction see the
     * value even if that time has passed. Needs format 4.
     *
     * @param key    the key, 1 to 500 bytes.
     * @param value  the new value; may be empty.
     * @param expiry the first timestamp at which the key has no value.
     */
    public void putUntil(final byte[] key, final byte[] value, final long expiry)
    {
        writes().putUntil(key, value, expiry);
        onWritten(key, value);
    }

    /** Records a write for later reads. The value is null for a delete. */
    private void onWritten(final byte[] key, final byte[] value)
    {
        written.put(key.clone(), null == value ? null : new Item(key, value, 0, 0).copy());
        added.remove(key);
    }

    /**
     * Adds to the number in a key at commit, without bounds; see {@link #add(byte[], long, long, long)}.
     *
     * @param key    the key, 1 to 500 bytes.
     * @param addend the number to add; may be negative.
     */
    public void add(final byte[] key, final long addend)
    {
        add(key, addend, Long.MIN_VALUE, Long.MAX_VALUE);
    }

    /**
     * Adds to the number in a key at commit; see {@link Batch#add(byte[], long, long, long)}. The add causes no conflict unless
     * the transaction also reads the key. If the store rejects it, the transaction throws {@link StoreException} with that
     * result. Needs format 4.
     *
     * @param key    the key, 1 to 500 bytes.
     * @param addend the number to add; may be negative.
     * @param min    the lowest allowed sum.
     * @param max    the highest allowed sum.
     */
    public void add(final byte[] key, final long addend, final long min, final long max)
    {
        writes().add(key, addend, min, max);
        added.merge(key.clone(), addend, Long::sum);
    }

    /**
     * Sets at commit when a key expires; see {@link Batch#expireAt}. Reads within this transaction do not show that. Needs
     * format 4.
     *
     * @param key    the key, 1 to 500 bytes.
     * @param expiry the first timestamp at which the key has no value.
     */
    public void expireAt(final byte[] key, final long expiry)
    {
        writes().expireAt(key, expiry);
    }

    /**
     * Replaces the TTL of a key at commit, if the key has a value. Reads within this transaction do not show the new TTL.
     *
     * @param key  the key, 1 to 500 bytes.
     * @param ttl the new TTL, counted from the commit timestamp: 1 ms to 100 years, or null for no expiry.
     */
    public void expire(final byte[] key, final Duration ttl)
    {
        writes().expire(key, ttl);
    }

    /**
     * Deletes a key at commit.
     *
     * @param key the key, 1 to 500 bytes.
     */
    public void delete(final byte[] key)
    {
        writes().delete(key);
        onWritten(key, null);
    }

    /**
     * Deletes a key at commit.
     *
     * @param key the key, 1 to 500 bytes in UTF-8.
     */
    public void delete(final String key)
    {
        delete(key.getBytes(UTF_8));
    }

    /**
     * Deletes all keys with a prefix at commit. The commit fails with {@link Result#TOO_LARGE} if that is too much for one
     * command.
     *
     * @param prefix    the prefix of the keys to delete; empty for all keys.
     * @param exclusion the prefix of keys to keep, which must begin with {@code prefix}; null to keep none.
     */
    public void deletePrefix(final byte[] prefix, final byte[] exclusion)
    {
        writes().deletePrefix(prefix, exclusion);
        for (final Range range : Range.prefixWithout(prefix, exclusion))
        {
            range.within(written).clear();
            range.within(added).clear();
            deleted.add(range);
        }
    }

    private Batch writes()
    {
        requireRunning();
        hasWritten = true;

        return batch;
    }

    private void requireRunning()
    {
        if (hasEnded)
        {
            throw new IllegalStateException("this transaction has ended: use it only within its body");
        }
    }

    private boolean isOverwritten(final byte[] key)
    {
        return written.containsKey(key) || deleted.stream().anyMatch((range) -> range.contains(key));
    }

    @Override
    Item find(final byte[] key, final boolean isKeyOnly)
    {
        requireRunning();
        final boolean isOwnWrite = isOverwritten(key);
        if (!isOwnWrite && !read.containsKey(key))
        {
            final Item stored = view(key, null).get(key);
            read.put(key.clone(), stored);
            batch.expect(key, null == stored ? 0 : stored.timestamp());
            conditions.expect(key, null == stored ? 0 : stored.timestamp());
        }

        final Item item = (isOwnWrite ? written : read).get(key);

        return added.containsKey(key) ? applyAdds(key, item) : null == item ? null : item.copy();
    }

    /** Returns a key's item after its adds. If it is not a number, it is returned as it is, and the commit will fail. */
    private Item applyAdds(final byte[] key, final Item before)
    {
        final String text = null == before ? "0" : before.text();
        if (!isNumber(text))
        {
            return before.copy();
        }

        onWritten(key, Long.toString(Long.parseLong(text) + added.get(key)).getBytes(UTF_8));

        return written.get(key).copy();
    }

    /** Accepts only what the store does, which excludes a plus sign, leading zeros and the digits of other scripts. */
    private static boolean isNumber(final String text)
    {
        try
        {
            return Long.toString(Long.parseLong(text)).equals(text);
        }
        catch (final NumberFormatException ex)
        {
            return false;
        }
    }

    @Override
    void scanRange(final Range range, final boolean isReverse, final Predicate<Item> handler)
    {
        requireRunning();
        if (0 == range.limit)
        {
            return;
        }

        List.copyOf(range.within(added).keySet()).forEach((key) -> find(key, true));
        final View source = view(null, range);
        final Merge merge = new Merge(range, isReverse, handler);
        try
        {
            final boolean isBounded = deleted.isEmpty() && range.limit < Integer.MAX_VALUE;
            source.scanRange(range.limit(isBounded ? range.limit + written.size() : Long.MAX_VALUE), isReverse, merge::onStored);
            merge.finish();
        }
        finally
        {
            merge.addToReadSet(); // Even if the handler throws, the keys that it has seen belong to the read set.
        }
    }

    /** Merges the stored items with the writes that the transaction had made when the scan began, in key order. */
    private final class Merge
    {
        private final Range range;
        private final boolean isReverse;
        private final Predicate<Item> handler;
        private final NavigableMap<byte[], Item> ownWrites;
        private final List<Range> deletedRanges = List.copyOf(deleted);
        private long remaining;
        /** The last key delivered to the handler, or null once the range has been read to its end. */
        private byte[] last;

        Merge(final Range range, final boolean isReverse, final Predicate<Item> handler)
        {
            this.range = range;
            this.isReverse = isReverse;
            this.handler = handler;
            ownWrites = new TreeMap<>(isReverse ? range.within(written).descendingMap() : range.within(written));
            remaining = range.limit;
        }

        boolean onStored(final Item item)
        {
            final boolean isOverwritten = ownWrites.containsKey(item.key()) ||
                deletedRanges.stream().anyMatch((each) -> each.contains(item.key()));
            deliverOwnWrites(ownWrites.headMap(item.key(), true));
            if (!isOverwritten)
            {
                deliver(item);
            }

            return remaining > 0;
        }

        private void deliverOwnWrites(final NavigableMap<byte[], Item> due)
        {
            while (remaining > 0 && !due.isEmpty())
            {
                final Item item = due.pollFirstEntry().getValue();
                if (null != item)
                {
                    deliver(new Item(item.key().clone(), range.isKeysOnly ? new byte[0] : item.value().clone(), 0, 0));
                }
            }
        }

        private void deliver(final Item item)
        {
            if (remaining > 0)
            {
                last = item.key().clone();
                remaining = handler.test(item) ? remaining - 1 : 0;
            }
        }

        void finish()
        {
            deliverOwnWrites(ownWrites);
            last = remaining > 0 ? null : last;
        }

        void addToReadSet()
        {
            final byte[] from = isReverse && null != last ? last : range.from;
            final byte[] to = !isReverse && null != last ? Range.successor(last) : range.to;
            batch.readRange(from, to);
            conditions.readRange(from, to);
        }
    }

    boolean hasWritten()
    {
        return hasWritten;
    }

    /** Ends the attempt, and returns the batch to commit: the read set and the writes, or only the read set. */
    Batch end(final boolean isWithWrites)
    {
        hasEnded = true;
        return isWithWrites ? batch : conditions;
    }
}
