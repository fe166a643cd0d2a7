package io.belay.wire;

import io.belay.support.api.PublicApi;

/**
 * Encodes and decodes epochs. An epoch identifies one term of a market's ownership. It has a counter in the high 48 bits, and the
 * id of the node that created it in the low 16 bits, so two nodes never create the same epoch.
 * <p>
 * A higher epoch is newer, but that alone does not make its history the authoritative one. All methods are thread-safe and
 * non-blocking.
 * <pre>{@code
 * long first = Epoch.next(Epoch.NONE, 1);
 * long second = Epoch.next(first, 2);
 * String text = Epoch.toString(second); // "2.2"
 * }</pre>
 */
@PublicApi
public final class Epoch
{
    /** The value that means "no epoch". It is lower than every epoch. */
    public static final long NONE = 0;

    /** The highest node id. 65,535 is SBE's null value. */
    public static final int NODE_ID_MAX = 65_534;

    private static final int NODE_BITS = 16;
    private static final long NODE_MASK = (1L << NODE_BITS) - 1;
    private static final long COUNTER_MAX = Long.MAX_VALUE >>> NODE_BITS;

    private Epoch()
    {
    }

    /**
     * Returns a node's next epoch after a known one, which any node may have created.
     *
     * @param known  the highest known epoch, or {@link #NONE}.
     * @param nodeId id of the creating node, from 0 to {@link #NODE_ID_MAX}.
     * @return a higher epoch that only this node can create. It is positive, so epochs compare as signed numbers.
     * @throws IllegalArgumentException if the node id is out of range, or the known epoch is negative or has the highest counter.
     */
    public static long next(final long known, final int nodeId)
    {
        return after(known, 1, nodeId);
    }

    /**
     * Returns a node's epoch several terms after a known one, which leaves a gap for epochs that the node may not know about.
     *
     * @param known  the highest known epoch, or {@link #NONE}.
     * @param count  the amount to add to the counter.
     * @param nodeId id of the creating node, from 0 to {@link #NODE_ID_MAX}.
     * @return the epoch.
     * @throws IllegalArgumentException if the node id is out of range, or the counter would overflow.
     */
    public static long after(final long known, final long count, final int nodeId)
    {
        if (nodeId < 0 || nodeId > NODE_ID_MAX)
        {
            throw new IllegalArgumentException("node id " + nodeId + " is not in the range 0 to " + NODE_ID_MAX);
        }

        if (counter(known) > COUNTER_MAX - count)
        {
            throw new IllegalArgumentException("no epoch follows " + toString(known));
        }

        return ((counter(known) + count) << NODE_BITS) | nodeId;
    }

    /**
     * Returns an epoch's counter, which increases with each term.
     *
     * @param epoch the epoch.
     * @return the high 48 bits.
     */
    public static long counter(final long epoch)
    {
        return epoch >>> NODE_BITS;
    }

    /**
     * Returns the id of the node that created an epoch.
     *
     * @param epoch the epoch.
     * @return the low 16 bits.
     */
    public static int nodeId(final long epoch)
    {
        return (int)(epoch & NODE_MASK);
    }

    /**
     * Formats an epoch for display. For example, {@code 3.1} has counter 3 and was created by node 1.
     *
     * @param epoch the epoch.
     * @return the counter and the node id, separated by a dot.
     */
    public static String toString(final long epoch)
    {
        return counter(epoch) + "." + nodeId(epoch);
    }
}
