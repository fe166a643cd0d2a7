package io.belay.fanout;

/**
 * A reader has left its place in a market, since that was gone: the next frame does not follow the last one.
 *
 * @param market by name.
 * @param from   the last frame that was handed over.
 * @param to     OLDEST or NEWEST.
 * @param cause  RETIRED when frames are missing; ANOTHER_HISTORY when some that were handed over do not count any more.
 */
public record Jump(String market, ReadPosition from, WhenGone to, ReaderException.Code cause)
{
    /**
     * @return what has happened, for people.
     */
    @Override
    public String toString()
    {
        return "market '" + market + "' jumps from txid " + from.txid() + " to " +
            (WhenGone.OLDEST == to ? "the oldest frame that is kept: " : "the frames that are committed from now on: ") +
            (ReaderException.Code.RETIRED == cause ? "retention has deleted the next one, so frames are left out" :
                "what was read is of another history, and some of it does not count any more");
    }
}
