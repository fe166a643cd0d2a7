package io.belay.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.sbe.runner.MessageHeaderDecoder;
import io.belay.sbe.runner.MessageHeaderEncoder;
import io.belay.sbe.runner.RunnerAnswerDecoder;
import io.belay.sbe.runner.RunnerQueryEncoder;
import io.belay.sbe.runner.RunnerTickDecoder;
import io.belay.sbe.runner.RunnerTickEncoder;
import io.belay.transport.InboundStream;
import io.belay.transport.MemoryStreams;
import io.belay.transport.SourceListener;
import io.belay.transport.TransportException;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/** Queries of gateways whose streams have space for only a few answers. */
class QueryServerTest implements StateMachine
{
    private static final long INSTANCE = 7;

    private final MemoryStreams network = new MemoryStreams();
    private final QueryServer server = new QueryServer(new TestReplica().state, this, null, null, INSTANCE, false);
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private final Client slow = new Client(1);
    private final Client other = new Client(2);
    private int runCount;

    private final class Client
    {
        private final InboundStream answers;
        private final GatewayConnection connection;
        private final List<Long> numbers = new ArrayList<>();

        Client(final int id)
        {
            answers = network.inbound("replies", id, SourceListener.NONE);
            connection = new GatewayConnection(network.outbound("replies", id), "", id, id, true);
        }

        /** Sends the queries from 1 to a number, and applies a read barrier. */
        void query(final int count)
        {
            for (int number = 1; number <= count; number++)
            {
                if (connection.acceptQuery(number, 0))
                {
                    server.add(connection, buffer, 0, new RunnerQueryEncoder()
                        .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder()).number(number).putBytes(buffer, 0, 0).limit());
                }
            }

            new RunnerTickEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .outputsId(INSTANCE).digest(Long.MAX_VALUE);
            server.onBarrier(new RunnerTickDecoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder()));
            server.doWork(true, 0);
        }

        List<Long> read()
        {
            while (answers.poll((message, offset, length, source) -> numbers.add(
                new RunnerAnswerDecoder().wrapAndApplyHeader(message, offset, new MessageHeaderDecoder()).number()), 100) > 0)
            {
                server.doWork(true, 0);
            }

            return numbers;
        }
    }

    @Test
    void shouldAnswerEachQueryOnceAndInOrderAfterBackPressure()
    {
        slow.query(1_000);
        assertTrue(runCount < 12, runCount + " answers were computed for a full stream");
        assertFalse(server.isEmpty());
        other.query(1);
        assertEquals(List.of(1L), other.read());

        slow.query(QueryWindow.SIZE);
        assertEquals(LongStream.rangeClosed(1, QueryWindow.SIZE).boxed().toList(), slow.read());
        assertEquals(QueryWindow.SIZE + 1, runCount);
        assertEquals(0, slow.connection.queryCount);
        assertTrue(server.isEmpty());
    }

    @Test
    void shouldLetTheReplicaSleepWhileAStoppedGatewayHasAnUnsentAnswer()
    {
        slow.query(QueryWindow.SIZE);
        server.doWork(true, TimeUnit.SECONDS.toNanos(2));

        assertTrue(server.isEmpty());
    }

    @Test
    void shouldDiscardTheWaitingQueriesOfAClosedConnectionAndOfADeposedPrimary()
    {
        slow.query(QueryWindow.SIZE);
        other.query(QueryWindow.SIZE);
        slow.connection.close();
        server.doWork(true, 0);
        assertEquals(0, slow.connection.queryCount);

        server.doWork(false, 0);
        assertEquals(0, other.connection.queryCount);
        assertTrue(other.connection.acceptQuery(1, 0));
    }

    /** The replica keeps this server when it reconnects to its media driver. */
    @Test
    void shouldContinueAfterAnAnswerHasFailedOnAClosedStream()
    {
        slow.connection.replies().close();
        assertThrows(TransportException.class, () -> slow.query(2));
        slow.connection.close();

        server.doWork(false, 0);
        other.query(1);

        assertEquals(List.of(1L), other.read());
        assertTrue(server.isEmpty());
    }

    @Override
    public void onQuery(final Payload query, final Answer answer)
    {
        runCount++;
        answer.reply(new byte[7_000]);
    }

    @Override
    public void onStart(final DataInputStream snapshot, final int version)
    {
        throw new UnsupportedOperationException();
    }

    @Override
    public void onCommand(final Command command, final Step step)
    {
        throw new UnsupportedOperationException();
    }

    @Override
    public void onSnapshot(final DataOutputStream snapshot)
    {
        throw new UnsupportedOperationException();
    }
}
