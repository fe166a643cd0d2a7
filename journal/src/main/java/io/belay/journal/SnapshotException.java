package io.belay.journal;

import io.belay.support.api.PublicApi;

/**
 * Thrown if a snapshot operation fails. A failure never exposes a partial snapshot and does not affect the journal.
 */
@PublicApi
public final class SnapshotException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    private final Reason reason;

    /** The kinds of failure. */
    public enum Reason
    {
        /** The disk is full, or only the space reserved for the journal is left. */
        FULL,
        /** A read, write or fsync failed. A retry starts with a new file. */
        FAILED,
        /** The stored or received data is corrupt: it does not match its header, digest or length. */
        DAMAGED,
        /** The snapshot is no longer in this store. */
        GONE,
        /** Data arrived out of order or exceeds the declared length, or a download was committed before it was complete. */
        OUT_OF_ORDER
    }

    /**
     * Creates the exception.
     *
     * @param reason  the kind of failure.
     * @param message the problem, its location and the remedy.
     */
    public SnapshotException(final Reason reason, final String message)
    {
        super(message);
        this.reason = reason;
    }

    /**
     * Creates the exception with a cause.
     *
     * @param reason  the kind of failure.
     * @param message the problem, its location and the remedy.
     * @param cause   the underlying error.
     */
    public SnapshotException(final Reason reason, final String message, final Throwable cause)
    {
        super(message, cause);
        this.reason = reason;
    }

    /**
     * Returns the kind of failure.
     */
    public Reason reason()
    {
        return reason;
    }
}
