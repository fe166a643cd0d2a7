package io.belay.coordination;

/**
 * A position in the coordinators' Raft log.
 *
 * @param term     the term of the leader that appended the entry.
 * @param position the byte position of the end of the entry.
 */
public record RaftPosition(long term, long position)
{
    static final RaftPosition BEGINNING = new RaftPosition(0, 0);
    private static final int POSITION_BITS = 40;

    /**
     * Returns the version, never 0, of a value that last changed at this position. The version is derived from the term and the
     * position because a counter would repeat a number if the coordinators lost an entry after responding to it.
     */
    long version()
    {
        return Math.max(1, term << POSITION_BITS | position);
    }

    /** Returns whether a coordinator that has applied the log up to this position has applied the entry at the other one. */
    boolean covers(final RaftPosition other)
    {
        return term >= other.term && position >= other.position;
    }

    /** Returns the later of two positions in the same log. */
    RaftPosition later(final RaftPosition other)
    {
        return other.covers(this) ? other : this;
    }
}
