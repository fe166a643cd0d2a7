package io.belay.kv.lmdb;

/** LMDB has found no room in its file. The open transaction is lost, and all commits stand. */
public final class StoreFullException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    StoreFullException(final Throwable cause)
    {
        super("its file has no room left", cause);
    }
}
