package io.belay.cli.journal.replay;

import io.belay.journal.tools.CommandException;
import io.belay.journal.tools.ReplayFrame;
import io.belay.journal.tools.ReplayOrder;
import io.belay.journal.tools.ReplayTarget;
import io.belay.node.cli.ExitCodes;
import io.belay.transport.AeronStreams;
import io.belay.transport.OutboundStream;
import io.belay.transport.TransportException;
import org.agrona.CloseHelper;

/**
 * Publishes each frame as one message on an Aeron stream. Waits for a subscriber and during back pressure, and never drops a
 * frame. If the last subscriber leaves, the target waits for a new one, which misses the frames that were still buffered for the
 * previous subscriber.
 */
final class AeronTarget implements ReplayTarget
{
    private final AeronStreams streams;
    private final OutboundStream stream;
    private final ReplayOrder order;
    private boolean isWaiting;

    AeronTarget(final AeronStreams streams, final OutboundStream stream, final ReplayOrder order)
    {
        this.streams = streams;
        this.stream = stream;
        this.order = order;
    }

    @Override
    public boolean onFrame(final ReplayFrame frame) throws CommandException
    {
        final int length = order.isWhole() ? frame.length() : frame.payloadLength();
        if (length > stream.messageLengthMax())
        {
            throw new CommandException(ExitCodes.PRECONDITION, "the frame with txid " +
                Long.toUnsignedString(frame.txid()) + " of market " + order.names().show(frame.marketId()) + " has " +
                length + " bytes, and " + order.name() + " accepts at most " + stream.messageLengthMax() +
                ": increase the channel's term length, for example with |term-length=64m");
        }

        try
        {
            final boolean isSent =
                stream.offer(frame.buffer(), order.isWhole() ? frame.offset() : frame.payloadOffset(), length);
            if (!isSent)
            {
                onOfferFailed();
            }

            return isSent;
        }
        catch (final TransportException ex)
        {
            throw new CommandException(
                ExitCodes.UNREACHABLE, "the media driver was lost: " + ex.getMessage(), ex);
        }
    }

    private void onOfferFailed() throws CommandException
    {
        if (!streams.isDriverAlive())
        {
            throw new CommandException(ExitCodes.UNREACHABLE, "the media driver was lost");
        }

        final boolean isConnected = stream.isConnected();
        if (isWaiting && isConnected)
        {
            isWaiting = false;
        }
        else if (!isWaiting && !isConnected)
        {
            isWaiting = true;
            order.notes().accept("waiting for a subscriber to stream " + order.streamId() + " of " + order.name());
        }
    }

    /** Closes the publication. The media driver continues to send buffered frames while a subscriber is reading them. */
    @Override
    public void close()
    {
        final boolean isInterrupted = Thread.interrupted(); // Aeron does not close cleanly on an interrupted thread.
        CloseHelper.quietCloseAll(stream, streams);
        if (isInterrupted)
        {
            Thread.currentThread().interrupt();
        }
    }
}
