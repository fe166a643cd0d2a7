package io.belay.journal;

import io.belay.journal.cycle.JournalPaths;
import io.belay.journal.disk.KernelDisk;
import io.belay.journal.disk.MachineClock;
import io.belay.journal.tools.WalEntries;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Retention by age follows the elapsed time, and ignores steps of the wall clock. */
class RetentionByAgeTest
{
    private static final long MINUTE_MS = TimeUnit.MINUTES.toMillis(1);
    private static final long AGE_MS = TimeUnit.HOURS.toMillis(1);
    private static final long DAY_MS = TimeUnit.DAYS.toMillis(1);
    private static final long TEN_YEARS_MS = 3650 * DAY_MS;

    @TempDir
    private Path directory;
    private final Frames frames = new Frames();
    private final WalEntries idleMarket = new WalEntries("IDLE");
    private final Journals journals = new Journals(WriteMode.QUEUE);
    private long wallMs = 1_800_000_000_000L;
    private long passingNs = 77;
    private long boot = 1;

    private ChronicleJournal open()
    {
        return ChronicleJournal.open(journals.small(directory).withRetention(0, AGE_MS),
            new MachineClock(() -> wallMs, () -> passingNs, boot), JournalListener.NONE, new KernelDisk());
    }

    private void pass(final long ms)
    {
        wallMs += ms;
        passingNs += TimeUnit.MILLISECONDS.toNanos(ms);
    }

    private void restartTheMachine(final long offMs)
    {
        wallMs += offMs;
        passingNs = 5;
        boot++;
    }

    /** Two more files, each a minute after the one before, of which all but the last are sealed. */
    private void fill(final ChronicleJournal journal)
    {
        for (int i = 0; i < 2; i++)
        {
            final int count = journal.cycles().size();
            while (journal.cycles().size() == count)
            {
                Journals.append(journal, frames, 20, 800);
            }

            journal.sync();
            runHousekeeping(journal);
            pass(MINUTE_MS);
        }
    }

    private static void runHousekeeping(final ChronicleJournal journal)
    {
        while (0 < journal.housekeeping().doWork())
        {
            Thread.onSpinWait();
        }

        assertNull(journal.failure());
    }

    private static void assertKept(final boolean isKept, final ChronicleJournal journal, final String why)
    {
        runHousekeeping(journal);
        assertEquals(isKept, 1 == journal.firstSequence(), why);
    }

    @Test
    void shouldKeepRecentFileSealedWhileClockWasBehind()
    {
        wallMs -= DAY_MS;
        try (ChronicleJournal journal = open())
        {
            fill(journal);
            wallMs += DAY_MS;
            assertKept(true, journal, "two minutes old, whatever the clock said");

            pass(AGE_MS);
            assertKept(false, journal, "as old as may be");
        }
    }

    @Test
    void shouldDeleteOldFileSealedWhileClockWasAhead()
    {
        wallMs += TEN_YEARS_MS;
        try (ChronicleJournal journal = open())
        {
            fill(journal);
            wallMs -= TEN_YEARS_MS;
            assertKept(true, journal, "two minutes old");

            pass(AGE_MS);
            assertKept(false, journal, "as old as may be");
        }
    }

    @Test
    void shouldCountTimeWhileJournalWasClosed()
    {
        try (ChronicleJournal journal = open())
        {
            fill(journal);
        }

        pass(AGE_MS / 2);
        wallMs += DAY_MS;
        try (ChronicleJournal journal = open())
        {
            assertKept(true, journal, "the clock was set while the node was down");
        }

        pass(AGE_MS / 2);
        try (ChronicleJournal journal = open())
        {
            assertKept(false, journal, "as old as may be");
        }
    }

    @Test
    void shouldCountMachineDowntimeOnceClockIsCorrected()
    {
        try (ChronicleJournal journal = open())
        {
            fill(journal);
        }

        restartTheMachine(5 * MINUTE_MS + TEN_YEARS_MS);
        try (ChronicleJournal journal = open())
        {
            assertKept(true, journal, "a clock that was just started may be wrong");
            pass(5 * MINUTE_MS);
            wallMs -= TEN_YEARS_MS;
            pass(6 * MINUTE_MS);
            assertKept(true, journal, "some 20 minutes old");
        }

        restartTheMachine(AGE_MS);
        try (ChronicleJournal journal = open())
        {
            assertKept(true, journal, "a clock that was just started may be wrong");
        }

        try (ChronicleJournal journal = open())
        {
            assertKept(true, journal, "and still may, when the node is started again");
            pass(11 * MINUTE_MS);
            assertKept(false, journal, "older than may be");
        }
    }

    /** No ages are recorded shortly after a reboot, or while an earlier release runs. */
    @Test
    void shouldNotCountDowntimeForFilesSealedAfterIt()
    {
        try (ChronicleJournal journal = open())
        {
            fill(journal);
        }

        restartTheMachine(DAY_MS);
        final long firstOfToday;
        try (ChronicleJournal journal = open())
        {
            firstOfToday = journal.appendedSequence() + 1;
            fill(journal);
            fill(journal);
        }

        restartTheMachine(MINUTE_MS);
        try (ChronicleJournal journal = open())
        {
            assertKept(true, journal, "a clock that was just started may be wrong");
            pass(11 * MINUTE_MS);
            assertKept(false, journal, "older than a day");
            assertTrue(journal.firstSequence() <= firstOfToday, "recent files are kept");
        }
    }

    @Test
    void shouldNotMistakeClockCorrectionForDowntime()
    {
        wallMs -= TEN_YEARS_MS;
        try (ChronicleJournal journal = open())
        {
            fill(journal);
            runHousekeeping(journal);
            pass(MINUTE_MS);
            wallMs += TEN_YEARS_MS;
            runHousekeeping(journal);
        }

        restartTheMachine(MINUTE_MS);
        try (ChronicleJournal journal = open())
        {
            assertKept(true, journal, "a clock that was just started may be wrong");
            pass(11 * MINUTE_MS);
            assertKept(true, journal, "a quarter of an hour old");
        }
    }

    /** The first release kept no ages. */
    @Test
    void shouldDeriveAgesOfOlderFilesFromTheirTimestamps() throws IOException
    {
        try (ChronicleJournal journal = open())
        {
            fill(journal);
            wallMs += TEN_YEARS_MS;
            fill(journal);
            wallMs -= TEN_YEARS_MS;
            fill(journal);
            pass(AGE_MS / 2);
            fill(journal);
        }

        assertTrue(Files.deleteIfExists(directory.resolve(JournalPaths.AGES)));
        wallMs += DAY_MS;
        try (ChronicleJournal journal = open())
        {
            assertKept(true, journal, "neither ten years nor a day old");
            pass(AGE_MS / 2);
            assertKept(false, journal, "older than may be");
            assertTrue(journal.cycles().size() > 3, "the youngest stay");
        }
    }

    @Test
    void shouldContinueWhenAgesCannotBePersisted() throws IOException
    {
        Files.createDirectories(directory.resolve(JournalPaths.AGES).resolve("in the way"));
        try (ChronicleJournal journal = open())
        {
            fill(journal);
            assertKept(true, journal, "two minutes old");
            pass(AGE_MS);
            assertKept(false, journal, "as old as may be");
        }
    }

    @Test
    void shouldExpireFramesOfAQuietJournalAndThenStopRolling()
    {
        try (ChronicleJournal journal = open())
        {
            Journals.append(journal, frames, 1, 100);
            idle(journal, 8);
            assertKept(true, journal, "not yet older than the limit");
            idle(journal, 5);
            assertKept(false, journal, "older than the limit by more than half");

            final long first = journal.firstSequence();
            idle(journal, 24);
            assertEquals(first, journal.firstSequence());
            assertEquals(2, journal.cycles().size());
        }
    }

    @Test
    void shouldKeepExpiringAndNumberingWhenRestartedMoreOftenThanTheAgeLimit()
    {
        try (ChronicleJournal journal = open())
        {
            Journals.append(journal, frames, 3, 100);
            journal.sync();
        }

        for (int restart = 0; restart < 4; restart++)
        {
            try (ChronicleJournal journal = open())
            {
                assertEquals(3, journal.markets().get(Frames.MARKET).lastTxid());
                idle(journal, 5);
                assertKept(0 == restart, journal, "after restart " + restart);
            }
        }
    }

    @Test
    void shouldNotRollByAgeWhileExpiredFilesAreRetained()
    {
        try (ChronicleJournal journal = open())
        {
            journal.retainFrom(1);
            for (int i = 0; i < 40; i++)
            {
                Journals.append(journal, frames, 1, 100);
                idle(journal, 1);
            }

            assertEquals(6, journal.cycles().size());
        }
    }

    /** Appends a control entry after each eighth of the limit, while the wall clock jumps back and forth. */
    private void idle(final ChronicleJournal journal, final int eighths)
    {
        for (int i = 0; i < eighths; i++)
        {
            runHousekeeping(journal);
            pass(AGE_MS / 8);
            wallMs += 0 == i % 2 ? DAY_MS : -2 * DAY_MS;
            runHousekeeping(journal);
            journal.append(idleMarket.ceilingLease(wallMs).buffer(), 0, idleMarket.length());
            journal.sync();
        }
    }
}
