package io.belay.replication.client;

/**
 * Tells the clients of one market that have asked for it which of their appends both replicas hold, in the order of the market.
 * A word that finds no room is not owed: DURABLE says more.
 */
public final class HeldWords
{
    private final long marketId;
    private final PendingAppends pending;
    private final ClientPublisher publisher;
    /** Those who ask, of the clients that have opened the market. */
    private final Openers askers = new Openers();
    private long toldPosition;
    private long count;

    HeldWords(final long marketId, final PendingAppends pending, final ClientPublisher publisher)
    {
        this.marketId = marketId;
        this.pending = pending;
        this.publisher = publisher;
    }

    /** Whether the replicas should say what they hold. */
    public boolean isWanted()
    {
        return askers.isAny();
    }

    /** How many appends were told. */
    public long count()
    {
        return count;
    }

    /** A client has opened the market. */
    void openedBy(final ClientSession session)
    {
        if (session.wantsHeld)
        {
            askers.add(session);
        }
    }

    /** A client awaits the entry at a position from now on: a new one, maybe in the place of one that was lost, or a retry's. */
    void awaited(final long position)
    {
        toldPosition = Math.min(toldPosition, position - 1);
    }

    /** Both replicas hold all up to a position. */
    public void tell(final long heldPosition)
    {
        final long last = isWanted() ? Math.min(heldPosition, pending.lastPosition()) : 0;
        for (long position = Math.max(toldPosition + 1, pending.firstPosition()); position <= last; position++)
        {
            final ClientSession session = pending.session(position);
            if (null != session && session.wantsHeld && !session.isClosed())
            {
                if (!publisher.held(session, marketId, pending, position))
                {
                    return;
                }

                count++;
            }

            toldPosition = position;
        }
    }
}
