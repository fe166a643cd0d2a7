package io.belay.kv;

/** What a store could not do. The message says what to do about it. */
public final class StoreException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    private final Result result;
    private final byte[] command;

    StoreException(final Result result, final String message)
    {
        this(result, message, null, null);
    }

    StoreException(final Result result, final String message, final byte[] command, final Throwable cause)
    {
        super(message, cause);
        this.result = result;
        this.command = command;
    }

    static StoreException interrupted(final Throwable cause)
    {
        return new StoreException(
            Result.INTERRUPTED, "thread '" + Thread.currentThread().getName() + "' was interrupted", null, cause);
    }

    /**
     * @return kind of failure.
     */
    public Result result()
    {
        return result;
    }

    /**
     * @return with UNKNOWN what {@link BelayStore#resend} needs, also in another process; else null.
     */
    public byte[] command()
    {
        return command;
    }
}
