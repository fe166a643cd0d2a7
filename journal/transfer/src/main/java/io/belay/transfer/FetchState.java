package io.belay.transfer;

/** How far a fetch has come. */
public enum FetchState
{
    /** Nothing is fetched. */
    IDLE,
    /** What an earlier life has left is read back. */
    COUNTING,
    /** Chunks are asked for and taken. */
    FETCHING,
    /** All is there; the disk is waited for. */
    COMPLETE,
    /** The file is stored here. */
    STORED,
    /** There is no file, and none is needed. */
    CAUGHT_UP,
    /** It did not come, for the reason in the words. */
    GIVEN_UP;

    /** Whether nothing more happens by itself. */
    public boolean isEnd()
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
