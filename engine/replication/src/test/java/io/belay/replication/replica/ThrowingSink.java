package io.belay.replication.replica;

import io.belay.journal.JournalReader;
import io.belay.journal.MarketHistory;
import io.belay.replication.FrameSink;
import org.agrona.DirectBuffer;

/** A sink that throws once, at the n-th call of a chosen method. */
public final class ThrowingSink implements FrameSink
{
    private final FrameSink sink;
    private String method = "";
    private int callsLeft;

    public ThrowingSink(final FrameSink sink)
    {
        this.sink = sink;
    }

    public void throwAt(final String name, final int call)
    {
        method = name;
        callsLeft = call;
    }

    private void enter(final String name)
    {
        if (name.equals(method) && 0 == --callsLeft)
        {
            throw new IllegalStateException("thrown by a sink");
        }
    }

    @Override
    public long journalId()
    {
        enter("journalId");

        return sink.journalId();
    }

    @Override
    public MarketHistory history(final long marketId)
    {
        return sink.history(marketId);
    }

    @Override
    public void apply(final DirectBuffer buffer, final int offset, final int length)
    {
        enter("apply");
        sink.apply(buffer, offset, length);
    }

    @Override
    public void sync()
    {
        sink.sync();
    }

    @Override
    public JournalReader newReader(final long marketId, final long fromPosition)
    {
        return sink.newReader(marketId, fromPosition);
    }

    @Override
    public int entryLengthMax()
    {
        return sink.entryLengthMax();
    }

    @Override
    public boolean isFailed()
    {
        enter("isFailed");

        return sink.isFailed();
    }
}
