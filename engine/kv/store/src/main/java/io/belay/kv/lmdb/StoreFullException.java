package io.belay.kv.lmdb;

/** Thrown when LMDB has no free pages left in its file. The open transaction is lost; earlier commits are intact. */
public final class StoreFullException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    StoreFullException(final Throwable cause)
    {
        super("the LMDB data file is full", cause);
    }
}
