package io.belay.kv.state;

/** The file of a copy, or a snapshot, is not what was written. */
public final class DamagedStoreException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    public DamagedStoreException(final String what)
    {
        super(what);
    }
}
