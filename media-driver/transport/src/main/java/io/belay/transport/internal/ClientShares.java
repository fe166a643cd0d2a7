package io.belay.transport.internal;

/**
 * The rules that keep a client from taking all sessions of a server.
 * <p>
 * A server cannot tell which of a machine's connections belong to one process. So if a process leaks connections until the
 * server has reached its limit, the server still admits a few from each other machine, up to a quarter beyond the limit.
 */
public final class ClientShares
{
    /** The maximum number of sessions that are opened through one request stream. Belay's clients use one at a time. */
    public static final int SESSIONS_PER_SOURCE_MAX = 64;

    private static final int RESERVE_DIVISOR = 4;
    private static final int SHARE_DIVISOR = 16;

    private ClientShares()
    {
    }

    /**
     * Returns whether a server admits another session.
     *
     * @param limit          the number of sessions that any machines may have.
     * @param count          the number of sessions that exist.
     * @param countOfMachine how many of them belong to the machine of the new one.
     */
    public static boolean admits(final int limit, final int count, final long countOfMachine)
    {
        return count < limit || (count < limit + limit / RESERVE_DIVISOR && countOfMachine < shareOf(limit));
    }

    /** Returns the number of sessions that a machine may have although the limit has been reached. */
    public static int shareOf(final int limit)
    {
        return limit / SHARE_DIVISOR;
    }

    /** Compares two endpoints without their ports. An empty one stands for the server's own machine. */
    public static boolean isSameMachine(final String endpoint, final String other)
    {
        final int length = endpoint.lastIndexOf(':') + 1;

        return length == other.lastIndexOf(':') + 1 && endpoint.regionMatches(0, other, 0, length);
    }
}
