package io.belay.node.runtime;

import io.belay.journal.ChronicleJournal;
import io.belay.journal.JournalConfig;
import io.belay.node.internal.TaskProblem;
import io.belay.support.internal.log.Loggers;
import io.belay.wire.Crc32c;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** When a background task counts as blocked, with a real journal and a clock that the test moves. */
class TaskMonitorTest
{
    private static final int FILE_BYTES = 512 << 10;
    private static final int ENTRY_BYTES = 60_000;

    private final List<String> log = new ArrayList<>();
    private long nowNs;
    private long freeBytes = Long.MAX_VALUE;
    private final TaskMonitor monitor = new TaskMonitor(() -> nowNs, (problems) -> { }, Loggers.to(log::add));
    private ChronicleJournal journal;

    @TempDir
    private Path directory;

    @BeforeEach
    void open()
    {
        final JournalConfig config = JournalConfig.of(directory).withEntryBytesMax(ENTRY_BYTES).withCycleBytes(FILE_BYTES)
            .withRetention(3L * FILE_BYTES, 0);
        journal = ChronicleJournal.open(config, () -> 1_800_000_000_000L + nowNs / 1_000_000);
        journal.retainFrom(1);
        monitor.watch(new SealingProbe(journal, config));
        monitor.watch(new RetentionProbe(journal, config, () -> List.of(
            new RetentionProbe.Hold("market IDLE", Long.MAX_VALUE, ""), new RetentionProbe.Hold("market OLD", 1, "act")),
            () -> freeBytes));
    }

    @AfterEach
    void close()
    {
        journal.close();
    }

    @Test
    void shouldBlockRetentionOnlyBeyondTwiceTheLimit()
    {
        fill(5);
        runHousekeeping();
        assertTrue(after(TimeUnit.HOURS.toNanos(1)).matches("retention WAITING market OLD retains [0-9,]+ bytes [^;]*"));
        assertEquals(List.of(), log);

        fill(3);
        runHousekeeping();
        assertTrue(after(RetentionProbe.GRACE_NS - 1).startsWith("retention WAITING"));
        assertTrue(after(1).startsWith("retention BLOCKED market OLD"));

        journal.retainFrom(Long.MAX_VALUE);
        runHousekeeping();
        assertEquals("", after(0));
        assertEquals(List.of("task retention is no longer blocked"), log.subList(1, log.size()));
    }

    @Test
    void shouldBlockRetentionWhenDiskIsNearlyFullOrWaitIsLong()
    {
        fill(5);
        runHousekeeping();
        freeBytes = 1_000;
        assertTrue(after(RetentionProbe.GRACE_NS).startsWith("retention BLOCKED"));
        freeBytes = Long.MAX_VALUE;
        assertTrue(after(0).startsWith("retention WAITING"));
        assertTrue(after(RetentionProbe.WAIT_MAX_NS).startsWith("retention BLOCKED"));
    }

    @Test
    void shouldReportFileThatCannotBeDeleted() throws IOException
    {
        Files.createDirectories(directory.resolve("retained-from/obstacle"));
        journal.retainFrom(Long.MAX_VALUE);
        fill(5);
        runHousekeeping();

        assertTrue(after(0).matches("(?s)retention BLOCKED an expired file cannot be deleted.*retained-from.*"), log::toString);
    }

    @Test
    void shouldReportFileThatStaysUnsealedWithOrWithoutAnError() throws IOException
    {
        assertEquals("", after(TimeUnit.DAYS.toNanos(1)));
        fill(1);
        final Path first = journal.cycles().get(0).path();
        assertEquals("", after(TaskMonitor.STALL_NS - 1));
        assertTrue(after(1).startsWith("sealing BLOCKED " + first));

        final Path summary = Files.createDirectory(Path.of(first.toString().replace(".cq4", ".summary")));
        runHousekeeping();
        assertTrue(after(TaskMonitor.STALL_NS).startsWith("sealing BLOCKED the summary of " + first));

        Files.delete(summary);
        runHousekeeping();
        assertEquals("", after(0));
    }

    @Test
    void shouldReportThreadThatHangs() throws Exception
    {
        final Agent agent = monitor.watchThread("housekeeping", journal.housekeeping());
        assertTrue(after(TaskMonitor.STALL_NS).startsWith("housekeeping BLOCKED the thread journal-housekeeping"));
        agent.doWork();
        assertEquals("", after(0));
    }

    @Test
    void shouldKeepTaskBlockedWhateverHappensToItsText()
    {
        final List<TaskProblem> problems = List.of(new TaskProblem("event-log", true, "two\nsealing BLOCKED lines"));
        assertEquals(problems, TaskProblem.parse(TaskProblem.format(problems), 1));

        final Random random = new Random(1);
        for (int i = 0; i < 1_000; i++)
        {
            final char[] text = TaskProblem.format(problems).toCharArray();
            text[random.nextInt(text.length)] = (char)random.nextInt(256);
            assertTrue(TaskProblem.parse(new String(text, 0, random.nextInt(text.length)), 1).get(0).isBlocked());
        }
    }

    private void fill(final int files)
    {
        final int target = journal.cycles().size() + files;
        final UnsafeBuffer entry = new UnsafeBuffer(new byte[ENTRY_BYTES]);
        new Crc32c().seal(entry, 0, ENTRY_BYTES);
        while (journal.cycles().size() < target)
        {
            journal.append(entry, 0, ENTRY_BYTES);
        }

        journal.sync();
    }

    private void runHousekeeping()
    {
        while (journal.housekeeping().doWork() > 0)
        {
            // Each call is one step.
        }
    }

    private String after(final long durationNs)
    {
        monitor.doWork();
        nowNs += durationNs;
        monitor.doWork();

        return TaskProblem.format(monitor.problems());
    }
}
