package io.belay.kv.state;

import io.belay.sbe.kv.Operation;
import io.belay.sbe.kv.ResultCode;
import org.agrona.AsciiEncoding;
import org.agrona.DirectBuffer;

/**
 * Validates a command before any of it is applied. A command commits only if its read set is unchanged at the commit timestamp,
 * which makes it equivalent to having run at that instant. It must also be within the size limits and the store's capacity.
 */
final class TransactionValidator
{
    /** The maximum number of keys in the ranges of one command, so that no frame blocks the store for long. */
    static final int KEYS_MAX = 100_000;

    private static final long REPLACED_BYTES_MIN = 2 << 20;
    private static final long REPLACED_BYTES_MAX = 16 << 20;
    /** The bytes that a write adds beyond its key and value: the version header, the history key, and part of the result. */
    private static final int WRITE_OVERHEAD = 128;
    /** A tombstone uses more than 64 bytes, so only ranges that overlap several times can exceed one visit per 16 bytes. */
    private static final int BYTES_PER_TOMBSTONE_VISIT = 16;

    private final VersionedStore store;
    private final ShardState state;
    private final CommandResult result;
    private final AddEvaluator addEvaluator;
    private final VersionedStore.Visitor onRead = this::onRead;
    private final VersionedStore.Visitor onDeleted = this::onDeleted;
    private long remainingKeys;
    private long remainingTombstones;
    private long remainingBytes;
    private long added;

    TransactionValidator(final VersionedStore store, final CommandResult result)
    {
        this.store = store;
        this.result = result;
        state = store.state();
        addEvaluator = new AddEvaluator(store, result);
    }

    /** Returns the limit for the {@link #replacementCost} of one command's writes. */
    static long replacedBytesMax(final ShardState state)
    {
        return Math.max(REPLACED_BYTES_MIN, Math.min(REPLACED_BYTES_MAX, state.capacity / 8));
    }

    /** Leaves the result as DONE if the command may be applied, and otherwise sets the reason for rejecting it. */
    void validate(final CommandOps commandOps)
    {
        remainingKeys = KEYS_MAX;
        remainingTombstones = Math.max(KEYS_MAX, state.capacity / BYTES_PER_TOMBSTONE_VISIT);
        remainingBytes = replacedBytesMax(state);
        added = 0;
        int putCount = 0;
        int putLengthMax = 0;
        for (commandOps.rewind(); ResultCode.DONE == result.code && commandOps.next();)
        {
            switch (commandOps.kind())
            {
                case EXPECT -> expect(commandOps.key, commandOps.number());
                case READ_RANGE -> store.scan(commandOps.key, commandOps.value, false, result.timestamp, onRead);
                case DELETE_RANGE ->
                {
                    if (charge(commandOps.key, putCount, 0)) // The range may also contain the command's own earlier puts.
                    {
                        store.scan(commandOps.key, commandOps.value, false, result.timestamp, onDeleted);
                    }
                }
                case PUT, PUT_KEEPING_TTL, PUT_UNTIL, ADD ->
                {
                    final int length = Operation.ADD == commandOps.kind() ? AddEvaluator.TEXT_LENGTH_MAX :
                        commandOps.value.capacity();
                    putCount++;
                    putLengthMax = Math.max(putLengthMax, length);
                    added += ShardState.cost(2 * commandOps.key.capacity(), length + WRITE_OVERHEAD);
                    if (commandOps.count() > 1) // A single value cannot exceed the limit, so a lone put skips this lookup.
                    {
                        replace(commandOps.key, 0);
                    }
                }
                case EXPIRE, EXPIRE_AT -> added += replace(commandOps.key, putLengthMax);
                default -> replace(commandOps.key, 0);
            }
        }

        if (ResultCode.DONE == result.code && commandOps.addCount > 0)
        {
            addEvaluator.evaluate(commandOps);
        }

        if (ResultCode.DONE == result.code && added > 0 && 0 != state.capacity && isFull(commandOps))
        {
            result.refuse(ResultCode.FULL, ScratchBuffer.EMPTY);
        }
    }

    /** Returns an upper bound on the bytes that the last validated command adds. It was found without looking up its keys. */
    long addedBytesMax()
    {
        return added;
    }

    /**
     * Returns whether there is no space for the command. From format 4 only keys with a value count, together with the space that
     * prepared transactions have reserved, and a command that enlarges no key is always accepted.
     */
    private boolean isFull(final CommandOps commandOps)
    {
        if (!state.isUpgraded())
        {
            return store.isAbove(state.capacity - added);
        }

        final long available = state.capacity - store.locks().reservedBytes();
        final long growth = store.isLiveAbove(available - added) ? liveGrowth(commandOps) : 0;

        return growth > 0 && state.liveBytes + growth > available;
    }

    /** Sums the growth of the keys that the command enlarges. Shrinking is not credited, because a key may occur twice. */
    private long liveGrowth(final CommandOps commandOps)
    {
        long growth = 0;
        int addIndex = 0;
        for (commandOps.rewind(); commandOps.next();)
        {
            final Operation kind = commandOps.kind();
            final boolean isExpire = Operation.EXPIRE == kind || Operation.EXPIRE_AT == kind;
            final boolean keepsTtl = Operation.ADD == kind || Operation.PUT_KEEPING_TTL == kind;
            final boolean isPut = keepsTtl || Operation.PUT == kind || Operation.PUT_UNTIL == kind;
            final DirectBuffer version = isPut || isExpire ? store.get(commandOps.key, result.timestamp) : null;
            final boolean isAlive = store.isAlive(version, result.timestamp);
            if ((isPut || isAlive) && !commandOps.hasPastExpiry())
            {
                final int length = isExpire ? version.capacity() : Version.HEAD_LENGTH +
                    (Operation.ADD == kind ? textLength(result.sum(addIndex++)) : commandOps.value.capacity());
                final boolean hasTtl = keepsTtl ? isAlive && Version.NEVER != Version.expiry(version) : 0 != commandOps.number();
                growth += Math.max(0,
                    ShardState.liveCost(commandOps.key.capacity(), length, hasTtl) - store.liveCost(commandOps.key, version));
            }
        }

        return growth;
    }

    private static int textLength(final long number)
    {
        return Long.MIN_VALUE == number ? AddEvaluator.TEXT_LENGTH_MAX :
            AsciiEncoding.digitCount(Math.abs(number)) + (number < 0 ? 1 : 0);
    }

    private void expect(final DirectBuffer key, final long timestamp)
    {
        final DirectBuffer version = store.get(key, result.timestamp);
        if (timestamp != (store.isAlive(version, result.timestamp) ? Version.timestamp(version) : 0))
        {
            result.refuse(ResultCode.CONFLICT, key);
        }
    }

    /** Checks one key of a range that was read. A key that has expired since the start timestamp also counts as changed. */
    private boolean onRead(final DirectBuffer key, final DirectBuffer version)
    {
        if (Version.timestamp(version) > result.start ||
            store.isAlive(version, result.start) != store.isAlive(version, result.timestamp))
        {
            result.refuse(ResultCode.CONFLICT, key);
            result.isRangeConflict = true;

            return false;
        }

        return chargeVisit(key, version, 0);
    }

    /** Charges a key that was found in a range. From format 4, keys without a value do not count towards {@link #KEYS_MAX}. */
    private boolean chargeVisit(final DirectBuffer key, final DirectBuffer version, final long bytes)
    {
        final boolean isExempt = state.isUpgraded() && !store.isAlive(version, result.timestamp);
        remainingTombstones -= isExempt ? 1 : 0;

        return charge(key, isExempt ? 0 : 1, bytes);
    }

    private boolean onDeleted(final DirectBuffer key, final DirectBuffer version)
    {
        return chargeVisit(key, version, store.isAlive(version, result.timestamp) ? replacementCost(key, version.capacity()) : 0);
    }

    /** Charges the replacement of a key's current version against the limits, and returns the bytes charged. */
    private long replace(final DirectBuffer key, final int lengthMin)
    {
        final DirectBuffer version = store.get(key, result.timestamp);
        final int length = Math.max(lengthMin, null == version ? 0 : version.capacity());
        final long bytes = 0 == length ? 0 : replacementCost(key, length);
        charge(key, 0, bytes);

        return bytes;
    }

    static long replacementCost(final DirectBuffer key, final int versionLength)
    {
        return ShardState.cost(3 * key.capacity(), versionLength);
    }

    private boolean charge(final DirectBuffer key, final int keys, final long bytes)
    {
        remainingKeys -= keys;
        remainingBytes -= bytes;
        if (remainingKeys < 0 || remainingTombstones < 0 || remainingBytes < 0)
        {
            result.refuse(ResultCode.TOO_LARGE, key);
        }

        return ResultCode.DONE == result.code;
    }
}
