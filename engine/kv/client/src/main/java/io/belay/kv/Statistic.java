package io.belay.kv;

import io.belay.support.api.PublicApi;

/**
 * A gauge or a counter of one replica; see {@link ReplicaStatistics}. Counters begin at 0 when the replica has started or has
 * reconnected to its media driver, and exclude the frames that it replays to catch up. Later versions may add constants, but only
 * at the end, because the order is also that of the wire format.
 */
@PublicApi
public enum Statistic
{
    /** The format of the store. */
    FORMAT(false),
    /** The newest format that the replica's version supports. */
    NEWEST_FORMAT(false),
    /** The bytes that count towards a full store: those of the keys that have a value. In format 3, all used bytes. */
    LIVE_BYTES(false),
    /** The configured history, {@code belay.kv.NAME.history}, in milliseconds. */
    HISTORY_MS(false),
    /** The history that is retained, in milliseconds. It is below the configured one while the store is short of space. */
    EFFECTIVE_HISTORY_MS(false),
    /** How long the replica has been behind the end of its node's log, in milliseconds. */
    LAG_MS(false),
    /** How far the store's clock is ahead of the replica's wall clock, in milliseconds. */
    CLOCK_AHEAD_MS(false),
    /** The number of pins, which may include some that have expired. */
    PINS(false),
    /** The age of the oldest pinned timestamp in milliseconds, or 0 if there is no pin. */
    OLDEST_PIN_AGE_MS(false),
    /** The number of client sessions. */
    CLIENTS(false),
    /** The number of watches that are waiting for a change. */
    WATCHES(false),
    /** Commands that were applied or rejected. */
    COMMANDS(true),
    /** Commands that a client had to append again, because an append had failed or a response was lost. */
    RESENT_COMMANDS(true),
    /** Appends of the replica's own maintenance frames that were refused or had an unknown outcome. */
    FAILED_APPENDS(true),
    /** Commands that were rejected with {@link Result#FULL}. */
    REFUSED_FULL(true),
    /** Commands that were rejected with {@link Result#TOO_LARGE}. */
    REFUSED_TOO_LARGE(true),
    /** Attempts that were rejected with {@link Result#COMPACTED}. Clients retry most of them automatically. */
    REFUSED_COMPACTED(true),
    /** Commands that were rejected with {@link Result#OUT_OF_BOUNDS}. */
    REFUSED_OUT_OF_BOUNDS(true),
    /** Commands that were rejected with {@link Result#NOT_A_NUMBER} or {@link Result#OVERFLOW}. */
    REFUSED_BAD_NUMBER(true),
    /** Conflicts at a single key that was read or expected. */
    KEY_CONFLICTS(true),
    /** Conflicts in a range that was scanned. */
    RANGE_CONFLICTS(true),
    /** Linearizable reads that were served under a read lease, without a frame in the log. */
    LEASE_HITS(true),
    /** Linearizable reads that needed a read barrier in the log. */
    LEASE_MISSES(true),
    /** The number of transactions that are prepared in the shard and hold locks. */
    LOCKS(false),
    /** The age of the oldest lock in milliseconds, or 0 if there is none. */
    OLDEST_LOCK_AGE_MS(false),
    /** The number of connected clients of version 0.2, which cannot use a store with several shards. */
    RELEASED_CLIENTS(false),
    /** Transactions across shards that this shard has committed as their primary. */
    CROSS_SHARD_COMMITS(true),
    /** Transactions across shards that this shard has aborted because their client had not finished them. */
    ABORTED_TRANSACTIONS(true),
    /** Attempts that have met a lock, or a range that was being handed to another shard. Clients retry them automatically. */
    REFUSED_LOCKED(true),
    /** Commands that were rejected with {@link Result#UNROUTABLE}. */
    REFUSED_UNROUTABLE(true),
    /** Commands that were sent here although another shard holds their keys. Clients follow them automatically. */
    REDIRECTED_COMMANDS(true);

    private final boolean isCounter;

    Statistic(final boolean isCounter)
    {
        this.isCounter = isCounter;
    }

    /**
     * Returns whether this is a counter.
     *
     * @return true for a number of events, which only grows; false for a gauge.
     */
    public boolean isCounter()
    {
        return isCounter;
    }
}
