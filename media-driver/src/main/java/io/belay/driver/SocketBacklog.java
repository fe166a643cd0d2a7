package io.belay.driver;

/**
 * Decides when to read a socket until it is empty. Normally one short datagram is read per duty cycle, which saves a system call.
 * But a duty cycle visits every stream, so a busy driver with many streams would fall seconds behind, and its streams would time
 * out. Not thread-safe.
 */
final class SocketBacklog
{
    /** A backlog is suspected after this many polls in a row have found a datagram. A selector skips the empty polls. */
    static final int POLLS_MIN = 8;
    /** The limit of the reads in one poll, so that a busy socket cannot starve the others. */
    static final int READS_MAX = 64;

    private int pollCount;

    boolean isSuspected()
    {
        return POLLS_MIN == pollCount;
    }

    /** Records the number of successful reads of a poll. */
    void onPoll(final int readCount)
    {
        pollCount = 0 == readCount || (isSuspected() && 1 == readCount) ? 0 : Math.min(pollCount + 1, POLLS_MIN);
    }
}
