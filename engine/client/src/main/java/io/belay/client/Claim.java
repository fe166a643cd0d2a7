package io.belay.client;

import io.belay.transport.TransportException;
import org.agrona.MutableDirectBuffer;

import java.util.concurrent.atomic.AtomicReference;

/**
 * The client's open claim: an append that the caller writes directly into the stream's buffer. There is at most one.
 */
final class Claim
{
    /** The thread that has opened the claim, until its last access to the claimed memory. */
    private final AtomicReference<Thread> writer = new AtomicReference<>();
    private Market market;
    private Session session;
    private int length;

    boolean isOpen()
    {
        return null != market;
    }

    /**
     * Returns whether another thread may still access the claimed memory. Thread-safe. A writer that waits without a timeout does
     * not count, because it may be waiting for the caller, which holds the lock of the Aeron client.
     */
    boolean isBeingWritten()
    {
        final Thread thread = writer.getAcquire();
        final Thread.State state = null == thread || Thread.currentThread() == thread ? null : thread.getState();

        return null != state && Thread.State.WAITING != state && Thread.State.TERMINATED != state;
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
        writer.setRelease(Thread.currentThread());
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
        finally
        {
            writer.setRelease(null);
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
        finally
        {
            writer.setRelease(null);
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
            writer.setRelease(null);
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
