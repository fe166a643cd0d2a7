package io.belay.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;

import io.belay.kv.wire.Keys;

/** The keys from one on and before another one, in the order of their bytes without sign. It never changes. */
public final class Range
{
    private static final byte[] NONE = {};

    final byte[] from;
    /** Empty for no end. */
    final byte[] to;
    final long limit;
    final boolean isKeysOnly;

    private Range(final byte[] from, final byte[] to, final long limit, final boolean isKeysOnly)
    {
        if (Math.max(from.length, to.length) > Keys.BOUND_LENGTH_MAX)
        {
            throw new IllegalArgumentException("an end of a range has " + Math.max(from.length, to.length) +
                " bytes, and no key has more than " + Keys.LENGTH_MAX);
        }

        this.from = from;
        this.to = to;
        this.limit = limit;
        this.isKeysOnly = isKeysOnly;
    }

    /**
     * @return all keys.
     */
    public static Range all()
    {
        return of(NONE, NONE);
    }

    /**
     * @param from the first key that belongs to it.
     * @param to   the first one that does not; empty for no end.
     * @return the range.
     */
    public static Range of(final byte[] from, final byte[] to)
    {
        return new Range(from.clone(), to.clone(), Long.MAX_VALUE, false);
    }

    /**
     * @param from the first key that belongs to it, as UTF-8.
     * @param to   the first one that does not; empty for no end.
     * @return the range.
     */
    public static Range of(final String from, final String to)
    {
        return of(from.getBytes(UTF_8), to.getBytes(UTF_8));
    }

    /**
     * @param prefix that keys begin with.
     * @return all those.
     */
    public static Range prefix(final byte[] prefix)
    {
        int length = prefix.length;
        while (length > 0 && -1 == prefix[length - 1])
        {
            length--;
        }

        final byte[] to = Arrays.copyOf(prefix, length);
        if (length > 0)
        {
            to[length - 1]++;
        }

        return of(prefix, to);
    }

    /**
     * @param prefix that keys begin with, as UTF-8.
     * @return all those.
     */
    public static Range prefix(final String prefix)
    {
        return prefix(prefix.getBytes(UTF_8));
    }

    /**
     * @param count of keys after which a scan ends.
     * @return the same range with that limit.
     */
    public Range limit(final long count)
    {
        if (count < 0)
        {
            throw new IllegalArgumentException("a limit of " + count + " keys cannot be");
        }

        return new Range(from, to, count, isKeysOnly);
    }

    /**
     * @return the same range, of which a scan leaves the values out.
     */
    public Range keysOnly()
    {
        return new Range(from, to, limit, true);
    }

    /** The keys with a prefix, but for those with another one, which may be null: no range, one or two. */
    static List<Range> prefixWithout(final byte[] prefix, final byte[] exclusion)
    {
        final Range whole = prefix(prefix);
        final Range kept = null == exclusion ? null : prefix(exclusion);
        if (null == kept)
        {
            return List.of(whole);
        }

        if (!whole.contains(exclusion) && !kept.contains(prefix))
        {
            throw new IllegalArgumentException("the exclusion would keep no key: it must begin with the prefix, as p/keep/ " +
                "does with p/. Nothing was done");
        }

        if (kept.contains(prefix))
        {
            return List.of();
        }

        final Range before = of(whole.from, kept.from);

        return Arrays.equals(kept.to, whole.to) ? List.of(before) : List.of(before, of(kept.to, whole.to));
    }

    /** The first place behind a key. */
    static byte[] behind(final byte[] key)
    {
        return Arrays.copyOf(key, key.length + 1);
    }

    boolean contains(final byte[] key)
    {
        return Arrays.compareUnsigned(key, from) >= 0 && (0 == to.length || Arrays.compareUnsigned(key, to) < 0);
    }

    /** What a map has of it, as a view. */
    <T> NavigableMap<byte[], T> within(final NavigableMap<byte[], T> map)
    {
        return 0 == to.length ? map.tailMap(from, true) : map.subMap(from, true, contains(from) ? to : from, false);
    }
}
