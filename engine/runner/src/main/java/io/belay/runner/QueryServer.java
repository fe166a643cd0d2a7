package io.belay.runner;

import io.belay.client.Market;
import io.belay.client.log.LogAppender;
import io.belay.fanout.LogFollower;
import io.belay.fanout.NodeFollower;
import io.belay.sbe.runner.MessageHeaderDecoder;
import io.belay.sbe.runner.MessageHeaderEncoder;
import io.belay.sbe.runner.RunnerAnswerEncoder;
import io.belay.sbe.runner.RunnerQueryDecoder;
import io.belay.sbe.runner.RunnerTickDecoder;
import io.belay.sbe.runner.RunnerTickEncoder;
import io.belay.transport.RetryTimer;
import io.belay.wire.Entry;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.ArrayListUtil;

import java.util.ArrayDeque;
import java.util.ArrayList;

/**
 * Answers queries once the replica has applied everything that was committed when they arrived. The node's read lease tells
 * what that is. Without a lease, the replica appends a read barrier, which all waiting queries share.
 * <p>
 * A gateway that does not read delays no other. The server keeps one answer for it, and runs its further queries only when that
 * has been sent. Not thread-safe.
 */
final class QueryServer
{
    /** Commands are applied between batches of this size. */
    private static final int ANSWERS_PER_CYCLE = 64;

    private final ReplicatedState state;
    private final StateMachine machine;
    private final LogFollower follower;
    private final LogAppender log;
    private final long instance;
    private final boolean usesLease;
    /** RunnerQuery messages, and the connection of each. */
    private final RecordQueue queries = new RecordQueue();
    private final ArrayDeque<GatewayConnection> connections = new ArrayDeque<>();
    /** The connections that have an unsent answer. */
    private final ArrayList<GatewayConnection> backPressured = new ArrayList<>();
    private final RetryTimer barrierRetry = new RetryTimer();
    private final Command payload = new Command();
    private final Answer answer = new Answer();
    private final ExpandableArrayBuffer out = new ExpandableArrayBuffer();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final RunnerQueryDecoder query = new RunnerQueryDecoder();
    private final RunnerAnswerEncoder answerEncoder = new RunnerAnswerEncoder();
    private final RunnerTickEncoder barrier = new RunnerTickEncoder();
    /** The last query that may be answered. */
    private long released;
    /** The last query that may be answered once the replica has reached {@link #leasedPosition}. */
    private long leased;
    private long leasedPosition;
    private boolean isBackPressured;

    QueryServer(
        final ReplicatedState state,
        final StateMachine machine,
        final LogFollower follower,
        final LogAppender log,
        final long instance,
        final boolean usesLease)
    {
        this.state = state;
        this.machine = machine;
        this.follower = follower;
        this.log = log;
        this.instance = instance;
        this.usesLease = usesLease;
    }

    /** Queues a valid RunnerQuery that its connection has accepted. The gateway repeats a query that gets no answer. */
    void add(final GatewayConnection connection, final DirectBuffer buffer, final int offset, final int length)
    {
        connection.queryCount++;
        connections.add(connection);
        queries.add(buffer, offset, length);
    }

    /** Handles a tick without a term. If it is a barrier of this replica, it names the last query that preceded it. */
    void onBarrier(final RunnerTickDecoder frame)
    {
        if (instance == frame.outputsId() && frame.digest() > released)
        {
            released = Math.min(frame.digest(), queries.last());
            barrierRetry.reset();
        }
    }

    /** Returns whether no query is waiting, apart from those of gateways that have stopped. */
    boolean isEmpty()
    {
        return connections.isEmpty() && !isBackPressured;
    }

    /** Returns the number of queries that it has handled. A replica that is not the primary discards them. */
    int doWork(final boolean isPrimary, final long nowNs)
    {
        if (!isPrimary)
        {
            released = queries.last();
        }
        else if (released < queries.last())
        {
            release(nowNs);
        }

        final int resumedCount = resume(isPrimary, nowNs);
        int count = 0;
        for (; queries.first() <= released && (count < ANSWERS_PER_CYCLE || !isPrimary); count++)
        {
            final GatewayConnection connection = connections.element(); // The queues stay in step if a response throws.
            if (!isPrimary || connection.isClosed)
            {
                connection.queryCount--;
                connection.lastQuery = 0;
            }
            else if (connection.unsentAnswer.size() > 0)
            {
                connection.dueQueries.add(queries.buffer(), queries.offset(queries.first()), queries.length(queries.first()));
            }
            else if (!respond(connection, queries))
            {
                backPressured.add(connection);
                isBackPressured = true;
            }

            connections.remove();
            queries.removeUpTo(queries.first());
        }

        return resumedCount + count;
    }

    private void release(final long nowNs)
    {
        if (leased <= released)
        {
            leasedPosition = usesLease ? follower.leasedPosition() : NodeFollower.NO_LEASE;
            leased = NodeFollower.NO_LEASE == leasedPosition ? released : queries.last();
        }

        if (leased > released)
        {
            released = follower.hasConsumed(leasedPosition) ? leased : released;
        }
        else if (barrierRetry.isDue(nowNs))
        {
            // Replicas of all versions ignore a tick without a term.
            out.setMemory(0, Entry.HEADER_LENGTH + RunnerTickEncoder.BLOCK_LENGTH, (byte)0);
            barrier.wrapAndApplyHeader(out, 0, headerEncoder).outputsId(instance).digest(queries.last());
            if (Market.TRY_LATER != log.append(out, barrier.limit()))
            {
                barrierRetry.onSent(nowNs);
            }
        }
    }

    /** Runs a query, and sends the answer or keeps it. Returns false under back pressure. */
    private boolean respond(final GatewayConnection connection, final RecordQueue source)
    {
        query.wrapAndApplyHeader(source.buffer(), source.offset(source.first()), header).wrapBytes(payload.view());
        answerEncoder.wrapAndApplyHeader(out, 0, headerEncoder).number(query.number()).txid(state.txid);
        final int length = answer.compute(machine, payload, answerEncoder);
        if (!connection.replies().offer(out, 0, length))
        {
            connection.unsentAnswer.add(out, 0, length);
            return false;
        }

        connection.queryCount--;

        return true;
    }

    /** Continues with the connections that were back pressured, and returns the number of queries that it has handled. */
    private int resume(final boolean isPrimary, final long nowNs)
    {
        int count = 0;
        isBackPressured = false;
        for (int i = backPressured.size() - 1; i >= 0; i--)
        {
            final GatewayConnection connection = backPressured.get(i);
            if (!isPrimary || connection.isClosed)
            {
                discardBacklog(connection);
            }
            else if (connection.isActive(nowNs))
            {
                count += count < ANSWERS_PER_CYCLE ? sendBacklog(connection) : 0;
                isBackPressured |= connection.unsentAnswer.size() > 0;
            }

            if (0 == connection.unsentAnswer.size())
            {
                ArrayListUtil.fastUnorderedRemove(backPressured, i);
            }
        }

        return count;
    }

    private int sendBacklog(final GatewayConnection connection)
    {
        final RecordQueue unsent = connection.unsentAnswer;
        if (!connection.replies().offer(unsent.buffer(), unsent.offset(unsent.first()), unsent.length(unsent.first())))
        {
            return 0;
        }

        unsent.removeUpTo(unsent.first());
        connection.queryCount--;
        int count = 1;
        for (boolean isSent = true; isSent && connection.dueQueries.size() > 0; count++)
        {
            isSent = respond(connection, connection.dueQueries);
            connection.dueQueries.removeUpTo(connection.dueQueries.first());
        }

        return count;
    }

    private static void discardBacklog(final GatewayConnection connection)
    {
        connection.queryCount -= connection.unsentAnswer.size() + connection.dueQueries.size();
        connection.lastQuery = 0;
        connection.unsentAnswer.removeUpTo(Long.MAX_VALUE);
        connection.dueQueries.removeUpTo(Long.MAX_VALUE);
    }
}
