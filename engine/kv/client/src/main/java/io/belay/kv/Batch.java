package io.belay.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.Arrays;

import io.belay.kv.wire.Keys;
import io.belay.sbe.kv.KvCommandEncoder;
import io.belay.sbe.kv.OpKind;
import org.agrona.ExpandableArrayBuffer;

/**
 * Writes that take effect together, in their order and under one timestamp, or not at all. A batch that is cleared and used
 * again allocates nothing. Text is taken as UTF-8. Of one thread.
 */
public final class Batch
{
    /** Of writes and conditions together. */
    public static final int COUNT_MAX = 65_534;

    private static final byte[] NONE = {};
    private static final Duration LIFE_MAX = Duration.ofDays(36_500);
    private static final int ROW_LENGTH = 4;

    private final ExpandableArrayBuffer bytes = new ExpandableArrayBuffer();
    private long[] rows = new long[4 * ROW_LENGTH];
    private int count;
    private int length;
    private boolean hasRanges;
    private boolean deletesRanges;

    /** An empty one. */
    public Batch()
    {
    }

    /**
     * @return this, empty again.
     */
    public Batch clear()
    {
        count = 0;
        length = 0;
        hasRanges = false;
        deletesRanges = false;

        return this;
    }

    /**
     * Makes the batch depend on a key: it ends with CONFLICT unless the key still has that version.
     *
     * @param key       that was read.
     * @param timestamp of its version, {@link Item#timestamp}; 0 if the key must have no value.
     * @return this.
     */
    public Batch expect(final byte[] key, final long timestamp)
    {
        return add(OpKind.EXPECT, Keys.checked(key), NONE, timestamp);
    }

    /**
     * @param key   to write.
     * @param value that it has from now on; may be empty.
     * @return this.
     */
    public Batch put(final byte[] key, final byte[] value)
    {
        return add(OpKind.PUT, Keys.checked(key), value, 0);
    }

    /**
     * @param key   to write.
     * @param value that it has from now on; may be empty.
     * @return this.
     */
    public Batch put(final String key, final String value)
    {
        return put(key.getBytes(UTF_8), value.getBytes(UTF_8));
    }

    /**
     * @param key   to write.
     * @param value that it has for a while.
     * @param life  from the commit timestamp on, 1 ms to 100 years; null for ever.
     * @return this.
     */
    public Batch put(final byte[] key, final byte[] value, final Duration life)
    {
        return add(OpKind.PUT, Keys.checked(key), value, millis(life));
    }

    /**
     * Gives the value of a key another life, as a new version. Does nothing to a key that has no value.
     *
     * @param key  to write.
     * @param life from the commit timestamp on, 1 ms to 100 years; null for ever.
     * @return this.
     */
    public Batch expire(final byte[] key, final Duration life)
    {
        return add(OpKind.EXPIRE, Keys.checked(key), NONE, millis(life));
    }

    /**
     * @param key that has no value from now on.
     * @return this.
     */
    public Batch delete(final byte[] key)
    {
        return add(OpKind.DELETE, Keys.checked(key), NONE, 0);
    }

    /**
     * @param prefix    of the keys that have no value from now on; empty for all.
     * @param exclusion prefix of keys that stay; null for none.
     * @return this.
     */
    public Batch deletePrefix(final byte[] prefix, final byte[] exclusion)
    {
        Range.prefixWithout(prefix, exclusion).forEach((range) -> deleteRange(range.from, range.to));
        return this;
    }

    Batch deleteRange(final byte[] from, final byte[] to)
    {
        deletesRanges = true;

        return add(OpKind.DELETE_RANGE, from, to, 0);
    }

    /** Nothing in it may have changed since the start of the command. */
    void readRange(final byte[] from, final byte[] to)
    {
        hasRanges = true;
        add(OpKind.READ_RANGE, from, to, 0);
    }

    /** Whether any start does for it. */
    boolean isTimeless()
    {
        return !hasRanges;
    }

    /** Whether it names each of its keys, so that a copy has little work with it. */
    boolean isLight()
    {
        return !hasRanges && !deletesRanges;
    }

    boolean isEmpty()
    {
        return 0 == count;
    }

    private static long millis(final Duration life)
    {
        if (null != life && (life.compareTo(LIFE_MAX) > 0 || life.isNegative() || 0 == life.toMillis()))
        {
            throw new IllegalArgumentException("a key can live for 1 ms to 100 years only");
        }

        return null == life ? 0 : life.toMillis();
    }

    private Batch add(final OpKind kind, final byte[] key, final byte[] value, final long number)
    {
        if (COUNT_MAX == count)
        {
            throw new IllegalArgumentException("a command has at most " + COUNT_MAX + " reads and writes: split it");
        }

        bytes.putBytes(length, key);
        bytes.putBytes(length + key.length, value);
        length += key.length + value.length;
        final int row = count++ * ROW_LENGTH;
        rows = row < rows.length ? rows : Arrays.copyOf(rows, 2 * row);
        rows[row] = kind.value();
        rows[row + 1] = key.length;
        rows[row + 2] = value.length;
        rows[row + 3] = number;

        return this;
    }

    void encode(final KvCommandEncoder encoder)
    {
        final KvCommandEncoder.OpsEncoder ops = encoder.opsCount(count);
        for (int row = 0; row < count * ROW_LENGTH; row += ROW_LENGTH)
        {
            ops.next().number(rows[row + 3]).valueLength(rows[row + 2]).keyLength((int)rows[row + 1])
                .kind(OpKind.get((short)rows[row]));
        }

        encoder.putBytes(bytes, 0, length);
    }
}
