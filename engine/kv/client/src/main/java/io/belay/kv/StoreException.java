package io.belay.kv;

import io.belay.support.api.PublicApi;

/**
 * Thrown when a store operation fails. {@link #result} identifies the failure, and the message describes the cause and the
 * remedy. A write that fails with {@link Result#UNKNOWN} may have been applied: see {@link BelayStore#resend}.
 */
@PublicApi
public final class StoreException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    private final Result result;
    private final byte[] command;
    private transient StoreLock lock;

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

    StoreException lock(final StoreLock blockingLock)
    {
        lock = blockingLock;
        return this;
    }

    /**
     * Returns the lock that has blocked the operation.
     *
     * @return the lock if the result is {@link Result#LOCKED} and the cause is a transaction, otherwise null.
     */
    public StoreLock lock()
    {
        return lock;
    }

    static StoreException interrupted(final Throwable cause)
    {
        return new StoreException(
            Result.INTERRUPTED, "thread '" + Thread.currentThread().getName() + "' was interrupted", null, cause);
    }

    /**
     * Returns the kind of failure.
     *
     * @return the result; never {@link Result#DONE}.
     */
    public Result result()
    {
        return result;
    }

    /**
     * Returns the encoded command, which {@link BelayStore#resend} accepts in this or any other process.
     *
     * @return the command if the result is {@link Result#UNKNOWN}, otherwise null. Also null for {@link BelayStore#compact},
     *         which can simply be called again.
     */
    public byte[] command()
    {
        return command;
    }
}
