package io.belay.replication.internal.followerfeed;

import io.belay.journal.EntryHandler;
import io.belay.journal.EntryRetiredException;
import io.belay.journal.JournalException;
import io.belay.replication.internal.repair.DamageSkippingReader;
import io.belay.wire.Entry;
import io.belay.wire.FrameBatch;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;

/** Reads the local journal once for all markets that are assigned to this scan. It skips damage, which shows as a gap. */
final class FeedScan implements EntryHandler
{
    /** A poll ends after this many bytes, so that the other scans and the responses get their turn. */
    private static final int BYTES_PER_POLL = 256 << 10;

    private final FeedContext context;
    private final FeedPublisher publisher;
    private final Long2ObjectHashMap<MarketFeed> markets;
    private DamageSkippingReader reader;
    private long endSequence;
    private long nowNs;
    private int readBytes;

    FeedScan(final FeedContext context, final FeedPublisher publisher, final Long2ObjectHashMap<MarketFeed> markets)
    {
        this.context = context;
        this.publisher = publisher;
        this.markets = markets;
    }

    boolean isOpen()
    {
        return null != reader;
    }

    /** Returns false, and ends the subscriptions of the assigned markets, if the journal cannot be read there. */
    boolean open(final long fromSequence)
    {
        try
        {
            reader = new DamageSkippingReader(context.journal(), context.journal().newReader(fromSequence));
        }
        catch (final JournalException ex)
        {
            fail(ex);
        }

        return isOpen();
    }

    long nextSequence()
    {
        return reader.nextSequence();
    }

    /** Reads some of the entries before a sequence. Returns whether more of them may be available at once. */
    boolean poll(final long beforeSequence, final long timeNs)
    {
        endSequence = beforeSequence;
        nowNs = timeNs;
        readBytes = 0;
        try
        {
            if (isOpen())
            {
                reader.poll(this, Integer.MAX_VALUE);
            }
        }
        catch (final JournalException ex)
        {
            fail(ex);
        }

        return readBytes >= BYTES_PER_POLL;
    }

    /** The next status of each market renews its subscription, from the oldest file that is left. */
    private void fail(final JournalException cause)
    {
        if (!(cause instanceof EntryRetiredException))
        {
            context.errorHandler().onError(cause);
        }

        markets.values().stream().filter((market) -> this == market.scan).forEach(MarketFeed::end);
        close();
    }

    /** Ends this scan. The other one must not be ahead of it. */
    void passMarketsTo(final FeedScan other)
    {
        markets.values().forEach((market) -> market.scan = this == market.scan ? other : market.scan);
        close();
    }

    @Override
    public boolean acceptsBatch()
    {
        return mayContinue(reader.nextSequence());
    }

    private boolean mayContinue(final long sequence)
    {
        return sequence < endSequence && readBytes < BYTES_PER_POLL && !publisher.isBackPressured();
    }

    @Override
    public boolean onEntry(final long sequence, final DirectBuffer buffer, final int offset, final int length)
    {
        final boolean isAccepted = mayContinue(sequence);
        if (isAccepted)
        {
            dispatch(buffer, offset, length);
        }

        return isAccepted;
    }

    @Override
    public void onBatch(final long firstSequence, final FrameBatch batch, final int count)
    {
        dispatch(batch.buffer(), batch.offset(), batch.length());
    }

    private void dispatch(final DirectBuffer buffer, final int offset, final int length)
    {
        readBytes += length;
        final MarketFeed market = length < Entry.PREFIX_LENGTH ? null : markets.get(Entry.marketId(buffer, offset));
        if (null != market && this == market.scan && Entry.takesPosition(Entry.templateId(buffer, offset)))
        {
            market.onEntry(buffer, offset, length, nowNs);
        }
    }

    void close()
    {
        if (isOpen())
        {
            reader.close();
            reader = null;
        }
    }
}
