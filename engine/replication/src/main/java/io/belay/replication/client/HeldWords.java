package io.belay.replication.client;

/**
 * Sends early acknowledgements, in log order, to the clients of one market that have requested them. An early acknowledgement
 * means that both replicas have received the frame, but may not have fsynced it. Delivery is best effort: under back pressure it
 * may be overtaken by the DURABLE outcome, which implies it.
 */
public final class HeldWords
{
    private final long marketId;
    private final PendingAppends pending;
    private final ClientPublisher publisher;
    /** The sessions that have opened the market and requested early acknowledgements. */
    private final Openers askers = new Openers();
    private long toldPosition;
    private long count;

    HeldWords(final long marketId, final PendingAppends pending, final ClientPublisher publisher)
    {
        this.marketId = marketId;
        this.pending = pending;
        this.publisher = publisher;
    }

    /** Returns whether any client wants early acknowledgements, so that the replicas should send them. */
    public boolean isWanted()
    {
        return askers.isAny();
    }

    /** Returns the number of early acknowledgements sent. */
    public long count()
    {
        return count;
    }

    /** Registers a session that has opened the market, if it wants early acknowledgements. */
    void openedBy(final ClientSession session)
    {
        if (session.wantsHeld)
        {
            askers.add(session);
        }
    }

    /**
     * Rewinds to a position that a client has begun to await: a retried entry, or a new entry, which may reuse the position of a
     * truncated one.
     */
    void awaited(final long position)
    {
        toldPosition = Math.min(toldPosition, position - 1);
    }

    /** Sends the early acknowledgements up to a position that both replicas have received. */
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
