package io.belay.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

import io.belay.journal.cycle.CorruptionAdvice;
import io.belay.journal.cycle.CycleName;
import io.belay.journal.cycle.JournalPaths;
import io.belay.journal.cycle.SummaryFile;
import io.belay.journal.disk.IoRetry;
import io.belay.wire.Entry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class SealingTest
{
    private final Journals journals = new Journals(mode());
    private static final long OTHER = 99;

    @TempDir
    private Path directory;
    private final Frames frames = new Frames();
    private long nowMs = 1_800_000_000_000L;

    /** Overridden by the subclass that tests the write mode QUEUE. */
    WriteMode mode()
    {
        return WriteMode.DIRECT;
    }

    private ChronicleJournal open(final long retentionBytes)
    {
        return ChronicleJournal.open(journals.small(directory).withRetention(retentionBytes, 0), () -> nowMs);
    }

    private static void runHousekeeping(final ChronicleJournal journal)
    {
        while (0 < journal.housekeeping().doWork())
        {
            Thread.onSpinWait();
        }
    }

    private static void fill(final ChronicleJournal journal, final Frames frames, final int files)
    {
        final int target = journal.cycles().size() + files;
        while (journal.cycles().size() < target)
        {
            Journals.append(journal, frames, 20, 800);
        }

        journal.sync();
    }

    /** Writes and closes a journal of three files, and returns the first. */
    private Path firstSealedFile()
    {
        try (ChronicleJournal journal = open(0))
        {
            fill(journal, frames, 3);
            runHousekeeping(journal);

            return journal.cycles().get(0).path();
        }
    }

    @Test
    void shouldNotSealFileWithUnsyncedEntries()
    {
        try (ChronicleJournal journal = open(0))
        {
            Journals.append(journal, frames, 1000, 800);
            runHousekeeping(journal);
            assertTrue(journal.cycles().size() > 2);
            assertNull(journal.cycles().get(0).summary());

            journal.sync();
            runHousekeeping(journal);
            assertEquals(1, journal.cycles().stream().filter(cycle -> null == cycle.summary()).count());
        }
    }

    @Test
    void shouldNotSealFileBeforeNextFileHasDurableEntry()
    {
        try (ChronicleJournal journal = open(0))
        {
            while (journal.cycles().size() < 2)
            {
                journal.sync();
                Journals.append(journal, frames, 1, 800);
            }

            assertEquals(journal.cycles().get(1).firstSequence() - 1, journal.durableSequence());
            runHousekeeping(journal);
            assertNull(journal.cycles().get(0).summary(), "a summary says that the next file is there");

            journal.sync();
            runHousekeeping(journal);
            assertTrue(null != journal.cycles().get(0).summary());
        }
    }

    @Test
    void shouldSummarizeSealedFile() throws Exception
    {
        try (ChronicleJournal journal = open(0))
        {
            journal.append(frames.buffer(), 0, frames.epochStart(OTHER, 1 << 16, 1, 1));
            journal.append(frames.buffer(), 0, frames.epochEstablished(OTHER, 1 << 16, 2, 0));
            for (int i = 1; i <= 2000; i++)
            {
                journal.append(frames.buffer(), 0, frames.frame(OTHER, 2 + i, i, 700));
            }

            journal.sync();
            runHousekeeping(journal);

            final CycleSummary first = journal.cycles().get(0).summary();
            final CycleSummary second = journal.cycles().get(1).summary();
            assertEquals(1, first.firstSequence());
            assertEquals(first.lastSequence() + 1, second.firstSequence());
            assertEquals(1, first.market(OTHER).firstPosition());
            assertEquals(1, first.market(OTHER).firstTxid());
            assertEquals(first.lastSequence(), first.market(OTHER).lastPosition());
            assertEquals(first.lastSequence() - 2, first.market(OTHER).lastTxid());
            assertEquals(first.entries(), first.market(OTHER).entries());
            assertEquals(second.firstSequence(), second.market(OTHER).firstPosition());
            assertTrue(second.epochs().get(0).established());
            assertEquals(22, second.epochs().get(0).standbyJournalId());
            assertEquals(nowMs, first.sealedMs());

            final Path path = journal.cycles().get(0).path();
            final byte[] bytes = Files.readAllBytes(path);
            assertEquals(
                first.sha256(), Sha256.digest(ByteBuffer.wrap(bytes, 0, (int)first.bytesLength())));
            assertEquals(first, SummaryFile.read(path));
        }
    }

    /** One message of a summary holds 65,534 epochs, and 0.3.0 stopped sealing beyond that. */
    @Test
    void shouldSealAndDeleteFilesWithMoreEpochsThanOneMessageHolds()
    {
        final int marketCount = 1_000;
        final int epochCount = 66;
        try (ChronicleJournal journal = open(0))
        {
            for (int epoch = 1; epoch <= epochCount; epoch++)
            {
                for (int market = 0; market < marketCount; market++)
                {
                    journal.append(frames.buffer(), 0, frames.epochStart(OTHER + market, (long)epoch << 16, epoch, 1));
                }
            }

            fill(journal, frames, 3);
        }

        final long lastEpochStart = (long)marketCount * epochCount;
        try (ChronicleJournal journal = open(1))
        {
            fill(journal, frames, 1);
            runHousekeeping(journal);

            assertEquals(1, journal.cycles().stream().filter(cycle -> null == cycle.summary()).count());
            assertTrue(journal.firstSequence() > lastEpochStart, "retention has deleted all epoch starts");
        }

        try (ChronicleJournal journal = open(0))
        {
            for (int market = 0; market < marketCount; market++)
            {
                final EpochChain chain = journal.markets().get(OTHER + market).chain();
                assertEquals(epochCount, chain.size());
                assertEquals((long)epochCount << 16, chain.epoch(epochCount - 1));
            }
        }
    }

    @Test
    void shouldRecoverSameMarketStateFromSummariesAsFromEntries()
    {
        final List<Long> expected = new ArrayList<>();
        try (ChronicleJournal journal = open(0))
        {
            journal.append(frames.buffer(), 0, frames.epochStart(OTHER, 5 << 16, 1, 1));
            journal.append(frames.buffer(), 0, frames.frame(OTHER, 2, 1, 700));
            fill(journal, frames, 2);
            journal.append(frames.buffer(), 0, frames.frame(OTHER, 3, 2, 700));
            journal.append(frames.buffer(), 0, frames.epochStart(OTHER, 9 << 16, 4, 3));
            journal.append(frames.buffer(), 0, frames.superseded(OTHER, 3, 2));
            fill(journal, frames, 2);
            runHousekeeping(journal);
            expected.addAll(state(journal));
        }

        try (ChronicleJournal journal = open(0))
        {
            assertEquals(expected, state(journal));
            assertFalse(journal.markets().get(OTHER).chain().isEstablished(0));
            assertEquals(9 << 16, journal.markets().get(OTHER).highestEpoch(), "a dead epoch's number stays used");
        }
    }

    private static List<Long> state(final Journal journal)
    {
        final MarketHistory other = journal.markets().get(OTHER);
        final MarketHistory main = journal.markets().get(Frames.MARKET);

        return List.of(
            other.lastPosition(), other.lastTxid(), other.lastEpoch(), other.lastHlc(), other.committedTxid(),
            other.chain().epoch(0), (long)other.chain().size(), main.lastPosition(), main.lastTxid(), main.lastHlc());
    }

    @Test
    void shouldDetectCorruptionOnReadInSealedFileNotCheckedAtOpen() throws Exception
    {
        final Path file = damageTheFirstOfFour();
        final JournalConfig config = journals.small(directory).withCheckedBytes(Files.size(file));
        try (ChronicleJournal journal = ChronicleJournal.open(config, () -> nowMs);
            JournalReader reader = journal.newReader(1))
        {
            final String message = assertThrows(
                CorruptJournalException.class,
                () -> reader.poll((sequence, buffer, offset, length) -> true, Integer.MAX_VALUE)).getMessage();
            final Path settled = directory.resolve(JournalPaths.CYCLES).resolve(file.getFileName());
            assertTrue(message.startsWith(settled + " has a wrong checksum at offset "), message);
            assertTrue(message.contains(", where sequence " + reader.nextSequence() + " should be. "), message);
            assertTrue(message.endsWith(CorruptionAdvice.RESTORE), message);
        }
    }

    @Test
    void shouldRefuseToOpenWhenCheckedSealedFileIsCorrupt() throws Exception
    {
        final Path file = damageTheFirstOfFour();

        final String message = assertThrows(CorruptJournalException.class, () -> open(0).close()).getMessage();
        assertTrue(message.contains(" is lost: " + file + " can be read up to offset "), message);
        assertTrue(message.endsWith(CorruptionAdvice.RESTORE), message);
    }

    private Path damageTheFirstOfFour() throws IOException
    {
        final Path first = firstSealedFile();
        final byte[] bytes = Files.readAllBytes(first);
        bytes[300_000] ^= 1;
        Files.write(first, bytes);

        return first;
    }

    @Test
    void shouldReportMissingFileToReader() throws Exception
    {
        try (ChronicleJournal journal = open(0))
        {
            fill(journal, frames, 3);
            final Path second = journal.cycles().get(1).path();
            Files.delete(second);
            for (final JournalReader reader :
                List.of(journal.newReader(1), JournalFiles.open(directory).newReader(1)))
            {
                final String message = assertThrows(
                    CorruptJournalException.class,
                    () -> reader.poll((sequence, buffer, offset, length) -> true, Integer.MAX_VALUE)).getMessage();
                assertTrue(message.contains(directory.toString()), message);
                assertTrue(message.contains("equence " + reader.nextSequence()), message);
                assertTrue(message.contains("`belay verify`"), message);
                reader.close();
            }
        }
    }

    @Test
    void shouldReportFileTruncatedBetweenPolls() throws Exception
    {
        try (ChronicleJournal journal = open(0); JournalReader reader = journal.newReader(1))
        {
            fill(journal, frames, 1);
            assertEquals(1, reader.poll((sequence, buffer, offset, length) -> true, 1));
            final Path path = journal.cycles().get(0).path();
            truncate(path, 4096);

            final String message = assertThrows(
                CorruptJournalException.class,
                () -> reader.poll((sequence, buffer, offset, length) -> true, Integer.MAX_VALUE)).getMessage();
            assertTrue(
                message.startsWith(path + " has an unexpected end of file (truncated while being read) at offset "), message);
            assertTrue(message.contains(", where sequence 2 should be. "), message);
        }
    }

    @Test
    void shouldReportFileTruncatedDuringPoll() throws Exception
    {
        try (ChronicleJournal journal = open(0); JournalReader reader = journal.newReader(1))
        {
            fill(journal, frames, 1);
            final Path path = journal.cycles().get(0).path();
            final String message = assertThrows(
                CorruptJournalException.class,
                () -> reader.poll(
                    (sequence, buffer, offset, length) -> 1 != sequence || truncate(path, 400_000),
                    Integer.MAX_VALUE)).getMessage();
            assertTrue(
                message.startsWith(path + " has an unexpected end of file (truncated while being read) at offset "), message);
            assertTrue(reader.nextSequence() > 100, "the remaining entries were not read");
        }
    }

    private static boolean truncate(final Path path, final long bytesLength)
    {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.WRITE))
        {
            return bytesLength == channel.truncate(bytesLength).size();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    @Test
    void shouldPersistStartMarkerBeforeDeletingFiles()
    {
        final StableDisk disk = new StableDisk();
        final Path root = directory.resolve("journal");
        final int[] cuts = {0};
        try (ChronicleJournal journal = ChronicleJournal.open(
            journals.small(root).withRetention(1 << 20, 0), () -> nowMs, JournalListener.NONE, disk))
        {
            fill(journal, frames, 8);
            final long last = journal.durableSequence();
            while (null == journal.cycles().get(journal.cycles().size() - 2).summary())
            {
                journal.housekeeping().doWork(); // Only then are the first files deleted.
            }

            disk.beforeFsync(() -> openAfterCut(disk, root, cuts[0]++, last));
            runHousekeeping(journal);
            disk.beforeFsync(() -> { });
            assertNull(journal.failure(), "an image could not be opened");
            assertTrue(journal.firstSequence() > 1);
            assertTrue(cuts[0] > 8);
        }
    }

    private void openAfterCut(final StableDisk disk, final Path root, final int cut, final long last)
    {
        final Path image = directory.resolve("image-" + cut);
        try
        {
            // Directory entries that were not fsynced survive at random.
            disk.cut(root, image, new Random(cut), 0);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }

        try (ChronicleJournal found = ChronicleJournal.open(journals.small(image), () -> nowMs))
        {
            assertEquals(last, Journals.readAll(found.newReader(found.firstSequence())));
        }
    }

    @Test
    void shouldDeleteNothingWhenMarkerCannotBeWritten() throws Exception
    {
        try (ChronicleJournal journal = open(1 << 20))
        {
            Files.createDirectories(directory.resolve(JournalPaths.RETAINED_FROM).resolve("in the way"));
            fill(journal, frames, 6);
            runHousekeeping(journal);
            assertEquals(1, journal.firstSequence());
            assertNull(journal.failure());

            Files.delete(directory.resolve(JournalPaths.RETAINED_FROM).resolve("in the way"));
            Files.delete(directory.resolve(JournalPaths.RETAINED_FROM));
            nowMs += IoRetry.WAIT_MS;
            runHousekeeping(journal);
            assertTrue(journal.firstSequence() > 1);
        }
    }

    @Test
    void shouldFindStartSequenceForPosition()
    {
        try (ChronicleJournal journal = open(0))
        {
            fill(journal, frames, 4);
            runHousekeeping(journal);
            final long last = journal.appendedSequence();
            for (long position = 1; position <= last; position += 7)
            {
                final long sequence = journal.sequenceNotAfter(Frames.MARKET, position);
                assertTrue(sequence <= position, sequence + " for " + position);
                assertTrue(position - sequence < 1200, sequence + " for " + position);
            }

            assertTrue(journal.sequenceNotAfter(Frames.MARKET, last + 100) > last - 1200);
        }
    }

    @Test
    void shouldFindLiveEntryAtSupersededPosition()
    {
        try (ChronicleJournal journal = open(0))
        {
            fill(journal, frames, 2);
            final long last = journal.appendedSequence();
            final long back = last / 4;
            journal.append(frames.buffer(), 0, frames.superseded(Frames.MARKET, back, back));
            for (long i = back; journal.cycles().size() < 5; i++)
            {
                journal.append(frames.buffer(), 0, frames.frame(Frames.MARKET, i, i, 800));
            }

            journal.sync();
            runHousekeeping(journal);
            for (long position = 1; position <= journal.markets().get(Frames.MARKET).lastPosition(); position += 11)
            {
                assertTrue(
                    journal.sequenceNotAfter(Frames.MARKET, position) <= liveSequence(journal, position),
                    "position " + position);
            }
        }
    }

    private static long liveSequence(final Journal journal, final long position)
    {
        final long[] live = {0};
        try (JournalReader reader = journal.newReader(1))
        {
            reader.poll((sequence, buffer, offset, length) ->
            {
                if (Entry.WAL_FRAME == Entry.templateId(buffer, offset) && Entry.position(buffer, offset) == position)
                {
                    live[0] = sequence;
                }

                return true;
            }, Integer.MAX_VALUE);
        }

        return live[0];
    }

    @Test
    void shouldReportRetentionRatherThanCorruptionWhenNextFileIsDeleted() throws Exception
    {
        try (ChronicleJournal journal = open(1 << 20))
        {
            fill(journal, frames, 1);
            try (JournalReader behind = journal.newReader(1))
            {
                assertEquals(1, behind.poll((sequence, buffer, offset, length) -> true, 1));
                fill(journal, frames, 8);
                runHousekeeping(journal);
                final long first = journal.firstSequence();

                assertThrows(EntryRetiredException.class, () -> readOn(behind));
                assertTrue(behind.nextSequence() < first, () -> behind.nextSequence() + " of " + first);
            }
        }
    }

    private static void readOn(final JournalReader reader)
    {
        while (reader.poll((sequence, buffer, offset, length) -> true, 10) > 0)
        {
            // Until it ends or throws.
        }
    }

    @Test
    void shouldDeleteTheOldestFilesWhenTheJournalIsTooLarge() throws Exception
    {
        final long first;
        try (ChronicleJournal journal = open(1 << 20); JournalReader behind = journal.newReader(1))
        {
            assertEquals(0, behind.poll((sequence, buffer, offset, length) -> true, 1));
            fill(journal, frames, 6);
            runHousekeeping(journal);

            first = journal.firstSequence();
            assertTrue(first > 1);
            final String message =
                assertThrows(EntryRetiredException.class, () -> journal.newReader(first - 1)).getMessage();
            assertTrue(message.contains("" + first), message);
            assertThrows(
                EntryRetiredException.class, () -> behind.poll((sequence, buffer, offset, length) -> true, 10));
            assertEquals(journal.appendedSequence(), Journals.readAll(journal.newReader(first)));
            assertEquals(journal.cycles().size(), JournalFiles.open(directory).paths().size());
            fill(journal, frames, 3);
        }

        try (ChronicleJournal journal = open(1 << 20))
        {
            assertEquals(journal.appendedSequence(), journal.markets().get(Frames.MARKET).lastTxid());
            assertEquals(first, journal.firstSequence());
        }
    }

    @Test
    void shouldKeepFilesUnderRetentionHold()
    {
        try (ChronicleJournal journal = open(1))
        {
            journal.retainFrom(1);
            fill(journal, frames, 4);
            runHousekeeping(journal);
            assertEquals(1, journal.firstSequence());

            journal.retainFrom(Long.MAX_VALUE);
            runHousekeeping(journal);
            assertEquals(2, journal.cycles().size());
        }
    }

    @Test
    void shouldKeepFilesNeededByAnyHolder()
    {
        try (ChronicleJournal journal = open(1); EntryHolder snapshots = journal.newHolder("snapshots"))
        {
            final EntryHolder reader = journal.newHolder("reader");
            reader.holdFrom(1);
            snapshots.holdFrom(Long.MAX_VALUE);
            journal.retainFrom(Long.MAX_VALUE);
            fill(journal, frames, 4);
            runHousekeeping(journal);
            assertEquals(1, journal.firstSequence());

            final long second = journal.cycles().get(1).firstSequence();
            snapshots.holdFrom(second);
            reader.close();
            reader.holdFrom(1);
            runHousekeeping(journal);
            assertEquals(second, journal.firstSequence());

            snapshots.holdFrom(Long.MAX_VALUE);
            runHousekeeping(journal);
            assertEquals(2, journal.cycles().size());
        }
    }

    /** The larger limit of two holders applies. Files beyond both limits are deleted, oldest first. */
    @Test
    void shouldLimitBytesRetainedForHolder()
    {
        try (ChronicleJournal journal = open(1))
        {
            journal.retainFrom(1);
            fill(journal, frames, 6);
            runHousekeeping(journal);
            final long all = journal.heldBytes(1);
            final EntryHolder reader = journal.newHolder("reader", all / 2);
            reader.holdFrom(1);
            journal.newHolder("none", 0).holdFrom(1);
            journal.retainFrom(Long.MAX_VALUE);
            runHousekeeping(journal);
            final long kept = journal.heldBytes(1);
            assertTrue(kept > all / 5 && kept <= all / 2, () -> kept + " bytes of " + all);
            assertTrue(journal.firstSequence() > 1, "the oldest are gone");
            assertEquals(0, journal.heldBytes(Long.MAX_VALUE));

            reader.holdFrom(journal.cycles().get(1).firstSequence());
            runHousekeeping(journal);
            assertTrue(journal.heldBytes(1) < kept, "files that are no longer needed are deleted");
            reader.close();
            runHousekeeping(journal);
            assertEquals(0, journal.heldBytes(1));
            assertEquals(2, journal.cycles().size());
        }
    }

    @Test
    void shouldRefuseToOpenWithoutSummaryOfDeletedFiles() throws Exception
    {
        try (ChronicleJournal journal = open(1 << 20))
        {
            fill(journal, frames, 6);
            runHousekeeping(journal);
        }

        for (final Path path : JournalFiles.open(directory).paths())
        {
            Files.deleteIfExists(CycleName.summary(path));
        }

        assertTrue(assertThrows(CorruptJournalException.class, () -> open(0).close())
            .getMessage().contains("unknown"));
    }

    @Test
    void shouldReportHeaderCorruptedBeforeSealing() throws Exception
    {
        try (ChronicleJournal journal = open(0))
        {
            fill(journal, frames, 2);
            try (FileChannel channel =
                FileChannel.open(journal.cycles().get(0).path(), StandardOpenOption.WRITE))
            {
                channel.write(ByteBuffer.allocate(WriteMode.DIRECT == mode() ? 256 << 10 : 8), 0);
            }

            runHousekeeping(journal);
            assertTrue(journal.failure().getMessage().contains("a wrong cycle header at offset"),
                journal.failure().getMessage());
        }
    }

    @Test
    void shouldReportObstructedSummaryPathUntilCleared() throws Exception
    {
        try (ChronicleJournal journal = open(0))
        {
            fill(journal, frames, 2);
            final Path summary = CycleName.summary(journal.cycles().get(0).path());
            Files.createDirectories(summary.resolve("in the way"));
            runHousekeeping(journal);
            final String message = journal.refusal();
            assertTrue(message.contains("the summary of " + journal.cycles().get(0).path()), message);
            assertTrue(message.contains("cannot be written"), message);
            assertNull(journal.failure());

            Files.delete(summary.resolve("in the way"));
            Files.delete(summary);
            nowMs += IoRetry.WAIT_MS;
            runHousekeeping(journal);
            assertNull(journal.refusal());
            assertNotNull(journal.cycles().get(0).summary());
        }
    }

    @Test
    void shouldReportPathThatIsNotARegularFile() throws Exception
    {
        final Path summary = CycleName.summary(firstSealedFile());
        Files.delete(summary);
        Files.createDirectory(summary);

        final String message = assertThrows(RuntimeException.class, () -> open(0).close()).getMessage();
        assertTrue(message.contains(summary + " is not a regular file: move it away"), message);
    }

    @Test
    void shouldRebuildOversizedSummary() throws Exception
    {
        try (FileChannel channel =
            FileChannel.open(CycleName.summary(firstSealedFile()), StandardOpenOption.WRITE))
        {
            channel.write(ByteBuffer.allocate(1), 4L << 30);
        }

        try (ChronicleJournal journal = open(0))
        {
            assertNull(journal.cycles().get(0).summary());
            runHousekeeping(journal);
            assertEquals(1, journal.cycles().get(0).summary().firstSequence());
        }
    }

    @Test
    void shouldNotifyListener()
    {
        final List<String> events = new ArrayList<>();
        final JournalListener listener = new JournalListener()
        {
            @Override
            public void onSync(final long durableSequence, final long durationNs)
            {
                assertTrue(durationNs > 0);
                events.add("sync " + durableSequence);
            }

            @Override
            public void onRoll(final int cycle, final long durationNs, final boolean wasReady)
            {
                events.add("roll " + wasReady);
            }

            @Override
            public void onSealed(final CycleSummary summary)
            {
                events.add("sealed " + summary.firstSequence());
            }
        };

        try (ChronicleJournal journal = ChronicleJournal.open(journals.small(directory), () -> nowMs, listener))
        {
            runHousekeeping(journal);
            assertTrue(journal.isNextCycleReady());
            fill(journal, frames, 1);
            fill(journal, frames, 1);
            runHousekeeping(journal);
        }

        assertEquals(List.of("roll true", "sync ", "roll false", "sync ", "sealed 1", "sealed "),
            events.stream().map(line -> line.startsWith("sealed 1") ? "sealed 1" :
                line.replaceAll("(sync|sealed) \\d+", "$1 ")).toList(), () -> "" + events);
    }

    @Test
    void shouldReadASummaryAgainOnlyIfItsFileHasChanged() throws Exception
    {
        final Path first = firstSealedFile();
        final JournalFiles files = JournalFiles.open(directory);
        final CycleSummary second = files.cycles().get(1).summary();
        Files.write(CycleName.summary(first), new byte[1]);

        files.refresh();

        assertNull(files.cycles().get(0).summary());
        assertSame(second, files.cycles().get(1).summary());
    }
}
