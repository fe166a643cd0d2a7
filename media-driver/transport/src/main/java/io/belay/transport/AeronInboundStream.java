package io.belay.transport;

import static io.aeron.logbuffer.FrameDescriptor.UNFRAGMENTED;
import static java.lang.System.Logger.Level.WARNING;

import java.util.concurrent.locks.LockSupport;

import io.aeron.Aeron;
import io.aeron.Image;
import io.aeron.Subscription;
import io.aeron.logbuffer.ControlledFragmentHandler;
import io.aeron.logbuffer.Header;
import io.belay.support.internal.log.Loggers;
import io.belay.transport.internal.SenderNames;
import io.belay.wake.Sleeper;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * An inbound stream over an Aeron subscription.
 * <p>
 * If a fragment handler throws, Aeron reports the exception to the client's error handler and advances past the fragment, so the
 * message would be lost while the agent continues. This class therefore never lets an exception reach Aeron. It stores the
 * exception, aborts all further fragments of that poll, and rethrows the exception from {@link #poll}.
 */
final class AeronInboundStream implements InboundStream
{
    private static final long ENDPOINT_PARK_NS = 1_000_000;
    private static final int MESSAGE_BYTES = 2048;
    private static final int SENDER_NAMES_MAX = 4096;

    private final SourceEvents events;
    private final SpySubscriptions spies;
    private final Sleeper sleeper;
    private final Aeron aeron;
    /** By the correlation id of the image, which is never reused. */
    private final Long2ObjectHashMap<SenderNames.Sender> senderNames = new Long2ObjectHashMap<>();
    private final MessageAssembler assembler = new MessageAssembler(this::onMessage, this::onDiscarded, System::nanoTime);
    private final ControlledFragmentHandler fragments = this::onFragment;

    /**
     * A private copy of an unfragmented message; fragmented ones are copied by the assembler. After a driver has timed out a
     * client, it may zero log buffers that the client is still reading. Without the copy, a process that was paused between
     * validating a message and using it would store zeros.
     */
    private final UnsafeBuffer messageCopy = new UnsafeBuffer(new byte[MESSAGE_BYTES]);

    private Subscription subscription;
    private MessageHandler handler;
    /** The image of the most recent fragment. */
    private Image image;
    private int sourceId;
    private Throwable failure;
    private boolean isDeclined;
    private int remaining;

    /**
     * Creates a stream without its subscription.
     *
     * @param sleeper the sleeper of the polling thread, or null if that thread does not sleep.
     */
    AeronInboundStream(final Aeron aeron, final SourceListener listener, final Sleeper sleeper)
    {
        spies = new SpySubscriptions(aeron, this::onImageAvailable, this::onImageUnavailable);
        events = new SourceEvents(listener, spies, assembler);
        this.sleeper = sleeper;
        this.aeron = aeron;
    }

    /** Sets the subscription. This is a separate step, because Aeron may report images before it returns the subscription. */
    void subscription(final Subscription value)
    {
        subscription = value;
    }

    /** See {@link MessageAssembler#limit}. */
    void limit(final int messageLengthMax)
    {
        assembler.limit(messageLengthMax);
    }

    /** Returns the bound address and port. Waits for the counter that holds them, which may appear after the stream is open. */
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

        return Channels.isFromNetwork(image.subscription().channel()) ?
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
     * Delivers up to the given number of messages. If a poll yields only fragments of an incomplete message, polls again until
     * the message is complete or no more fragments are available, so that the agent does not idle while there is work.
     */
    @Override
    public int poll(final MessageHandler messageHandler, final int countLimit)
    {
        if (subscription.isClosed())
        {
            events.deliverAll();
            events.endAll();
            return 0;
        }

        events.deliverAll();
        handler = messageHandler;
        remaining = countLimit;
        isDeclined = false;

        int fragmentCount;
        do
        {
            fragmentCount = subscription.controlledPoll(fragments, countLimit);
            fragmentCount += spies.poll(fragments, countLimit - fragmentCount);
        }
        while (fragmentCount > 0 && remaining == countLimit && !isDeclined && null == failure);

        handler = null;
        image = null;
        throwFailure();

        return countLimit - remaining;
    }

    /** Uses the image's session id, because a sender can forge the one in all but the first frame of a datagram. */
    @Override
    public String replyChannel(final String channel)
    {
        return null == handler || null == image ? channel : Channels.replyTo(image.sessionId(), channel);
    }

    @Override
    public String senderName()
    {
        return sender().name();
    }

    @Override
    public String senderMarkets()
    {
        return sender().markets();
    }

    private SenderNames.Sender sender()
    {
        SenderNames.Sender sender =
            null == handler || null == image ? SenderNames.Sender.TRUSTED : senderNames.get(image.correlationId());
        if (null == sender)
        {
            if (senderNames.size() >= SENDER_NAMES_MAX)
            {
                senderNames.clear();
            }

            sender = new SenderNames(aeron.context().aeronDirectory().toPath()).read(image.sessionId());
            senderNames.put(image.correlationId(), sender);
        }

        return sender;
    }

    @Override
    public boolean stopsAtEndOfTerm()
    {
        return true;
    }

    /** Returns the number of sources that have been reported to the listener. */
    @Override
    public int sourceCount()
    {
        return events.sourceCount();
    }

    @Override
    public long fragmentCount(final int id)
    {
        return events.fragmentCount(id);
    }

    @Override
    public void close()
    {
        subscription.close();
        spies.close();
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
            // An image can be polled before its event is queued. The fragment is then deferred, so that the listener always
            // learns of a source before its first message, even if the source has returned with the same id.
            SourceEvents.KnownImage known = events.find(image);
            if (null == known)
            {
                events.deliverAll();
                known = events.find(image);
                if (null == known)
                {
                    isDeclined = true;
                    return ControlledFragmentHandler.Action.ABORT;
                }
            }
            sourceId = events.onFragment(known);
            if (UNFRAGMENTED != (header.flags() & UNFRAGMENTED))
            {
                return assemble(known, buffer, offset, length, header);
            }
        }
        catch (final RuntimeException | Error ex)
        {
            failure = ex;
            return ControlledFragmentHandler.Action.ABORT;
        }

        if (length > messageCopy.capacity())
        {
            messageCopy.wrap(new byte[BitUtil.findNextPositivePowerOfTwo(length)]);
        }

        messageCopy.putBytes(0, buffer, offset, length);

        return onMessage(messageCopy, 0, length, header);
    }

    private ControlledFragmentHandler.Action assemble(
        final SourceEvents.KnownImage known, final DirectBuffer buffer, final int offset, final int length, final Header header)
    {
        final ControlledFragmentHandler.Action action = assembler.onFragment(known.assembly, buffer, offset, length, header);
        if (ControlledFragmentHandler.Action.ABORT != action)
        {
            known.countFragment();
        }

        return action;
    }

    /**
     * Validates a frame header. The driver checks only the first header of a datagram, and not its length. A forged length could
     * exhaust the heap, and a forged session id could impersonate another sender. Checking the term offset ensures that a
     * fragmented message cannot be longer than a term.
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
            if (handler.onMessage(buffer, offset, length, sourceId))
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

    /** Ends the source, because its messages must have no gaps. A server then closes its sessions. */
    private void onDiscarded(final MessageAssembler.Assembly assembly, final String reason)
    {
        final SourceEvents.KnownImage sender = events.endSourceOf(assembly);
        if (!sender.hasWarned)
        {
            sender.hasWarned = true;
            Loggers.of(AeronInboundStream.class).log(WARNING, "the client at " + sender.image.sourceIdentity() + " " + reason +
                ". The message on stream " + subscription.streamId() + " was discarded: check that client and its network");
        }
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
