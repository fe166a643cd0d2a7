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
    boolean take(final Market ofMarket, final Session owner, final long sequence, final int claimedLength)
    {
        try
        {
            if (!owner.requests().claimAppend(
                owner.id(), ofMarket.id(), ofMarket.incarnation(), owner.refusalsSeen(ofMarket), sequence, claimedLength))
            {
                return false;
            }
        }
        catch (final TransportException ex)
        {
            owner.lose();

            return false;
        }
        market = ofMarket;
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

    int length()
    {
        return length;
    }

    void commit(final Market ofMarket, final long nowNs)
    {
        end(ofMarket);
        try
        {
            session.requests().commitAppend(nowNs);
        }
        catch (final TransportException ex)
        {
            throw lost(ex);
        }
    }

    void abort(final Market ofMarket)
    {
        end(ofMarket);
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
            session.isSent(() ->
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

    void require(final Market ofMarket)
    {
        requireOpen();
        if (ofMarket != market)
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

    private void end(final Market ofMarket)
    {
        require(ofMarket);
        market = null;
    }

    private BelayException lost(final TransportException cause)
    {
        session.lose();

        return new BelayException(BelayException.Code.NODE_LOST, "nothing was appended: " + cause.getMessage(), cause);
    }
}
