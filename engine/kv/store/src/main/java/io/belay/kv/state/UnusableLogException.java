package io.belay.kv.state;

/** Thrown when a replica cannot apply the next frame of its log. No part of that frame was applied. */
public final class UnusableLogException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    private final boolean isForeign;

    UnusableLogException(final boolean isForeign, final String message)
    {
        super(message);
        this.isForeign = isForeign;
    }

    /** Returns true if the market is used for something other than a store, and false if frames are missing. */
    public boolean isForeign()
    {
        return isForeign;
    }
}
