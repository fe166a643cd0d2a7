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
final class OwedAnswers
{
    private final FrameSink sink;
    private final ReplicaOutput output;
    private final ArrayDeque<ReplicaMarket> owing = new ArrayDeque<>();
    private final ArrayDeque<ReplicaMarket> holding = new ArrayDeque<>();
    private final Consumer<ReplicaMarket> onUnsent = this::onUnsent;

    OwedAnswers(final FrameSink sink, final ReplicaOutput output)
    {
        this.sink = sink;
        this.output = output;
    }

    void ack(final ReplicaMarket market, final ResponseCode code)
    {
        market.ackOwed = true;
        market.ackCode = code;
        queue(market);
    }

    private void onUnsent(final ReplicaMarket market)
    {
        ack(market, market.ackCode);
    }

    void state(
        final ReplicaMarket market, final StateReason reason, final ResponseCode code, final long session)
    {
        market.statementSession = session;
        market.statementOwed = reason;
        market.statementCode = code;
        queue(market);
    }

    private void queue(final ReplicaMarket market)
    {
        if (!market.queued)
        {
            market.queued = true;
            owing.addLast(market);
        }
    }

    /** Sends a rejection without queueing it. If it is lost, the owner repeats its request. */
    void refuse(final ReplicaMarket market, final Answer answer)
    {
        output.refuse(answer, market.fenceEpoch, sink.entryLengthMax(), market.history);
    }

    /** Queues an early acknowledgement for an appended entry, if the owner has requested them. */
    void held(final ReplicaMarket market)
    {
        if (market.isHeldWanted && !market.isHeldOwed)
        {
            market.isHeldOwed = true;
            holding.addLast(market);
        }
    }

    /** Sends the queued early acknowledgements. Returns the number of markets that were queued. */
    int flushHeld()
    {
        final int count = holding.size();
        for (ReplicaMarket market = holding.pollFirst(); null != market; market = holding.pollFirst())
        {
            market.isHeldOwed = false;
            if (market.isHeldWanted && ReplicaState.MATCHED == market.state() && !sink.isFailed())
            {
                output.held(market, sink.journalId());
            }
        }

        return count;
    }

    /** Sends as many queued messages as the streams accept. Returns the number sent. */
    int flush()
    {
        int sent = 0;
        for (int i = owing.size(); i > 0; i--)
        {
            final ReplicaMarket market = owing.pollFirst();
            sent += flush(market);
            if (market.ackOwed || StateReason.NULL_VAL != market.statementOwed)
            {
                owing.addLast(market);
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
        if (StateReason.NULL_VAL != market.statementOwed &&
            output.state(market, market.statementOwed, market.statementCode, sink))
        {
            market.statementOwed = StateReason.NULL_VAL;
            sent++;
        }

        if (market.ackOwed && output.ack(market, sink.journalId()))
        {
            market.ackOwed = false;
            sent++;
        }

        return sent;
    }
}
