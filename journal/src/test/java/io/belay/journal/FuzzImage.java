package io.belay.journal;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.Supplier;

import com.sun.management.ThreadMXBean;
import io.belay.journal.cycle.JournalPaths;
import org.agrona.concurrent.SystemEpochClock;

/**
 * A journal for fuzzing, small enough to copy for each round. It has cycle files from two runs, summaries for most of them, and
 * marker files.
 *
 * @param root the journal's directory.
 * @param firstSequence the first retained sequence.
 * @param syncedSequence the last fsynced sequence.
 * @param lastSequence the last appended sequence.
 */
record FuzzImage(Path root, long firstSequence, long syncedSequence, long lastSequence)
{
    /** An unused process id, so that readers do not wait for a writer. */
    private static final String DEAD_PID = "999999999";
    private static final long HEAP_BYTES_MAX = 64 << 20;
    private static final ThreadMXBean THREADS = (ThreadMXBean)ManagementFactory.getThreadMXBean();
    private static final int FILE_BYTES = 288 << 10;
    private static final int ENTRY_MAX = 2048;
    private static final int BATCH = 20;
    private static final int BATCHES = 36;
    private static final int RUN = 3;
    private static final int UNSYNCED = 7;

    /** Returns a configuration with very small cycle files. */
    static JournalConfig config(final Path root, final WriteMode mode)
    {
        return JournalConfig.of(root).withEntryBytesMax(ENTRY_MAX).withCycleBytes(FILE_BYTES).withReserveBytes(0)
            .withWriteMode(mode);
    }

    /** Opens a journal that skips every fsync, because these tests involve no power cut. */
    static ChronicleJournal open(final JournalConfig config)
    {
        return RiggedDisk.open(
            config, SystemEpochClock.INSTANCE, JournalListener.NONE, RiggedDisk.Omission.EVERY_FSYNC, () -> { });
    }

    /**
     * Creates an image.
     *
     * @param directory receives the image and the journal that it is copied from.
     * @param mode the write mode.
     * @param isRetired whether retention has deleted the first files.
     * @param isCleanStop true for a journal that was closed, false for one whose process was killed.
     */
    static FuzzImage write(
        final Path directory, final WriteMode mode, final boolean isRetired, final boolean isCleanStop)
        throws IOException
    {
        final Path root = directory.resolve("writer");
        final Path image = directory.resolve("image");
        final JournalConfig config = isRetired ?
            config(root, mode).withRetention(4L * FILE_BYTES, 0) : config(root, mode);
        try (ChronicleJournal journal = open(config))
        {
            fill(journal);
        }

        final long synced;
        final long first;
        try (ChronicleJournal journal = open(config))
        {
            fill(journal);
            synced = journal.durableSequence();
            first = journal.cycles().get(0).firstSequence();
            assertTrue(journal.cycles().size() > 3 && isRetired == first > 1, () -> journal.cycles() + "");
            if (!isCleanStop)
            {
                append(journal, UNSYNCED);
                PowerCutTest.copy(root, image);
            }
        }

        if (isCleanStop)
        {
            PowerCutTest.copy(root, image);
        }

        Files.writeString(image.resolve(JournalPaths.LOCK), DEAD_PID, StandardCharsets.US_ASCII);

        return new FuzzImage(image, first, synced, isCleanStop ? synced : synced + UNSYNCED);
    }

    private static void fill(final ChronicleJournal journal)
    {
        for (int batch = 0; batch < BATCHES; batch++)
        {
            append(journal, BATCH);
            journal.sync();
            while (0 < journal.housekeeping().doWork())
            {
                Thread.onSpinWait();
            }
        }
    }

    private static void append(final ChronicleJournal journal, final int count)
    {
        final Frames frames = new Frames();
        for (int left = count; left > 0; left -= RUN)
        {
            Journals.appendMixed(journal, frames, Math.min(left, RUN), (int)((journal.appendedSequence() + 1) * 131 % 1500));
        }
    }

    Path copy(final Path target) throws IOException
    {
        PowerCutTest.copy(root, target);

        return target;
    }

    /** Returns the exit status of {@code belay verify}. */
    static int verify(final Path root)
    {
        return Verification.of(root).exitCode();
    }

    /** Opens a journal, asserts that this allocated a bounded amount of heap, and passes the journal to the consumer. */
    static void checkHeap(final Supplier<ChronicleJournal> opening, final Consumer<ChronicleJournal> then)
    {
        final long beginBytes = THREADS.getCurrentThreadAllocatedBytes();
        try (ChronicleJournal journal = opening.get())
        {
            final long bytes = THREADS.getCurrentThreadAllocatedBytes() - beginBytes;
            assertTrue(bytes < HEAP_BYTES_MAX, () -> bytes + " bytes of heap were allocated to open the journal");
            then.accept(journal);
        }
    }

    /** Asserts that the error message names the journal and a remedy. */
    static void checkMessage(final JournalException refusal, final Path root)
    {
        final String message = refusal.getMessage();
        assertTrue(message.contains(root.toString()), message);
        assertTrue(message.matches("(?s).*([Mm]ove|Free disk space|Delete nothing|use a newer|Check the|Look at).*"), message);
    }
}
