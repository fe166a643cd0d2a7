package io.belay.transport;

import java.util.concurrent.TimeUnit;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.exceptions.AeronException;
import io.aeron.exceptions.RegistrationException;

/**
 * Prepares the replacement of a publication that approaches the end of its {@link PublicationLifetime}. The replacement is used
 * only when the receivers have consumed all earlier messages, so they need not reorder anything. Never blocks. Not thread-safe.
 */
final class NextPublication implements AutoCloseable
{
    /** After this time the replacement is used even without a receiver, so that the stream reports that it has none. */
    private static final long CONNECT_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);

    private final Aeron aeron;
    private final ExclusivePublication current;
    private final PublicationLifetime lifetime;
    private final long overlapPosition;
    private long registrationId = Aeron.NULL_VALUE;
    private long requestedNs;
    private RegistrationException refusal;
    private ExclusivePublication next;

    NextPublication(final Aeron aeron, final ExclusivePublication current)
    {
        this.aeron = aeron;
        this.current = current;
        lifetime = PublicationLifetime.of(current.termBufferLength());
        overlapPosition = lifetime.overlapPosition();
    }

    /**
     * Returns whether the current publication takes no further message. Opens the next one well before that.
     *
     * @throws TransportException if the Aeron client has failed.
     */
    boolean isNeeded()
    {
        final long position = current.position();
        if (position < overlapPosition)
        {
            return false;
        }

        if (null == next)
        {
            open();
        }

        return position >= lifetime.paddingPosition();
    }

    private void open()
    {
        try
        {
            if (Aeron.NULL_VALUE != registrationId)
            {
                next = aeron.getExclusivePublication(registrationId);
            }
            else if (null == refusal || nowNs() - requestedNs >= RETRY_NS)
            {
                refusal = null;
                requestedNs = nowNs();
                registrationId = aeron.asyncAddExclusivePublication(
                    PublicationLifetime.nextChannel(current.channel(), current.sessionId()), current.streamId());
            }
        }
        catch (final RegistrationException ex)
        {
            refusal = ex; // The driver has logged it, for example a lack of shared memory.
            registrationId = Aeron.NULL_VALUE;
        }
        catch (final AeronException ex)
        {
            throw failure(ex);
        }
    }

    /**
     * Pads the current publication as far as flow control allows.
     *
     * @return the next publication, which the caller then owns; or null if it cannot be used yet.
     * @throws TransportException if the driver still refuses to open it.
     */
    ExclusivePublication poll()
    {
        if (null != refusal)
        {
            throw failure(refusal);
        }

        final int paddingBytes = Math.min(LongMessagePublisher.PADDING_BYTES, current.maxMessageLength());
        while (current.position() < lifetime.endPosition())
        {
            final long result = current.appendPadding(paddingBytes);
            if (result < 0 && ExclusivePublication.ADMIN_ACTION != result)
            {
                return null;
            }
        }

        return null != next && (next.isConnected() || nowNs() - requestedNs >= CONNECT_TIMEOUT_NS) ? next : null;
    }

    private long nowNs()
    {
        return aeron.context().nanoClock().nanoTime();
    }

    private TransportException failure(final AeronException cause)
    {
        return new TransportException("stream " + current.streamId() + " on " + current.channel() + " is near its maximum " +
            "position, and the media driver cannot open the publication that continues it: " + cause.getMessage(), cause);
    }

    @Override
    public void close()
    {
        if (null != next)
        {
            next.close();
        }
        else if (Aeron.NULL_VALUE != registrationId)
        {
            aeron.asyncRemovePublication(registrationId);
        }
    }
}
