package io.belay.kv.wire;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The value of an item in a replica's list of locks. The item's key is the id of the transaction.
 *
 * @param primary   the shard that decides the transaction.
 * @param ageMs     the time since the transaction was prepared.
 * @param lockCount the number of its keys and ranges in this shard.
 * @param key       the first of them, or its start.
 */
public record LockSummary(String primary, long ageMs, int lockCount, DirectBuffer key)
{
    public byte[] encode()
    {
        return Records.encode(this, (summary, out) ->
        {
            Records.writeText(primary, out);
            out.writeLong(ageMs);
            out.writeInt(lockCount);
            Records.writeKey(Keys.copy(key), out);
        });
    }

    /** Returns null if the bytes are malformed. */
    public static LockSummary decode(final byte[] bytes)
    {
        return Records.decode(bytes,
            (in) -> new LockSummary(Records.readShard(in), in.readLong(), in.readInt(), new UnsafeBuffer(Records.readKey(in))));
    }
}
