package io.belay.fanout;

import io.belay.support.api.PublicApi;

/**
 * Reports that a reader has reset its position in a market, because that position was no longer available. The next frame
 * delivered does not follow the previous one. See {@link BelayReader.Context#whenGone}. Immutable.
 *
 * @param market the market's name.
 * @param from   the last frame that was delivered before the reset.
 * @param to     where the reader continues: {@link WhenGone#OLDEST} or {@link WhenGone#NEWEST}.
 * @param cause  {@code RETIRED} if frames are skipped because retention deleted them; {@code ANOTHER_HISTORY} if some delivered
 *               frames are no longer in the market's log.
 */
@PublicApi
public record Jump(String market, ReadPosition from, WhenGone to, ReaderException.Code cause)
{
    /**
     * Describes the reset.
     *
     * @return a message for people, whose wording may change.
     */
    @Override
    public String toString()
    {
        return "market '" + market + "' jumps from txid " + from.txid() + " to " +
            (WhenGone.OLDEST == to ? "the oldest retained frame: " : "the frames that are committed from now on: ") +
            (ReaderException.Code.RETIRED == cause ? "retention has deleted the next frame, so frames are skipped" :
                "the log has diverged, and some frames that were read are no longer part of it");
    }
}
