package io.belay.kv.state;

/** Thrown when a replica's data file or a snapshot is corrupt. */
public final class CorruptStoreException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    public CorruptStoreException(final String message)
    {
        super(message);
    }
}
