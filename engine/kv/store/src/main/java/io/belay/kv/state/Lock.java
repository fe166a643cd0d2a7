package io.belay.kv.state;

import org.agrona.DirectBuffer;

/**
 * A key or a range that a prepared transaction has read or will write.
 *
 * @param intent  the transaction.
 * @param key     the key, or the start of the range.
 * @param to      the end of the range, which is empty if it has none; null for a key.
 * @param isWrite whether the lock is exclusive.
 */
public record Lock(Intent intent, DirectBuffer key, DirectBuffer to, boolean isWrite)
{
}
