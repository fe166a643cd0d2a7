package io.belay.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.belay.kv.wire.Keys;
import io.belay.kv.wire.RangeMap;
import io.belay.support.api.PublicApi;

import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;

/**
 * A half-open range of keys to scan, with an optional limit. Keys are ordered lexicographically by their unsigned bytes.
 * Immutable and thread-safe; the factory methods copy their arrays.
 * <pre>{@code
 * List<Item> limits = store.scan(Range.prefix("limit/"));
 * List<Item> lastTen = store.reverseScan(Range.of("order/1000", "order/2000").limit(10).keysOnly());
 * }</pre>
 */
@PublicApi
public final class Range
{
    private static final byte[] NONE = {};

    final byte[] from;
    /** The exclusive end; empty if the range is unbounded. */
    final byte[] to;
    final long limit;
    final boolean isKeysOnly;

    private Range(final byte[] from, final byte[] to, final long limit, final boolean isKeysOnly)
    {
        if (Math.max(from.length, to.length) > Keys.BOUND_LENGTH_MAX)
        {
            throw new IllegalArgumentException("a range bound has " + Math.max(from.length, to.length) +
                " bytes, but the limit for a key is " + Keys.LENGTH_MAX);
        }

        this.from = from;
        this.to = to;
        this.limit = limit;
        this.isKeysOnly = isKeysOnly;
    }

    /**
     * Returns the range of all keys.
     *
     * @return the range.
     */
    public static Range all()
    {
        return of(NONE, NONE);
    }

    /**
     * Returns the range between two keys.
     *
     * @param from the start, inclusive; empty to start at the first key.
     * @param to   the end, exclusive; empty for no upper bound.
     * @return the range.
     * @throws IllegalArgumentException if a bound is longer than 501 bytes.
     */
    public static Range of(final byte[] from, final byte[] to)
    {
        return new Range(from.clone(), to.clone(), Long.MAX_VALUE, false);
    }

    /**
     * Returns the range between two keys, which are encoded as UTF-8.
     *
     * @param from the start, inclusive; empty to start at the first key.
     * @param to   the end, exclusive; empty for no upper bound.
     * @return the range.
     * @throws IllegalArgumentException if a bound is longer than 501 bytes.
     */
    public static Range of(final String from, final String to)
    {
        return of(from.getBytes(UTF_8), to.getBytes(UTF_8));
    }

    /**
     * Returns the range that contains only one key, for example to watch it.
     *
     * @param key the key.
     * @return the range.
     * @throws IllegalArgumentException if the key is empty or longer than 500 bytes.
     */
    public static Range key(final byte[] key)
    {
        return of(Keys.checked(key), successor(key));
    }

    /**
     * Returns the range that contains only one key, which is encoded as UTF-8.
     *
     * @param key the key.
     * @return the range.
     * @throws IllegalArgumentException if the key is empty or longer than 500 bytes.
     */
    public static Range key(final String key)
    {
        return key(key.getBytes(UTF_8));
    }

    /**
     * Returns the range of all keys that begin with a prefix.
     *
     * @param prefix the prefix; empty for all keys.
     * @return the range.
     * @throws IllegalArgumentException if the prefix is longer than 501 bytes.
     */
    public static Range prefix(final byte[] prefix)
    {
        return of(prefix, Keys.prefixEnd(prefix));
    }

    /**
     * Returns the range of all keys that begin with a prefix, which is encoded as UTF-8.
     *
     * @param prefix the prefix; empty for all keys.
     * @return the range.
     * @throws IllegalArgumentException if the prefix is longer than 501 bytes.
     */
    public static Range prefix(final String prefix)
    {
        return prefix(prefix.getBytes(UTF_8));
    }

    /**
     * Limits the number of keys that a scan returns. By default there is no limit.
     *
     * @param count the maximum number of keys.
     * @return a new range with the same bounds and this limit.
     * @throws IllegalArgumentException if the count is negative.
     */
    public Range limit(final long count)
    {
        if (count < 0)
        {
            throw new IllegalArgumentException("a limit of " + count + " keys is invalid: it must not be negative");
        }

        return new Range(from, to, count, isKeysOnly);
    }

    /**
     * Makes a scan omit the values, so that {@link Item#value} is empty.
     *
     * @return a new range with the same bounds and limit.
     */
    public Range keysOnly()
    {
        return new Range(from, to, limit, true);
    }

    /**
     * Returns the start of the range.
     *
     * @return a copy of the inclusive start; empty if the range starts at the first key.
     */
    public byte[] from()
    {
        return from.clone();
    }

    /**
     * Returns the end of the range.
     *
     * @return a copy of the exclusive end; empty if the range has none.
     */
    public byte[] to()
    {
        return to.clone();
    }

    @Override
    public boolean equals(final Object other)
    {
        return other instanceof Range range && Arrays.equals(from, range.from) && Arrays.equals(to, range.to) &&
            limit == range.limit && isKeysOnly == range.isKeysOnly;
    }

    @Override
    public int hashCode()
    {
        return 31 * Arrays.hashCode(from) + Arrays.hashCode(to);
    }

    @Override
    public String toString()
    {
        return "from " + (0 == from.length ? "the first key" : "'" + new String(from, UTF_8) + "'") + " to " +
            (0 == to.length ? "the last key" : "'" + new String(to, UTF_8) + "'");
    }

    /** Returns the part of this range that lies within a range of a map, which it must overlap. */
    Range within(final RangeMap<?> map, final int index)
    {
        return of(Keys.laterStart(from, map.from(index)), Keys.earlierEnd(to, map.to(index)));
    }

    /**
     * Returns the zero, one or two ranges that cover the keys with a prefix, except those with the exclusion, which may be null.
     */
    static List<Range> prefixWithout(final byte[] prefix, final byte[] exclusion)
    {
        final Range whole = prefix(prefix);
        final Range excluded = null == exclusion ? null : prefix(exclusion);
        if (null == excluded)
        {
            return List.of(whole);
        }

        if (!whole.contains(exclusion) && !excluded.contains(prefix))
        {
            throw new IllegalArgumentException("the exclusion would keep no key: it must begin with the prefix, as p/keep/ " +
                "does with p/. Nothing was done");
        }

        if (excluded.contains(prefix))
        {
            return List.of();
        }

        final Range before = of(whole.from, excluded.from);

        return Arrays.equals(excluded.to, whole.to) ? List.of(before) : List.of(before, of(excluded.to, whole.to));
    }

    /** Returns the smallest byte string that sorts after the key. */
    static byte[] successor(final byte[] key)
    {
        return Arrays.copyOf(key, key.length + 1);
    }

    /**
     * Returns whether a key lies within the bounds.
     *
     * @param key the key.
     * @return true if it is at or after the start, and before the end.
     */
    public boolean contains(final byte[] key)
    {
        return Arrays.compareUnsigned(key, from) >= 0 && (0 == to.length || Arrays.compareUnsigned(key, to) < 0);
    }

    /** Returns a view of the map's entries in this range. */
    <T> NavigableMap<byte[], T> within(final NavigableMap<byte[], T> map)
    {
        return 0 == to.length ? map.tailMap(from, true) : map.subMap(from, true, contains(from) ? to : from, false);
    }
}
