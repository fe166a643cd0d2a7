package io.belay.replication.client;

/**
 * Sends early acknowledgements, in log order, to the clients of one market that have requested them. An early acknowledgement
 * means that both replicas have received the frame, but may not have fsynced it. Delivery is best effort: under back pressure it
 * may be overtaken by the DURABLE outcome, which implies it.
 */
public final class EarlyAckSender
{
    private final long marketId;
    private final PendingAppends pending;
    private final ClientPublisher publisher;
    /** The sessions that have opened the market and requested early acknowledgements. */
    private final MarketSessions subscribers = new MarketSessions();
    private long sentPosition;
    private long count;

    EarlyAckSender(final long marketId, final PendingAppends pending, final ClientPublisher publisher)
    {
        this.marketId = marketId;
        this.pending = pending;
        this.publisher = publisher;
    }

    /** Returns whether any client wants early acknowledgements, so that the replicas should send them. */
    public boolean isWanted()
    {
        return subscribers.hasOpenSession();
    }

    /** Returns the number of early acknowledgements sent. */
    public long count()
    {
        return count;
    }

    /** Registers a session that has opened the market, if it wants early acknowledgements. */
    void onMarketOpened(final ClientSession session)
    {
        if (session.wantsEarlyAcks)
        {
            subscribers.add(session);
        }
    }

    /**
     * Rewinds to a position that a client has begun to await: a retried entry, or a new entry, which may reuse the position of a
     * truncated one.
     */
    void onAwaited(final long position)
    {
        sentPosition = Math.min(sentPosition, position - 1);
    }

    /** Sends the early acknowledgements up to a position that both replicas have received. */
    public void sendUpTo(final long receivedPosition)
    {
        final long last = isWanted() ? Math.min(receivedPosition, pending.lastPosition()) : 0;
        for (long position = Math.max(sentPosition + 1, pending.firstPosition()); position <= last; position++)
        {
            final ClientSession session = pending.session(position);
            if (null != session && session.wantsEarlyAcks && !session.isClosed())
            {
                if (!publisher.earlyAck(session, marketId, pending, position))
                {
                    return;
                }

                count++;
            }

            sentPosition = position;
        }
    }
}
