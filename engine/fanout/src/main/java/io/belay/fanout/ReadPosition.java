package io.belay.fanout;

import java.util.Objects;

import io.belay.support.api.PublicApi;

/**
 * A reader's position in one market, which identifies the last frame that was handled. A position is valid on every node, and
 * across failovers and restarts. Immutable.
 * <p>
 * Store a position with {@link #toString} and restore it with {@link #parse}. When a reader resumes, it compares the epoch and
 * the timestamp with the log, to detect that the log has diverged. {@link #equals} ignores the timestamp, because some programs
 * store only the other three components.
 *
 * @param epoch    the epoch in which the frame was appended; 0 if unknown, in which case it is not checked.
 * @param position the frame's number among all entries of the market; 0 if only the txid is known.
 * @param txid     the frame's txid; 0 for the beginning.
 * @param hlc      the frame's timestamp, which distinguishes it from a frame of a market that was recreated on empty disks; 0 if
 *                 unknown, in which case it is not checked.
 */
@PublicApi
public record ReadPosition(long epoch, long position, long txid, long hlc)
{
    /** The position before the oldest frame that is still retained, whose txid may be greater than 1. */
    public static final ReadPosition BEGINNING = new ReadPosition(0, 0, 0);

    /** No frame has this timestamp. It survives storage and the wire protocol, and earlier versions ignore it. */
    private static final long BEFORE_FIRST_HLC = 1;

    /** The default {@code toString} format of a record, which earlier versions produced. */
    private static final String RECORD_FORMAT = "^ReadPosition\\[epoch=(.*), position=(.*), txid=(.*)]$";

    /**
     * Creates a position without a timestamp, for programs that store only these three components.
     *
     * @param epoch    the epoch in which the frame was appended.
     * @param position the frame's number among all entries of the market.
     * @param txid     the frame's txid.
     */
    public ReadPosition(final long epoch, final long position, final long txid)
    {
        this(epoch, position, txid, 0);
    }

    /**
     * Returns the position from which a reader starts with the given frame. If retention has deleted that frame, the reader
     * fails with {@link ReaderException.Code#RETIRED}. To start with the oldest retained frame, use {@link #BEGINNING}.
     * {@code before(1)} differs from that only in {@link #hlc}, so store all four components.
     *
     * @param txid the first frame to deliver, at least 1.
     * @return a position that has only a txid.
     * @throws IllegalArgumentException if the txid is less than 1.
     */
    public static ReadPosition before(final long txid)
    {
        if (txid < 1)
        {
            throw new IllegalArgumentException("txids begin with 1, so there is no position before " + txid);
        }

        return new ReadPosition(0, 0, txid - 1, 1 == txid ? BEFORE_FIRST_HLC : 0);
    }

    /** Returns whether this is {@code before(1)}. */
    boolean requiresFirstFrame()
    {
        return 0 == position && 0 == txid && BEFORE_FIRST_HLC == hlc;
    }

    /**
     * Parses a stored position.
     *
     * @param text the result of {@link #toString} in this or an earlier version.
     * @return the position.
     * @throws IllegalArgumentException if the text is not a valid position.
     */
    public static ReadPosition parse(final String text)
    {
        final String[] fields = text.strip().replaceFirst(RECORD_FORMAT, "$1 $2 $3").split("\\s+", -1);
        try
        {
            return new ReadPosition(Long.parseLong(fields[0]), Long.parseLong(fields[1]), Long.parseLong(fields[2]),
                fields.length > 3 ? Long.parseLong(fields[3]) : 0);
        }
        catch (final NumberFormatException | ArrayIndexOutOfBoundsException ex)
        {
            throw new IllegalArgumentException("'" + text + "' is not a valid reader position: expected four numbers", ex);
        }
    }

    @Override
    public boolean equals(final Object other)
    {
        return other instanceof ReadPosition that && epoch == that.epoch && position == that.position && txid == that.txid &&
            requiresFirstFrame() == that.requiresFirstFrame();
    }

    @Override
    public int hashCode()
    {
        return Objects.hash(epoch, position, txid);
    }

    /**
     * Formats the position for storage, in a form that {@link #parse} accepts.
     *
     * @return the epoch, position, txid and timestamp as decimal numbers, separated by spaces.
     */
    @Override
    public String toString()
    {
        return epoch + " " + position + " " + txid + " " + hlc;
    }
}
