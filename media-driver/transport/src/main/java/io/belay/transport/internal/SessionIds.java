package io.belay.transport.internal;

/** The Aeron session ids of the successive publications of one stream. They are part of the wire protocol. */
public final class SessionIds
{
    /** Odd, so that ids repeat only after 2^32 steps; and large, because a driver numbers its sessions consecutively. */
    private static final int STEP = 0x9E37_79B9;

    private SessionIds()
    {
    }

    public static int next(final int sessionId)
    {
        return sessionId + STEP;
    }

    public static int previous(final int sessionId)
    {
        return sessionId - STEP;
    }
}
