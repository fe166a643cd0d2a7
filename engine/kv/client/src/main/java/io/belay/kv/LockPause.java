package io.belay.kv;

import io.belay.kv.wire.Keys;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * Lets other clients go first in one shard. If this client gets a lock that another has been waiting for, the replica says so.
 * This client then begins no transaction that locks the key, until the replica says that the wait is over. It reads no clock.
 */
final class LockPause
{
    /** Ends the pause if the other client gives up, or the replica's message is lost. */
    private static final long PAUSE_NS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

    private byte[] key;
    private long endNs;
    /** The batch that was last examined, because the same one is asked about in each duty cycle. */
    private Batch examined;
    private boolean hasKey;

    void begin(final byte[] wantedKey, final long nowNs)
    {
        key = wantedKey;
        endNs = nowNs + PAUSE_NS_MAX;
        examined = null;
    }

    void end()
    {
        key = null;
        examined = null;
    }

    boolean isActive(final long nowNs)
    {
        return null != key && nowNs - endNs < 0;
    }

    /** Returns whether a batch, which does not change, should not be prepared yet. */
    boolean holdsBack(final Batch batch, final long nowNs)
    {
        if (!isActive(nowNs))
        {
            end();
            return false;
        }

        if (batch != examined)
        {
            examined = batch;
            hasKey = false;
            batch.forEach((kind, from, to, number) -> hasKey |= Batch.isRange(kind) ?
                Arrays.compareUnsigned(from, key) <= 0 && Keys.isBefore(key, to) : Arrays.equals(from, key));
        }

        return hasKey;
    }
}
