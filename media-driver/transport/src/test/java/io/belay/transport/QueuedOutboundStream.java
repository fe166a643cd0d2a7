package io.belay.transport;

import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * The sending end of a stream that copies each message into an array of its own. A subclass decides when there is room, and
 * which {@link MessageQueue} gets the array.
 */
public abstract class QueuedOutboundStream implements OutboundStream
{
    private final int claimLengthMax;
    private final ExpandableArrayBuffer claim;
    private int claimLength;

    protected QueuedOutboundStream(final int claimLengthMax)
    {
        this.claimLengthMax = claimLengthMax;
        claim = new ExpandableArrayBuffer(claimLengthMax);
    }

    /** Returns whether a message of this length can be sent now. */
    protected abstract boolean canSend(int length);

    /** Takes a message that has been sent. */
    protected abstract void send(byte[] message);

    @Override
    public final boolean claim(final int length)
    {
        if (length > claimLengthMax)
        {
            throw new IllegalArgumentException("claim of " + length + " bytes exceeds " + claimLengthMax);
        }

        claimLength = length;

        return canSend(length);
    }

    @Override
    public final MutableDirectBuffer buffer()
    {
        return claim;
    }

    @Override
    public final int offset()
    {
        return 0;
    }

    @Override
    public final void commit()
    {
        sendCopy(claim, 0, claimLength);
    }

    @Override
    public final void abort()
    {
        claimLength = 0;
    }

    @Override
    public boolean offer(final DirectBuffer buffer, final int offset, final int length)
    {
        final boolean canSend = canSend(length);
        if (canSend)
        {
            sendCopy(buffer, offset, length);
        }

        return canSend;
    }

    private void sendCopy(final DirectBuffer buffer, final int offset, final int length)
    {
        final byte[] message = new byte[length];
        buffer.getBytes(offset, message);
        send(message);
    }

    @Override
    public final int claimLengthMax()
    {
        return claimLengthMax;
    }
}
