package io.belay.kv.backup;

import org.agrona.DirectBuffer;

import static java.nio.ByteOrder.BIG_ENDIAN;

/** Identifies a transaction across shards. */
record TransactionId(long start, long client, long sequence)
{
    static TransactionId decode(final DirectBuffer buffer, final int offset)
    {
        return new TransactionId(buffer.getLong(offset, BIG_ENDIAN), buffer.getLong(offset + Long.BYTES, BIG_ENDIAN),
            buffer.getLong(offset + 2 * Long.BYTES, BIG_ENDIAN));
    }
}
