package io.belay.cli.journal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

import io.belay.journal.FileSnapshotStore;
import io.belay.journal.MarketHistory;
import io.belay.journal.SnapshotConfig;
import io.belay.journal.SnapshotFiles;
import io.belay.journal.SnapshotHead;
import io.belay.journal.SnapshotWriter;
import io.belay.journal.tools.WalEntries;
import io.belay.sbe.wal.Alone;
import io.belay.wire.MarketId;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RestoreCommandTest
{
    private static final String BTC = "BTC-USD";
    private static final long MARKET_ID = MarketId.of(BTC);
    private static final long EPOCH = 1L << 16 | 1;
    private static final int BYTES_LENGTH = 5000;

    @TempDir
    private Path node;

    private final WalEntries btc = new WalEntries(BTC).at(0, 0, EPOCH, WalEntries.START_MS << 16);
    private TestJournal journal;
    private FileSnapshotStore store;
    private Path target;

    @BeforeEach
    void open() throws IOException
    {
        journal = new TestJournal(node.resolve("journal"));
        store = FileSnapshotStore.open(
            new SnapshotConfig(node.resolve(SnapshotFiles.FOLDER), 2, 0), Assertions::fail);
        target = node.resolve("state");
    }

    @AfterEach
    void close()
    {
        journal.close();
    }

    /** Stores a snapshot as of the next frame. */
    private Path store(final int value) throws IOException
    {
        journal.append(btc.frame("x"));
        journal.sync();
        final MarketHistory history = new MarketHistory(MARKET_ID);
        history.chain().add(EPOCH, 1, 1, WalEntries.OWNER_JOURNAL_ID, WalEntries.STANDBY_JOURNAL_ID);
        history.chain().keptBy(1, 2, 2, Alone.STANDBY);
        final SnapshotHead head = SnapshotHead.asOf(
            history, btc.buffer(), 0, WalEntries.OWNER_JOURNAL_ID, WalEntries.START_MS, new byte[777]);
        try (SnapshotWriter writer = store.begin(head, BYTES_LENGTH))
        {
            writer.write(new UnsafeBuffer(state(value)), 0, BYTES_LENGTH);
            writer.commit(null);
        }

        try (Stream<Path> files = Files.list(node.resolve(SnapshotFiles.FOLDER).resolve(MarketId.toHex(MARKET_ID))))
        {
            return files.max(Comparator.naturalOrder()).orElseThrow();
        }
    }

    private static byte[] state(final int value)
    {
        final byte[] bytes = new byte[BYTES_LENGTH];
        Arrays.fill(bytes, (byte)value);

        return bytes;
    }

    private CommandRun restore(final String market, final Path out)
    {
        return CommandRun.of(new RestoreCommand(), node, "--market", market, "--out", out);
    }

    private static void overwrite(final Path file, final int offset) throws IOException
    {
        final byte[] bytes = Files.readAllBytes(file);
        Arrays.fill(bytes, offset, offset + 4, (byte)0xEE);
        Files.write(file, bytes);
    }

    @Test
    void shouldReportCorruptNewestSnapshotWithRemedy() throws IOException
    {
        final Path file = store(1);
        final byte[] whole = Files.readAllBytes(file);
        for (final int length : List.of(0, 3, 700, whole.length - 1))
        {
            Files.write(file, Arrays.copyOf(whole, length));
            assertDamaged(file);
        }

        for (final int offset : List.of(0, 200, whole.length - BYTES_LENGTH, whole.length - 4))
        {
            Files.write(file, whole);
            overwrite(file, offset);
            assertDamaged(file);
        }

        Files.write(file, whole);
        assertEquals(0, restore(BTC, target).exitCode());
        assertArrayEquals(state(1), Files.readAllBytes(target));
    }

    private void assertDamaged(final Path file)
    {
        final CommandRun run = restore(BTC, target);
        assertEquals(3, run.exitCode(), run.err());
        assertEquals("restore: snapshot " + file + " is corrupt. The market's other node has its own copy: restore from that " +
            "node's directory\n", run.err());
        assertFalse(Files.exists(target));
    }

    @Test
    void shouldRestoreOlderSnapshotOnlyOnRequest() throws IOException
    {
        store(1);
        final Path newest = store(2);
        for (final int offset : List.of(200, (int)Files.size(newest) - 4))
        {
            overwrite(newest, offset);
            final CommandRun run = restore(BTC, target);
            assertEquals(3, run.exitCode(), run.err());
            assertTrue(run.err().endsWith(
                ". Or move this file away: the previous snapshot, as of txid 1, appears to be intact\n"), run.err());
        }

        Files.delete(newest);
        assertEquals(0, restore(BTC, target).exitCode());
        assertArrayEquals(state(1), Files.readAllBytes(target));
    }

    @Test
    void shouldDistinguishMissingSnapshotFromUnknownMarket()
    {
        journal.append(btc.frame("x"));
        journal.sync();

        final CommandRun none = restore(BTC, target);
        assertEquals(1, none.exitCode(), none.err());
        assertTrue(none.err().endsWith(": replay all its frames\n"), none.err());
        final CommandRun absent = restore("BTC-EUR", target);
        assertEquals(6, absent.exitCode(), absent.err());
        assertTrue(absent.err().startsWith("restore: the journal has no entry of market BTC-EUR ("), absent.err());
    }

    @Test
    void shouldRejectDirectoryAsOutputFile() throws IOException
    {
        store(1);

        final CommandRun run = restore(BTC, node);
        assertEquals(6, run.exitCode(), run.err());
        assertEquals("restore: cannot write " + node + ": the path is a directory; specify a file in it\n", run.err());
    }
}
