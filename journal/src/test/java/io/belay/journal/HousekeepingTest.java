package io.belay.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HousekeepingTest
{
    private static final int RELAXED = 1;

    @TempDir
    private Path directory;
    private final Frames frames = new Frames();
    private final List<Long> parks = new ArrayList<>();
    private final HousekeepingIdleStrategy idle = new HousekeepingIdleStrategy(parks::add);

    private ChronicleJournal open()
    {
        return new Journals(WriteMode.DIRECT).open(directory.resolve("journal"));
    }

    private void fill(final ChronicleJournal journal, final int files)
    {
        while (journal.cycles().size() < files)
        {
            Journals.append(journal, frames, 1, 10_000);
        }

        journal.sync();
    }

    @Test
    void shouldNotBeUrgentWhileCurrentFileIsAlmostEmpty()
    {
        try (ChronicleJournal journal = open())
        {
            Journals.append(journal, frames, 1, 10_000);
            journal.sync();
            assertFalse(journal.isNextCycleReady());

            // Housekeeping is urgent until the next file is prepared as far as the current one is written.
            int work = journal.housekeeping().doWork();
            assertEquals(JournalHousekeeping.URGENT, work);
            work = journal.housekeeping().doWork();
            while (0 < work)
            {
                assertEquals(RELAXED, work);
                work = journal.housekeeping().doWork();
            }

            assertTrue(journal.isNextCycleReady());
        }
    }

    @Test
    void shouldBeUrgentWhenCurrentFileIsFourFifthsFull()
    {
        try (ChronicleJournal journal = open())
        {
            Journals.append(journal, frames, 30, 10_000);
            journal.sync();
            assertEquals(1, journal.cycles().size());
            while (!journal.isNextCycleReady())
            {
                assertEquals(JournalHousekeeping.URGENT, journal.housekeeping().doWork());
            }

            Journals.runHousekeeping(journal);
            assertNull(journal.cycles().get(0).summary(), "the file is followed, but not sealed while it grows");
        }
    }

    @Test
    void shouldPrepareTheNextFileBeforeItSealsWhenBothAreUrgent()
    {
        try (ChronicleJournal journal = open())
        {
            fill(journal, 2);
            Journals.append(journal, frames, 30, 10_000);
            journal.sync();
            while (!journal.isNextCycleReady())
            {
                assertNull(journal.cycles().get(0).summary());
                assertEquals(JournalHousekeeping.URGENT, journal.housekeeping().doWork());
            }

            while (null == journal.cycles().get(0).summary())
            {
                assertEquals(JournalHousekeeping.URGENT, journal.housekeeping().doWork());
            }
        }
    }

    @Test
    void shouldBeUrgentWhenSeveralFilesAwaitSealing()
    {
        try (ChronicleJournal journal = open())
        {
            fill(journal, 4);
            while (null == journal.cycles().get(1).summary())
            {
                assertEquals(JournalHousekeeping.URGENT, journal.housekeeping().doWork());
            }

            assertNotNull(journal.cycles().get(0).summary());
        }
    }

    @Test
    void shouldReleaseFileBeingSealedOnClose()
    {
        int pieces = 0;
        try (ChronicleJournal twin = new Journals(WriteMode.DIRECT).open(directory.resolve("twin")))
        {
            fill(twin, 2);
            while (null == twin.cycles().get(0).summary())
            {
                twin.housekeeping().doWork();
                pieces++;
            }
        }

        try (ChronicleJournal journal = open())
        {
            fill(journal, 2);
            for (int i = 2; i < pieces; i++) // The last piece writes the summary, the one before reads the file's end.
            {
                assertTrue(0 < journal.housekeeping().doWork());
            }

            assertNull(journal.cycles().get(0).summary());
        }

        try (ChronicleJournal journal = open())
        {
            while (0 < journal.housekeeping().doWork())
            {
                assertNull(journal.failure());
            }

            assertNotNull(journal.cycles().get(0).summary());
        }
    }

    @Test
    void shouldNotPauseDuringUrgentWork()
    {
        idle.idle(JournalHousekeeping.URGENT);

        assertEquals(List.of(), parks);
    }

    @Test
    void shouldPauseAfterEachNonUrgentStep()
    {
        idle.idle(RELAXED);
        idle.idle(RELAXED);

        assertEquals(List.of(HousekeepingIdleStrategy.PAUSE_NS, HousekeepingIdleStrategy.PAUSE_NS), parks);
    }

    @Test
    void shouldBackOffWhenIdle()
    {
        for (int i = 0; i < 20; i++)
        {
            idle.idle(0);
        }

        assertEquals(HousekeepingIdleStrategy.PARK_NS_MIN, parks.get(0));
        assertEquals(2 * HousekeepingIdleStrategy.PARK_NS_MIN, parks.get(1));
        assertEquals(HousekeepingIdleStrategy.PARK_NS_MAX, parks.get(19));

        idle.idle(RELAXED);
        idle.idle(0);
        assertEquals(HousekeepingIdleStrategy.PARK_NS_MIN, parks.get(21));
    }
}
