package io.belay.replication;

import io.belay.transport.OutboundStream;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** A stream to another node, whose address may change. Only the thread that writes to it may replace or close it. */
final class ReplaceableStream implements OutboundStream
{
    private OutboundStream stream;
    private boolean isOpen = true;

    ReplaceableStream(final OutboundStream stream)
    {
        this.stream = stream;
    }

    /** Continues on a stream with the same limits or, with null, as if the node were down. Returns what to close, or null. */
    OutboundStream replace(final OutboundStream next)
    {
        final OutboundStream previous = isOpen ? stream : null;
        isOpen = null != next;
        stream = isOpen ? next : stream;

        return previous;
    }

    @Override
    public boolean claim(final int length)
    {
        return isOpen && stream.claim(length);
    }

    @Override
    public MutableDirectBuffer buffer()
    {
        return stream.buffer();
    }

    @Override
    public int offset()
    {
        return stream.offset();
    }

    @Override
    public void commit()
    {
        stream.commit();
    }

    @Override
    public void abort()
    {
        stream.abort();
    }

    @Override
    public boolean offer(final DirectBuffer buffer, final int offset, final int length)
    {
        return isOpen && stream.offer(buffer, offset, length);
    }

    @Override
    public boolean offerBulk(final DirectBuffer buffer, final int offset, final int length)
    {
        return isOpen && stream.offerBulk(buffer, offset, length);
    }

    @Override
    public int bulkLengthMax()
    {
        return stream.bulkLengthMax();
    }

    @Override
    public int claimLengthMax()
    {
        return stream.claimLengthMax();
    }

    @Override
    public int messageLengthMax()
    {
        return stream.messageLengthMax();
    }

    @Override
    public int sourceId()
    {
        return stream.sourceId();
    }

    @Override
    public boolean isConnected()
    {
        return isOpen && stream.isConnected();
    }

    @Override
    public void close()
    {
        CloseHelper.close(replace(null));
    }
}
