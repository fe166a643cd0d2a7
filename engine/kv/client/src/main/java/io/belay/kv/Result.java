package io.belay.kv;

import io.belay.sbe.kv.KvCode;

/** How a command or a read has ended. Of a command, only DONE has changed something, and UNKNOWN may have. */
public enum Result
{
    /** It is applied, and on as many disks as its market has W. */
    DONE,
    /** Something that it has read has changed since. */
    CONFLICT,
    /** Its timestamp lies below the limit of compaction. */
    COMPACTED,
    /** The store has no room for what it writes. */
    FULL,
    /** It reads or replaces more than one command may. */
    TOO_LARGE,
    /** Its timestamp lies more than 5 s ahead of the store's clock. */
    FUTURE,
    /** No answer came in time: it may be applied or not. {@link BelayStore#resend} finds out. */
    UNKNOWN,
    /** No media driver runs, or it is lost: connect again. */
    NO_DRIVER,
    /** No {@code belay kv serve} has answered in time. */
    NO_STORE,
    /** No node has taken appends to the store's market in time. */
    NO_OWNER,
    /** The thread was interrupted before anything was sent, or during a read. Its interrupt flag is still set. */
    INTERRUPTED;

    static Result of(final KvCode code)
    {
        return switch (code)
        {
            case DONE -> DONE;
            case CONFLICT -> CONFLICT;
            case COMPACTED -> COMPACTED;
            case FULL -> FULL;
            case TOO_LARGE -> TOO_LARGE;
            case FUTURE -> FUTURE;
            case NULL_VAL -> UNKNOWN;
        };
    }
}
