package io.belay.replication.client;

import java.util.ArrayDeque;

import io.belay.sbe.client.OutcomeKind;
import io.belay.sbe.client.RefusalCode;

/**
 * A FIFO queue of one client's REFUSED and UNKNOWN outcomes that could not be sent because of back pressure. Its size is bounded
 * by the client's window: a client that needs more has exceeded the window.
 */
final class UnsentOutcomes
{
    private final ArrayDeque<UnsentOutcome> outcomes = new ArrayDeque<>();

    private record UnsentOutcome(OutcomeKind kind, RefusalCode code, long marketId, long clientSequence)
    {
    }

    boolean isEmpty()
    {
        return outcomes.isEmpty();
    }

    int size()
    {
        return outcomes.size();
    }

    void add(final OutcomeKind kind, final RefusalCode code, final long marketId, final long clientSequence)
    {
        outcomes.addLast(new UnsentOutcome(kind, code, marketId, clientSequence));
    }

    /** Sends outcomes until the stream is back pressured, and returns how many were sent. */
    int send(final ClientSession session, final ClientPublisher publisher, final long nowNs)
    {
        int count = 0;
        UnsentOutcome outcome;
        while (null != (outcome = outcomes.peekFirst()) && publisher.notDurable(
            session, outcome.kind, outcome.code, outcome.marketId, outcome.clientSequence, nowNs))
        {
            outcomes.pollFirst();
            count++;
        }

        return count;
    }
}
