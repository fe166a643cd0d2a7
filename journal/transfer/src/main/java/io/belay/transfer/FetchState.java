package io.belay.transfer;

/** The state of a {@link FileReceiver}. */
public enum FetchState
{
    /** No fetch is in progress. */
    IDLE,
    /** The partial file of an earlier attempt is being read to recompute its digest. */
    COUNTING,
    /** Chunks are being requested and received. */
    FETCHING,
    /** All bytes have been received, but the file is not yet verified and fsynced. */
    COMPLETE,
    /** The file is verified and durably stored. */
    STORED,
    /** The sender has no file to send, and the receiver needs none. */
    CAUGHT_UP,
    /** The fetch failed; {@link FileReceiver#failureReason()} gives the reason. */
    GIVEN_UP;

    /** Returns whether no fetch is active, so that the state changes only when a new fetch is started. */
    public boolean isTerminal()
    {
        return this == IDLE || this == STORED || this == CAUGHT_UP || this == GIVEN_UP;
    }

    boolean canBecome(final FetchState next)
    {
        return switch (this)
        {
            case IDLE, STORED, CAUGHT_UP, GIVEN_UP -> next == COUNTING || next == FETCHING || next == IDLE ||
                next == GIVEN_UP;
            case COUNTING -> next == FETCHING || next == GIVEN_UP || next == IDLE;
            case FETCHING -> next != COUNTING;
            case COMPLETE -> next == STORED || next == FETCHING || next == GIVEN_UP || next == IDLE;
        };
    }
}
