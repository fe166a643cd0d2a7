package io.belay.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

import io.belay.journal.cycle.JournalPaths;
import io.belay.wire.FuzzRun;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens randomly corrupted journals. Opening must either fail with a helpful message, or yield the original entries in order,
 * including every entry that a later one proves to have been fsynced. {@code belay verify} must reject every journal that cannot
 * be opened.
 * <p>
 * For a long run, use {@code -Dtest='*RecoveryFuzzTest' -Dbelay.fuzz.seconds=3600}; see {@link FuzzRun}.
 */
class RecoveryFuzzTest
{
    private static final int ROUNDS = 30;
    private static final Duration OPENED_WITHIN = Duration.ofSeconds(60);

    @TempDir
    private Path directory;
    private final List<FuzzImage> images = new ArrayList<>();
    private int copies;

    /** Overridden by the subclass that tests the write mode QUEUE. */
    WriteMode mode()
    {
        return WriteMode.DIRECT;
    }

    @BeforeEach
    void write() throws IOException
    {
        for (final boolean isRetired : new boolean[]{false, true})
        {
            for (final boolean isCleanStop : new boolean[]{false, true})
            {
                final Path place = directory.resolve("retired-" + isRetired + "-in-order-" + isCleanStop);
                images.add(FuzzImage.write(place, mode(), isRetired, isCleanStop));
            }
        }
    }

    @Test
    void shouldOpenIntactJournal() throws Exception
    {
        for (final FuzzImage image : images)
        {
            final Path copy = image.copy(nextCopy());
            assertEquals(0, FuzzImage.verify(copy));
            assertTrue(IntactEntries.in(copy).count() >= image.syncedSequence() - image.firstSequence() + 1);
            try (ChronicleJournal journal = open(copy, Long.MAX_VALUE))
            {
                assertTrue(journal.durableSequence() >= image.syncedSequence());
                assertEquals(journal.durableSequence(), Journals.readAll(journal.newReader(image.firstSequence())));
            }
        }
    }

    @Test
    void shouldRefuseOrDeliverOriginalEntriesAfterAnyCorruption()
    {
        FuzzRun.of("journal " + mode(), ROUNDS, random ->
        {
            final FuzzImage image = images.get(random.nextInt(images.size()));
            final Path copy = image.copy(nextCopy());
            final String what = JournalCorruptor.corrupt(copy, random);
            try
            {
                return assertTimeoutPreemptively(OPENED_WITHIN, () -> isRefused(image, copy, random), what);
            }
            catch (final AssertionError | Exception ex)
            {
                throw new AssertionError(what + ex, ex);
            }
            finally
            {
                PowerCutTest.delete(copy);
            }
        });
    }

    private Path nextCopy()
    {
        return directory.resolve("copy-" + ++copies);
    }

    private ChronicleJournal open(final Path root, final long checkedBytes)
    {
        return FuzzImage.open(FuzzImage.config(root, mode()).withCheckedBytes(checkedBytes));
    }

    private boolean isRefused(final FuzzImage image, final Path root, final Random random) throws IOException
    {
        final IntactEntries intactEntries = IntactEntries.in(root);
        final int verified = FuzzImage.verify(root);
        assertTrue(0 == verified || 3 == verified || 6 == verified, () -> "verify answers " + verified);
        final long checkedBytes = random.nextBoolean() ? Long.MAX_VALUE : 0;
        try
        {
            FuzzImage.checkHeap(() -> open(root, checkedBytes), journal ->
            {
                checkContent(journal, image, intactEntries);
                checkAppends(journal);
            });
        }
        catch (final JournalException ex)
        {
            FuzzImage.checkMessage(ex, root);
            final boolean isOfLock = Files.isDirectory(root.resolve(JournalPaths.LOCK)); // No entry is missing then.
            assertTrue(isOfLock || 0 != verified, () -> "verify found nothing, but: " + ex.getMessage());

            return true;
        }

        return false;
    }

    private static void checkContent(
        final ChronicleJournal journal, final FuzzImage image, final IntactEntries intactEntries)
    {
        final long last = journal.durableSequence();
        final long first = journal.cycles().get(0).firstSequence();
        assertTrue(last <= image.lastSequence(), () -> last + " of " + image.lastSequence());
        assertEquals(last, Journals.readAll(journal.newReader(first)));
        if (last > 0)
        {
            assertEquals(image.firstSequence(), first);
            assertEquals(last, journal.markets().get(Frames.MARKET).lastTxid());
        }

        assertTrue(last >= intactEntries.sealedSequence(), () -> last + " of " + intactEntries.sealedSequence() + " sealed");
        final List<Cycle> cycles = journal.cycles();
        final String file = cycles.size() < 2 ? "" : "" + cycles.get(cycles.size() - 2).path().getFileName();
        assertNull(intactEntries.proofOf(last + 1, file), () -> "opened up to sequence " + last);
    }

    private static void checkAppends(final ChronicleJournal journal)
    {
        final long last = journal.durableSequence();
        Journals.append(journal, new Frames(), 3, 100);
        journal.sync();
        assertEquals(last + 3, Journals.readAll(journal.newReader(Math.max(1, last - 10))));
    }
}
