package io.belay.kv.state;

/** A copy cannot go on with the frames that it is given. Nothing of that frame was applied. */
public final class UnfitLogException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    private final boolean isForeign;

    UnfitLogException(final boolean isForeign, final String what)
    {
        super(what);
        this.isForeign = isForeign;
    }

    /** Whether the market is used for something else. Otherwise frames are missing. */
    public boolean isForeign()
    {
        return isForeign;
    }
}
