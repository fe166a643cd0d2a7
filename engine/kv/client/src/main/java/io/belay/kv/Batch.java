package io.belay.kv;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.belay.kv.wire.Keys;
import io.belay.kv.wire.RangeMap;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.KvCommandEncoder;
import io.belay.sbe.kv.KvTransactionEncoder;
import io.belay.sbe.kv.MessageHeaderEncoder;
import io.belay.sbe.kv.OpKind;
import io.belay.sbe.kv.Operation;
import io.belay.support.api.PublicApi;
import io.belay.support.internal.JdkAccess;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.time.Duration;
import java.util.Arrays;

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
@PublicApi
public final class Batch
{
    /** The maximum number of writes and conditions in a batch. Adding more throws {@link IllegalArgumentException}. */
    public static final int COUNT_MAX = 65_534;

    private static final byte[] NONE = {};
    private static final Duration TTL_MAX = Duration.ofDays(36_500);
    private static final int ROW_LENGTH = 4;

    private final byte[] bounds = new byte[StoreFormat.BOUNDS_LENGTH];
    private final UnsafeBuffer boundsBuffer;
    private final ExpandableArrayBuffer bytes;
    private final UnsafeBuffer field;
    private long[] rows = new long[4 * ROW_LENGTH];
    private int count;
    private int length;
    private boolean readsRanges;
    private boolean deletesRanges;
    private boolean needsUpgrade;
    private int addCount;

    /** Creates an empty batch. */
    public Batch()
    {
        JdkAccess.requireBuffers();
        boundsBuffer = new UnsafeBuffer(bounds);
        bytes = new ExpandableArrayBuffer();
        field = new UnsafeBuffer(0, 0);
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
        needsUpgrade = false;
        addCount = 0;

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
        return add(Operation.EXPECT, Keys.checked(key), NONE, timestamp);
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
        return add(Operation.PUT, Keys.checked(key), value, 0);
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
        return add(Operation.PUT, Keys.checked(key), value, millis(ttl));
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
        return add(Operation.EXPIRE, Keys.checked(key), NONE, millis(ttl));
    }

    /**
     * Adds a write that sets the value of a key and keeps its TTL, if it has one. Needs format 4.
     *
     * @param key   the key to write.
     * @param value the new value; may be empty.
     * @return this batch.
     * @throws IllegalArgumentException if the key is empty or longer than 500 bytes.
     */
    public Batch putKeepingTtl(final byte[] key, final byte[] value)
    {
        return add(Operation.PUT_KEEPING_TTL, Keys.checked(key), value, 0);
    }

    /**
     * Adds a write that sets the value of a key until a point in time. If that has passed, the write deletes the key. Needs
     * format 4.
     *
     * @param key    the key to write.
     * @param value  the new value; may be empty.
     * @param expiry the first timestamp at which the key has no value, from {@link Timestamps#of} or {@link Item#expiry}.
     * @return this batch.
     * @throws IllegalArgumentException if the key is empty or longer than 500 bytes, or the expiry is not in the years 1975 to
     *         3083.
     */
    public Batch putUntil(final byte[] key, final byte[] value, final long expiry)
    {
        return add(Operation.PUT_UNTIL, Keys.checked(key), value, checkedExpiry(expiry));
    }

    /**
     * Adds a write that sets when a key expires. If that time has passed, the write deletes the key. The write has no effect if
     * the key has no value. Needs format 4.
     *
     * @param key    the key to change.
     * @param expiry the first timestamp at which the key has no value, from {@link Timestamps#of} or {@link Item#expiry}.
     * @return this batch.
     * @throws IllegalArgumentException as for {@link #putUntil}.
     */
    public Batch expireAt(final byte[] key, final long expiry)
    {
        return add(Operation.EXPIRE_AT, Keys.checked(key), NONE, checkedExpiry(expiry));
    }

    private static long checkedExpiry(final long expiry)
    {
        if (Timestamps.checked(expiry) > StoreFormat.TIMESTAMP_MAX)
        {
            throw new IllegalArgumentException("an expiry must be before the year 3084, but is " + Timestamps.text(expiry));
        }

        return expiry;
    }

    /**
     * Adds a write that adds to the number in a key, without bounds; see {@link #add(byte[], long, long, long)}.
     *
     * @param key    the key to change.
     * @param addend the number to add; may be negative.
     * @return this batch.
     * @throws IllegalArgumentException if the key is empty or longer than 500 bytes, or the batch has 1,000 adds already.
     */
    public Batch add(final byte[] key, final long addend)
    {
        return add(key, addend, Long.MIN_VALUE, Long.MAX_VALUE);
    }

    /**
     * Adds a write that adds to the number in a key. The store computes the sum, so concurrent adds never conflict. The number
     * is a 64-bit integer in decimal text, a key without a value counts as 0, and the key keeps its TTL. {@link Answer#sum(int)}
     * returns the sum. Needs format 4.
     * <p>
     * The whole batch fails with {@link Result#OUT_OF_BOUNDS}, {@link Result#NOT_A_NUMBER} or {@link Result#OVERFLOW} if one add
     * does. This batch moves 30 between two limits unless the first would fall below 0:
     * <pre>{@code
     * Answer answer = store.commit(new Batch().add(anna, -30, 0, Long.MAX_VALUE).add(ben, 30));
     * }</pre>
     *
     * @param key    the key to change.
     * @param addend the number to add; may be negative.
     * @param min    the lowest allowed sum.
     * @param max    the highest allowed sum.
     * @return this batch.
     * @throws IllegalArgumentException if the key is empty or longer than 500 bytes, {@code min} is above {@code max}, or the
     *         batch has 1,000 adds already.
     */
    public Batch add(final byte[] key, final long addend, final long min, final long max)
    {
        if (min > max || StoreFormat.ADDS_MAX == addCount)
        {
            throw new IllegalArgumentException(min > max ? "the lower bound " + min + " is above the upper bound " + max :
                "a command has at most " + StoreFormat.ADDS_MAX + " adds: split it");
        }

        boundsBuffer.putLong(0, min, LITTLE_ENDIAN);
        boundsBuffer.putLong(Long.BYTES, max, LITTLE_ENDIAN);

        return add(Operation.ADD, Keys.checked(key), bounds, addend);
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
        return add(Operation.DELETE, Keys.checked(key), NONE, 0);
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
        return add(Operation.DELETE_RANGE, from, to, 0);
    }

    /** Adds the condition that no key in the range has changed since the command's start timestamp. */
    void readRange(final byte[] from, final byte[] to)
    {
        add(Operation.READ_RANGE, from, to, 0);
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

    /** Returns whether the batch has operations that format 3 lacks. */
    boolean needsUpgrade()
    {
        return needsUpgrade;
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

    Batch add(final Operation kind, final byte[] key, final byte[] value, final long number)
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
        needsUpgrade |= kind.value() > Operation.DELETE_RANGE.value();
        readsRanges |= Operation.READ_RANGE == kind;
        deletesRanges |= Operation.DELETE_RANGE == kind;
        addCount += Operation.ADD == kind ? 1 : 0;

        return this;
    }

    /** Receives the operations of a batch, and owns the arrays. The value of a range is its end. */
    @FunctionalInterface
    interface OperationVisitor
    {
        void visit(Operation kind, byte[] key, byte[] value, long number);
    }

    void forEach(final OperationVisitor visitor)
    {
        int offset = 0;
        for (int row = 0; row < count * ROW_LENGTH; row += ROW_LENGTH)
        {
            final int valueOffset = offset + (int)rows[row + 1];
            final int end = valueOffset + (int)rows[row + 2];
            visitor.visit(Operation.get((short)rows[row]), Arrays.copyOfRange(bytes.byteArray(), offset, valueOffset),
                Arrays.copyOfRange(bytes.byteArray(), valueOffset, end), rows[row + 3]);
            offset = end;
        }
    }

    /** Tests a key, or a range if {@code to} is not null, and owns the arrays. */
    @FunctionalInterface
    interface KeyTest
    {
        boolean test(byte[] from, byte[] to);
    }

    /** Returns whether any key or range passes a test. Unlike {@link #forEach}, it copies no values. */
    boolean anyKey(final KeyTest test)
    {
        int offset = 0;
        for (int row = 0; row < count * ROW_LENGTH; row += ROW_LENGTH)
        {
            final int valueOffset = offset + (int)rows[row + 1];
            final int end = valueOffset + (int)rows[row + 2];
            if (test.test(Arrays.copyOfRange(bytes.byteArray(), offset, valueOffset),
                isRange(Operation.get((short)rows[row])) ? Arrays.copyOfRange(bytes.byteArray(), valueOffset, end) : null))
            {
                return true;
            }

            offset = end;
        }

        return false;
    }

    Batch copy()
    {
        final Batch copy = new Batch();
        forEach(copy::add);

        return copy;
    }

    static boolean isRange(final Operation kind)
    {
        return Operation.READ_RANGE == kind || Operation.DELETE_RANGE == kind;
    }

    /** Returns the shard of all keys and ranges, or null if there are several. Allocates nothing. */
    String soleShard(final RangeMap<String> routes)
    {
        String shard = routes.value(0);
        int offset = 0;
        for (int row = 0; routes.size() > 1 && row < count * ROW_LENGTH; row += ROW_LENGTH)
        {
            field.wrap(bytes.byteArray(), offset, (int)rows[row + 1]);
            final int index = routes.indexOf(field);
            field.wrap(bytes.byteArray(), offset + field.capacity(), (int)rows[row + 2]);
            if ((row > 0 && !shard.equals(routes.value(index))) ||
                (isRange(Operation.get((short)rows[row])) && routes.indexBefore(field) > index))
            {
                return null;
            }

            shard = routes.value(index);
            offset += (int)(rows[row + 1] + rows[row + 2]);
        }

        return shard;
    }

    /** Returns the length of the batch as a KvCommand, which is its shortest encoding. */
    int encodedLength()
    {
        return MessageHeaderEncoder.ENCODED_LENGTH + KvCommandEncoder.BLOCK_LENGTH + KvCommandEncoder.OpsEncoder.sbeHeaderSize() +
            count * KvCommandEncoder.OpsEncoder.sbeBlockLength() + KvCommandEncoder.bytesHeaderLength() + length;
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

    void encode(final KvTransactionEncoder encoder)
    {
        final KvTransactionEncoder.OpsEncoder ops = encoder.opsCount(count);
        for (int row = 0; row < count * ROW_LENGTH; row += ROW_LENGTH)
        {
            ops.next().number(rows[row + 3]).valueLength(rows[row + 2]).keyLength((int)rows[row + 1])
                .kind(Operation.get((short)rows[row]));
        }

        encoder.putBytes(bytes, 0, length);
    }
}
