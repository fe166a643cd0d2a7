package io.belay.client;

import io.belay.transport.TransportException;
import org.agrona.MutableDirectBuffer;

/**
 * The client's open claim: an append that the caller writes directly into the stream's buffer. There is at most one.
 */
final class Claim
{
    private Market market;
    private Session session;
    private int length;

    boolean isOpen()
    {
        return null != market;
    }

    /** Claims space in the stream to the market's owner. Returns false on back pressure or if the stream is lost. */
    boolean tryClaim(final Market claimedMarket, final Session owner, final long sequence, final int claimedLength)
    {
        try
        {
            if (!owner.requests().claimAppend(
                owner.id(), claimedMarket.id(), claimedMarket.incarnation(), owner.refusalsSeen(claimedMarket), sequence,
                claimedLength))
            {
                return false;
            }
        }
        catch (final TransportException ex)
        {
            owner.onStreamFailed();

            return false;
        }
        market = claimedMarket;
        session = owner;
        length = claimedLength;

        return true;
    }

    MutableDirectBuffer buffer()
    {
        requireOpen();
        return session.requests().claimBuffer();
    }

    int offset()
    {
        requireOpen();
        return session.requests().claimOffset();
    }

    /** Returns the session of the open claim, or of the last one. */
    Session session()
    {
        return session;
    }

    int length()
    {
        return length;
    }

    void commit(final Market claimedMarket, final long nowNs)
    {
        end(claimedMarket);
        try
        {
            session.requests().commitAppend(nowNs);
        }
        catch (final TransportException ex)
        {
            throw lost(ex);
        }
    }

    void abort(final Market claimedMarket)
    {
        end(claimedMarket);
        try
        {
            session.requests().abortAppend();
        }
        catch (final TransportException ex)
        {
            throw lost(ex);
        }
    }

    /** Aborts the open claim, whichever market it belongs to. Does nothing if there is none. */
    void abandon()
    {
        if (isOpen())
        {
            market = null;
            session.trySend(() ->
            {
                session.requests().abortAppend();

                return true;
            });
        }
    }

    void requireNone()
    {
        if (isOpen())
        {
            throw new IllegalStateException("a claim on market " + market.name() + " is still open: commit or abort it first");
        }
    }

    void require(final Market claimedMarket)
    {
        requireOpen();
        if (claimedMarket != market)
        {
            throw new IllegalStateException("the open claim belongs to market " + market.name());
        }
    }

    private void requireOpen()
    {
        if (!isOpen())
        {
            throw new IllegalStateException("nothing is claimed");
        }
    }

    private void end(final Market claimedMarket)
    {
        require(claimedMarket);
        market = null;
    }

    private BelayException lost(final TransportException cause)
    {
        session.onStreamFailed();

        return new BelayException(BelayException.Code.NODE_LOST, "nothing was appended: " + cause.getMessage(), cause);
    }
}
