package io.belay.kv;

import io.belay.sbe.kv.Operation;
import org.agrona.collections.MutableBoolean;

import java.util.Arrays;

/**
 * A timestamp at which some keys of one shard had their current values at an instant during a transaction's call. A read-only
 * attempt that reads only those keys, at that timestamp, is strictly serializable without a validation.
 */
record ReadPoint(long timestamp, KeySet keys)
{
    /**
     * Derives a point from the response of a single shard to some conditions. A shard looks for locks before it looks for
     * changes, so even a conflict shows that no transaction was about to write the keys at the timestamp of the response.
     *
     * @return null if the response does not show that.
     */
    static ReadPoint of(final Batch conditions, final Answer check)
    {
        // A range that has just moved is rejected before its locks are examined, with its start as the key.
        final MutableBoolean mayHaveMoved = new MutableBoolean();
        conditions.forEach((kind, key, value, number) ->
            mayHaveMoved.value |= Operation.READ_RANGE == kind && Arrays.equals(key, check.key()));

        return check.isDone() || (Result.CONFLICT == check.result() && !check.isRedirected && !mayHaveMoved.get()) ?
            new ReadPoint(check.timestamp(), new KeySet().add(conditions)) : null;
    }

    boolean covers(final Batch conditions)
    {
        return keys.covers(new KeySet().add(conditions));
    }
}
