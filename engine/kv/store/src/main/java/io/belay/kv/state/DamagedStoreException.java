package io.belay.kv.state;

/** Thrown when a replica's data file or a snapshot is corrupt. */
public final class DamagedStoreException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    public DamagedStoreException(final String what)
    {
        super(what);
    }
}
