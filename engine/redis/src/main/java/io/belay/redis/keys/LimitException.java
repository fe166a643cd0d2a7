package io.belay.redis.keys;

import io.belay.redis.resp.Reply;

/** Ends a whole operation that needs too much memory or writes too much. Nothing of it is committed. */
public final class LimitException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    LimitException(final String message)
    {
        super(message, null, false, false);
    }

    /** Returns the error for an operation that reads or returns more than {@link Reply#BYTES_MAX}. */
    public static LimitException tooMuchData()
    {
        return new LimitException("ERR the command or transaction needs more than " + (Reply.BYTES_MAX >> 20) +
            " MiB of data, and was not executed: split it, or use SCAN instead of KEYS");
    }
}
