package io.belay.fanout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.journal.ChronicleJournal;
import io.belay.journal.CorruptJournalException;
import io.belay.journal.JournalConfig;
import io.belay.journal.tools.WalEntries;
import io.belay.wire.Entry;
import org.agrona.concurrent.SystemEpochClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;

class LocalLogTest
{
    private static final List<String> MARKETS = List.of("BTC-USD");
    private static final int LONG_FRAME = 500_000;

    @TempDir
    private Path directory;
    private ChronicleJournal journal;
    private LiveLogWriter writer;
    /** Keeps the writers reachable, so that their files stay mapped. */
    private final List<LiveLogWriter> writers = new ArrayList<>();
    private LocalLog log;
    private final WalEntries entries = new WalEntries(MARKETS.get(0));
    private final List<Long> sequences = new ArrayList<>();

    @BeforeEach
    void open() throws IOException
    {
        journal = ChronicleJournal.open(
            JournalConfig.of(directory.resolve("journal")).withCycleBytes(8 << 20), SystemEpochClock.INSTANCE);
        append(entries.epochStart(1));
        journal.sync();
        show(77);
        final LiveLog live = new LocalNodes(directory, null, MARKETS, null).choose();
        log = new LocalLog(live);
        live.signalPresence();
        writer.heartbeat(); // The writer now sees that it has a reader.
        log.include(entries.marketId(), 1);
    }

    @AfterEach
    void close()
    {
        log.close();
        journal.close();
    }

    private void append(final WalEntries entry)
    {
        final long sequence = journal.append(entry.buffer(), 0, entry.length());
        if (null != writer)
        {
            writer.onEntry(sequence, entry.buffer(), 0, entry.length());
        }
    }

    private void readAll()
    {
        while (log.poll((sequence, buffer, offset, length) -> sequences.add(sequence), 3) > 0)
        {
            // Read to the end.
        }
    }

    private static List<Long> upTo(final long sequence)
    {
        return LongStream.rangeClosed(1, sequence).boxed().toList();
    }

    private void show(final long instance) throws IOException
    {
        final Path file = LiveLogWriter.file(directory, 1);
        Files.deleteIfExists(file);
        try (FileChannel channel = FileChannel.open(
            file, StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE))
        {
            final MappedByteBuffer mapping = channel.map(FileChannel.MapMode.READ_WRITE, 0, LiveLogWriter.length(MARKETS));
            writer = new LiveLogWriter(mapping, 1, "alpha", instance, directory.resolve("journal"), MARKETS);
            writers.add(writer);
        }

        writer.open(journal.appendedSequence());
    }

    private long mappedCount() throws IOException
    {
        try (Stream<String> lines = Files.lines(Path.of("/proc/self/maps")))
        {
            return lines.filter((line) -> line.contains(directory + "/" + LiveLog.fileName(1))).count() - writers.size();
        }
    }

    @Test
    @Tag("slow")
    void shouldReleaseResourcesOfEachNodeInstance() throws IOException
    {
        assertEquals(1, mappedCount());
        log.close();
        log.close();
        assertEquals(0, mappedCount());
        assertThrows(IndexOutOfBoundsException.class, () -> log.appendedSequence());

        try (BelayReader reader = BelayReader.connect(
            new BelayReader.Context().aeronDirectoryName(directory.toString()).markets(MARKETS.get(0))))
        {
            for (int life = 1; life < 3; life++)
            {
                show(77 + life);
                while (life != reader.reconnectCount())
                {
                    reader.await((frame) -> {}, 1, 10_000_000);
                }

                assertEquals(1, mappedCount());
            }
        }

        assertEquals(0, mappedCount());
    }

    @Test
    void shouldReportTheLagWhileAnotherThreadClosesTheReader() throws InterruptedException
    {
        for (int round = 0; round < 300; round++)
        {
            writer.heartbeat();
            final BelayReader reader = BelayReader.connect(new BelayReader.Context().aeronDirectoryName(directory.toString()));
            reader.poll((frame) -> {}, 1);
            final Thread closer = new Thread(reader::close);
            closer.start();
            while (reader.isOpen())
            {
                assertTrue(reader.lagFrames() >= BelayReader.UNKNOWN_LAG);
                reader.isCaughtUp();
            }

            closer.join();
            assertEquals(BelayReader.UNKNOWN_LAG, reader.lagFrames());
        }
    }

    @Test
    @Timeout(60)
    void shouldEndTheWaitOfAReaderThatIsWoken() throws InterruptedException
    {
        try (BelayReader reader = BelayReader.connect(new BelayReader.Context().aeronDirectoryName(directory.toString())))
        {
            final Thread waker = new Thread(reader::wakeUp);
            waker.start();

            assertEquals(0, reader.await((frame) -> {}, 1, TimeUnit.DAYS.toNanos(1)));
            assertFalse(Thread.currentThread().isInterrupted());
            waker.join();
        }
    }

    @Test
    void shouldReportACorruptRecordOnlyOnceItsNodeProvesToBeAlive() throws IOException
    {
        corruptSecondEntry();
        readAll();
        readAll();
        assertEquals(upTo(1), sequences);

        writer.heartbeat();
        assertThrows(CorruptJournalException.class, this::readAll);
        assertEquals(upTo(1), sequences);
    }

    @Test
    void shouldReportDamageToNodeAndFailIfItIsNotRepaired() throws IOException
    {
        corruptSecondEntry();
        writer.announceRepairs();
        readAll();
        readAll();
        for (int i = 0; i < 100; i++)
        {
            writer.heartbeat();
            readAll();
        }

        assertEquals(2, writer.takeUnreadableSequence());
        writer.heartbeat();
        assertThrows(CorruptJournalException.class, this::readAll);
        assertEquals(upTo(1), sequences);
    }

    private void corruptSecondEntry() throws IOException
    {
        append(entries.frame("torn by a power cut"));
        journal.sync();
        log.close();
        show(78); // The new ring buffer is empty.
        log = new LocalLog(new LocalNodes(directory, null, MARKETS, null).choose());
        log.include(entries.marketId(), 1);
        final Path file = journal.cycles().get(0).path();
        journal.close();
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE))
        {
            channel.write(ByteBuffer.allocate(9), Files.readString(file, StandardCharsets.ISO_8859_1).indexOf("power cut"));
        }
    }

    @Test
    void shouldReadFilesFirstAndThenRingBuffer()
    {
        readAll();
        assertEquals(upTo(1), sequences);

        append(entries.frame("not synced, so only the ring has it"));
        append(entries.frame("nor this"));
        readAll();

        assertEquals(upTo(3), sequences);
    }

    @Test
    void shouldRedeliverDeclinedEntry()
    {
        readAll();
        append(entries.frame("from the ring"));
        assertEquals(0, log.poll((sequence, buffer, offset, length) -> false, 3));
        readAll();

        assertEquals(upTo(2), sequences);
    }

    @Test
    void shouldReadFromFilesWhenRingBufferIsOverwritten()
    {
        readAll();
        append(entries.frame("a"));
        readAll();
        for (int i = 0; i < 40; i++)
        {
            append(entries.frame(new byte[LONG_FRAME]));
        }

        journal.sync();
        readAll();
        append(entries.frame("live again"));
        readAll();

        assertEquals(upTo(43), sequences);
    }

    @Test
    void shouldStartInFileContainingFrameAfterTxid() throws IOException
    {
        for (int i = 0; i < 40; i++)
        {
            append(entries.frame(new byte[LONG_FRAME]));
        }

        journal.sync();
        while (journal.cycles().stream().filter((cycle) -> null != cycle.summary()).count() < 2)
        {
            journal.housekeeping().doWork();
        }

        for (long txid = 0; txid <= 40; txid++)
        {
            try (LocalLog behind = new LocalLog(new LocalNodes(directory, null, MARKETS, null).choose()))
            {
                behind.includeAfter(entries.marketId(), txid);
                final long ahead = txid + 2 - behind.nextSequence(); // The first sequence is the start of an epoch.
                assertTrue(ahead >= 0 && ahead <= 16, () -> "begins " + ahead + " entries early");
            }
        }
    }

    @Test
    void shouldReadLargestFittingEntryFromRingBuffer()
    {
        readAll();
        final int most = LiveLog.RING_BYTES / 8;
        append(entries.frame(new byte[most - Entry.FRAME_BYTES_OFFSET]));
        assertEquals(most, entries.length());
        readAll();

        assertEquals(upTo(2), sequences); // The entry is not in a file yet.
    }

    @Test
    void shouldReadOversizedEntryFromFiles()
    {
        readAll();
        append(entries.frame(new byte[LiveLog.RING_BYTES / 8]));
        append(entries.frame("behind it"));
        journal.sync();
        readAll();

        assertEquals(upTo(3), sequences);
    }

    @Test
    void shouldComputeRecordDistanceAcrossTypeWraparound()
    {
        for (final long sequence : List.of(1L, LiveLog.TYPES - 1, LiveLog.TYPES, 5 * LiveLog.TYPES + 3))
        {
            assertEquals(0, LiveLog.ahead(LiveLog.type(sequence), sequence));
            assertEquals(7, LiveLog.ahead(LiveLog.type(sequence + 7), sequence));
            assertEquals(-7, LiveLog.ahead(LiveLog.type(sequence + LiveLog.TYPES - 7), sequence));
        }
    }
}
