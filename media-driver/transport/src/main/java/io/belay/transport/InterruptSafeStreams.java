package io.belay.transport;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;

import io.aeron.Aeron;
import io.aeron.exceptions.DriverTimeoutException;
import io.belay.support.thread.Interrupts;
import io.belay.wake.Sleeper;

/**
 * Opens streams for an application thread, which may be interrupted at any time. Aeron's blocking calls terminate the whole Aeron
 * client on an interrupt, so this class uses the asynchronous calls and waits for their results itself.
 */
final class InterruptSafeStreams implements Streams
{
    /**
     * How long to keep waiting despite an interrupt. A healthy driver responds sooner, so a thread that polls with its interrupt
     * flag set still gets its streams.
     */
    private static final long GRACE_MS = 100;
    private static final long RETRY_NS = TimeUnit.MICROSECONDS.toNanos(250);

    private final AeronStreams streams;
    private final Aeron aeron;
    private final Sleeper sleeper;

    InterruptSafeStreams(final AeronStreams streams, final Sleeper sleeper)
    {
        this.streams = streams;
        this.sleeper = sleeper;
        aeron = streams.aeron();
    }

    @Override
    public OutboundStream outbound(final String channel, final int streamId)
    {
        return new AeronOutboundStream(aeron, streams.openStream(() -> await(
            aeron.asyncAddExclusivePublication(channel, streamId),
            aeron::getExclusivePublication, aeron::asyncRemovePublication)), sleeper, null);
    }

    @Override
    public InboundStream inbound(final String channel, final int streamId, final SourceListener listener)
    {
        final AeronInboundStream stream = new AeronInboundStream(aeron, listener, sleeper);
        stream.subscription(streams.openStream(() -> await(
            aeron.asyncAddSubscription(channel, streamId, stream::onImageAvailable, stream::onImageUnavailable),
            aeron::getSubscription, aeron::asyncRemoveSubscription)));

        return stream;
    }

    private <T> T await(final long registrationId, final LongFunction<T> result, final LongConsumer cancel)
    {
        final long startNs = System.nanoTime();
        final long timeoutMs = aeron.context().driverTimeoutMs();
        boolean wasInterrupted = false;
        try
        {
            T opened;
            while (null == (opened = result.apply(registrationId)))
            {
                wasInterrupted |= Thread.interrupted();
                if (TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs) > (wasInterrupted ? GRACE_MS : timeoutMs))
                {
                    cancel.accept(registrationId);
                    throw wasInterrupted ? new TransportException("interrupted while the media driver was opening a stream") :
                        new DriverTimeoutException("no response from the media driver within " + timeoutMs + " ms");
                }

                LockSupport.parkNanos(RETRY_NS);
            }

            return opened;
        }
        finally
        {
            Interrupts.restore(wasInterrupted);
        }
    }
}
