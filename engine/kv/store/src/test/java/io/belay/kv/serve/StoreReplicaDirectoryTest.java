package io.belay.kv.serve;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.belay.kv.lmdb.FrozenTables;
import io.belay.kv.lmdb.LmdbStore;
import io.belay.kv.lmdb.StoreFullException;
import io.belay.kv.state.TestCommand;
import io.belay.kv.state.TestShard;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.ResultCode;
import io.belay.sbe.kv.UpkeepKind;
import io.belay.support.internal.log.Loggers;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** A replica of the minimum size, which applies frames as {@link ReplicaCycle} does and is repacked as by {@link ShardRunner}. */
class StoreReplicaDirectoryTest
{
    private static final StoreConfig CONFIG = new StoreConfig("stock", "stock", 64 << 20, 1, 1);

    @TempDir
    private Path directory;
    private final List<String> logged = new ArrayList<>();
    private final List<byte[]> uncommitted = new ArrayList<>();
    private StoreReplicaDirectory folder;
    private LmdbStore file;
    private TestShard shard;
    private long packedTxid;
    private int packCount;
    private int commitCount;

    @BeforeEach
    void open() throws IOException
    {
        folder = new StoreReplicaDirectory(
            new ProcessConfig("alpha", directory, "", directory, List.of(), List.of(CONFIG)), CONFIG, Runnable::run,
            Loggers.to(logged::add));
        file = folder.open();
        shard = new TestShard(file);
    }

    @AfterEach
    void close()
    {
        file.close();
    }

    private void commitAndClose()
    {
        shard.put("a", "a value to be found");
        shard.store.commit();
        file.close();
    }

    private void assertSetAside(final String why) throws IOException
    {
        open();
        assertEquals(0, shard.state.txid());
        assertTrue(Files.exists(directory.resolve("stock.aside").resolve(LmdbStore.DATA_FILE)));
        assertTrue(logged.toString().contains(why), logged::toString);
    }

    @Test
    void shouldQuarantineReplicaWithCorruptValue() throws IOException
    {
        commitAndClose();
        try (RandomAccessFile data = new RandomAccessFile(directory.resolve("stock").resolve(LmdbStore.DATA_FILE).toFile(), "rw"))
        {
            final byte[] head = new byte[1 << 16];
            data.readFully(head);
            data.seek(new String(head, ISO_8859_1).indexOf("to be found"));
            data.write('T');
        }

        assertSetAside("do not match the stored digest");
    }

    @Test
    void shouldKeepEveryReplicaThatWasSetAside() throws IOException
    {
        file.close();
        final List<String> oldestFirst = List.of("stock.aside.1", "stock.aside.2", "stock.aside");
        for (final String name : oldestFirst)
        {
            Files.writeString(Files.createDirectories(directory.resolve("stock")).resolve("content"), name);
            folder.setAside("has diverged");
        }

        open();
        for (final String name : oldestFirst)
        {
            assertEquals(name, Files.readString(directory.resolve(name).resolve("content")));
        }
    }

    @Test
    void shouldKeepIntactReplicaAfterKillsDuringStartup() throws IOException
    {
        commitAndClose();
        final Path attempts = Files.write(directory.resolve("stock").resolve("opening"), new byte[2]);
        open();

        assertEquals("a value to be found", shard.get("a"));
        assertFalse(Files.exists(directory.resolve("stock.aside")) || Files.exists(attempts), logged::toString);
        assertFalse(logged.toString().contains("inconclusive"), logged::toString);
    }

    /** LMDB asserts that the page after a leaf is a leaf too, and aborts the process otherwise. */
    @Test
    void shouldQuarantineReplicaThatCrashesLmdb() throws IOException
    {
        IntStream.range(100, 400).forEach((i) -> shard.put("k" + i, 300 == i ? "in a later leaf" : "v".repeat(100)));
        commitAndClose();
        try (RandomAccessFile data = new RandomAccessFile(directory.resolve("stock").resolve(LmdbStore.DATA_FILE).toFile(), "rw"))
        {
            final byte[] page = new byte[4096];
            for (long position = 0; position < 1 << 20; position += page.length)
            {
                data.readFully(page);
                if (new String(page, ISO_8859_1).contains("in a later leaf"))
                {
                    data.seek(position);
                    data.write(new byte[page.length]);
                }
            }
        }

        Files.write(directory.resolve("stock").resolve("opening"), new byte[2]);
        assertSetAside("crashes LMDB");
    }

    /** Fills the file with about 10 MB, closes it, and removes it from the page cache. */
    private void fillAndEvict() throws IOException, InterruptedException
    {
        IntStream.range(0, 5_000).forEach((i) -> shard.put("k" + i, "v".repeat(0 == i % 500 ? 400_000 : 900)));
        commitAndClose();
        assertEquals(0, new ProcessBuilder("dd", "if=" + directory.resolve("stock").resolve(LmdbStore.DATA_FILE),
            "iflag=nocache", "count=0", "status=none").start().waitFor());
    }

    /** Returns how often this thread has had to read a mapped page from a disk. */
    private static long majorFaults() throws IOException
    {
        return Long.parseLong(Files.readString(Path.of("/proc/thread-self/stat")).replaceFirst(".*\\) ", "").split(" ", -1)[9]);
    }

    @Test
    void shouldReadAheadAtAColdStart() throws IOException, InterruptedException
    {
        fillAndEvict();
        final long before = majorFaults();
        open();

        final long faults = majorFaults() - before;
        assumeTrue(faults > 0, "this file system keeps its files in memory");
        assertTrue(faults < 200, faults + " major faults");
    }

    @Test
    void shouldReadAheadForASnapshotButNotForRandomReads() throws IOException, InterruptedException
    {
        fillAndEvict();
        file = LmdbStore.open(directory.resolve("stock"), CONFIG.sizeBytes(), Runnable::run);
        shard = new TestShard(file);
        shard.store.commit();
        final long before = majorFaults();
        final FrozenTables tables = file.freeze();
        IntStream.range(0, 40).forEach((i) -> shard.get("k" + (1_001 + 10 * i)));
        final long randomFaults = majorFaults() - before;
        folder.writeStream(tables, 0);
        final long snapshotFaults = majorFaults() - before - randomFaults;

        assumeTrue(randomFaults > 0, "this file system keeps its files in memory");
        assertTrue(randomFaults >= 40, randomFaults + " major faults for keys in 40 neighbouring pages");
        assertTrue(snapshotFaults < 200, snapshotFaults + " major faults");
    }

    /** The tables of a snapshot are closed before its upload begins, so the store can be defragmented during the upload. */
    @Test
    void shouldNotChangeTheFileOfASnapshotWhileDefragmenting() throws IOException
    {
        shard.put("a", "in the snapshot");
        shard.store.commit();
        folder.writeStream(file.freeze(), 0);
        final byte[] snapshot = Files.readAllBytes(folder.streamFile());
        shard.put("b", "after the snapshot");
        shard.store.commit();

        file = folder.repack(file, shard.state.used());

        assertArrayEquals(snapshot, Files.readAllBytes(folder.streamFile()));
        assertEquals("after the snapshot", new TestShard(file).get("b"));
    }

    private TestShard.Response apply(final byte[] frame) throws IOException
    {
        final Deque<byte[]> log = new ArrayDeque<>(List.of(frame));
        TestShard.Response response = null;
        while (!log.isEmpty())
        {
            try
            {
                if (!file.hasTransactionSpace())
                {
                    shard.store.commit();
                    uncommitted.clear();
                    commitCount++;
                }

                response = shard.apply(log.peek());
                uncommitted.add(log.remove());
            }
            catch (final StoreFullException ex)
            {
                file = folder.repack(file, shard.state.used());
                shard = new TestShard(file);
                assertNotEquals(packedTxid, shard.state.txid(), "it is full again before its next commit");
                packedTxid = shard.state.txid();
                packCount++;
                Collections.reverse(uncommitted);
                uncommitted.forEach(log::push);
                uncommitted.clear();
            }
        }

        return response;
    }

    private ResultCode apply(final TestCommand command) throws IOException
    {
        return apply(command.frame(shard.state.txid() + 1, shard.state.clock())).code();
    }

    private void compact() throws IOException
    {
        final long limit = shard.state.clock();
        while (shard.applier.compactor().firstCompactable() <= limit)
        {
            apply(TestCommand.upkeep(UpkeepKind.COMPACT, limit));
        }
    }

    private List<List<String>> fill(final Random random, final Supplier<String> values, final int batch) throws IOException
    {
        final List<List<String>> batches = new ArrayList<>();
        while (true)
        {
            final List<String> keys = random.longs(Math.min(batch, 20)).mapToObj(Long::toHexString)
                .flatMap((place) -> IntStream.range(0, Math.max(1, batch / 20)).mapToObj((i) -> place + i)).toList();
            final TestCommand command = new TestCommand();
            keys.forEach((key) -> command.put(key, values.get()));
            if (ResultCode.FULL == apply(command))
            {
                return batches;
            }

            batches.add(keys);
        }
    }

    private void delete(final List<List<String>> batches) throws IOException
    {
        for (final List<String> keys : batches)
        {
            final TestCommand command = new TestCommand();
            keys.forEach(command::delete);
            assertEquals(ResultCode.DONE, apply(command));
        }
    }

    /** Pages are emptiest where two values fill one, and long values need free pages in a row. */
    @ParameterizedTest
    @CsvSource({ "150, 2000", "1400, 20", "2100, 20", "1000000, 1" })
    @Tag("slow")
    void shouldHoldItsCapacityThroughChurnAndDeletes(final int length, final int batch) throws IOException
    {
        final Random random = new Random(length);
        final String value = "v".repeat(length);
        apply(TestCommand.upkeep(UpkeepKind.CAPACITY, CONFIG.capacity()));
        final List<List<String>> batches = fill(random, () -> value, batch);
        assertTrue(shard.state.used() > CONFIG.capacity() * 9 / 10);

        delete(batches.subList(0, batches.size() / 4));
        compact();
        for (final List<String> keys : batches.subList(batches.size() / 4, batches.size()))
        {
            final TestCommand command = new TestCommand();
            keys.forEach((key) -> command.put(key, random.nextBoolean() ? value : ""));
            if (ResultCode.FULL == apply(command))
            {
                compact();
            }
        }

        compact();
        batches.addAll(fill(random, () -> "v".repeat(random.nextInt(1_000_000)), 1));
        delete(batches);
        compact();

        assertEquals(0, shard.state.used(), () -> "after " + commitCount + " commits and " + packCount + " packings");
    }

    /** Format 4 keeps the file at its limit all the time, because it removes only as much history as it must. */
    @ParameterizedTest
    @CsvSource({ "150, 200, 1", "150, 200, 100", "1400, 20, 100", "2100, 20, 100", "300000, 1, 100" })
    @Tag("slow")
    void shouldAcceptSteadyOverwritesWithoutRepacking(final int length, final int batch, final int livePercent) throws IOException
    {
        final Random random = new Random(length);
        final String value = "v".repeat(length);
        apply(TestCommand.create(StoreFormat.NEWEST, CONFIG.capacity()));
        final List<List<String>> batches = fill(random, () -> value, batch);
        final int keptCount = batches.size() * livePercent / 100;
        delete(batches.subList(keptCount, batches.size()));
        for (int i = 0; i < 2 * batches.size(); i++)
        {
            final TestCommand command = new TestCommand();
            batches.get(random.nextInt(keptCount)).forEach((key) -> command.put(key, value));
            assertEquals(ResultCode.DONE, apply(command));
        }

        assertTrue(shard.state.used() > CONFIG.capacity() * 85 / 100 && shard.state.used() <= CONFIG.capacity() * 9 / 8);
        assertEquals(0, packCount, () -> "after " + commitCount + " commits");
    }

    @Test
    void shouldAcceptCommandThatSplitsEveryPageOfPackedFile() throws IOException
    {
        apply(TestCommand.upkeep(UpkeepKind.CAPACITY, CONFIG.capacity()));
        final String value = "v".repeat(150);
        int count = 0;
        while (shard.state.used() < CONFIG.capacity() * 4 / 5)
        {
            final TestCommand command = new TestCommand();
            IntStream.range(count, count + 2_000).forEach((i) -> command.put("k" + (1_000_000 + i), value));
            apply(command);
            count += 2_000;
        }

        for (int round = 0; round < 2; round++)
        {
            final TestCommand command = new TestCommand();
            for (int i = 0; i < count; i += 20)
            {
                command.put("k" + (1_000_000 + i) + round, value);
            }

            assertEquals(ResultCode.DONE, apply(command));
        }

        assertEquals(value, shard.get("k10000001"));
    }

    /** Values that shrink leave their pages nearly empty, and LMDB does not join those. */
    @Test
    void shouldRepackWhenPagesAreNearlyEmpty() throws IOException
    {
        final String value = "v".repeat(1400);
        final List<String> emptied = new ArrayList<>();
        apply(TestCommand.upkeep(UpkeepKind.CAPACITY, CONFIG.capacity()));
        for (int i = 0; i < 3_000 && 0 == packCount; i++)
        {
            final TestCommand command = new TestCommand();
            IntStream.range(10, 60).forEach((k) -> command.put("k" + (10_000 + emptied.size()) + "/" + k, value));
            IntStream.range(10, 60).forEach((k) -> command.put("k" + (10_000 + emptied.size()) + "/" + k, ""));
            assertEquals(ResultCode.DONE, apply(command));
            emptied.add("k" + (10_000 + i) + "/" + 10);
        }

        assertEquals(1, packCount);
        emptied.forEach((key) -> assertEquals("", shard.get(key)));
        assertFalse(Files.exists(folder.streamFile().resolveSibling("defragment.tmp")));
    }
}
