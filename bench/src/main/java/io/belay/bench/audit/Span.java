package io.belay.bench.audit;

/**
 * A time interval on the clock of {@link System#nanoTime()}, with the reason why it was recorded.
 *
 * @param fromNs the start, inclusive.
 * @param toNs   the end, exclusive.
 * @param why    the reason, for messages.
 * @param node   the index of the affected machine, or {@link #NO_NODE} for both machines or the network between them.
 */
public record Span(long fromNs, long toNs, String why, int node)
{
    /** The node index for something that does not concern exactly one machine. */
    public static final int NO_NODE = -1;

    public Span(final long fromNs, final long toNs, final String why)
    {
        this(fromNs, toNs, why, NO_NODE);
    }

    public boolean contains(final long timeNs)
    {
        return timeNs - fromNs >= 0 && toNs - timeNs > 0;
    }

    /** Returns whether this interval overlaps the given one. */
    public boolean overlaps(final long beginNs, final long endNs)
    {
        return endNs - fromNs >= 0 && toNs - beginNs > 0;
    }
}
