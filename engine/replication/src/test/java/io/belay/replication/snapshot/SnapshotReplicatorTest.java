package io.belay.replication.snapshot;

import io.belay.journal.FileSnapshotStore;
import io.belay.journal.MarketHistory;
import io.belay.journal.Sha256;
import io.belay.journal.SnapshotConfig;
import io.belay.journal.SnapshotHead;
import io.belay.journal.SnapshotReader;
import io.belay.journal.SnapshotWriter;
import io.belay.journal.StoredSnapshot;
import io.belay.replication.MarketDefinition;
import io.belay.replication.TestCluster;
import io.belay.replication.TestEntries;
import io.belay.replication.log.SharedMarketStates;
import io.belay.sbe.wal.ResponseCode;
import io.belay.transfer.ReceiverConfig;
import io.belay.wire.Epoch;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** When a node requests a snapshot from the other replica, and how it handles each response. */
class SnapshotReplicatorTest
{
    private static final long MARKET = 77;
    private static final int GAMMA = 3;
    private static final long MS = 1_000_000;
    private static final long FIRST = Epoch.next(Epoch.NONE, TestCluster.ALPHA);

    private final List<SnapshotRequest> requests = new ArrayList<>();
    private final List<Throwable> errors = new ArrayList<>();
    private final SharedMarketStates sharedStates = new SharedMarketStates();
    private final SharedMarketStates.SharedState.JournalAgentWriter journalState =
        sharedStates.get(MARKET).new JournalAgentWriter();
    private FileSnapshotStore store;
    private SnapshotReceiver receiver;
    private SnapshotReplicator replicator;
    private long nowNs = -1;
    @TempDir
    private Path directory;

    /** Records the requests. */
    private final class RecordingOutput implements SnapshotOutput
    {
        @Override
        public boolean request(final SnapshotRequest request)
        {
            return requests.add(request);
        }

        @Override
        public boolean response(
            final SnapshotResponse response, final DirectBuffer buffer, final int offset, final int length)
        {
            throw new AssertionError("unexpected response");
        }

        @Override
        public int chunkLengthMax(final int nodeId)
        {
            return 1_000;
        }
    }

    @BeforeEach
    void start()
    {
        store = FileSnapshotStore.open(new SnapshotConfig(directory, 1, 0), errors::add);
        receiver =
            new SnapshotReceiver(TestCluster.BETA, 202, 1, store, (head) -> false, new RecordingOutput(), ReceiverConfig.DEFAULT);
        replicator = new SnapshotReplicator(TestCluster.BETA, sharedStates, store, receiver, (snapshot) -> { }, errors::add);
        replicator.add(new MarketDefinition("BTC-USD", MARKET, TestCluster.ALPHA, TestCluster.BETA, 2));
    }

    /** The journal's agent has accepted an owner's session, and holds frames up to a txid. */
    private void trigger(final int ownerNodeId, final long heldTxid)
    {
        final MarketHistory history = new MarketHistory(MARKET);
        history.restore(heldTxid + 2, heldTxid, 1, 1, 0, 0, 0);
        journalState.follow(ownerNodeId, 1);
        journalState.triggerSnapshotRequest(history);
    }

    private void pass(final long durationMs)
    {
        for (long i = 0; i < durationMs; i++)
        {
            nowNs += MS;
            replicator.doWork(nowNs);
        }
    }

    private void answer(final ResponseCode code)
    {
        final SnapshotRequest last = requests.get(requests.size() - 1);
        receiver.onResponse(
            new SnapshotResponse(
                code, last.toNodeId(), last.fromNodeId(), MARKET, 1, 0, 0, 101, last.session(), 0, 0, null, 0, false),
            new UnsafeBuffer(0, 0), 0, 0, nowNs);
    }

    private void offer(final long totalLength)
    {
        offer(totalLength, Sha256.of(new byte[Sha256.LENGTH]), false);
    }

    private void offer(final long totalLength, final Sha256 headSha256, final boolean areFramesRetired)
    {
        final SnapshotRequest last = requests.get(requests.size() - 1);
        receiver.onResponse(
            new SnapshotResponse(ResponseCode.OK, last.toNodeId(), last.fromNodeId(), MARKET, 1, 0, 0, 101, last.session(),
                0, totalLength, headSha256, 1_000, areFramesRetired),
            new UnsafeBuffer(new byte[100]), 0, 100, nowNs);
    }

    @Test
    void shouldNotRequestSnapshotUnlessNeeded()
    {
        pass(100);

        assertEquals(List.of(), requests);
    }

    @Test
    void shouldRetryWhilePeerFailsAndReportPersistentFailure()
    {
        trigger(TestCluster.ALPHA, 40);
        for (int i = 1; i <= 6; i++)
        {
            awaitRequest(41);
            answer(ResponseCode.UNKNOWN_MARKET);
            awaitRequest(1);
            answer(ResponseCode.OK);
            pass(2);
            assertEquals(i < 4 ? 0 : 1, errors.size(), errors::toString);
        }

        assertTrue(errors.get(0).getMessage().contains("store a snapshot"), errors::toString);
        assertNull(replicator.error(), "without heartbeats, this node is not a standby");
    }

    /** A plain stream has no later snapshot whose mark would trigger a new request. */
    @Test
    void shouldStopReportingDeletedFramesOnceTheJournalHasThem()
    {
        trigger(TestCluster.ALPHA, 40);
        failRequests(4);
        assertTrue(replicator.error().contains("no snapshot at or after txid 41"), replicator::error);

        journalState.publishDurable(92, 90, 90);
        journalState.onHeartbeat();
        awaitRequest(91);
        answer(ResponseCode.OK);
        awaitRequest(1);
        answer(ResponseCode.OK);
        pass(2);

        assertNull(replicator.error());
    }

    /** The owner would offer a snapshot in place of those frames, and the replica would skip the frames up to that snapshot. */
    @Test
    void shouldNotRequestFramesThatArrivedWhileTheRequestWasWaiting()
    {
        trigger(TestCluster.ALPHA, 40);
        journalState.publishDurable(92, 90, 90);

        awaitRequest(91);
    }

    @Test
    void shouldNotRebaseIfTheJournalHasAdvancedDuringTheDownload()
    {
        final StoredSnapshot stored = storeSnapshot();
        trigger(TestCluster.ALPHA, 40);
        awaitRequest(41);
        journalState.publishDurable(47, 45, 45);
        offer(stored.totalLength(), stored.headSha256(), true);

        awaitRequest(46);
        assertEquals(0, sharedStates.pendingBases().size());

        offer(stored.totalLength(), stored.headSha256(), true);
        pass(2);
        assertEquals(1, sharedStates.pendingBases().size(), "the frames that it lacks now have been deleted too");
    }

    @Test
    void shouldRetryIfTheNewestSnapshotIsNotOffered()
    {
        trigger(TestCluster.ALPHA, 40);
        awaitRequest(41);
        answer(ResponseCode.OK);
        awaitRequest(1);
        answer(ResponseCode.SERVER_INTERNAL);
        pass(ReceiverConfig.DEFAULT.timeoutNs() / MS + 1_000);

        assertEquals(41, requests.getLast().fromTxid());
    }

    @Test
    void shouldRequestTheNewestSnapshotAfterASummaryOfDeletedEntries()
    {
        final SnapshotHead summary =
            SnapshotHead.ofEntries(new TestEntries(MARKET).journal(40).markets().getOrCreate(MARKET), 42, 40, 101);
        trigger(TestCluster.ALPHA, 40);
        awaitRequest(41);
        try (SnapshotReader reader = summary.open())
        {
            final StoredSnapshot head = reader.snapshot();
            final UnsafeBuffer bytes = new UnsafeBuffer(new byte[(int)head.totalLength()]);
            reader.read(0, bytes, 0, bytes.capacity());
            receiver.onResponse(
                new SnapshotResponse(ResponseCode.OK, TestCluster.ALPHA, TestCluster.BETA, MARKET, 1, 42, 40, 101,
                    requests.getLast().session(), 0, head.totalLength(), head.headSha256(), head.headLength(), true),
                bytes, 0, bytes.capacity(), nowNs);
        }

        pass(5);

        assertEquals(1, sharedStates.pendingBases().size());
        assertEquals(1, requests.getLast().fromTxid());
    }

    @Test
    void shouldForgetFailuresOnceThereIsNoOtherReplica()
    {
        trigger(TestCluster.ALPHA, 40);
        failRequests(3);
        trigger(TestCluster.BETA, 40);
        pass(2);
        trigger(TestCluster.ALPHA, 40);
        failRequests(3);

        assertEquals(List.of(), errors);
    }

    private void failRequests(final int count)
    {
        for (int i = 0; i < count; i++)
        {
            journalState.onHeartbeat();
            awaitRequest(41);
            answer(ResponseCode.UNKNOWN_MARKET);
            awaitRequest(1);
            answer(ResponseCode.OK);
            pass(2);
        }
    }

    private StoredSnapshot storeSnapshot()
    {
        final TestEntries entries = new TestEntries(MARKET);
        try (SnapshotWriter writer = store.begin(SnapshotHead.asOf(
            entries.journal(60).markets().getOrCreate(MARKET), entries.frame(FIRST, 51, 50), 0, 101, 1, new byte[0]), 0))
        {
            return writer.commit(null);
        }
    }

    @Test
    void shouldReportPersistentLackOfSpaceForSnapshot()
    {
        trigger(TestCluster.ALPHA, 40);
        for (int i = 1; i <= 6; i++)
        {
            awaitRequest(41);
            answer(ResponseCode.OK); // The journal lacks nothing.
            awaitRequest(1);
            offer(1L << 50);
            pass(2);
            assertEquals(i < 4 ? 0 : 1, errors.size(), errors::toString);
        }

        assertTrue(errors.get(0).getMessage().contains("BTC-USD: not enough free space for snapshot"), errors::toString);
        assertTrue(replicator.error().contains("BTC-USD: not enough free space"), replicator::error);

        awaitRequest(41);
        answer(ResponseCode.OK);
        awaitRequest(1);
        answer(ResponseCode.OK);
        pass(2);
        assertNull(replicator.error());
    }

    @Test
    void shouldReportNothingWhenNoSnapshotExists()
    {
        trigger(TestCluster.ALPHA, 40);
        awaitRequest(41);
        answer(ResponseCode.OK);
        awaitRequest(1);
        answer(ResponseCode.UNKNOWN_MARKET); // Retention has deleted the first frames.
        pass(20_000);

        assertEquals(2, requests.size());
        assertEquals(List.of(), errors);
    }

    private void awaitRequest(final long fromTxid)
    {
        final int before = requests.size();
        for (int i = 0; i < 100_000 && requests.size() == before; i++)
        {
            pass(1);
        }

        assertEquals(fromTxid, requests.get(requests.size() - 1).fromTxid());
    }

    @Test
    void shouldRequestSnapshotForMissingEntriesAndThenNewerSnapshot()
    {
        trigger(TestCluster.ALPHA, 40);
        pass(2);
        assertEquals(TestCluster.ALPHA, requests.get(0).toNodeId());
        assertEquals(41, requests.get(0).fromTxid());
        answer(ResponseCode.OK);
        pass(3);
        assertEquals(1, requests.get(1).fromTxid());
        answer(ResponseCode.OK);
        pass(20_000);

        assertEquals(2, requests.size());
        assertEquals(List.of(), errors);
    }

    /** The other node offers a snapshot that this node believes it already has. */
    @Test
    void shouldReportPersistentlyMissingSnapshot() throws IOException
    {
        final StoredSnapshot stored = storeSnapshot();
        try (Stream<Path> files = Files.walk(directory).filter(Files::isRegularFile))
        {
            for (final Path file : files.toList())
            {
                Files.delete(file);
            }
        }

        trigger(TestCluster.ALPHA, 40);
        for (int i = 1; i <= 6; i++)
        {
            awaitRequest(41);
            offer(stored.totalLength(), stored.headSha256(), true);
            pass(2);
            assertEquals(i < 4 ? 0 : 1, errors.size(), errors::toString);
        }

        assertTrue(errors.get(0).getMessage().contains("the file may have been moved or deleted"), errors::toString);
    }

    @Test
    void shouldNotRequestSnapshotAsSoleReplica()
    {
        trigger(TestCluster.BETA, 0);
        pass(2);

        assertEquals(List.of(), requests);
    }

    @Test
    void shouldRequestSnapshotFromCurrentStandbyAsOwner()
    {
        sharedStates.get(MARKET).new OwnerAgentWriter().setReplicaNodeId(GAMMA);
        trigger(TestCluster.BETA, 0);
        pass(2);

        assertEquals(GAMMA, requests.get(0).toNodeId());
        assertEquals(1, requests.get(0).fromTxid());
    }

    @Test
    void shouldGiveWayToASwapOfManyMarketsForThreeSeconds()
    {
        for (long id = 1_000; id < 1_200; id++)
        {
            replicator.add(new MarketDefinition("M" + id, id, TestCluster.ALPHA, TestCluster.BETA, 2, 0, 0, 0,
                List.of(TestCluster.ALPHA, TestCluster.BETA, GAMMA), 2));
            final SharedMarketStates.SharedState.JournalAgentWriter state = sharedStates.get(id).new JournalAgentWriter();
            state.follow(TestCluster.ALPHA, 1);
            final MarketHistory history = new MarketHistory(id);
            history.restore(3, 1, 1, 1, 0, 0, 0);
            state.triggerSnapshotRequest(history);
        }

        pass(2_990);
        assertEquals(0, requests.size());
        pass(20);
        assertEquals(1, requests.size());
    }
}
