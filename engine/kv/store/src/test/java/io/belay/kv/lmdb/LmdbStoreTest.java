package io.belay.kv.lmdb;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.kv.state.CorruptStoreException;
import io.belay.kv.state.StoreStream;
import io.belay.kv.state.Table;
import io.belay.kv.state.Tables;
import io.belay.kv.state.TestCommand;
import io.belay.kv.state.TestShard;
import io.belay.sbe.kv.UpkeepKind;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;

class LmdbStoreTest
{
    private static final long SIZE = 8 << 20;

    @TempDir
    private Path directory;
    @TempDir
    private Path image;
    private final Deque<Runnable> syncs = new ArrayDeque<>();
    private boolean isDiskStuck;
    private LmdbStore file;
    private TestShard shard;

    @BeforeEach
    void open() throws IOException
    {
        file = LmdbStore.open(directory, SIZE, this::sync);
        shard = new TestShard(file);
    }

    private void sync(final Runnable task)
    {
        syncs.add(task);
        if (!isDiskStuck)
        {
            syncs.remove().run();
        }
    }

    @AfterEach
    void close()
    {
        while (!syncs.isEmpty())
        {
            syncs.remove().run();
        }

        CloseHelper.close(file);
        file = null;
    }

    private void writeAll(final String value)
    {
        IntStream.range(0, 300).forEach((i) -> shard.put("k" + i, value.repeat(1 + i % 7 * 100)));
        shard.upkeep(UpkeepKind.COMPACT, Long.MAX_VALUE);
    }

    private String commitAll(final String value)
    {
        writeAll(value);
        shard.store.commit();

        return shard.summary();
    }

    /** Returns what a restart would find if the power failed now, after the kernel had written back every page. */
    private String afterPowerLoss() throws IOException
    {
        LmdbStore.discard(image);
        for (final String name : List.of(LmdbStore.DATA_FILE, "checkpoint"))
        {
            Files.copy(directory.resolve(name), image.resolve(name));
        }

        try (LmdbStore found = LmdbStore.open(image, SIZE, Runnable::run))
        {
            StoreStream.verify(found, TestShard.MARKET_ID);

            return new TestShard(found).summary();
        }
    }

    /** LMDB refuses to append a key that is not the highest, so the store must never be wrong about that. */
    @ParameterizedTest
    @EnumSource(names = { "HISTORY", "ANSWERS" })
    void shouldStoreEveryKeyOfAGrowingTableWhateverItsOrder(final Table table) throws IOException
    {
        final Random random = new Random(1);
        final NavigableMap<String, String> expected = new TreeMap<>();
        for (int i = 1_000; i < 4_000; i++)
        {
            final String key = 0 == random.nextInt(5) && !expected.isEmpty() ? expected.lastKey() :
                i - random.nextInt(5) + "\377".repeat(random.nextInt(2) * 507);
            if (0 == random.nextInt(4))
            {
                file.delete(table, offHeap(key));
                expected.remove(key);
            }
            else
            {
                file.put(table, offHeap(key), offHeap("v" + i));
                expected.put(key, "v" + i);
            }

            if (0 == i % 250)
            {
                file.commit();
            }

            if (0 == i % 500)
            {
                close();
                open();
            }
        }

        final Map<String, String> stored = new TreeMap<>();
        final Tables.Cursor cursor = file.cursor(table);
        for (boolean isAtKey = cursor.first(); isAtKey; isAtKey = cursor.next())
        {
            stored.put(TestCommand.text(cursor.key()), TestCommand.text(cursor.value()));
        }

        assertEquals(expected, stored);
    }

    private static DirectBuffer offHeap(final String text)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(ByteBuffer.allocateDirect(text.length()));
        buffer.putBytes(0, TestCommand.bytes(text), 0, text.length());

        return buffer;
    }

    private void overwrite(final String name, final long offset, final byte[] bytes) throws IOException
    {
        try (RandomAccessFile damaged = new RandomAccessFile(directory.resolve(name).toFile(), "rw"))
        {
            damaged.seek(offset);
            damaged.write(bytes);
        }
    }

    @ParameterizedTest
    @CsvSource({ "checkpoint, 0", "checkpoint, 12", "checkpoint, 4107", "data.mdb, 0", "data.mdb, 8388607" })
    void shouldRejectTruncatedFile(final String name, final long length) throws IOException
    {
        commitAll("a");
        close();
        try (RandomAccessFile cut = new RandomAccessFile(directory.resolve(name).toFile(), "rw"))
        {
            cut.setLength(length);
        }

        assertThrows(CorruptStoreException.class, this::open);
    }

    @Test
    void shouldRejectCorruptCheckpointAndBeEmptyOnceDiscarded() throws IOException
    {
        commitAll("a");
        close();
        overwrite("checkpoint", 100, new byte[]{ 0x55, 0x55 });
        assertThrows(CorruptStoreException.class, this::open);

        LmdbStore.discard(directory);
        open();
        assertEquals(0, shard.state.txid());
    }

    @Test
    void shouldRefuseSizeExceedingFreeSpace()
    {
        final IOException ex = assertThrows(IOException.class, () -> LmdbStore.open(image, 1L << 60, Runnable::run));

        assertTrue(ex.getMessage().contains("free disk space"), ex::getMessage);
    }

    @Test
    void shouldAcceptAFileSystemThatReportsNoSize()
    {
        assertDoesNotThrow(() -> LmdbStore.requireFreeSpace(Path.of("/proc"), SIZE));
    }

    @Test
    void shouldRefuseCommitsAfterFsyncFailure() throws IOException
    {
        final String stored = commitAll("a");
        Files.deleteIfExists(directory.resolve("checkpoint.next"));
        final Path obstacle = Files.createDirectory(directory.resolve("checkpoint.next"));
        commitAll("b");

        assertThrows(UncheckedIOException.class, file::mayCommit);
        Files.delete(obstacle);
        assertThrows(UncheckedIOException.class, file::commit);
        assertEquals(stored, afterPowerLoss());
    }

    @Test
    void shouldStoreCheckpointsWithoutANewFileSoThatAFullDiskDoesNotStopThem() throws IOException
    {
        commitAll("a");
        final Path first = Files.createLink(image.resolve("first"), directory.resolve("checkpoint"));
        commitAll("b");
        final String stored = commitAll("c");

        assertTrue(Files.isSameFile(first, directory.resolve("checkpoint")));
        assertEquals(stored, afterPowerLoss());
    }

    @Test
    void shouldNeverOverwriteTheCurrentCheckpointAfterACrashLeftItWithTwoNames() throws IOException
    {
        commitAll("a");
        Files.createLink(directory.resolve("checkpoint.old"), directory.resolve("checkpoint"));
        final String stored = commitAll("b");

        assertFalse(Files.isSameFile(directory.resolve("checkpoint.next"), directory.resolve("checkpoint")));
        assertEquals(stored, afterPowerLoss());
    }

    @Test
    void shouldKeepItsCommitsWhenTheFileIsFull() throws IOException
    {
        final String stored = commitAll("a");
        final String large = "v".repeat(1_000_000);

        assertThrows(StoreFullException.class, () -> IntStream.range(0, 9).forEach((i) -> shard.put("large" + i, large)));
        close();
        open();
        assertEquals(stored, shard.summary());
    }

    @Test
    void shouldBeEmptyUntilTheFirstCheckpointIsStored() throws IOException
    {
        isDiskStuck = true;
        commitAll("a");
        Files.copy(directory.resolve(LmdbStore.DATA_FILE), image.resolve(LmdbStore.DATA_FILE));

        try (LmdbStore found = LmdbStore.open(image, SIZE, Runnable::run))
        {
            assertFalse(found.cursor(Table.CURRENT).first());
        }
    }

    @Test
    void shouldKeepWritingAndPreserveLastCheckpointWhileFsyncHangs() throws IOException
    {
        String stored = commitAll("a");
        isDiskStuck = true;
        for (final String value : List.of("b", "c", "d", "e")) // By then LMDB reuses pages.
        {
            final String next = commitAll(value);
            writeAll("open");
            assertFalse(file.mayCommit());
            assertEquals(stored, afterPowerLoss());

            syncs.remove().run();
            assertTrue(file.mayCommit());
            writeAll("still open");
            assertEquals(next, afterPowerLoss());
            stored = next;
        }
    }

    @ParameterizedTest
    @ValueSource(ints = { 1, 2 })
    void shouldOpenAtCheckpointRegardlessOfMetaPages(final int commits) throws IOException
    {
        IntStream.range(0, commits).forEach((i) -> commitAll("v" + i));
        final String stored = shard.summary();
        writeAll("lost");
        close();
        final byte[] noise = new byte[8192];
        new Random(commits).nextBytes(noise);
        overwrite(LmdbStore.DATA_FILE, 0, noise);

        open();
        assertEquals(stored, shard.summary());
        writeAll("lost again");
        assertEquals(stored, afterPowerLoss());
        assertEquals(commitAll("next"), afterPowerLoss());
    }

    @Test
    void shouldShowFrozenTablesAsOfTheCommitAndCommitOnlyOnceTheyAreClosed() throws IOException
    {
        commitAll("a");
        final long txid = shard.state.txid();
        writeAll("b");
        try (FrozenTables frozen = file.freeze())
        {
            writeAll("c");
            assertFalse(file.mayCommit());
            assertEquals(txid, StoreStream.write(frozen, TestShard.MARKET_ID, new ByteArrayOutputStream()).txid());
        }

        assertTrue(file.mayCommit());
    }

    @Test
    void shouldWriteFewPagesForPutsHoweverLongTheHistoryIs() throws IOException
    {
        final Runnable round = () -> IntStream.range(0, 200).forEach((i) -> shard.put("k" + i, "v".repeat(50)));
        IntStream.range(0, 50).forEach((i) -> round.run());
        shard.store.commit();
        final byte[] before = Files.readAllBytes(directory.resolve(LmdbStore.DATA_FILE));

        round.run();
        shard.store.commit();

        final byte[] after = Files.readAllBytes(directory.resolve(LmdbStore.DATA_FILE));
        final long changed = IntStream.range(0, after.length >> 12)
            .filter((page) -> !Arrays.equals(before, page << 12, (page + 1) << 12, after, page << 12, (page + 1) << 12)).count();
        assertTrue(changed < 100, changed + " pages of 4 KiB for 200 puts");
    }

    @Test
    void shouldGrowButNeverShrink() throws IOException
    {
        final String stored = commitAll("a");
        close();
        LmdbStore.open(directory, 2 * SIZE, Runnable::run).close();
        open();

        assertEquals(2 * SIZE, Files.size(directory.resolve(LmdbStore.DATA_FILE)));
        assertEquals(stored, shard.summary());
        IntStream.range(0, 9).forEach((i) -> shard.put("large" + i, "v".repeat(1_000_000)));
    }
}
