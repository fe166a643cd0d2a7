package io.belay.replication.replica;

import io.belay.journal.internal.access.BackgroundSync;
import io.belay.sbe.wal.ResponseCode;

import java.util.ArrayDeque;

/**
 * The markets whose acknowledgements wait for an fsync. Not thread-safe.
 * <p>
 * A background fsync acknowledges the positions that were captured at its start. That is valid only while logs grow within their
 * epochs and sessions. After any other change, the captured positions are discarded, and everything is fsynced before a response
 * is sent, as if all the entries had arrived in one poll.
 */
final class UnsyncedMarkets
{
    private final ReplicaJournalWriter writer;
    private final PendingReplicaResponses responses;
    /** The markets that wait for the next fsync. */
    private final ArrayDeque<ReplicaMarket> dirty = new ArrayDeque<>();
    /** The markets that wait for the background fsync in progress. */
    private final ArrayDeque<ReplicaMarket> submitted = new ArrayDeque<>();
    private BackgroundSync background;
    private long backgroundCount;

    UnsyncedMarkets(final ReplicaJournalWriter writer, final PendingReplicaResponses responses)
    {
        this.writer = writer;
        this.responses = responses;
    }

    void enable(final BackgroundSync backgroundSync)
    {
        background = backgroundSync;
    }

    long backgroundCount()
    {
        return backgroundCount;
    }

    void add(final ReplicaMarket market)
    {
        if (!market.dirty)
        {
            market.dirty = true;
            dirty.addLast(market);
        }
    }

    /** Starts, completes or performs an fsync. Returns the number of markets that have made progress. */
    int sync()
    {
        if (null == background || writer.needsBlockingSync() || responses.hasStatusOfUnsyncedMarket())
        {
            return drain();
        }

        if (submitted.isEmpty())
        {
            return submit() ? submitted.size() : drain();
        }

        return switch (background.poll())
        {
            case RUNNING -> 0;
            case DONE -> complete();
            case FAILED -> drain();
        };
    }

    private boolean submit()
    {
        if (dirty.isEmpty() || !background.start())
        {
            return false;
        }

        backgroundCount++;
        for (ReplicaMarket market = dirty.pollFirst(); null != market; market = dirty.pollFirst())
        {
            market.dirty = false;
            market.onSubmitted();
            submitted.addLast(market);
        }

        return true;
    }

    private int complete()
    {
        final int count = submitted.size();
        for (ReplicaMarket market = submitted.pollFirst(); null != market; market = submitted.pollFirst())
        {
            market.isSubmitted = false;
            market.onSubmittedDurable();
            acknowledge(market);
        }

        submit(); // A blocking fsync is left to the next duty cycle, so that these acknowledgements are sent first.

        return count;
    }

    /** Blocks until all appended entries are fsynced. Returns the number of markets that were waiting. */
    int drain()
    {
        for (ReplicaMarket market = submitted.pollFirst(); null != market; market = submitted.pollFirst())
        {
            market.isSubmitted = false;
            add(market);
        }

        final int count = dirty.size();
        final RuntimeException failure = 0 == count ? null : writer.sync();
        for (ReplicaMarket market = dirty.pollFirst(); null != market; market = dirty.pollFirst())
        {
            market.dirty = false;
            if (null == failure)
            {
                market.onDurable();
                acknowledge(market);
            }
            else if (market.state().canTransitionTo(ReplicaState.BROKEN))
            {
                market.transitionTo(ReplicaState.BROKEN); // Also if just opened: the position in its status is not durable.
                responses.queueAck(market, ResponseCode.SERVER_INTERNAL);
            }
        }

        return count;
    }

    private void acknowledge(final ReplicaMarket market)
    {
        if (ReplicaState.MATCHED == market.state())
        {
            responses.queueAck(market, ResponseCode.OK);
        }
    }
}
