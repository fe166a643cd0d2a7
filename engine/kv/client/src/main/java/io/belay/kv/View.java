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
 * A store as of one timestamp, which its first read settles. It holds nothing at the store, and can be read until compaction
 * has passed that timestamp. Of one thread.
 */
public final class View extends Reads
{
    private static final byte[] NONE = {};

    private final Connection connection;
    private final Pages pages;
    private final ReadMode firstMode;
    private ReadMode mode;
    private long timestamp;

    View(final Connection connection, final ReadMode mode, final long timestamp)
    {
        this.connection = connection;
        this.mode = mode;
        this.timestamp = timestamp;
        pages = connection.pages;
        firstMode = mode;
    }

    /**
     * @return the timestamp that is read at.
     */
    public long timestamp()
    {
        return ReadMode.AT == mode ? timestamp : connection.inTurn(() -> ask(ReadKind.GET, NONE, NONE, 0, true));
    }

    /**
     * Lets the next read settle the timestamp anew, unless the caller has named it.
     *
     * @return this.
     */
    public View renew()
    {
        mode = firstMode;
        return this;
    }

    /** Answers the timestamp. The page can be read while the turn lasts. */
    private long ask(final ReadKind kind, final byte[] from, final byte[] to, final long count, final boolean isKeysOnly)
    {
        pages.begin(kind, count, isKeysOnly, 0);
        timestamp = connection.fetch(mode, timestamp, from, to);
        mode = ReadMode.AT;

        return timestamp;
    }

    /**
     * Reads a value, and allocates nothing.
     *
     * @param key    to read.
     * @param target that has room for the value from 0 on, or grows.
     * @return length of the value; -1 when the key has none.
     */
    public int get(final byte[] key, final MutableDirectBuffer target)
    {
        connection.takeTurn();
        try
        {
            ask(ReadKind.GET, Keys.checked(key), NONE, 1, false);
            if (!pages.next())
            {
                return -1;
            }

            final int length = pages.valueLength();
            complete(key, target, pages.copyPart(target, 0), length);

            return length;
        }
        finally
        {
            connection.turn.unlock();
        }
    }

    /** Fetches the rest of a long value, which is the same at the same timestamp. */
    private void complete(final byte[] key, final MutableDirectBuffer target, final int first, final int length)
    {
        for (int offset = first; offset < length; offset += pages.copyPart(target, offset))
        {
            pages.begin(ReadKind.GET, 1, false, offset);
            connection.fetch(ReadMode.AT, timestamp, key, NONE);
            if (!pages.next() || length != pages.valueLength())
            {
                throw new StoreException(Result.COMPACTED, "the store has begun anew while a value was read: read it again");
            }
        }
    }

    /**
     * @param key to look for.
     * @return the timestamp of its last write up to this view's, be that a delete, or expired; 0 when none is kept.
     */
    public long newestTimestamp(final byte[] key)
    {
        final List<Item> items = new ArrayList<>(1);
        take(ReadKind.NEWEST, Keys.checked(key), NONE, 1, true, items);

        return items.isEmpty() ? 0 : items.get(0).timestamp();
    }

    @Override
    Item find(final byte[] key, final boolean isKeyOnly)
    {
        final List<Item> items = new ArrayList<>(1);
        take(ReadKind.GET, Keys.checked(key), NONE, 1, isKeyOnly, items);

        return items.isEmpty() ? null : items.get(0);
    }

    /** Answers where the next page begins. */
    private byte[] take(
        final ReadKind kind, final byte[] from, final byte[] to, final long count, final boolean isBare, final List<Item> items)
    {
        return connection.inTurn(() ->
        {
            ask(kind, from, to, count, isBare);

            return take(items);
        });
    }

    /** Only the last value of a page may be a part. */
    private byte[] take(final List<Item> items)
    {
        final UnsafeBuffer value = new UnsafeBuffer(NONE);
        int length = 0;
        while (pages.next())
        {
            final Item item = new Item(pages.key(), new byte[pages.valueLength()], pages.timestamp(), pages.expiry());
            value.wrap(item.value());
            length = pages.copyPart(value, 0);
            items.add(item);
        }

        final byte[] resume = pages.resume();
        if (length < value.capacity())
        {
            complete(items.get(items.size() - 1).key(), value, length, value.capacity());
        }

        return resume;
    }

    @Override
    void walk(final Range range, final boolean isReverse, final Predicate<Item> handler)
    {
        final List<Item> items = new ArrayList<>();
        final ReadKind kind = isReverse ? ReadKind.REVERSE_SCAN : ReadKind.SCAN;
        byte[] from = range.from;
        byte[] to = range.to;
        for (long left = range.limit; left > 0; left -= items.size())
        {
            items.clear();
            final byte[] resume = take(kind, from, to, left, range.isKeysOnly, items);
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
