package io.belay.replication.replica;

import java.util.ArrayDeque;
import java.util.function.Consumer;

import io.belay.replication.FrameSink;
import io.belay.sbe.wal.ResponseCode;
import io.belay.sbe.wal.StateReason;

/**
 * Queues a replica's acks and status messages until the stream to the owner accepts them. For each market only the latest message
 * of each kind is sent. Not thread-safe.
 */
final class PendingReplicaResponses
{
    private final FrameSink sink;
    private final ReplicaOutput output;
    private final ArrayDeque<ReplicaMarket> pendingMarkets = new ArrayDeque<>();
    private final ArrayDeque<ReplicaMarket> earlyAckMarkets = new ArrayDeque<>();
    private final Consumer<ReplicaMarket> onUnsent = this::onUnsent;

    PendingReplicaResponses(final FrameSink sink, final ReplicaOutput output)
    {
        this.sink = sink;
        this.output = output;
    }

    void queueAck(final ReplicaMarket market, final ResponseCode code)
    {
        market.isAckPending = true;
        market.ackCode = code;
        queue(market);
    }

    private void onUnsent(final ReplicaMarket market)
    {
        queueAck(market, market.ackCode);
    }

    void queueStatus(
        final ReplicaMarket market, final StateReason reason, final ResponseCode code, final long session)
    {
        market.statusSession = session;
        market.pendingStatusReason = reason;
        market.statusCode = code;
        queue(market);
    }

    private void queue(final ReplicaMarket market)
    {
        if (!market.queued)
        {
            market.queued = true;
            pendingMarkets.addLast(market);
        }
    }

    /** Returns whether a queued status message could report entries that are not fsynced. */
    boolean hasStatusOfUnsyncedMarket()
    {
        boolean isFound = false;
        for (int i = pendingMarkets.size(); i > 0; i--) // Rotates the queue, because an iterator would be allocated.
        {
            final ReplicaMarket market = pendingMarkets.pollFirst();
            isFound |= StateReason.NULL_VAL != market.pendingStatusReason && (market.dirty || market.isSubmitted);
            pendingMarkets.addLast(market);
        }

        return isFound;
    }

    /** Sends a rejection without queueing it. If it is lost, the owner repeats its request. */
    void reject(final ReplicaMarket market, final ReplicaResponse replicaResponse)
    {
        output.reject(replicaResponse, market.fenceEpoch, sink.entryLengthMax(), market.history);
    }

    /** Queues an early acknowledgement for an appended entry, if the owner has requested them. */
    void queueEarlyAck(final ReplicaMarket market)
    {
        if (market.isEarlyAckWanted && !market.isEarlyAckPending)
        {
            market.isEarlyAckPending = true;
            earlyAckMarkets.addLast(market);
        }
    }

    /** Sends the queued early acknowledgements. Returns the number of markets that were queued. */
    int flushEarlyAcks()
    {
        final int count = earlyAckMarkets.size();
        for (ReplicaMarket market = earlyAckMarkets.pollFirst(); null != market; market = earlyAckMarkets.pollFirst())
        {
            market.isEarlyAckPending = false;
            if (market.isEarlyAckWanted && ReplicaState.MATCHED == market.state() && !sink.isFailed())
            {
                output.earlyAck(market, sink.journalId());
            }
        }

        return count;
    }

    /** Sends as many queued messages as the streams accept. Returns the number sent. */
    int flush()
    {
        int sent = 0;
        for (int i = pendingMarkets.size(); i > 0; i--)
        {
            final ReplicaMarket market = pendingMarkets.pollFirst();
            sent += flush(market);
            if (market.isAckPending || StateReason.NULL_VAL != market.pendingStatusReason)
            {
                pendingMarkets.addLast(market);
            }
            else
            {
                market.queued = false;
            }
        }

        output.endOfAcks(onUnsent);

        return sent;
    }

    private int flush(final ReplicaMarket market)
    {
        int sent = 0;
        if (StateReason.NULL_VAL != market.pendingStatusReason &&
            output.status(market, market.pendingStatusReason, market.statusCode, sink))
        {
            market.pendingStatusReason = StateReason.NULL_VAL;
            sent++;
        }

        if (market.isAckPending && output.ack(market, sink.journalId()))
        {
            market.isAckPending = false;
            sent++;
        }

        return sent;
    }
}
