package io.belay.replication.replica;

import static io.belay.replication.replica.TestReplica.FIRST_EPOCH;
import static io.belay.replication.replica.TestReplica.MARKET;
import static io.belay.replication.replica.TestReplica.OWNER_INSTANCE;
import static io.belay.replication.replica.TestReplica.SECOND_EPOCH;
import static io.belay.replication.replica.TestReplica.SESSION;
import static io.belay.replication.replica.TestReplica.SOURCE;
import static io.belay.replication.replica.TestReplica.THIRD_EPOCH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;

import io.belay.journal.FileSnapshotStore;
import io.belay.journal.MarketHistory;
import io.belay.journal.SnapshotConfig;
import io.belay.journal.SnapshotHead;
import io.belay.journal.SnapshotWriter;
import io.belay.replication.TestCluster;
import io.belay.sbe.wal.Alone;
import io.belay.wire.Entry;
import io.belay.wire.Epoch;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a replica accepts a snapshot as the base of its history. */
class ReplicaBaseTest
{
    private final TestReplica replica = new TestReplica();
    @TempDir
    private Path directory;

    /** As of the tenth frame of an epoch that begins at a position. */
    private SnapshotHead head(final long epoch, final long position)
    {
        final MarketHistory history = new MarketHistory(MARKET);
        take(history, replica.entries.start(epoch, position, 1));
        take(history, replica.entries.established(epoch, position + 1, 0));
        for (int i = 1; i <= 10; i++)
        {
            take(history, replica.entries.frame(epoch, position + 1 + i, i));
        }

        final FileSnapshotStore store =
            FileSnapshotStore.open(new SnapshotConfig(directory, 1, 0), replica.errors::add);
        final SnapshotHead head = SnapshotHead.asOf(
            history, replica.entries.frame(epoch, position + 11, 10), 0, 101, 1, history.clientsAsOf(position + 11, 10));
        try (SnapshotWriter writer = store.begin(head, 0))
        {
            return store.head(writer.commit(null));
        }
    }

    private static void take(final MarketHistory history, final UnsafeBuffer entry)
    {
        history.onEntry(Entry.templateId(entry, 0), entry, 0);
    }

    @Test
    void shouldNotInstallSnapshotOlderThanJournal()
    {
        replica.openLiveWithFrames(12);
        replica.core.onBase(head(FIRST_EPOCH, 1));

        assertEquals(12, replica.market.history.lastTxid());
        assertEquals(ReplicaState.MATCHED, replica.market.state());
    }

    @Test
    void shouldNotInstallSnapshotOfDivergedLog()
    {
        replica.openLiveWithFrames(2);
        replica.core.onBase(head(SECOND_EPOCH, 1));

        assertEquals(2, replica.market.history.lastTxid());
        assertTrue(replica.errors.get(0).getMessage().contains("its history has diverged"), replica.errors::toString);
    }

    @Test
    void shouldInstallSnapshotOnceJournalHasSpace()
    {
        replica.openLiveWithFrames(2);
        replica.journal.full(true);
        replica.core.onBase(head(FIRST_EPOCH, 1));
        assertEquals(ReplicaState.BROKEN, replica.market.state());
        replica.core.onBase(head(FIRST_EPOCH, 1));
        assertEquals(2, replica.market.history.lastTxid());

        replica.journal.full(false);
        replica.core.onBase(head(FIRST_EPOCH, 1));
        assertEquals(10, replica.market.history.lastTxid());
    }

    /** The third epoch takes the permit from this replica, which stops before it learns that the epoch is established. */
    @ParameterizedTest
    @ValueSource(ints = { 0, 1 })
    void shouldNotRegainThePermitIfTheDiskFillsUpDuringTheRebaseOfATrimmedLog(final int appendCount)
    {
        final MarketHistory owner = new MarketHistory(MARKET);
        replica.openMatched(THIRD_EPOCH);
        for (final UnsafeBuffer entry : List.of(
            replica.entries.start(FIRST_EPOCH, 1, 1), replica.entries.established(FIRST_EPOCH, 2, 0),
            replica.entries.start(SECOND_EPOCH, 3, 1), replica.entries.established(SECOND_EPOCH, 4, 0),
            replica.entries.start(THIRD_EPOCH, 5, 1, Alone.OWNER)))
        {
            take(owner, entry);
            replica.receive(entry);
        }

        replica.endPoll();
        final long fourthEpoch = Epoch.next(THIRD_EPOCH, TestCluster.ALPHA);
        take(owner, replica.entries.established(THIRD_EPOCH, 6, 0));
        take(owner, replica.entries.start(fourthEpoch, 7, 1, Alone.OWNER));
        take(owner, replica.entries.established(fourthEpoch, 8, 0));
        owner.chain().trimBefore(3);

        replica.journal.fullAfter(appendCount);
        replica.core.onBase(SnapshotHead.ofEntries(owner, 8, 0, 101));
        replica.journal.full(false);
        replica.journal.sync();
        replica.start(replica.journal);

        assertFalse(replica.market.history.chain().mayGoAlone(replica.journal.journalId()));
        assertEquals(0 == appendCount ? 5 : 8, replica.market.history.lastPosition());
    }

    @Test
    void shouldContinueReplicationAfterSnapshot()
    {
        replica.openLiveWithFrames(2);
        replica.core.onBase(head(FIRST_EPOCH, 1));
        replica.endPoll();
        assertEquals(10, replica.market.history.lastTxid());
        assertEquals(12, replica.market.sharedState.durablePosition(), "acknowledged or stated, it is on the disk");
        assertEquals(ReplicaState.BROKEN, replica.market.state());

        replica.openAgain(SECOND_EPOCH);
        replica.core.onMatch(SOURCE, TestReplica.OTHER_SESSION, MARKET, 12, 10);
        replica.receive(replica.entries.frame(FIRST_EPOCH, 13, 11));
        assertEquals(11, replica.market.history.lastTxid());

        replica.start(replica.journal);
        assertEquals(11, replica.market.history.lastTxid());
        replica.open(SOURCE, SESSION, SECOND_EPOCH, OWNER_INSTANCE);
        assertEquals(ReplicaState.OPENED, replica.market.state());
    }
}
