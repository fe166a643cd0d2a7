package io.belay.kv.serve;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.fanout.TestFrames;
import io.belay.journal.FileSnapshotStore;
import io.belay.journal.MarketHistory;
import io.belay.journal.SnapshotConfig;
import io.belay.journal.SnapshotFiles;
import io.belay.journal.SnapshotHead;
import io.belay.journal.SnapshotWriter;
import io.belay.kv.lmdb.LmdbStore;
import io.belay.kv.state.FutureFormat;
import io.belay.kv.state.TestShard;
import io.belay.sbe.wal.Alone;
import io.belay.support.internal.log.Loggers;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Tests how a replica's directory protects its data from versions that do not support its format. */
class DirectoryFormatTest
{
    private static final StoreConfig CONFIG = new StoreConfig("stock", "stock", 64 << 20, 1, 1);

    @TempDir
    private Path root;

    private LmdbStore open() throws IOException
    {
        return new StoreReplicaDirectory(
            new ProcessConfig("alpha", root, "", root, List.of(), List.of(CONFIG)), CONFIG, Runnable::run,
            Loggers.to((text) -> { })).open();
    }

    /** The old release does this first when it opens a replica. */
    private void deleteTemporaryFile() throws IOException
    {
        Files.deleteIfExists(root.resolve("stock").resolve("snapshot.tmp"));
    }

    private void storeSnapshot(final byte[] bytes)
    {
        final MarketHistory history = new MarketHistory(TestShard.MARKET_ID);
        history.chain().add(TestFrames.EPOCH, 1, 1, 71, 72);
        history.chain().keptBy(1, 2, 2, Alone.STANDBY);
        final DirectBuffer lastFrame = TestFrames.of(2, TestShard.FIRST_HLC, new byte[0]).entry();
        final SnapshotHead head = SnapshotHead.asOf(history, lastFrame, 0, 71, 1, new byte[0]);
        final SnapshotConfig config = new SnapshotConfig(root.resolve(SnapshotFiles.FOLDER), 2, 0);
        try (SnapshotWriter writer = FileSnapshotStore.open(config, Assertions::fail).begin(head, bytes.length))
        {
            writer.write(new UnsafeBuffer(bytes), 0, bytes.length);
            writer.commit(null);
        }
    }

    private void assertRefused()
    {
        final IOException failure = assertThrows(IOException.class, this::open);
        assertTrue(failure.getMessage().contains("the store has format 6"), failure::getMessage);
        assertFalse(Files.exists(root.resolve("stock.aside")));
    }

    @Test
    void shouldLeaveAReplicaOfFormat3ToTheOldRelease() throws IOException
    {
        try (LmdbStore file = open())
        {
            final TestShard shard = new TestShard(file);
            shard.put("a", "1");
            shard.store.commit();
        }

        Files.writeString(root.resolve("stock").resolve("snapshot.tmp"), "left by the old release");
        open().close();

        assertFalse(Files.exists(root.resolve("stock").resolve("snapshot.tmp")));
    }

    @Test
    void shouldLockOutTheOldReleaseOnceASnapshotOfFormat4IsRestored() throws IOException
    {
        final TestShard source = TestShard.created(CONFIG.capacity());
        source.put("a", "1");
        storeSnapshot(source.snapshot());

        for (int start = 0; start < 2; start++)
        {
            try (LmdbStore file = open())
            {
                assertEquals("1", new TestShard(file).get("a"));
            }

            assertThrows(DirectoryNotEmptyException.class, this::deleteTemporaryFile);
        }
    }

    @Test
    void shouldRefuseADataFileOfANewerFormatAndKeepIt() throws IOException
    {
        try (LmdbStore file = open())
        {
            FutureFormat.commit(new TestShard(file));
        }

        assertRefused();
        assertRefused();
    }

    @Test
    void shouldRefuseASnapshotOfANewerFormatRatherThanReplayTheLog()
    {
        storeSnapshot(FutureFormat.snapshot());

        assertRefused();
        assertRefused();
    }
}
