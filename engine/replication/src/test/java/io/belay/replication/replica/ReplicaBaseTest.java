package io.belay.replication.replica;

import static io.belay.replication.replica.TestReplica.FIRST_EPOCH;
import static io.belay.replication.replica.TestReplica.MARKET;
import static io.belay.replication.replica.TestReplica.OWNER_INSTANCE;
import static io.belay.replication.replica.TestReplica.SECOND_EPOCH;
import static io.belay.replication.replica.TestReplica.SESSION;
import static io.belay.replication.replica.TestReplica.SOURCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;

import io.belay.journal.FileSnapshotStore;
import io.belay.journal.MarketHistory;
import io.belay.journal.SnapshotConfig;
import io.belay.journal.SnapshotHead;
import io.belay.journal.SnapshotWriter;
import io.belay.wire.Entry;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
