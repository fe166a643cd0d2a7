package io.belay.coordination;

import io.belay.sbe.group.MarketRemovalEncoder;
import io.belay.sbe.group.MessageHeaderEncoder;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.LongArrayList;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongConsumer;

/**
 * Tells the coordinators of deleted markets, one batch at a time, until the leader responds. A leader of 0.3.0 never does, so the
 * retries become rare. Only {@link #add} is thread-safe.
 */
final class MarketRemovals
{
    static final int BATCH_MAX = 500;
    static final long RETRY_NS_MAX = 60_000_000_000L;
    private static final long RETRY_NS = 250_000_000;

    private final Queue<Long> added = new ConcurrentLinkedQueue<>();
    private final LongArrayList waiting = new LongArrayList();
    private final LongConsumer onForgotten;
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private volatile long journalId;
    /** The length of the unconfirmed command in the buffer, or 0 if there is none. */
    private int length;
    private long correlationId;
    private long sentNs;
    private long retryNs;

    /** @param onForgotten discards a market's pending requests, so that none follows its removal. */
    MarketRemovals(final LongConsumer onForgotten)
    {
        this.onForgotten = onForgotten;
    }

    void add(final long marketId, final long senderJournalId)
    {
        journalId = senderJournalId;
        added.add(marketId);
    }

    boolean isIdle()
    {
        return 0 == length && added.isEmpty() && waiting.isEmpty();
    }

    /** Returns whether a command was sent. */
    boolean send(final ReplicatedLog log, final long nowNs)
    {
        for (Long marketId = added.poll(); null != marketId; marketId = added.poll())
        {
            onForgotten.accept(marketId);
            waiting.addLong(marketId);
        }

        if (0 == length && !waiting.isEmpty())
        {
            encodeBatch();
        }

        if (0 == length || (0 != retryNs && nowNs - sentNs < retryNs) || !log.propose(buffer, 0, length))
        {
            return false;
        }

        sentNs = nowNs;
        retryNs = Math.min(Math.max(RETRY_NS, 2 * retryNs), RETRY_NS_MAX);

        return true;
    }

    /** Takes the newest markets first, because those that a start repeats are most likely forgotten already. */
    private void encodeBatch()
    {
        final int count = Math.min(BATCH_MAX, waiting.size());
        final MarketRemovalEncoder encoder = new MarketRemovalEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
        final MarketRemovalEncoder.MarketsEncoder markets =
            encoder.correlationId(++correlationId).journalId(journalId).marketsCount(count);
        for (int i = 0; i < count; i++)
        {
            markets.next().marketId(waiting.removeAt(waiting.size() - 1));
        }

        if (waiting.isEmpty())
        {
            waiting.trimToSize();
        }
        length = encoder.limit();
        retryNs = 0;
    }

    void onResponse(final long respondedId)
    {
        length = respondedId == correlationId ? 0 : length;
    }
}
