package io.belay.wire;

import io.belay.support.api.PublicApi;

/**
 * Computes the ranges of incarnation numbers. An incarnation identifies one run of a client in one market. The high 48 bits are
 * the counter of the epoch in which the client opened the market, and the low 16 bits are a count.
 * <p>
 * A market's next owner therefore assigns higher numbers than the previous one, without needing a log entry to know what was
 * assigned. If the count overflows, it carries into the epoch counter, and order is still preserved among the incarnations that
 * have appended. All methods are thread-safe and non-blocking.
 */
@PublicApi
public final class Incarnation
{
    private static final int COUNT_BITS = 16;
    private static final long COUNT_MASK = (1L << COUNT_BITS) - 1;

    private Incarnation()
    {
    }

    /**
     * Returns the first incarnation that an owner assigns. Two nodes may propose epochs with the same counter, and both may
     * assign numbers before one of them steps down. The count therefore starts at the bit-reversed node id, which keeps their
     * ranges far apart.
     *
     * @param epoch the owner's epoch.
     * @return the first incarnation.
     */
    public static long first(final long epoch)
    {
        return (epoch & ~COUNT_MASK) | (Integer.reverse(Epoch.nodeId(epoch)) >>> COUNT_BITS);
    }

    /**
     * Returns the upper end of an epoch's range of incarnations.
     *
     * @param epoch an owner's epoch.
     * @return the highest incarnation that this owner or an earlier one assigns, unless a count overflows.
     */
    public static long last(final long epoch)
    {
        return epoch | COUNT_MASK;
    }
}
