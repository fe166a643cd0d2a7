package io.belay.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * One attempt of a transaction. It reads the store as of one timestamp, and its own writes, which nobody else sees before the
 * commit. That fails when a key or a range that it has read has changed. Valid while its body runs.
 */
public final class Transaction extends Reads
{
    private final View view;
    private final Batch batch = new Batch();
    /** With null for a key that has no value. */
    private final NavigableMap<byte[], Item> read = new TreeMap<>(Arrays::compareUnsigned);
    private final NavigableMap<byte[], Item> written = new TreeMap<>(Arrays::compareUnsigned);
    private final List<Range> deleted = new ArrayList<>();
    /** Without the writes. */
    private final Batch conditions = new Batch();
    private boolean hasWritten;
    private boolean isOver;

    Transaction(final View view)
    {
        this.view = view;
    }

    /**
     * @return the timestamp that is read at.
     */
    public long timestamp()
    {
        return view.timestamp();
    }

    /**
     * @param key   to write.
     * @param value that it has from the commit on.
     */
    public void put(final byte[] key, final byte[] value)
    {
        put(key, value, null);
    }

    /**
     * @param key   to write.
     * @param value that it has from the commit on.
     */
    public void put(final String key, final String value)
    {
        put(key.getBytes(UTF_8), value.getBytes(UTF_8));
    }

    /**
     * @param key   to write.
     * @param value that it has for a while.
     * @param life  from the commit on; null for ever.
     */
    public void put(final byte[] key, final byte[] value, final Duration life)
    {
        writes().put(key, value, life);
        written.put(key.clone(), new Item(key, value, 0, 0).copy());
    }

    /**
     * @param key  whose value gets another life, if it has one.
     * @param life from the commit on; null for ever.
     */
    public void expire(final byte[] key, final Duration life)
    {
        writes().expire(key, life);
    }

    /**
     * @param key that has no value from the commit on.
     */
    public void delete(final byte[] key)
    {
        writes().delete(key);
        written.put(key.clone(), null);
    }

    /**
     * @param key that has no value from the commit on.
     */
    public void delete(final String key)
    {
        delete(key.getBytes(UTF_8));
    }

    /**
     * @param prefix    of the keys that have no value from the commit on; empty for all.
     * @param exclusion prefix of keys that stay; null for none.
     */
    public void deletePrefix(final byte[] prefix, final byte[] exclusion)
    {
        writes().deletePrefix(prefix, exclusion);
        for (final Range range : Range.prefixWithout(prefix, exclusion))
        {
            range.within(written).clear();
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
        if (isOver)
        {
            throw new IllegalStateException("this transaction is over: use it within its body only");
        }
    }

    private boolean isHidden(final byte[] key)
    {
        return written.containsKey(key) || deleted.stream().anyMatch((range) -> range.contains(key));
    }

    @Override
    Item find(final byte[] key, final boolean isKeyOnly)
    {
        requireRunning();
        final boolean isOwn = isHidden(key);
        if (!isOwn && !read.containsKey(key))
        {
            final Item stored = view.get(key);
            read.put(key.clone(), stored);
            batch.expect(key, null == stored ? 0 : stored.timestamp());
            conditions.expect(key, null == stored ? 0 : stored.timestamp());
        }

        final Item item = (isOwn ? written : read).get(key);

        return null == item ? null : item.copy();
    }

    @Override
    void walk(final Range range, final boolean isReverse, final Predicate<Item> handler)
    {
        requireRunning();
        if (0 == range.limit)
        {
            return;
        }

        final Merge merge = new Merge(range, isReverse, handler);
        try
        {
            final boolean isBounded = deleted.isEmpty() && range.limit < Integer.MAX_VALUE;
            view.walk(range.limit(isBounded ? range.limit + written.size() : Long.MAX_VALUE), isReverse, merge::onStored);
            merge.finish();
        }
        finally
        {
            merge.noteRange(); // Also what a handler has seen that throws.
        }
    }

    /** What is stored and what was written when the scan began, in one order. */
    private final class Merge
    {
        private final Range range;
        private final boolean isReverse;
        private final Predicate<Item> handler;
        private final NavigableMap<byte[], Item> own;
        private final List<Range> gone = List.copyOf(deleted);
        private long left;
        /** The last key that was handed over; null once the range was read to its end. */
        private byte[] last;

        Merge(final Range range, final boolean isReverse, final Predicate<Item> handler)
        {
            this.range = range;
            this.isReverse = isReverse;
            this.handler = handler;
            own = new TreeMap<>(isReverse ? range.within(written).descendingMap() : range.within(written));
            left = range.limit;
        }

        boolean onStored(final Item item)
        {
            final boolean isHidden = own.containsKey(item.key()) || gone.stream().anyMatch((each) -> each.contains(item.key()));
            handOwn(own.headMap(item.key(), true));
            if (!isHidden)
            {
                hand(item);
            }

            return left > 0;
        }

        private void handOwn(final NavigableMap<byte[], Item> due)
        {
            while (left > 0 && !due.isEmpty())
            {
                final Item item = due.pollFirstEntry().getValue();
                if (null != item)
                {
                    hand(new Item(item.key().clone(), range.isKeysOnly ? new byte[0] : item.value().clone(), 0, 0));
                }
            }
        }

        private void hand(final Item item)
        {
            if (left > 0)
            {
                last = item.key().clone();
                left = handler.test(item) ? left - 1 : 0;
            }
        }

        void finish()
        {
            handOwn(own);
            last = left > 0 ? null : last;
        }

        void noteRange()
        {
            final byte[] from = isReverse && null != last ? last : range.from;
            final byte[] to = !isReverse && null != last ? Range.behind(last) : range.to;
            batch.readRange(from, to);
            conditions.readRange(from, to);
        }
    }

    boolean hasWritten()
    {
        return hasWritten;
    }

    /** Answers what is to be committed: all, or only what must still hold. */
    Batch end(final boolean isWithWrites)
    {
        isOver = true;
        return isWithWrites ? batch : conditions;
    }
}
