package io.belay.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** What can be read of a store. A key has 1 to 500 bytes; text is taken as UTF-8. */
public abstract class Reads
{
    Reads()
    {
    }

    /** Null when there is none. */
    abstract Item find(byte[] key, boolean isKeyOnly);

    abstract void walk(Range range, boolean isReverse, Predicate<Item> handler);

    /**
     * @param key to read.
     * @return its version; null when it has none, is deleted, or has expired.
     */
    public final Item get(final byte[] key)
    {
        return find(key, false);
    }

    /**
     * @param key to read.
     * @return its version; null when it has none, is deleted, or has expired.
     */
    public final Item get(final String key)
    {
        return get(key.getBytes(UTF_8));
    }

    /**
     * @param key to look for.
     * @return whether it has a value, if only an empty one.
     */
    public final boolean exists(final byte[] key)
    {
        return null != find(key, true);
    }

    /**
     * @param key to look for.
     * @return whether it has a value, if only an empty one.
     */
    public final boolean exists(final String key)
    {
        return exists(key.getBytes(UTF_8));
    }

    /**
     * @param range to read.
     * @return its keys in rising order, all as of one timestamp.
     */
    public final List<Item> scan(final Range range)
    {
        final List<Item> items = new ArrayList<>();
        walk(range, false, items::add);

        return items;
    }

    /**
     * Scans a range of any size, page by page.
     *
     * @param range   to read.
     * @param handler of each key in rising order; answers whether it wants the next one. It may use the store.
     */
    public final void scan(final Range range, final Predicate<Item> handler)
    {
        walk(range, false, handler);
    }

    /**
     * @param range to read.
     * @return its keys in falling order, all as of one timestamp.
     */
    public final List<Item> reverseScan(final Range range)
    {
        final List<Item> items = new ArrayList<>();
        walk(range, true, items::add);

        return items;
    }

    /**
     * Scans a range of any size, page by page.
     *
     * @param range   to read.
     * @param handler of each key in falling order; answers whether it wants the next one. It may use the store.
     */
    public final void reverseScan(final Range range, final Predicate<Item> handler)
    {
        walk(range, true, handler);
    }
}
