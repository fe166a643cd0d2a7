package io.belay.kv;

import io.belay.sbe.kv.KvCode;
import io.belay.sbe.kv.ResultCode;
import io.belay.support.api.PublicApi;

/**
 * The outcome of a command or a read. A command has changed the store if its result is {@link #DONE}, may have changed it if the
 * result is {@link #UNKNOWN}, and has not changed it otherwise.
 */
@PublicApi
public enum Result
{
    /**
     * The command is applied and durable: its frame is fsynced on W nodes, which is two, or one while the market runs degraded.
     */
    DONE,
    /** A condition of the batch failed, or data that the transaction read has changed since. */
    CONFLICT,
    /** The timestamp of the read, or the start timestamp of the command, is below the compaction limit. */
    COMPACTED,
    /**
     * The command would add or enlarge keys beyond the store's capacity. Deletes are still accepted. In a store of format 3, old
     * versions count towards the capacity too, so deletes free space only after compaction.
     */
    FULL,
    /**
     * The command exceeds a limit: its ranges contain more than 100,000 keys, or it replaces more bytes than a 32nd of
     * {@code belay.kv.NAME.size} (at least 2 MiB and at most 16 MiB). Also the result of one pin or watch too many.
     */
    TOO_LARGE,
    /** The timestamp of the read is more than 5 s ahead of the store's clock, or a shard is far behind another one. */
    FUTURE,
    /**
     * The command may or may not have been applied, usually because no response arrived in time. {@link BelayStore#resend}
     * resolves the outcome.
     */
    UNKNOWN,
    /** No media driver is running, or the connection to it was lost. Close the store and connect again. */
    NO_DRIVER,
    /** No replica ({@code belay kv serve}) was reachable and ready within the timeout. */
    NO_STORE,
    /** No node accepted appends to the store's market within the timeout. Writes and linearizable reads require that. */
    NO_OWNER,
    /** The thread was interrupted before a command was sent, or during a read. Its interrupt flag is still set. */
    INTERRUPTED,
    /** The sum of an {@linkplain Batch#add(byte[], long, long, long) add} would be outside its bounds. */
    OUT_OF_BOUNDS,
    /** The key of an add has a value that is not a decimal 64-bit integer without a plus sign or leading zeros. */
    NOT_A_NUMBER,
    /** The sum of an add would not fit into 64 bits. */
    OVERFLOW,
    /** The operation needs format 4, and the store has format 3; see {@link BelayStore#upgrade}. */
    UNSUPPORTED,
    /**
     * A transaction across shards kept a key locked, or its range was being moved, for the whole timeout. See
     * {@link Answer#lock} and {@link StoreException#lock}.
     */
    LOCKED,
    /** The key matches a {@link PartitionRule}, but belongs to none of its partitions. */
    UNROUTABLE,
    /** A transaction across shards was aborted, because its client took longer than a second to commit it. */
    ABORTED;

    static Result of(final KvCode code)
    {
        return of(ResultCode.get(code.value()));
    }

    static Result of(final ResultCode code)
    {
        return switch (code)
        {
            case DONE -> DONE;
            case CONFLICT, WRONG_SHARD -> CONFLICT;
            case COMPACTED -> COMPACTED;
            case FULL -> FULL;
            case TOO_LARGE -> TOO_LARGE;
            case FUTURE -> FUTURE;
            case OUT_OF_BOUNDS -> OUT_OF_BOUNDS;
            case NOT_A_NUMBER -> NOT_A_NUMBER;
            case OVERFLOW -> OVERFLOW;
            case LOCKED -> LOCKED;
            case UNROUTABLE -> UNROUTABLE;
            case ABORTED -> ABORTED;
            case OUT_OF_ORDER, NULL_VAL -> UNKNOWN;
        };
    }
}
