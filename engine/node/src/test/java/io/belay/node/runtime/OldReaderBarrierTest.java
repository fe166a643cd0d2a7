package io.belay.node.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.belay.fanout.LiveLogWriter;
import io.belay.journal.ChronicleJournal;
import io.belay.journal.CycleFile;
import io.belay.journal.JournalConfig;
import io.belay.journal.JournalFiles;
import io.belay.journal.WriteMode;
import io.belay.node.status.NodeErrors;
import io.belay.wire.FrameBatchBuilder;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Interleaves the steps of a real journal and the barrier. {@code ReleasedReadersTest} covers real readers. */
class OldReaderBarrierTest
{
    private static final int HEADER_BYTES = 4096;

    @TempDir
    private Path directory;
    private Path rejection;
    private MappedByteBuffer mapping;
    private final byte[] acceptingHeader = new byte[HEADER_BYTES];
    private ChronicleJournal journal;
    private OldReaderBarrier barrier;
    private boolean isGateOpen = true;
    private long nowNs;

    @BeforeEach
    void open()
    {
        final Path path = directory.resolve("journal");
        final List<String> markets = List.of("M");
        rejection = Path.of(path + "-has-stored-batches--upgrade-this-reader-or-use-belay-serve");
        journal = ChronicleJournal.open(JournalConfig.of(path).withCycleBytes(4 << 20).withWriteMode(WriteMode.DIRECT), () -> 0);
        mapping = IoUtil.mapNewFile(directory.resolve("live").toFile(), LiveLogWriter.length(markets), false);
        final LiveLogWriter live = new LiveLogWriter(mapping, 1, "alpha", 1, path, markets);
        mapping.get(0, acceptingHeader);
        barrier = new OldReaderBarrier(journal::cycles, live, () -> nowNs, new NodeErrors(
            new UnsafeBuffer(ByteBuffer.allocateDirect(1 << 16)), () -> 0,
            new PrintStream(OutputStream.nullOutputStream(), true, UTF_8)));
        journal.guardBatchFormat(() -> barrier.request(() -> isGateOpen));
        journal.allowStoredBatches(true);
        append(false);
        while (!journal.isNextCycleReady())
        {
            journal.housekeeping().doWork();
        }
    }

    @AfterEach
    void close()
    {
        journal.close();
        IoUtil.unmap(mapping);
    }

    @Test
    void shouldNeitherRedirectReadersNorStoreBatchesWithoutTheLink() throws IOException
    {
        Files.createFile(rejection);
        append(true);
        assertFalse(isRaisedAfterCheck());
        assertTrue(barrier.hasFailed());
        assertFormatOfNextBatch(CycleFile.FORMAT_VERSION);

        Files.delete(rejection);
        assertTrue(isRaisedAfterCheck());
        assertFalse(barrier.hasFailed());
        assertFormatOfNextBatch(CycleFile.BATCH_FORMAT_VERSION);
    }

    @Test
    void shouldStoreNoBatchesIfOldReaderConnectsJustBeforeBarrierIsRaised() throws IOException
    {
        append(true);
        isGateOpen = false;
        assertTrue(isRaisedAfterCheck());
        assertFormatOfNextBatch(CycleFile.FORMAT_VERSION);

        barrier.withdraw();
        assertFalse(isRaisedAfterCheck());
        isGateOpen = true;
        assertFormatOfNextBatch(CycleFile.FORMAT_VERSION);
    }

    @Test
    void shouldNotRaiseBarrierWithoutCompactBatch()
    {
        append(false);
        assertFalse(isRaisedAfterCheck());
        assertFalse(Files.exists(rejection));
    }

    @Test
    void shouldRaiseBarrierBeforeFirstBatchFileAndKeepItWhileFileExists() throws IOException
    {
        assertFormatOfNextBatch(CycleFile.FORMAT_VERSION);
        assertTrue(isRaisedAfterCheck());
        assertTrue(Files.exists(JournalFiles.lockFile(rejection)));

        append(true);
        barrier.withdraw();
        assertTrue(isRaisedAfterCheck(), "before the new file's header is written");
        assertFormatOfNextBatch(CycleFile.BATCH_FORMAT_VERSION);
        assertTrue(isRaisedAfterCheck());
    }

    /** Only the journal's path changes in the live log during these tests. */
    private boolean isRaisedAfterCheck()
    {
        nowNs += TimeUnit.SECONDS.toNanos(1);
        barrier.doWork();

        return !mapping.slice(0, HEADER_BYTES).equals(ByteBuffer.wrap(acceptingHeader));
    }

    private void assertFormatOfNextBatch(final int expected) throws IOException
    {
        append(true);
        journal.sync();
        try (CycleFile file = CycleFile.open(journal.cycles().get(journal.cycles().size() - 1).path()))
        {
            assertEquals(expected, file.formatVersion());
        }
    }

    private void append(final boolean isCompact)
    {
        final long next = journal.appendedSequence() + 1;
        final FrameBatchBuilder builder = new FrameBatchBuilder();
        builder.begin(isCompact).marketId(1).epoch(1L << 16).position(next).txid(next).hlc(next).clientId(7).clientSequence(next);
        builder.add(new UnsafeBuffer(new byte[1]), 0, 1);
        journal.appendBatch(builder.end());
    }
}
