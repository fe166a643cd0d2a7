package io.belay.transport;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.exceptions.RegistrationException;
import io.belay.wake.Sleeper;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.MutableDirectBuffer;

/**
 * An outbound stream that is opened asynchronously. Until the driver has opened it, it behaves as if it had no receiver.
 */
final class AsyncOutboundStream implements OutboundStream
{
    private final Aeron aeron;
    private final long registrationId;
    private final Sleeper sleeper;
    private final Sleeper driverThread;
    private final ErrorHandler onRefusal;
    private AeronOutboundStream opened;
    private boolean isAbandoned;

    AsyncOutboundStream(
        final Aeron aeron,
        final long registrationId,
        final Sleeper sleeper,
        final Sleeper driverThread,
        final ErrorHandler onRefusal)
    {
        this.aeron = aeron;
        this.registrationId = registrationId;
        this.sleeper = sleeper;
        this.driverThread = driverThread;
        this.onRefusal = onRefusal;
    }

    private boolean isOpen()
    {
        if (null == opened && !isAbandoned)
        {
            try
            {
                final ExclusivePublication publication = aeron.getExclusivePublication(registrationId);
                opened = null == publication ? null : new AeronOutboundStream(aeron, publication, sleeper, driverThread);
                if (null == opened && null != sleeper)
                {
                    sleeper.expects();
                }
            }
            catch (final RegistrationException ex)
            {
                isAbandoned = true;
                onRefusal.onError(ex);
            }
        }

        return null != opened;
    }

    private AeronOutboundStream requireOpen()
    {
        if (!isOpen())
        {
            throw new IllegalStateException("the driver has not opened this stream");
        }

        return opened;
    }

    @Override
    public boolean claim(final int length)
    {
        return isOpen() && opened.claim(length);
    }

    @Override
    public MutableDirectBuffer buffer()
    {
        return opened.buffer();
    }

    @Override
    public int offset()
    {
        return opened.offset();
    }

    @Override
    public void commit()
    {
        opened.commit();
    }

    @Override
    public void abort()
    {
        opened.abort();
    }

    @Override
    public boolean offer(final DirectBuffer buffer, final int offset, final int length)
    {
        return isOpen() && opened.offer(buffer, offset, length);
    }

    @Override
    public boolean offerBulk(final DirectBuffer buffer, final int offset, final int length)
    {
        return isOpen() && opened.offerBulk(buffer, offset, length);
    }

    @Override
    public int bulkLengthMax()
    {
        return isOpen() ? opened.bulkLengthMax() : OutboundStream.super.bulkLengthMax();
    }

    @Override
    public int claimLengthMax()
    {
        return requireOpen().claimLengthMax();
    }

    @Override
    public int messageLengthMax()
    {
        return requireOpen().messageLengthMax();
    }

    @Override
    public boolean isConnected()
    {
        return isOpen() && opened.isConnected();
    }

    @Override
    public int sourceId()
    {
        return requireOpen().sourceId();
    }

    @Override
    public void close()
    {
        if (null != opened)
        {
            opened.close();
        }
        else if (!isAbandoned)
        {
            isAbandoned = true;
            aeron.asyncRemovePublication(registrationId);
        }
    }
}
