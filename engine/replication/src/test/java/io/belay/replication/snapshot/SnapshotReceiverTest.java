package io.belay.replication.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;

import io.belay.sbe.wal.ResponseCode;
import io.belay.transfer.FetchState;
import io.belay.wire.Epoch;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotReceiverTest
{
    private static final long MARKET_ID = TestSnapshots.MARKET_ID;
    private static final UnsafeBuffer NOTHING = new UnsafeBuffer(new byte[0]);
    private static final long MS = TwoNodes.MILLISECOND_NS;

    @TempDir
    private Path directory;
    private final SentMessages sent = new SentMessages();
    private SnapshotReceiver receiver;
    private TwoNodes nodes;

    @BeforeEach
    void begin()
    {
        nodes = new TwoNodes(directory);
        receiver = new SnapshotReceiver(2, 72, 5_000, nodes.requesterStore, (head) -> false, sent, TwoNodes.RECEIVER_CONFIG);
        receiver.fetch(1, MARKET_ID, TestSnapshots.EPOCH, 100, 0);
        receiver.doWork(0);
    }

    private void answer(final ResponseCode code, final long nowNs)
    {
        answer(code, TestSnapshots.EPOCH, nowNs);
    }

    private void answer(final ResponseCode code, final long epoch, final long nowNs)
    {
        final SnapshotRequest request = sent.lastRequest();
        receiver.onResponse(
            new SnapshotResponse(code, 1, 2, MARKET_ID, epoch, 0, 1000, 71, request.session(), 0, 0, null, 0, false),
            NOTHING, 0, 0, nowNs);
    }

    @Test
    void shouldFailImmediatelyWhenSourceHasNoSnapshot()
    {
        answer(ResponseCode.UNKNOWN_MARKET, 1);

        assertEquals(FetchState.GIVEN_UP, receiver.state());
        assertTrue(receiver.failureReason().contains("use another node"), receiver.failureReason());
        assertEquals(0, receiver.doWork(10_000 * MS));
    }

    @Test
    void shouldFailImmediatelyWhenSourceHasNoReplicaOfMarket()
    {
        answer(ResponseCode.NOT_STANDBY, 1);

        assertEquals(FetchState.GIVEN_UP, receiver.state());
        assertEquals("node 1 is not a replica of the market: use another node", receiver.failureReason());
    }

    @Test
    void shouldReportNewerEpochInStatusFormat()
    {
        answer(ResponseCode.NOT_STANDBY, Epoch.next(TestSnapshots.EPOCH, 3), 1);

        assertEquals(FetchState.GIVEN_UP, receiver.state());
        assertEquals("node 1 knows a later owner of the market (epoch 6.3) than this node (epoch 5.1), and sends no snapshot " +
            "until both follow the same owner; a released standby does not need the snapshot", receiver.failureReason());
    }

    @Test
    void shouldFailAfterTwoBadFrameResponses()
    {
        answer(ResponseCode.BAD_FRAME, 1);
        assertEquals(FetchState.FETCHING, receiver.state());
        receiver.doWork(1);
        assertEquals(2, sent.requests.size());
        answer(ResponseCode.BAD_FRAME, 2);

        assertEquals(FetchState.GIVEN_UP, receiver.state());
    }

    @Test
    void shouldRetryAndEventuallyReportReadFailureAtSource()
    {
        answer(ResponseCode.SERVER_INTERNAL, 1);
        receiver.doWork(30 * MS);
        assertEquals(1, sent.requests.size());
        receiver.doWork(50 * MS);
        assertEquals(2, sent.requests.size());
        assertNotEquals(sent.requests.get(0).session(), sent.requests.get(1).session());
        receiver.doWork(5_000 * MS);

        assertEquals(FetchState.GIVEN_UP, receiver.state());
        assertTrue(receiver.failureReason().contains("see its log"), receiver.failureReason());
    }

    @Test
    void shouldBackOffAndThenFailWhenSourceIsUnresponsive()
    {
        for (long nowNs = 0; nowNs < 4_999 * MS; nowNs += MS)
        {
            receiver.doWork(nowNs);
        }

        assertTrue(sent.requests.size() > 20 && sent.requests.size() < 35, "asked: " + sent.requests.size());
        assertEquals(FetchState.FETCHING, receiver.state());
        receiver.doWork(5_000 * MS);
        assertEquals(FetchState.GIVEN_UP, receiver.state());
        assertTrue(receiver.failureReason().contains("no data received"), receiver.failureReason());
    }

    @Test
    void shouldFinishWhenSourceReportsCaughtUp()
    {
        answer(ResponseCode.OK, 1);

        assertEquals(FetchState.CAUGHT_UP, receiver.state());
    }

    @Test
    void shouldIgnoreResponsesForEarlierRequestsAndOtherNodes()
    {
        final SnapshotRequest request = sent.lastRequest();
        final long[][] wrong = {
            {3, 2, MARKET_ID, request.session()}, {1, 3, MARKET_ID, request.session()},
            {1, 2, MARKET_ID + 1, request.session()}, {1, 2, MARKET_ID, request.session() - 1}};
        for (final long[] fields : wrong)
        {
            receiver.onResponse(
                new SnapshotResponse(
                    ResponseCode.NOT_STANDBY, (int)fields[0], (int)fields[1], fields[2], 9, 0, 0, 71, fields[3], 0, 0,
                    null, 0, false),
                NOTHING, 0, 0, 1);
            assertEquals(FetchState.FETCHING, receiver.state());
        }
    }

    @Test
    void shouldFailAfterRepeatedInvalidLengths()
    {
        for (int i = 0; i < 4; i++)
        {
            receiver.doWork(i);
            receiver.onResponse(
                new SnapshotResponse(
                    ResponseCode.OK, 1, 2, MARKET_ID, 9, 5, 500, 71, sent.lastRequest().session(), 0, 10,
                    TestSnapshots.store(nodes.sourceStore, 500 + i, new byte[i]).headSha256(), 1L << 31, false),
                NOTHING, 0, 0, i);
        }

        assertEquals(FetchState.GIVEN_UP, receiver.state());
        assertTrue(receiver.failureReason().contains("failed 4 times"), receiver.failureReason());
    }

    @Test
    void shouldSendRequestAfterBackPressure()
    {
        sent.isFull = true;
        receiver.fetch(1, MARKET_ID, TestSnapshots.EPOCH, 100, 0);
        assertEquals(0, receiver.doWork(1));
        sent.isFull = false;
        assertEquals(1, receiver.doWork(2));
        assertEquals(0, receiver.doWork(3));
    }

    @Test
    void shouldStopOnCloseAndAllowRestart()
    {
        receiver.close();
        receiver.close();
        assertEquals(FetchState.IDLE, receiver.state());
        assertEquals(0, receiver.doWork(1_000 * MS));
        receiver.fetch(1, MARKET_ID, TestSnapshots.EPOCH, 100, 0);
        assertEquals(FetchState.FETCHING, receiver.state());
    }
}
