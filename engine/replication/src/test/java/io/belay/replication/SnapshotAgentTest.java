package io.belay.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;

import io.belay.journal.EpochChain;
import io.belay.journal.FileSnapshotStore;
import io.belay.journal.MemoryJournal;
import io.belay.journal.SnapshotConfig;
import io.belay.journal.SnapshotHead;
import io.belay.journal.SnapshotReader;
import io.belay.journal.SnapshotReceipt;
import io.belay.journal.SnapshotWriter;
import io.belay.replication.log.SharedMarketStates;
import io.belay.replication.snapshot.SnapshotTask;
import io.belay.sbe.client.MessageHeaderEncoder;
import io.belay.sbe.client.SnapshotPutEncoder;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients upload snapshots of one market concurrently, and abandon some of the uploads. */
class SnapshotAgentTest
{
    private static final long MARKET = 77;
    private static final int FRAME_COUNT = 20;
    private static final int ROUND_COUNT = 10;

    private final MemoryJournal journal = new TestEntries(MARKET).journal(FRAME_COUNT);
    private final SharedMarketStates sharedStates = new SharedMarketStates();
    private final List<Long> announced = new ArrayList<>();
    private final List<Throwable> errors = new ArrayList<>();
    private SnapshotAgent agent;
    private long retainedFrom;

    @BeforeEach
    void start(@TempDir final Path directory)
    {
        journal.seal();
        final SharedMarketStates.SharedState.OwnerAgentWriter notes = sharedStates.get(MARKET).new OwnerAgentWriter();
        notes.setOwned(true);
        notes.commit(FRAME_COUNT);
        start(FileSnapshotStore.open(new SnapshotConfig(directory, 1, 0), errors::add));
    }

    private void start(final FileSnapshotStore store)
    {
        agent = new SnapshotAgent(TestCluster.ALPHA, 1, journal, store, sharedStates, () -> 1, () -> 1,
            (sequence) -> retainedFrom = sequence, (marketId, snapshot) -> announced.add(null == snapshot ? 0 : snapshot.txid()),
            errors::add);
        agent.addMarket(new MarketDefinition("ETH-USD", MARKET + 1, TestCluster.ALPHA, TestCluster.BETA, 2));
        agent.addMarket(new MarketDefinition("BTC-USD", MARKET, TestCluster.ALPHA, TestCluster.BETA, 2));
    }

    @Test
    void shouldRetainFromNewestSnapshotWhenOlderOneCompletesLater()
    {
        begin(1, 5); // The first client is slow to send its bytes.

        for (int i = 0; i < ROUND_COUNT; i++)
        {
            put(2, 15);
            work();
        }

        assertEquals(List.of(15L), announced);
        for (int i = 0; i < ROUND_COUNT; i++)
        {
            put(1, 5);
            work();
        }

        assertEquals(List.of(15L, 15L), announced);
        assertEquals(17, retainedFrom, "where the frame of txid 16 stands");
        assertEquals(List.of(), errors);
    }

    @Test
    void shouldNotPublishADivergedSnapshotOfTheSecondMarketAfterARestart(@TempDir final Path directory)
    {
        final FileSnapshotStore store = FileSnapshotStore.open(new SnapshotConfig(directory, 1, 0), errors::add);
        start(store);
        begin(1, 15);
        begin(1, 15);
        assertEquals(List.of(15L), announced);

        final long otherEpoch = journal.markets().get(MARKET).chain().epoch(0) + 1;
        final EpochChain other = new EpochChain();
        other.add(otherEpoch, 1, 1, 101, 102);
        other.establish(otherEpoch);
        sharedStates.get(MARKET).new JournalAgentWriter().publishChain(other);
        announced.clear();
        start(store);

        assertEquals(List.of(), store.list(MARKET));
        assertEquals(-1, announced.indexOf(15L));
    }

    /** An earlier release has stored a head without content as a snapshot. No newer snapshot would ever follow it. */
    @Test
    void shouldRetainNoEntriesForHeaderOnlySnapshot(@TempDir final Path directory)
    {
        final FileSnapshotStore store = FileSnapshotStore.open(new SnapshotConfig(directory, 1, 0), errors::add);
        final SnapshotReader head = SnapshotHead.ofEntries(journal.markets().get(MARKET), 1, 0, 101).open();
        final UnsafeBuffer bytes = new UnsafeBuffer(new byte[head.snapshot().headLength()]);
        head.read(0, bytes, 0, bytes.capacity());
        final SnapshotReceipt receipt =
            store.receive(MARKET, head.snapshot().headSha256(), bytes.capacity(), bytes.capacity());
        receipt.append(bytes, 0, bytes.capacity());
        receipt.commit();
        start(store);
        agent.doWork();

        assertEquals(Long.MAX_VALUE, retainedFrom);
        assertEquals(List.of(), announced);
    }

    @Test
    void shouldRetainEntriesWhileOnlySnapshotIsDamagedEvenAfterRestart(@TempDir final Path directory)
    {
        final SnapshotConfig config = new SnapshotConfig(directory, 1, 0);
        final FileSnapshotStore store = FileSnapshotStore.open(config, errors::add);
        start(store);
        begin(1, 15);
        begin(1, 15);

        store.setAsideDamaged(store.newest(MARKET, 15));
        agent.onSnapshotsChanged(MARKET);
        work();
        assertEquals(1, retainedFrom);

        start(FileSnapshotStore.open(config, errors::add));
        work();
        assertEquals(1, retainedFrom);
    }

    @Test
    void shouldPublishSnapshotAndReleaseEntriesWhenScrubberRestoresIt(@TempDir final Path directory)
    {
        final FileSnapshotStore store = FileSnapshotStore.open(new SnapshotConfig(directory, 1, 0), errors::add);
        start(store);
        begin(1, 15);
        begin(1, 15);
        final SnapshotHead head = store.head(store.newest(MARKET, 15));
        store.setAsideDamaged(store.newest(MARKET, 15));
        announced.clear();
        agent.onSnapshotsChanged(MARKET);
        work();

        try (SnapshotWriter writer = store.begin(head, 1))
        {
            writer.write(new UnsafeBuffer(new byte[]{15}), 0, 1);
            writer.commit(head.sha256());
        }

        agent.onSnapshotsChanged(MARKET);
        work();
        assertEquals(List.of(0L, 15L), announced);
        assertEquals(17, retainedFrom, "where the frame of txid 16 stands");
    }

    @Test
    void shouldRetainWholeJournalUntilCommitsOfPlainStreamAreKnown()
    {
        agent.addPlainStream(MARKET);
        assertEquals(1, retainedFrom);

        sharedStates.get(MARKET).watermarks().commitFrame(15);
        work();
        assertEquals(17, retainedFrom, "where the frame of txid 16 stands");
    }

    @Test
    void shouldRetainEntriesAfterOldestUploadInProgress()
    {
        begin(1, 5);
        begin(2, 15);

        assertEquals(6, retainedFrom, "where the frame of txid 5 stands");
    }

    @Test
    void shouldRetainEntriesAfterStoredSnapshotWhoseClientLeftBeforeAnnouncement()
    {
        begin(1, 5);
        put(1, 5);
        agent.doWork(); // The snapshot is stored, but the market cannot be notified.
        agent.doWork();
        put(1, 5, 2); // The client times out and retries.
        agent.doWork();
        agent.uploadQueues().onSessionClosed(1);
        agent.doWork();
        agent.doWork();

        assertEquals(7, retainedFrom, "where the frame of txid 6 stands");
        assertEquals(List.of(5L), announced);
    }

    private void begin(final long clientSession, final long txid)
    {
        put(clientSession, txid);
        for (int i = 0; i < ROUND_COUNT; i++)
        {
            work();
        }
    }

    /** Runs the agent, and immediately completes its tasks for the owner agent. */
    private void work()
    {
        agent.doWork();
        SnapshotTask task;
        while (null != (task = agent.tasks().poll()))
        {
            task.completeWith(journal.markets().get(MARKET).copy());
        }
    }

    private void put(final long clientSession, final long txid)
    {
        put(clientSession, txid, 1);
    }

    private void put(final long clientSession, final long txid, final long correlationId)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[256]);
        final byte[] state = {(byte)txid};
        final SnapshotPutEncoder put = new SnapshotPutEncoder();
        put.wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
            .clientSession(clientSession)
            .correlationId(correlationId)
            .marketId(MARKET)
            .txid(txid)
            .chunkOffset(0)
            .totalLength(state.length)
            .putSha256(sha256(state), 0, 32)
            .putBytes(state, 0, state.length);
        agent.uploadQueues().onPut(buffer, 0, put.limit());
    }

    private static byte[] sha256(final byte[] bytes)
    {
        try
        {
            return MessageDigest.getInstance("SHA-256").digest(bytes);
        }
        catch (final NoSuchAlgorithmException ex)
        {
            throw new IllegalStateException(ex);
        }
    }
}
