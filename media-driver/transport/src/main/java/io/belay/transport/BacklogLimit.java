package io.belay.transport;

/**
 * Limits the backlog of a publication, which is what has been written to it but not yet sent, to what it sends in a few
 * milliseconds. That keeps the link busy, and bounds the wait of a message that follows bulk data. Not thread-safe.
 */
final class BacklogLimit
{
    /** Six datagrams of the default size, or one of 8 KiB. */
    static final int SLOW_LINK_MESSAGE_LENGTH = 8160;

    private static final long BYTES_MIN = 16 << 10;
    private static final long BYTES_MAX = 1 << 30;
    private static final long INTERVAL_NS = 2_000_000;

    private long windowLength;
    private long limitBytes = BYTES_MIN;
    /** What bulk data may add regardless of the backlog, so that other messages cannot starve it. */
    private long shareBytes;
    private long admittedBytes;
    private long intervalStartNs;
    private long intervalPosition;
    private long intervalPositionLimit;

    /** Records the free space in the publication's window. The largest value is the one without a backlog. */
    void onWindow(final long availableBytes)
    {
        windowLength = Math.max(windowLength, availableBytes);
    }

    /** Returns the length of a bulk message that takes about a millisecond to send. */
    int messageLength()
    {
        return (int)Math.max(SLOW_LINK_MESSAGE_LENGTH, limitBytes / 4);
    }

    /** Returns whether a message of a bulk transfer may be written. The position limit advances as data is sent. */
    boolean admits(final int length, final long position, final long positionLimit, final long nowNs)
    {
        if (positionLimit != intervalPositionLimit && Math.abs(nowNs - intervalStartNs) >= INTERVAL_NS)
        {
            final long sentBytes = Math.min(positionLimit - intervalPositionLimit, limitBytes);
            limitBytes = Math.min(BYTES_MAX, Math.max(BYTES_MIN, Math.max(2 * sentBytes, limitBytes - limitBytes / 8)));
            final long otherBytes = Math.max(0, position - intervalPosition - admittedBytes);
            shareBytes = Math.min(limitBytes, Math.min(0, shareBytes) + otherBytes / 4);
            admittedBytes = 0;
            intervalStartNs = nowNs;
            intervalPosition = position;
            intervalPositionLimit = positionLimit;
        }

        final boolean isAdmitted = shareBytes > 0 || windowLength - (positionLimit - position) < limitBytes;
        shareBytes -= shareBytes > 0 ? length : 0;
        admittedBytes += isAdmitted ? length : 0;

        return isAdmitted;
    }
}
