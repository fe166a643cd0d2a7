package io.belay.journal;

/**
 * The size of a market's deduplication table. It starts at {@link #DEFAULT}, and grows when an owner declares larger windows in
 * the log. It never shrinks, because appends of the previous owner may still be in flight.
 *
 * @param sequenceSpan how many of each client's highest sequences are kept, however many frames that takes; 0 for none.
 * @param framesMax    the maximum number of frames of all clients together.
 */
record DeduplicationLimits(int sequenceSpan, int framesMax)
{
    /** The only limits that releases up to 0.3.0 know. */
    static final DeduplicationLimits DEFAULT = new DeduplicationLimits(0, ClientWindows.FRAMES_MAX);

    /** The number of clients that may have a whole window of committed appends whose outcomes they have not received. */
    private static final int LAGGING_CLIENTS = 4;

    static final int SEQUENCE_SPAN_MAX = 1 << 16;
    static final int FRAMES_MAX = (1 << 20) + LAGGING_CLIENTS * SEQUENCE_SPAN_MAX;

    /**
     * Returns limits that also cover an owner's windows. Allocates only if these limits do not.
     *
     * @param windows the second word of a CeilingLease: the market window in the high half, the client window in the low half.
     */
    DeduplicationLimits covering(final long windows)
    {
        final int clientWindow = (int)Math.min(Integer.toUnsignedLong((int)windows), SEQUENCE_SPAN_MAX);
        final int frames = (int)Math.min((windows >>> Integer.SIZE) + (long)LAGGING_CLIENTS * clientWindow, FRAMES_MAX);

        return clientWindow <= sequenceSpan && frames <= framesMax ? this :
            new DeduplicationLimits(Math.max(sequenceSpan, clientWindow), Math.max(framesMax, frames));
    }

    boolean isEnlarged()
    {
        return sequenceSpan > 0 || framesMax > ClientWindows.FRAMES_MAX;
    }

    /** Returns the most frames of one client. A frame in flight can be followed by a span each of lower and higher sequences. */
    int clientFramesMax()
    {
        return Math.max(ClientWindow.CAPACITY, 2 * sequenceSpan);
    }
}
