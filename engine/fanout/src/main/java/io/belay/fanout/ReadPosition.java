package io.belay.fanout;

import java.util.Objects;

/**
 * How far a reader has come in one market: the last frame that was handled. It means the same at every node. Two positions are
 * equal when epoch, position and txid are, for programs keep these three.
 *
 * @param epoch    in which the frame was made; 0 when that is not known, and is not checked.
 * @param position of the frame among the market's entries; 0 when only its txid is known.
 * @param txid     of the frame; 0 for the beginning.
 * @param hlc      timestamp of the frame, which tells it from one of a market that has begun anew; 0 when that is not known,
 *                 and is not checked.
 */
public record ReadPosition(long epoch, long position, long txid, long hlc)
{
    /** Before the first frame that there is. */
    public static final ReadPosition BEGINNING = new ReadPosition(0, 0, 0);

    /** Of its text, before there was a {@link #parse}. */
    private static final String FORM_OF_RECORD = "^ReadPosition\\[epoch=(.*), position=(.*), txid=(.*)]$";

    /**
     * As programs have stored it that know no timestamp.
     *
     * @param epoch    in which the frame was made.
     * @param position of the frame.
     * @param txid     of the frame.
     */
    public ReadPosition(final long epoch, final long position, final long txid)
    {
        this(epoch, position, txid, 0);
    }

    /**
     * @param txid of the frame that a reader shall get first, from 1 on.
     * @return the place before it.
     */
    public static ReadPosition before(final long txid)
    {
        if (txid < 1)
        {
            throw new IllegalArgumentException("txids begin with 1, so there is no place before " + txid);
        }

        return new ReadPosition(0, 0, txid - 1);
    }

    /**
     * @param text of a position, as {@link #toString} made it, in this version or an earlier one.
     * @return the position.
     * @throws IllegalArgumentException when it is something else.
     */
    public static ReadPosition parse(final String text)
    {
        final String[] fields = text.strip().replaceFirst(FORM_OF_RECORD, "$1 $2 $3").split("\\s+", -1);
        try
        {
            return new ReadPosition(Long.parseLong(fields[0]), Long.parseLong(fields[1]), Long.parseLong(fields[2]),
                fields.length > 3 ? Long.parseLong(fields[3]) : 0);
        }
        catch (final NumberFormatException | ArrayIndexOutOfBoundsException ex)
        {
            throw new IllegalArgumentException("'" + text + "' is no position of a reader: those are four numbers", ex);
        }
    }

    @Override
    public boolean equals(final Object other)
    {
        return other instanceof ReadPosition that && epoch == that.epoch && position == that.position && txid == that.txid;
    }

    @Override
    public int hashCode()
    {
        return Objects.hash(epoch, position, txid);
    }

    /**
     * @return all of it as text, to be kept beside what the frames have changed: {@link #parse} gives it back.
     */
    @Override
    public String toString()
    {
        return epoch + " " + position + " " + txid + " " + hlc;
    }
}
