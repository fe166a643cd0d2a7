package io.belay.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.belay.journal.disk.KernelDisk;
import io.belay.journal.internal.JournalPool;
import io.belay.journal.internal.SalvageReader;
import org.agrona.IoUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The reuse of retired files. */
@Tag("slow")
class FileReuseTest
{
    /** The first file is retired after two rolls, prepared after the third, and started by the fourth. */
    private static final int ROLLS_TO_REUSE = 4;
    private static final String RETIRED = ".*\\.retired";

    private final PoolRig rig = new PoolRig();
    @TempDir
    private Path directory;
    private JournalConfig config;

    @BeforeEach
    void open()
    {
        config = configIn("journal");
        rig.open(config);
    }

    @AfterEach
    void close()
    {
        rig.close();
    }

    @Test
    void shouldNotReuseAFileThatAReaderHasOpen() throws IOException
    {
        rig.roll(1);
        try (CycleFile file = CycleFile.open(rig.journal.cycles().get(0).path()))
        {
            final Sha256 before = file.sha256(PoolRig.CYCLE_BYTES);
            assertOnlyFirstFileIsNotReused(1);
            assertEquals(before, file.sha256(PoolRig.CYCLE_BYTES));
        }
    }

    /** Depending on the writer's pace after a roll, either retention or the preparation of the next file comes first. */
    @Test
    void shouldReuseEveryFileWhateverThePaceOfTheWriter()
    {
        final int cycleBytes = 8 << 20;
        rig.open(configIn("large").withCycleBytes(cycleBytes).withRetention(3L * cycleBytes, 0));
        long reusedBefore = 0;
        for (int i = 0; i < 12; i++)
        {
            reusedBefore = 6 == i ? rig.pool.reusedCount() : reusedBefore;
            rig.rollOnly();
            append(List.of(1000, 1, 150).get(i % 3), 1000);
            Journals.runHousekeeping(rig.journal);
        }

        assertEquals(6, rig.pool.reusedCount() - reusedBefore);
    }

    @Test
    void shouldNotReuseAFileWithAHardLink() throws IOException
    {
        final Path link = Files.createLink(directory.resolve("backup"), rig.newest());
        rig.roll(1);
        final byte[] before = Files.readAllBytes(link);
        assertOnlyFirstFileIsNotReused(1);
        assertArrayEquals(before, Files.readAllBytes(link));
    }

    @Test
    void shouldDetectAMappingWithoutADescriptorAndAnotherProcess() throws Exception
    {
        final KernelDisk disk = new KernelDisk();
        final Path file = Files.write(directory.resolve("file"), new byte[1]);
        final MappedByteBuffer map;
        try (FileChannel channel = FileChannel.open(file))
        {
            map = channel.map(FileChannel.MapMode.READ_ONLY, 0, 1);
        }

        assertFalse(disk.overwritesInPlace(directory) && disk.isUnshared(file));
        IoUtil.unmap(map);
        assertTrue(disk.isUnshared(file));

        final Process process = new ProcessBuilder("cat").redirectOutput(file.toFile()).start();
        assertFalse(disk.isUnshared(file));
        process.getOutputStream().close();
        process.waitFor();
        assertTrue(disk.isUnshared(file));
    }

    @Test
    void shouldNotReuseAFileWithAPayloadThatImitatesARecord()
    {
        new CutDisk().appendImitation(rig.journal, 1_000_000);
        assertOnlyFirstFileIsNotReused(0);
    }

    @Test
    void shouldNotReuseAFileThatIsOpenedWhileItWaits() throws IOException
    {
        rig.roll(2);
        try (CycleFile file = CycleFile.open(rig.files(RETIRED).get(0)))
        {
            assertEquals(1, file.firstSequence());
            assertOnlyFirstFileIsNotReused(2);
        }
    }

    @Test
    void shouldNotReuseAFileThatWasRetiredWhileTheGuardRefused()
    {
        rig.pool.guardReuse(() -> false);
        rig.roll(2);
        rig.pool.guardReuse(() -> true);
        assertOnlyFirstFileIsNotReused(2);
    }

    @Test
    void shouldRetireFilesWhileSealingIsBehind()
    {
        for (int i = 0; i < 8; i++)
        {
            rig.rollOnly();
        }

        while (1 == rig.journal.firstSequence())
        {
            assertEquals(JournalHousekeeping.URGENT, rig.journal.housekeeping().doWork());
        }
    }

    @Test
    void shouldRecoverWhenATornWriteExposesAStaleEndMark() throws IOException
    {
        rig.roll(ROLLS_TO_REUSE);
        append(100, 1000);
        final long last = rig.journal.durableSequence();
        final int end = CutDisk.endOffset(rig.journal);
        append(3, 1000);
        rig.close();
        Files.delete(config.directory().resolve("clean-stop"));
        overwrite(end, ByteBuffer.allocate(4).order(ByteOrder.LITTLE_ENDIAN).putFloat(0, -2.0f));

        rig.open(config);
        append(1, 1000);
        Journals.runHousekeeping(rig.journal);
        assertEquals(last + 1, Journals.readAll(rig.journal.newReader(rig.journal.firstSequence())));
        assertEquals(new Verification(0, 0), Verification.of(config.directory()));
    }

    @Test
    void shouldNotReuseAFileOfAnEarlierProcess() throws IOException
    {
        rig.roll(2);
        final Path retired = rig.files(RETIRED).get(0);
        final byte[] bytes = Files.readAllBytes(retired);
        rig.close();
        Files.write(retired, bytes, StandardOpenOption.CREATE_NEW); // A crash leaves it behind.

        rig.open(config);
        assertEquals(List.of(), rig.files(RETIRED));
        rig.roll(ROLLS_TO_REUSE - 1);
        assertEquals(0, rig.pool.reusedCount());
    }

    @Test
    void shouldNotKeepExpiredFramesUnderAnAgeLimit() throws IOException
    {
        rig.open(config.withRetention(PoolRig.CYCLE_BYTES, 3_600_000));
        rig.roll(ROLLS_TO_REUSE + 1);
        assertTrue(rig.journal.firstSequence() > 1);
        assertEquals(0, rig.pool.reusedCount());
        assertEquals(List.of(), rig.files(RETIRED));
    }

    @Test
    void shouldBoundTheRetiredFilesInNumberTimeAndSpace() throws IOException
    {
        rig.journal.retainFrom(1);
        rig.roll(PoolRig.FILES_MAX + 3);
        rig.journal.retainFrom(Long.MAX_VALUE);
        rig.idle(0);
        assertEquals(1, rig.files(RETIRED).size());
        rig.idle(3600, () -> rig.nowNs += 160_000_000); // The process was suspended for an hour.
        assertEquals(1, rig.files(RETIRED).size());
        rig.idle(0, () -> rig.nowNs += 160_000_000);
        assertEquals(0, rig.files(RETIRED).size());

        rig.roll(1);
        assertEquals(1, rig.files(RETIRED).size());
        rig.usableBytes = 5L * PoolRig.CYCLE_BYTES;
        rig.idle(1);
        assertEquals(0, rig.files(RETIRED).size());
    }

    @Test
    void shouldReportAFailureToEraseTheOldHeader() throws IOException
    {
        rig.failingName = ".retired";
        rig.roll(ROLLS_TO_REUSE - 1);
        assertNotNull(rig.journal.refusal());
        assertEquals(List.of(), rig.files("next.ready"));
    }

    @Test
    void shouldNotLetAStaleWordThatResemblesMetadataMisleadALiveReader() throws IOException
    {
        rig.roll(ROLLS_TO_REUSE);
        try (CycleFile file = CycleFile.open(rig.newest()))
        {
            final CycleCursor cursor = file.cursor();
            assertEquals(CycleCursor.Step.ENTRY, cursor.next());
            // As if the reader saw a sector that a write in progress has not reached. This is the high half of the double 2.0005.
            overwrite(cursor.nextOffset(), ByteBuffer.allocate(4).order(ByteOrder.LITTLE_ENDIAN).putInt(0, 0x4000_0106));
            assertEquals(CycleCursor.Step.DEFECT, cursor.next());

            append(1, 1000);
            assertEquals(CycleCursor.Step.ENTRY, cursor.next());
        }
    }

    @Test
    void shouldTreatALostWriteAsCorruptionAndSalvageTheRecordsAfterIt() throws IOException
    {
        append(12, 30_000);
        rig.roll(ROLLS_TO_REUSE);
        final byte[] stale = Files.readAllBytes(rig.newest());
        final int lost = new String(stale, StandardCharsets.ISO_8859_1).indexOf("BLAY", 200_000) - 4;
        final long first = rig.journal.durableSequence();
        append(200, 1000);
        append(1, 1000);
        overwrite(lost, ByteBuffer.wrap(stale, lost, 512)); // The head of a record that is as long as 27 new ones.

        final List<Long> salvaged = new ArrayList<>();
        try (JournalReader reader = SalvageReader.open(rig.journal, first))
        {
            while (reader.nextSequence() <= rig.journal.durableSequence())
            {
                reader.poll((sequence, buffer, offset, length) ->
                    0 == length || salvaged.add(sequence), 1000);
            }
        }

        assertTrue(200 == salvaged.size() || 201 == salvaged.size(), () -> salvaged.size() + " of 202");
        rig.close();
        Files.delete(config.directory().resolve("clean-stop"));
        assertThrows(CorruptJournalException.class, () -> rig.open(config));
    }

    @Test
    void shouldReportOnlyNewBytesAsATail() throws IOException
    {
        rig.roll(ROLLS_TO_REUSE);
        append(100, 1000);
        assertEquals(new Verification(0, 0), Verification.of(config.directory()));

        final int end = CutDisk.endOffset(rig.journal);
        append(3, 1000);
        final int written = CutDisk.endOffset(rig.journal) - end;
        overwrite(end, ByteBuffer.allocate(512));
        assertEquals(new Verification(0, written), Verification.of(config.directory()));
    }

    @Test
    void shouldKeepReusedFilesReadableWhereverAWriteEnds() throws IOException
    {
        rig.roll(2 * ROLLS_TO_REUSE);
        assertEquals(ROLLS_TO_REUSE + 1, rig.pool.reusedCount());
        append(100, 1000);
        for (int i = 0; i < 8; i++) // One of these ends exactly at the end of a block.
        {
            new CutDisk().appendSectors(rig.journal, 1);
            rig.journal.sync();
            assertEquals(rig.journal.durableSequence(),
                Journals.readAll(JournalFiles.open(config.directory()).newReader(rig.journal.firstSequence())));
        }

        rig.close();
        assertEquals(new Verification(0, 0), Verification.of(config.directory()));
        assertEquals(
            LongStream.rangeClosed(rig.journal.firstSequence() - 1, rig.journal.durableSequence()).boxed().toList(),
            QueuePreambleTest.tailedSequences(directory).stream().distinct().toList());
    }

    @Test
    void shouldRecoverFromATornWriteAtEveryFsync() throws IOException
    {
        for (int seed = 0; seed < (Boolean.getBoolean("belay.test.soak") ? 50 : 1); seed++)
        {
            final Random random = new Random(seed);
            final CutDisk disk = new CutDisk();
            final JournalConfig live = configIn(seed + "/journal");
            try (ChronicleJournal journal = disk.open(live, () -> 0))
            {
                final JournalPool pool = CutDisk.enablePool(journal, 1);
                disk.beforeFsync(() -> checkCut(disk, live, journal, random.nextLong()));
                for (int i = 0; i < 200 && pool.reusedCount() < 3; i++)
                {
                    disk.appendSectors(journal, 1 + random.nextInt(200));
                    Journals.append(journal, rig.frames, random.nextInt(5), random.nextInt(5000));
                    journal.sync();
                    Journals.runHousekeeping(journal);
                }

                assertEquals(3, pool.reusedCount());
            }
        }
    }

    private void checkCut(final CutDisk disk, final JournalConfig live, final ChronicleJournal journal, final long seed)
    {
        final JournalConfig image = configIn("image");
        try (PoolRig recovered = new PoolRig())
        {
            keepInodes(live.directory());
            if (1 == journal.firstSequence())
            {
                return;
            }

            disk.cut(live.directory(), image.directory(), seed);
            assertEquals(0, Verification.of(image.directory()).exitCode());
            recovered.open(image);
            final long last = Journals.readAll(recovered.journal.newReader(recovered.journal.firstSequence()));
            assertTrue(journal.durableSequence() <= last && last <= journal.appendedSequence(), () -> "recovered " + last);
        }
        catch (final IOException ex)
        {
            throw new AssertionError(ex);
        }

        IoUtil.delete(image.directory().toFile(), false);
    }

    /** The disk's model identifies files by their inode numbers, which ext4 would otherwise assign again at once. */
    private void keepInodes(final Path journal) throws IOException
    {
        try (Stream<Path> paths = Files.walk(journal))
        {
            for (final Path file : paths.filter(Files::isRegularFile).toList())
            {
                final Path link = directory.resolve("inode-" + Files.getAttribute(file, "unix:ino"));
                if (Files.notExists(link))
                {
                    Files.createLink(link, file);
                }
            }
        }
    }

    private void assertOnlyFirstFileIsNotReused(final int rollsSoFar)
    {
        rig.roll(ROLLS_TO_REUSE - rollsSoFar);
        assertEquals(0, rig.pool.reusedCount());
        rig.roll(1);
        assertEquals(1, rig.pool.reusedCount());
    }

    private JournalConfig configIn(final String name)
    {
        return PoolRig.config(directory.resolve(name)).withRetention(PoolRig.CYCLE_BYTES, 0);
    }

    private void append(final int count, final int payloadLength)
    {
        Journals.append(rig.journal, rig.frames, count, payloadLength);
        rig.journal.sync();
    }

    private void overwrite(final int offset, final ByteBuffer bytes) throws IOException
    {
        try (FileChannel channel = FileChannel.open(rig.newest(), StandardOpenOption.WRITE))
        {
            channel.write(bytes, offset);
        }
    }
}
