package io.belay.redis.streams;

/**
 * The last frame of a market that this gateway has acknowledged.
 *
 * @param id the frame's id, or 0 if it is not known.
 */
record Acknowledged(long epoch, long txid, long id)
{
    static final Acknowledged NONE = new Acknowledged(0, 0, 0);

    /** Returns the later of two frames. Several threads acknowledge frames, and a producer may repeat an old one. */
    Acknowledged orLater(final Acknowledged other)
    {
        return txid > other.txid && epoch >= other.epoch ? this : other;
    }

    /** A later frame counts too, because txids begin again at a lower number after an operator has accepted a loss. */
    boolean isReachedBy(final MarketTail tail)
    {
        return tail.lastTxid >= txid || (0 != id && tail.nextId() > id);
    }
}
