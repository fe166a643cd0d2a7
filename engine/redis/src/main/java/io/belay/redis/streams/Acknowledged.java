package io.belay.redis.streams;

/**
 * The last frame of a market that this gateway has acknowledged.
 *
 * @param id the frame's id, or 0 if it is not known.
 */
record Acknowledged(long txid, long id)
{
    static final Acknowledged NONE = new Acknowledged(0, 0);

    /** A later frame counts too, because txids begin again at a lower number after an operator has accepted a loss. */
    boolean isReachedBy(final MarketTail tail)
    {
        return tail.lastTxid >= txid || (0 != id && tail.nextId() > id);
    }
}
