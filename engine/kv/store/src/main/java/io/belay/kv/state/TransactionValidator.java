package io.belay.kv.state;

import io.belay.sbe.kv.KvCode;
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

    private final VersionedStore store;
    private final ShardState state;
    private final CommandResult result;
    private final VersionedStore.Visitor onRead = this::onRead;
    private final VersionedStore.Visitor onDeleted = this::onDeleted;
    private long remainingKeys;
    private long remainingBytes;

    TransactionValidator(final VersionedStore store, final CommandResult result)
    {
        this.store = store;
        this.result = result;
        state = store.state();
    }

    /** Leaves the result as DONE if the command may be applied, and otherwise sets the reason for rejecting it. */
    void validate(final CommandOps commandOps)
    {
        remainingKeys = KEYS_MAX;
        remainingBytes = Math.max(REPLACED_BYTES_MIN, Math.min(REPLACED_BYTES_MAX, state.capacity / 8));
        long added = 0;
        int putCount = 0;
        int putLengthMax = 0;
        for (commandOps.rewind(); KvCode.DONE == result.code && commandOps.next();)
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
                case PUT ->
                {
                    putCount++;
                    putLengthMax = Math.max(putLengthMax, commandOps.value.capacity());
                    added += ShardState.cost(2 * commandOps.key.capacity(), commandOps.value.capacity() + WRITE_OVERHEAD);
                    if (commandOps.count() > 1) // A single value cannot exceed the limit, so a lone put skips this lookup.
                    {
                        replace(commandOps.key, 0);
                    }
                }
                case EXPIRE -> added += replace(commandOps.key, putLengthMax);
                default -> replace(commandOps.key, 0);
            }
        }

        if (KvCode.DONE == result.code && added > 0 && 0 != state.capacity && store.isAbove(state.capacity - added))
        {
            result.code = KvCode.FULL;
        }
    }

    private void expect(final DirectBuffer key, final long timestamp)
    {
        final DirectBuffer version = store.get(key, result.timestamp);
        if (timestamp != (Version.isAlive(version, result.timestamp) ? Version.timestamp(version) : 0))
        {
            result.refuse(KvCode.CONFLICT, key);
        }
    }

    /** Checks one key of a range that was read. A key that has expired since the start timestamp also counts as changed. */
    private boolean onRead(final DirectBuffer key, final DirectBuffer version)
    {
        if (Version.timestamp(version) > result.start ||
            Version.isAlive(version, result.start) != Version.isAlive(version, result.timestamp))
        {
            result.refuse(KvCode.CONFLICT, key);
            return false;
        }

        return charge(key, 1, 0);
    }

    private boolean onDeleted(final DirectBuffer key, final DirectBuffer version)
    {
        return charge(key, 1, Version.isAlive(version, result.timestamp) ? costOf(key, version.capacity()) : 0);
    }

    /** Charges the replacement of a key's current version against the limits, and returns the bytes charged. */
    private long replace(final DirectBuffer key, final int lengthMin)
    {
        final DirectBuffer version = store.get(key, result.timestamp);
        final int length = Math.max(lengthMin, null == version ? 0 : version.capacity());
        final long bytes = 0 == length ? 0 : costOf(key, length);
        charge(key, 0, bytes);

        return bytes;
    }

    private static long costOf(final DirectBuffer key, final int versionLength)
    {
        return ShardState.cost(3 * key.capacity(), versionLength);
    }

    private boolean charge(final DirectBuffer key, final int keys, final long bytes)
    {
        remainingKeys -= keys;
        remainingBytes -= bytes;
        if (remainingKeys < 0 || remainingBytes < 0)
        {
            result.refuse(KvCode.TOO_LARGE, key);
        }

        return KvCode.DONE == result.code;
    }
}
