package io.belay.replication;

import java.util.List;

import io.belay.transport.InboundStream;
import io.belay.transport.MessageHandler;

/** Merges the streams from several nodes. Each keeps its own source id. */
public record JoinedStream(List<InboundStream> streams) implements InboundStream
{
    @Override
    public int poll(final MessageHandler handler, final int countLimit)
    {
        int count = 0;
        for (final InboundStream stream : streams)
        {
            count += stream.poll(handler, countLimit - count);
        }

        return count;
    }

    @Override
    public int sourceCount()
    {
        return streams.stream().mapToInt(InboundStream::sourceCount).sum();
    }

    @Override
    public void close()
    {
        streams.forEach(InboundStream::close);
    }
}
