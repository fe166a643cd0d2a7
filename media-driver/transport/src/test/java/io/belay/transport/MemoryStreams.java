package io.belay.transport;

import java.util.ArrayList;
import java.util.List;

import org.agrona.BitUtil;

/**
 * Single-threaded in-memory streams that behave like Aeron's, for tests and simulation.
 * <p>
 * The messages of a source arrive in order and without gaps. A sender is back pressured if its slowest reader is a whole buffer
 * behind, or if it has no reader. Spies alone count as readers only if the channel has {@code ssc=true}. A reader receives what
 * is sent after both ends exist. Readers can drain a source that was closed. If a source {@link #die dies} or is {@link #cut cut}
 * off from a reader, its last messages are lost.
 * <p>
 * Channels match as in the media driver: by media, endpoint, stream id and, if the reader specifies one, session id. A string
 * that is not an Aeron channel matches only itself.
 */
public final class MemoryStreams implements Streams
{
    /** The default number of bytes that a source buffers for its slowest reader. */
    public static final int BUFFER_LENGTH_DEFAULT = 64 * 1024;

    /** The default maximum length of a claim, in bytes. */
    public static final int CLAIM_LENGTH_MAX_DEFAULT = 1376;

    private final int bufferLength;
    private final int claimLengthMax;
    private final List<MemoryOutboundStream> sources = new ArrayList<>();
    private final List<MemoryInboundStream> readers = new ArrayList<>();
    private int nextSourceId = 1;

    public MemoryStreams()
    {
        this(BUFFER_LENGTH_DEFAULT, CLAIM_LENGTH_MAX_DEFAULT);
    }

    /**
     * @param bufferLength the buffer size of each source in bytes, a power of two. A message may fill an eighth of it.
     * @param claimLengthMax the maximum length of a claim in bytes, at most an eighth of the buffer.
     */
    public MemoryStreams(final int bufferLength, final int claimLengthMax)
    {
        if (!BitUtil.isPowerOfTwo(bufferLength) || bufferLength < 64)
        {
            throw new IllegalArgumentException("buffer length " + bufferLength + " must be a power of two and at least 64");
        }
        if (claimLengthMax < 1 || claimLengthMax > bufferLength / 8)
        {
            throw new IllegalArgumentException(
                "maximum claim length " + claimLengthMax + " must be between 1 and " + bufferLength / 8);
        }

        this.bufferLength = bufferLength;
        this.claimLengthMax = claimLengthMax;
    }

    @Override
    public OutboundStream outbound(final String channel, final int streamId)
    {
        final MemoryAddress address = MemoryAddress.of(channel, streamId);
        final int sourceId = null == address.sessionId() ? nextSourceId++ : address.sessionId();
        for (final MemoryOutboundStream source : sources)
        {
            if (source.sourceId() == sourceId && source.address().reaches(address, sourceId))
            {
                throw new IllegalArgumentException("source " + sourceId + " exists already at " + address);
            }
        }

        final MemoryOutboundStream source =
            new MemoryOutboundStream(this, address, sourceId, bufferLength, claimLengthMax);
        sources.add(source);
        readers.forEach((reader) -> join(source, reader));

        return source;
    }

    @Override
    public InboundStream inbound(final String channel, final int streamId, final SourceListener listener)
    {
        final MemoryInboundStream reader =
            new MemoryInboundStream(this, MemoryAddress.of(channel, streamId), listener);
        readers.add(reader);
        sources.forEach((source) -> join(source, reader));

        return reader;
    }

    /**
     * Imitates the death of the source's process. Each reader receives at most {@code survivorCount} of its unpolled messages,
     * and then sees the source become unavailable. Further sends throw {@link TransportException}.
     */
    public void die(final OutboundStream source, final int survivorCount)
    {
        ((MemoryOutboundStream)source).end(survivorCount);
    }

    /**
     * Partitions one reader from one source until {@link #heal} is called. The reader still receives at most
     * {@code survivorCount} of its unpolled messages.
     */
    public void cut(final InboundStream reader, final int sourceId, final int survivorCount)
    {
        final MemoryLink link = ((MemoryInboundStream)reader).linkTo(sourceId);
        link.source.end(link, survivorCount);
    }

    /**
     * Reconnects a reader to all live sources. They become available again under the same source ids. The reader never receives
     * the messages that were sent during the partition.
     */
    public void heal(final InboundStream reader)
    {
        final MemoryInboundStream healed = (MemoryInboundStream)reader;
        for (final MemoryOutboundStream source : sources)
        {
            if (!source.hasLiveLinkTo(healed))
            {
                join(source, healed);
            }
        }
    }

    void remove(final MemoryOutboundStream source)
    {
        sources.remove(source);
    }

    void remove(final MemoryInboundStream reader)
    {
        readers.remove(reader);
    }

    private static void join(final MemoryOutboundStream source, final MemoryInboundStream reader)
    {
        if (source.address().reaches(reader.address(), source.sourceId()))
        {
            final MemoryLink link = new MemoryLink(source, reader, source.tail());
            source.link(link);
            reader.link(link);
        }
    }
}
