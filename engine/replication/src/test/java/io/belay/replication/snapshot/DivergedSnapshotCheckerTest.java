package io.belay.replication.snapshot;

import static io.belay.replication.snapshot.DivergedSnapshotChecker.RETRY_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.belay.journal.EpochChain;
import io.belay.journal.FileSnapshotStore;
import io.belay.journal.MarketHistory;
import io.belay.journal.SnapshotConfig;
import io.belay.journal.SnapshotHead;
import io.belay.journal.SnapshotWriter;
import io.belay.journal.StoredSnapshot;
import io.belay.replication.MarketDefinition;
import io.belay.replication.TestCluster;
import io.belay.replication.TestEntries;
import io.belay.replication.log.SharedMarketStates;
import io.belay.wire.Entry;
import io.belay.wire.Epoch;
import io.belay.wire.MarketId;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks a snapshot as of txid 10 against local journals that share its history or have diverged from it.
 * <pre>
 *   position   1      2            3   4   ...  12
 *              start  established  1   2   ...  10
 * </pre>
 */
class DivergedSnapshotCheckerTest
{
    private static final long MARKET = 77;
    private static final long FIRST = Epoch.next(Epoch.NONE, TestCluster.ALPHA);
    private static final long SECOND = Epoch.next(FIRST, TestCluster.BETA);

    private final TestEntries entries = new TestEntries(MARKET);
    private final SharedMarketStates sharedStates = new SharedMarketStates();
    private final MarketHistory own = new MarketHistory(MARKET);
    private final List<Throwable> errors = new ArrayList<>();
    private final List<Long> changed = new ArrayList<>();
    private FileSnapshotStore store;
    private DivergedSnapshotChecker checker;
    private StoredSnapshot snapshot;
    @TempDir
    private Path directory;

    @BeforeEach
    void store()
    {
        store = FileSnapshotStore.open(new SnapshotConfig(directory, 2, 0), errors::add);
        final MarketHistory history = new MarketHistory(MARKET);
        takeFrames(history, 10);
        final SnapshotHead head =
            SnapshotHead.asOf(history, entries.frame(FIRST, 12, 10), 0, 101, 1, history.clientsAsOf(12, 10));
        try (SnapshotWriter writer = store.begin(head, 0))
        {
            snapshot = writer.commit(null);
        }

        checker = new DivergedSnapshotChecker(sharedStates, store, changed::add, errors::add);
        checker.add(new MarketDefinition("BTC-USD", MARKET, TestCluster.ALPHA, TestCluster.BETA, 2));
    }

    private static void take(final MarketHistory history, final UnsafeBuffer entry)
    {
        history.onEntry(Entry.templateId(entry, 0), entry, 0);
    }

    private void takeFrames(final MarketHistory history, final int count)
    {
        take(history, entries.start(FIRST, 1, 1));
        take(history, entries.established(FIRST, 2, 0));
        for (int txid = 1; txid <= count; txid++)
        {
            take(history, entries.frame(FIRST, 2 + txid, txid));
        }
    }

    /** Publishes the local history, as the journal agent does. */
    private void publishHistory()
    {
        final EpochChain copy = new EpochChain();
        copy.addFirst(own.chain(), own.chain().size());
        final SharedMarketStates.SharedState.JournalAgentWriter journalState = sharedStates.get(MARKET).new JournalAgentWriter();
        journalState.publishDurable(own.lastPosition(), own.lastTxid(), own.committedTxid());
        journalState.publishChain(copy);
        checker.doWork();
    }

    private void assertInUse()
    {
        assertEquals(List.of(snapshot), store.list(MARKET));
        assertEquals(List.of(), errors);
        assertEquals(List.of(), changed);
    }

    private void assertSetAside()
    {
        assertEquals(List.of(), store.list(MARKET));
        assertEquals(List.of(MARKET), changed);
        final String words = errors.get(0).getMessage();
        final String file = words.replaceAll(".* it is kept as (\\S+) until .*", "$1");
        assertTrue(Files.exists(Path.of(file)), words);
    }

    @Test
    void shouldQuarantineSnapshotOfUnreplicatedEntriesLostInFailover()
    {
        takeFrames(own, 5);
        take(own, entries.start(SECOND, 8, 6));
        take(own, entries.established(SECOND, 9, 5));
        publishHistory();

        assertSetAside();
    }

    @Test
    void shouldCheckAgainASnapshotThatCouldNotBeRead() throws IOException
    {
        final Path marketDirectory = directory.resolve(MarketId.toHex(MARKET));
        final Path hidden = Files.move(marketDirectory, directory.resolve("hidden"));
        takeFrames(own, 5);
        take(own, entries.start(SECOND, 8, 6));
        take(own, entries.established(SECOND, 9, 5));
        publishHistory();
        checker.retryFailedChecks(RETRY_NS);
        assertEquals(1, errors.size(), "the failure is reported once");
        errors.clear();

        Files.move(hidden, marketDirectory);
        checker.retryFailedChecks(2 * RETRY_NS - 1);
        assertInUse();

        checker.retryFailedChecks(2 * RETRY_NS);
        assertSetAside();
    }

    @Test
    void shouldQuarantineSnapshotOfLocallySupersededEntries()
    {
        takeFrames(own, 12);
        publishHistory();
        assertInUse();

        take(own, entries.superseded(SECOND, 8, 6));
        take(own, entries.start(SECOND, 8, 6));
        take(own, entries.established(SECOND, 9, 5));
        publishHistory();
        assertSetAside();
    }

    @Test
    void shouldQuarantineSnapshotThatConflictsWithCommittedFrame()
    {
        takeFrames(own, 5);
        take(own, entries.start(SECOND, 8, 6));
        take(own, entries.frame(SECOND, 9, 6));
        take(own, entries.frame(SECOND, 10, 7, 6));
        publishHistory();

        assertSetAside();
    }

    @Test
    void shouldKeepSnapshotAheadOfLocalJournal()
    {
        publishHistory();
        assertInUse();

        takeFrames(own, 5);
        publishHistory();
        assertInUse();
    }

    @Test
    void shouldKeepSnapshotThatConflictsOnlyWithUnestablishedEpoch()
    {
        takeFrames(own, 5);
        take(own, entries.frame(FIRST, 8, 6, 5));
        take(own, entries.start(SECOND, 9, 7));
        publishHistory();

        assertInUse();
    }

    @Test
    void shouldKeepSnapshotThatLaterEpochsExtend()
    {
        takeFrames(own, 10);
        take(own, entries.start(SECOND, 13, 11));
        take(own, entries.established(SECOND, 14, 10));
        publishHistory();

        assertInUse();
    }
}
