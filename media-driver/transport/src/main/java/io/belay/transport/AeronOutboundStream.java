package io.belay.transport;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.Publication;
import io.aeron.logbuffer.BufferClaim;
import io.aeron.protocol.DataHeaderFlyweight;
import io.belay.wake.Sleeper;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * An outbound stream over an Aeron publication. Translates Aeron's offer result codes into a boolean or an exception. Before
 * the publication reaches its maximum position, the stream continues on the {@link NextPublication}.
 */
final class AeronOutboundStream implements OutboundStream
{
    /**
     * At the end of a term, Aeron rotates the log and returns {@code ADMIN_ACTION}, after which an immediate retry succeeds. The
     * limit prevents a corrupt log from blocking the agent.
     */
    private static final int ADMIN_ACTION_ATTEMPTS = 16;

    private final Aeron aeron;
    private final BufferClaim claim = new BufferClaim();
    private final FragmentedClaim longClaim;
    private final BacklogLimit backlog = new BacklogLimit();
    private final Sleeper sleeper;
    private final Sleeper driverThread;
    private final int sourceId;
    private final int messageLengthMax;
    /** Volatile for {@link #addDestination}. */
    private volatile ExclusivePublication publication;
    private NextPublication next;
    private Sleeper.Route route;
    private LongMessagePublisher longMessagePublisher;
    private long driverWokenPosition;
    private boolean isClaimed;

    /**
     * Wraps a publication, which is closed with the stream.
     *
     * @param sleeper      the sleeper of the writing thread, or null if no reader needs to be woken.
     * @param driverThread the sleeper of the thread that runs the publication's driver if that is a private driver, otherwise
     *                     null.
     */
    AeronOutboundStream(
        final Aeron aeron, final ExclusivePublication publication, final Sleeper sleeper, final Sleeper driverThread)
    {
        this.aeron = aeron;
        this.sleeper = sleeper;
        this.driverThread = driverThread;
        sourceId = publication.sessionId();
        longClaim = new FragmentedClaim(publication);
        messageLengthMax = Channels.messageLengthMax(
            publication.termBufferLength(), publication.maxPayloadLength() + DataHeaderFlyweight.HEADER_LENGTH);
        use(publication);
    }

    private void use(final ExclusivePublication opened)
    {
        publication = opened;
        next = new NextPublication(aeron, opened);
        longMessagePublisher = new LongMessagePublisher(opened);
        driverWokenPosition = 0;
        route = (Channels.isIpc(publication.channel()) ?
            Sleeper.Route.toThreads(publication.sessionId(), publication.streamId()) :
            Sleeper.Route.toNetwork(publication.sessionId(), publication.streamId())).drivenBy(driverThread);
        if (null != sleeper)
        {
            sleeper.writes(route);
        }
    }

    /** Returns false while the stream is moving to its next publication, which callers see as back pressure. */
    private boolean isWritable()
    {
        if (!next.isNeeded())
        {
            return true;
        }

        final ExclusivePublication previous = publication;
        final ExclusivePublication opened = next.poll();
        if (null != opened)
        {
            use(opened);
            previous.close();
        }
        else if (null != sleeper)
        {
            sleeper.wrote(route);
            sleeper.needsDriver(route);
            sleeper.expects();
        }

        return null != opened;
    }

    void addDestination(final String channel)
    {
        publication.addDestination(channel);
    }

    @Override
    public boolean claim(final int length)
    {
        requireNoClaim();
        requireLength(length, claimLengthMax());
        if (!isWritable())
        {
            return false;
        }

        final long startPosition = publication.position();
        long result = Publication.ADMIN_ACTION;
        for (int i = 0; Publication.ADMIN_ACTION == result && i < ADMIN_ACTION_ATTEMPTS; i++)
        {
            result = length <= publication.maxPayloadLength() ?
                publication.tryClaim(length, claim) : longClaim.tryClaim(publication, length);
        }
        isClaimed = isAccepted(result, startPosition);

        return isClaimed;
    }

    @Override
    public MutableDirectBuffer buffer()
    {
        return longClaim.isOpen() ? longClaim.buffer() : claim.buffer();
    }

    @Override
    public int offset()
    {
        return longClaim.isOpen() ? 0 : claim.offset();
    }

    @Override
    public void commit()
    {
        endClaim();
        if (longClaim.isOpen())
        {
            longClaim.commit();
        }
        else
        {
            claim.commit();
        }

        onPublished();
    }

    private void onPublished()
    {
        if (null != sleeper)
        {
            sleeper.wrote(route);

            // IPC messages bypass the driver, which may be asleep. Wake it in time to advance the window of half a term.
            if (publication.position() - driverWokenPosition >= publication.termBufferLength() / 4)
            {
                driverWokenPosition = publication.position();
                sleeper.needsDriver(route);
            }
        }
    }

    @Override
    public void abort()
    {
        endClaim();
        if (longClaim.isOpen())
        {
            longClaim.abort();
        }
        else
        {
            claim.abort();
        }
    }

    @Override
    public boolean offer(final DirectBuffer buffer, final int offset, final int length)
    {
        requireNoClaim();
        requireLength(length, messageLengthMax());
        if (!isWritable())
        {
            return false;
        }

        backlog.onWindow(publication.availableWindow());
        final long startPosition = publication.position();
        long result = Publication.ADMIN_ACTION;
        for (int i = 0; Publication.ADMIN_ACTION == result && i < ADMIN_ACTION_ATTEMPTS; i++)
        {
            result = length <= publication.maxMessageLength() ?
                publication.offer(buffer, offset, length) : longMessagePublisher.offer(buffer, offset, length);
        }

        if (!isAccepted(result, startPosition))
        {
            return false;
        }

        onPublished();

        return true;
    }

    @Override
    public boolean offerBulk(final DirectBuffer buffer, final int offset, final int length)
    {
        // The limit of an IPC stream advances in steps that are too large to show a backlog.
        if (Channels.isIpc(publication.channel()) || publication.isClosed() || next.isNeeded() ||
            backlog.admits(length, publication.position(), publication.positionLimit(), System.nanoTime()))
        {
            return offer(buffer, offset, length);
        }

        if (null != sleeper)
        {
            sleeper.needsDriver(route);
            sleeper.expects();
        }

        return false;
    }

    @Override
    public int bulkLengthMax()
    {
        return Math.min(backlog.messageLength(), messageLengthMax());
    }

    @Override
    public int claimLengthMax()
    {
        return Math.max(publication.maxPayloadLength(), longClaim.lengthMax());
    }

    @Override
    public int messageLengthMax()
    {
        return messageLengthMax;
    }

    @Override
    public boolean isConnected()
    {
        return publication.isConnected();
    }

    @Override
    public int sourceId()
    {
        return sourceId;
    }

    /** Aborts an open claim first. Readers would otherwise be blocked at it until the driver unblocks the publication. */
    @Override
    public void close()
    {
        if (isClaimed && !publication.isClosed())
        {
            abort();
        }
        publication.close();
        next.close();
    }

    /** Checks the length here, because under back pressure Aeron does not, and an oversized message would be retried forever. */
    private void requireLength(final int length, final int lengthMax)
    {
        if (length < 0 || length > lengthMax)
        {
            throw new IllegalArgumentException(
                "message of " + length + " bytes is outside the range 0 to " + lengthMax + " on " + name());
        }
    }

    /** Rejects a second claim, which would leave the first one open permanently and block its readers. */
    private void requireNoClaim()
    {
        if (isClaimed)
        {
            throw new IllegalStateException("a claim of " + (buffer().capacity() - offset()) + " bytes is open: " +
                "commit or abort it");
        }
    }

    /** Ends the open claim. Committing without one would write to a log position that may belong to another message. */
    private void endClaim()
    {
        if (publication.isClosed())
        {
            isClaimed = false;
            throw closed(); // Closed locally or by the loss of the driver. The log may be unmapped soon.
        }
        if (!isClaimed)
        {
            throw new IllegalStateException("nothing is claimed");
        }
        isClaimed = false;
    }

    private boolean isAccepted(final long result, final long startPosition)
    {
        if (result > 0)
        {
            return true;
        }

        if (Publication.CLOSED == result)
        {
            throw closed();
        }

        if (publication.position() > startPosition)
        {
            onPublished(); // Padding was written. It occupies the window until the readers consume it.
        }

        if (null != sleeper && Publication.BACK_PRESSURED == result)
        {
            sleeper.needsDriver(route);
        }

        return false; // BACK_PRESSURED, NOT_CONNECTED, ADMIN_ACTION: no message was written.
    }

    private TransportException closed()
    {
        return new TransportException(name() + " is closed");
    }

    private String name()
    {
        return "stream " + publication.streamId() + " on " + publication.channel();
    }
}
