package io.belay.redis.streams;

/** A market cannot be read at the moment. */
final class UnavailableException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    UnavailableException(final String reason)
    {
        super(reason, null, false, false);
    }
}
