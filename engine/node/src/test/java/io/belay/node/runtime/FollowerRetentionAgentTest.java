package io.belay.node.runtime;

import io.belay.journal.ChronicleJournal;
import io.belay.journal.JournalConfig;
import io.belay.node.ConfigText;
import io.belay.node.NodeConfig;
import io.belay.wire.Crc32c;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class FollowerRetentionAgentTest
{
    private static final int FILE_BYTES = 512 << 10;
    private static final int ENTRY_BYTES = 60_000;
    private static final int RETAINED_FILES = 2;
    private static final int KEPT_FILES = 16;

    private long nowNs;
    private long neededSequence = 1;

    /** The situation of zalando/postgres-operator#2012. */
    @Test
    void shouldKeepFilesForAnAbsentFollowerOnlyUpToTheLimit(@TempDir final Path directory)
    {
        final NodeConfig node = new ConfigText().with("belay.frame.length.max", "1k").with("belay.journal.cycle.length", "8m")
            .with("belay.readers.keep.bytes", Integer.toString(KEPT_FILES * FILE_BYTES)).read();
        final JournalConfig config = JournalConfig.of(directory).withEntryBytesMax(ENTRY_BYTES).withCycleBytes(FILE_BYTES)
            .withRetention((long)RETAINED_FILES * FILE_BYTES, 0);
        try (ChronicleJournal journal = ChronicleJournal.open(config, () -> 1_800_000_000_000L))
        {
            journal.retainFrom(Long.MAX_VALUE);
            final FollowerRetentionAgent agent =
                new FollowerRetentionAgent(() -> node, journal, (nodeId) -> neededSequence, () -> nowNs);
            fill(journal, agent, KEPT_FILES / 2);
            assertEquals(1, journal.cycles().get(0).firstSequence());

            fill(journal, agent, KEPT_FILES);
            assertTrue(journal.cycles().get(0).firstSequence() > 1);
            assertTrue(journal.cycles().size() <= RETAINED_FILES + KEPT_FILES + 2, () -> journal.cycles().size() + " files");

            neededSequence = journal.durableSequence();
            fill(journal, agent, 1);
            assertTrue(journal.cycles().size() <= RETAINED_FILES + 2, () -> journal.cycles().size() + " files");
        }
    }

    private void fill(final ChronicleJournal journal, final FollowerRetentionAgent agent, final int fileCount)
    {
        final int target = journal.cycles().size() + fileCount;
        final UnsafeBuffer entry = new UnsafeBuffer(new byte[ENTRY_BYTES]);
        new Crc32c().seal(entry, 0, ENTRY_BYTES);
        while (journal.cycles().size() < target)
        {
            journal.append(entry, 0, ENTRY_BYTES);
        }

        journal.sync();
        nowNs += ReaderRetentionAgent.CHECK_INTERVAL_NS;
        agent.doWork();
        while (journal.housekeeping().doWork() > 0)
        {
            // Each call is one step.
        }
    }
}
