package io.belay.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.Arrays;

import io.belay.kv.wire.Keys;
import io.belay.sbe.kv.KvCommandEncoder;
import io.belay.sbe.kv.OpKind;
import org.agrona.ExpandableArrayBuffer;

/**
 * A list of writes and conditions that is applied atomically: either all writes take effect, in order and with one commit
 * timestamp, or none does. Pass it to {@link BelayStore#commit} or {@link BelayStore#submit}.
 * <p>
 * This example is a compare-and-set:
 * <pre>{@code
 * Item limit = store.get("limit/anna");
 * Batch batch = new Batch()
 *     .expect("limit/anna".getBytes(UTF_8), null == limit ? 0 : limit.timestamp())
 *     .put("limit/anna", "70")
 *     .put("limit/ben", "30");
 * if (!store.commit(batch).isDone())
 * {
 *     // CONFLICT: the key has changed since it was read, and nothing was written.
 * }
 * }</pre>
 * <p>
 * The methods of this class only build the batch, and never block. They copy their arguments, so the caller may reuse the arrays.
 * Strings are encoded as UTF-8. A key has 1 to 500 bytes, and the encoded batch must fit into one frame
 * ({@code belay.frame.length.max}, at most 1 MiB). Once its buffers have grown, a batch that is {@linkplain #clear cleared} and
 * refilled with byte arrays allocates nothing, except in {@link #deletePrefix}.
 * <p>
 * Not thread-safe.
 */
public final class Batch
{
    /** The maximum number of writes and conditions in a batch. Adding more throws {@link IllegalArgumentException}. */
    public static final int COUNT_MAX = 65_534;

    private static final byte[] NONE = {};
    private static final Duration TTL_MAX = Duration.ofDays(36_500);
    private static final int ROW_LENGTH = 4;

    private final ExpandableArrayBuffer bytes = new ExpandableArrayBuffer();
    private long[] rows = new long[4 * ROW_LENGTH];
    private int count;
    private int length;
    private boolean readsRanges;
    private boolean deletesRanges;

    /** Creates an empty batch. */
    public Batch()
    {
    }

    /**
     * Removes all writes and conditions, and keeps the buffers for reuse.
     *
     * @return this batch.
     */
    public Batch clear()
    {
        count = 0;
        length = 0;
        readsRanges = false;
        deletesRanges = false;

        return this;
    }

    /**
     * Adds a condition: the batch fails with {@link Result#CONFLICT} unless the key still has the given version. Conditions are
     * evaluated before any write of the batch is applied.
     *
     * @param key       the key to check.
     * @param timestamp the expected {@link Item#timestamp}, or 0 if the key must have no value.
     * @return this batch.
     * @throws IllegalArgumentException if the key is empty or longer than 500 bytes.
     */
    public Batch expect(final byte[] key, final long timestamp)
    {
        return add(OpKind.EXPECT, Keys.checked(key), NONE, timestamp);
    }

    /**
     * Adds a write that sets the value of a key and removes any TTL.
     *
     * @param key   the key to write.
     * @param value the new value; may be empty.
     * @return this batch.
     * @throws IllegalArgumentException if the key is empty or longer than 500 bytes.
     */
    public Batch put(final byte[] key, final byte[] value)
    {
        return add(OpKind.PUT, Keys.checked(key), value, 0);
    }

    /**
     * Adds a write that sets the value of a key and removes any TTL.
     *
     * @param key   the key to write, encoded as UTF-8.
     * @param value the new value, encoded as UTF-8; may be empty.
     * @return this batch.
     * @throws IllegalArgumentException if the key is empty or longer than 500 bytes.
     */
    public Batch put(final String key, final String value)
    {
        return put(key.getBytes(UTF_8), value.getBytes(UTF_8));
    }

    /**
     * Adds a write that sets the value of a key with a time to live (TTL).
     *
     * @param key   the key to write.
     * @param value the new value; may be empty.
     * @param ttl  the TTL, counted from the commit timestamp: 1 ms to 100 years, or null for no expiry.
     * @return this batch.
     * @throws IllegalArgumentException if the key is empty or longer than 500 bytes, or the TTL is out of range.
     */
    public Batch put(final byte[] key, final byte[] value, final Duration ttl)
    {
        return add(OpKind.PUT, Keys.checked(key), value, millis(ttl));
    }

    /**
     * Adds a write that replaces the TTL of a key, which creates a new version with the same value. The write has no effect if
     * the key has no value.
     *
     * @param key  the key to change.
     * @param ttl the new TTL, counted from the commit timestamp: 1 ms to 100 years, or null for no expiry.
     * @return this batch.
     * @throws IllegalArgumentException if the key is empty or longer than 500 bytes, or the TTL is out of range.
     */
    public Batch expire(final byte[] key, final Duration ttl)
    {
        return add(OpKind.EXPIRE, Keys.checked(key), NONE, millis(ttl));
    }

    /**
     * Adds a write that deletes a key. The write has no effect if the key has no value.
     *
     * @param key the key to delete.
     * @return this batch.
     * @throws IllegalArgumentException if the key is empty or longer than 500 bytes.
     */
    public Batch delete(final byte[] key)
    {
        return add(OpKind.DELETE, Keys.checked(key), NONE, 0);
    }

    /**
     * Adds a write that deletes all keys with a prefix. Unlike {@link BelayStore#deletePrefix}, a batch is never split: it fails
     * with {@link Result#TOO_LARGE} if it would delete too much.
     *
     * @param prefix    the prefix of the keys to delete; empty for all keys.
     * @param exclusion the prefix of keys to keep, which must begin with {@code prefix}; null to keep none.
     * @return this batch.
     * @throws IllegalArgumentException if the two prefixes have no key in common, or one is too long for a range bound.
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

    /** Adds the condition that no key in the range has changed since the command's start timestamp. */
    void readRange(final byte[] from, final byte[] to)
    {
        readsRanges = true;
        add(OpKind.READ_RANGE, from, to, 0);
    }

    /** Returns whether the batch is valid with any start timestamp, which is the case if it has no range conditions. */
    boolean isStartIndependent()
    {
        return !readsRanges;
    }

    /** Returns whether the batch may share a frame with others. It must contain no ranges, so that it is cheap to apply. */
    boolean isBatchable()
    {
        return !readsRanges && !deletesRanges;
    }

    boolean isEmpty()
    {
        return 0 == count;
    }

    private static long millis(final Duration ttl)
    {
        if (null != ttl && (ttl.compareTo(TTL_MAX) > 0 || ttl.isNegative() || 0 == ttl.toMillis()))
        {
            throw new IllegalArgumentException("a TTL must be from 1 ms to 100 years");
        }

        return null == ttl ? 0 : ttl.toMillis();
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
