package io.belay.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.stream.Stream;

import io.belay.journal.cycle.CycleName;
import io.belay.journal.cycle.JournalPaths;
import io.belay.journal.disk.IoRetry;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Fails I/O that no acknowledged entry depends on, with any error text in any language. The journal must back off, and recover
 * automatically.
 */
@Tag("slow")
class RefusedWritesTest
{
    private static final String FULL = "Auf dem Gerät ist kein Speicherplatz mehr verfügbar";
    private static final String QUOTA = "Der zugewiesene Plattenplatz (Quota) ist überschritten";
    private static final String BROKEN = "Eingabe-/Ausgabefehler";

    @TempDir
    private Path directory;
    private final Frames frames = new Frames();
    private final RefusingDisk disk = new RefusingDisk();
    private long nowMs = 1_800_000_000_000L;

    enum Call
    {
        WRITE, FORCE, FORCE_DIRECTORY
    }

    /** Refuses one call for one kind of file. */
    private static final class RefusingDisk extends DelegatingDisk
    {
        private Call call;
        private String name = "";
        private String words;
        private int refusedCount;

        void refuse(final Call refusedCall, final String fileName, final String reason)
        {
            call = refusedCall;
            name = fileName;
            words = reason;
        }

        private void enter(final Call entered, final Path file) throws IOException
        {
            if (entered == call && file.getFileName().toString().contains(name))
            {
                refusedCount++;
                throw new FileSystemException(file.toString(), null, words);
            }
        }

        @Override
        public void write(final Path file, final FileChannel channel, final ByteBuffer bytes, final long offset)
            throws IOException
        {
            enter(Call.WRITE, file);
            super.write(file, channel, bytes, offset);
        }

        @Override
        public void fsyncFile(final Path file, final FileChannel channel) throws IOException
        {
            enter(Call.FORCE, file);
            super.fsyncFile(file, channel);
        }

        @Override
        public void fsyncDirectory(final Path forced) throws IOException
        {
            enter(Call.FORCE_DIRECTORY, forced);
            super.fsyncDirectory(forced);
        }
    }

    /** The failures that prevent the creation of the next file. */
    static Stream<Arguments> refusalsOfAFile()
    {
        return Stream.of(WriteMode.values()).flatMap((mode) -> Stream.of(
            Arguments.of(mode, Call.WRITE, "next.filling", FULL),
            Arguments.of(mode, Call.WRITE, "next.filling", QUOTA),
            Arguments.of(mode, Call.FORCE, "next.filling", QUOTA),
            Arguments.of(mode, Call.FORCE, "next.filling", BROKEN),
            Arguments.of(mode, Call.FORCE_DIRECTORY, JournalPaths.QUEUE, BROKEN)));
    }

    static Stream<Arguments> refusals()
    {
        return Stream.concat(refusalsOfAFile(), Stream.of(WriteMode.values()).flatMap((mode) -> Stream.of(
            Arguments.of(mode, Call.WRITE, CycleName.CLIENTS_SUFFIX, QUOTA),
            Arguments.of(mode, Call.FORCE, CycleName.CLIENTS_SUFFIX, BROKEN),
            Arguments.of(mode, Call.WRITE, CycleName.SUMMARY_SUFFIX, QUOTA),
            Arguments.of(mode, Call.FORCE, CycleName.SUMMARY_SUFFIX, FULL),
            Arguments.of(mode, Call.WRITE, JournalPaths.RETAINED_FROM, QUOTA),
            Arguments.of(mode, Call.FORCE, JournalPaths.RETAINED_FROM, BROKEN))));
    }

    @BeforeEach
    void name()
    {
        directory = directory.resolve("journal");
    }

    private ChronicleJournal open(final WriteMode mode)
    {
        return ChronicleJournal.open(
            new Journals(mode).small(directory).withRetention(1 << 20, 0), () -> nowMs, JournalListener.NONE, disk);
    }

    private void fill(final ChronicleJournal journal, final int files)
    {
        final int target = journal.cycles().size() + files;
        while (journal.cycles().size() < target)
        {
            Journals.append(journal, frames, 20, 800);
        }

        journal.sync();
    }

    private static void runHousekeeping(final ChronicleJournal journal)
    {
        while (0 < journal.housekeeping().doWork())
        {
            Thread.onSpinWait();
        }
    }

    @ParameterizedTest
    @MethodSource("refusals")
    void shouldResumeAutomaticallyWhenWritesSucceedAgain(
        final WriteMode mode, final Call call, final String name, final String words)
    {
        try (ChronicleJournal journal = open(mode))
        {
            fill(journal, 4);
            disk.refuse(call, name, words);
            runHousekeeping(journal);
            final String refusal = journal.refusal();
            assertTrue(refusal.contains(words), refusal);
            assertFalse(refusal.contains("its disk: " + words),
                () -> "the message does not name the failed operation: " + refusal);
            assertNull(journal.failure());

            final int refusedCount = disk.refusedCount;
            runHousekeeping(journal);
            assertEquals(refusedCount, disk.refusedCount, "it waits before it tries again");
            nowMs += 20 * IoRetry.WAIT_MS;
            runHousekeeping(journal);
            assertTrue(disk.refusedCount > refusedCount);
            assertEquals(refusal, journal.refusal(), "a repeated failure has the same message");

            disk.refuse(null, "", "");
            nowMs += 20 * IoRetry.WAIT_MS;
            runHousekeeping(journal);
            assertNull(journal.refusal());
            assertTrue(journal.hasRoom());
            assertTrue(journal.firstSequence() > 1);
            fill(journal, 2);
            runHousekeeping(journal);
            assertNotNull(journal.cycles().get(journal.cycles().size() - 2).summary());
            assertEquals(journal.appendedSequence(), Journals.readAll(journal.newReader(journal.firstSequence())));
        }

        open(mode).close();
    }

    @ParameterizedTest
    @MethodSource("refusalsOfAFile")
    void shouldRefuseAppendThatNeedsNewFileAndAcceptItLater(
        final WriteMode mode, final Call call, final String name, final String words)
    {
        try (ChronicleJournal journal = open(mode))
        {
            disk.refuse(call, name, words);
            final JournalFullException refusal = assertThrows(
                JournalFullException.class, () -> Journals.append(journal, frames, Integer.MAX_VALUE, 800));
            assertTrue(refusal.getMessage().contains(words), refusal.getMessage());
            final long last = journal.appendedSequence();
            disk.refuse(null, "", "");
            journal.sync();
            assertFalse(journal.hasRoom());
            nowMs += 20 * IoRetry.WAIT_MS;
            Journals.append(journal, frames, 1_000, 800);
            journal.sync();
            assertEquals(last + 1_000, Journals.readAll(journal.newReader(1)));
        }
    }

    /** Entries that are in flight when the disk fills up must still fit. */
    @Test
    void shouldReportNoSpaceWhileHalfAFileRemains()
    {
        try (ChronicleJournal journal = open(WriteMode.DIRECT))
        {
            disk.refuse(Call.WRITE, "next.filling", FULL);
            runHousekeeping(journal);
            assertTrue(journal.hasRoom(), "the present file is almost empty");
            while (journal.hasRoom())
            {
                Journals.append(journal, frames, 1, 800);
                journal.sync();
            }

            Journals.append(journal, frames, 200, 800);
            journal.sync();
            assertEquals(1, journal.cycles().size());
        }
    }

    @ParameterizedTest
    @EnumSource(WriteMode.class)
    void shouldCloseCleanlyWhenOnlyShutdownMarkerCannotBeWritten(final WriteMode mode)
    {
        final ChronicleJournal journal = open(mode);
        Journals.append(journal, frames, 20, 800);
        disk.refuse(Call.WRITE, JournalPaths.CLEAN_STOP, FULL);
        journal.close();
        assertEquals(1, disk.refusedCount);
        assertNull(journal.failure());
        assertEquals(20, journal.durableSequence());

        disk.refuse(null, "", "");
        try (ChronicleJournal again = open(mode))
        {
            assertEquals(20, Journals.readAll(again.newReader(1)));
        }
    }

    @Test
    void shouldFailPermanentlyWhenFsyncOfFinishedFileFails()
    {
        try (ChronicleJournal journal = open(WriteMode.QUEUE))
        {
            fill(journal, 2);
            disk.refuse(Call.FORCE, CycleName.SUFFIX, BROKEN);
            runHousekeeping(journal);
            assertTrue(journal.failure().getMessage().contains(BROKEN), journal.failure()::getMessage);
        }
    }
}
