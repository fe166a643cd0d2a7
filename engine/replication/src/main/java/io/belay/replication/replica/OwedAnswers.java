package io.belay.replication.replica;

import java.util.ArrayDeque;
import java.util.function.Consumer;

import io.belay.replication.FrameSink;
import io.belay.sbe.wal.ResponseCode;
import io.belay.sbe.wal.StateReason;

/**
 * What a replica owes the owners that it hears: acks and statements wait here until there is room for them. Of each kind
 * the last one of a market counts. Of one thread.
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

    /** Is not owed: an owner whose session is refused asks again. */
    void refuse(final ReplicaMarket market, final Answer answer)
    {
        output.refuse(answer, market.fenceEpoch, sink.entryLengthMax(), market.history);
    }

    /** An entry was appended. */
    void held(final ReplicaMarket market)
    {
        if (market.isHeldWanted && !market.isHeldOwed)
        {
            market.isHeldOwed = true;
            holding.addLast(market);
        }
    }

    /** Tells the owners that want it what was appended since the last time. */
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

    /** Sends what there is room for. */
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
