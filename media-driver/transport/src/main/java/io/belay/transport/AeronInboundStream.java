package io.belay.transport;

import static io.aeron.logbuffer.FrameDescriptor.UNFRAGMENTED;

import java.util.concurrent.locks.LockSupport;

import io.aeron.ControlledFragmentAssembler;
import io.aeron.Image;
import io.aeron.Subscription;
import io.aeron.logbuffer.ControlledFragmentHandler;
import io.aeron.logbuffer.Header;
import io.belay.wake.Sleeper;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A stream over an Aeron subscription.
 * <p>
 * Aeron reports an exception of a fragment handler to the client's error handler and moves past the fragment: the
 * message would be lost while the agent goes on. So no exception ever reaches Aeron from here. It is latched, every
 * further fragment of the poll is declined, and the caller of {@link #poll} gets it.
 */
final class AeronInboundStream implements InboundStream
{
    private static final long ENDPOINT_PARK_NS = 1_000_000;
    private static final int MESSAGE_BYTES = 2048;

    private final SourceEvents events;
    private final Sleeper sleeper;
    private final ControlledFragmentAssembler assembler = new ControlledFragmentAssembler(this::onMessage);
    private final ControlledFragmentHandler fragments = this::onFragment;

    /**
     * A driver that has given a client up clears what that is still reading: a process that was stopped between the check of a
     * message and its use would store zeros. So what is checked is a copy, as it is for messages in several parts.
     */
    private final UnsafeBuffer whole = new UnsafeBuffer(new byte[MESSAGE_BYTES]);

    private Subscription subscription;
    private MessageHandler handler;
    /** Of the latest fragment. */
    private Image image;
    private Throwable failure;
    private boolean isDeclined;
    private int remaining;

    /**
     * @param sleeper of the thread that polls, null when it does not sleep.
     */
    AeronInboundStream(final SourceListener listener, final Sleeper sleeper)
    {
        this.events = new SourceEvents(listener);
        this.sleeper = sleeper;
    }

    /** Completes the construction: the driver may report images before it hands out the subscription. */
    void subscription(final Subscription value)
    {
        subscription = value;
    }

    /** The driver has opened the stream, but the counter that tells may be seen a moment later. */
    String endpoint()
    {
        String endpoint = subscription.resolvedEndpoint();
        while (null == endpoint && !subscription.isClosed())
        {
            LockSupport.parkNanos(ENDPOINT_PARK_NS);
            endpoint = subscription.resolvedEndpoint();
        }

        return endpoint;
    }

    void onImageAvailable(final Image image)
    {
        events.enqueue(image, true);
        if (null != sleeper)
        {
            sleeper.reads(routeOf(image));
        }
    }

    private static Sleeper.Route routeOf(final Image image)
    {
        final int streamId = image.subscription().streamId();

        return Channels.isReceived(image.subscription().channel()) ?
            Sleeper.Route.fromNetwork(image.sessionId(), streamId) : Sleeper.Route.toThreads(image.sessionId(), streamId);
    }

    void onImageUnavailable(final Image image)
    {
        events.enqueue(image, false);
        if (null != sleeper)
        {
            sleeper.readsNoMore(routeOf(image));
        }
    }

    /**
     * Handles as many messages as wanted, or fewer; when all that was there were parts of one message, polls on until
     * the message is whole or nothing more is there, so that work done is never reported as none.
     */
    @Override
    public int poll(final MessageHandler messageHandler, final int countLimit)
    {
        if (subscription.isClosed())
        {
            events.deliverAll(assembler);
            events.endAll();
            return 0;
        }

        events.deliverAll(assembler);
        handler = messageHandler;
        remaining = countLimit;
        isDeclined = false;

        int fragmentCount;
        do
        {
            fragmentCount = subscription.controlledPoll(fragments, countLimit);
        }
        while (fragmentCount > 0 && remaining == countLimit && !isDeclined && null == failure);

        handler = null;
        image = null;
        throwFailure();

        return countLimit - remaining;
    }

    /** The session is the image's: a sender can write any into the headers of a datagram's later frames. */
    @Override
    public String replyChannel(final String channel)
    {
        return null == handler || null == image ? channel : Channels.replyTo(image.sessionId(), channel);
    }

    @Override
    public boolean stopsAtEndOfTerm()
    {
        return true;
    }

    /** Counts those that the listener was told of. */
    @Override
    public int sourceCount()
    {
        return events.sourceCount();
    }

    @Override
    public void close()
    {
        subscription.close();
    }

    private ControlledFragmentHandler.Action onFragment(
        final DirectBuffer buffer, final int offset, final int length, final Header header)
    {
        if (null != failure)
        {
            return ControlledFragmentHandler.Action.ABORT;
        }

        image = (Image)header.context();
        if (isMalformed(length, header))
        {
            return ControlledFragmentHandler.Action.CONTINUE;
        }

        try
        {
            // An image can be polled before its event is queued. Then the fragment waits, so that a listener hears of
            // a source before its first message, also when the source came back under the same id.
            if (!events.isKnown(image))
            {
                events.deliverAll(assembler);
                if (!events.isKnown(image))
                {
                    isDeclined = true;
                    return ControlledFragmentHandler.Action.ABORT;
                }
            }
        }
        catch (final RuntimeException | Error ex)
        {
            failure = ex;
            return ControlledFragmentHandler.Action.ABORT;
        }

        if (UNFRAGMENTED != (header.flags() & UNFRAGMENTED))
        {
            return assembler.onFragment(buffer, offset, length, header);
        }

        if (length > whole.capacity())
        {
            whole.wrap(new byte[BitUtil.findNextPositivePowerOfTwo(length)]);
        }

        whole.putBytes(0, buffer, offset, length);

        return onMessage(whole, 0, length, header);
    }

    /**
     * The driver checks only the first header of a datagram, and not its length. A forged length would exhaust the heap, and a
     * forged session would pass for another sender. With true term offsets, no fragmented message is longer than a term.
     */
    private boolean isMalformed(final int length, final Header header)
    {
        return length < 0 || length > image.mtuLength() || header.sessionId() != image.sessionId() ||
            header.termOffset() != header.offset();
    }

    private ControlledFragmentHandler.Action onMessage(
        final DirectBuffer buffer, final int offset, final int length, final Header header)
    {
        try
        {
            if (handler.onMessage(buffer, offset, length, header.sessionId()))
            {
                remaining--;
                return ControlledFragmentHandler.Action.CONTINUE;
            }
            isDeclined = true;
        }
        catch (final RuntimeException | Error ex)
        {
            failure = ex;
        }

        return ControlledFragmentHandler.Action.ABORT;
    }

    private void throwFailure()
    {
        final Throwable thrown = failure;
        failure = null;
        if (thrown instanceof RuntimeException exception)
        {
            throw exception;
        }
        if (thrown instanceof Error error)
        {
            throw error;
        }
    }
}
