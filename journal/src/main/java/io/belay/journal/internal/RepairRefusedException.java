package io.belay.journal.internal;

/** Thrown if no other replica can have exactly the entries that a damaged file has lost. */
public final class RepairRefusedException extends Exception
{
    private static final long serialVersionUID = 1L;

    RepairRefusedException(final String reason)
    {
        super(reason);
    }
}
