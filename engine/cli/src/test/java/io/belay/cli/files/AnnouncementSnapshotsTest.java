package io.belay.cli.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;

import io.belay.cli.files.AnnouncementSnapshots.Step;
import io.belay.journal.ChronicleJournal;
import io.belay.journal.JournalConfig;
import io.belay.journal.WriteMode;
import io.belay.journal.tools.WalEntries;
import io.belay.replication.snapshot.SnapshotRetentionGuard;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the renewal of an idle files market's snapshot, in a real journal that a busy market fills. */
class AnnouncementSnapshotsTest
{
    private static final int FILE_BYTES = 1 << 20;
    private static final int RETAINED_FILES = 3;

    private final WalEntries files = new WalEntries("files");
    private final WalEntries busy = new WalEntries("BTC-USD");

    @TempDir
    private Path directory;
    private ChronicleJournal journal;
    private SnapshotRetentionGuard guard;
    private long committedTxid;
    private long framePosition;
    private long frameSequence;
    private long snapshotTxid;
    private long snapshotSequence;

    @BeforeEach
    void storeFirstSnapshot()
    {
        journal = ChronicleJournal.open(
            JournalConfig.of(directory).withEntryBytesMax(64 << 10).withCycleBytes(FILE_BYTES).withReserveBytes(0)
                .withRetention((long)RETAINED_FILES * FILE_BYTES, 0).withWriteMode(WriteMode.QUEUE),
            () -> WalEntries.START_MS);
        guard = new SnapshotRetentionGuard(journal, journal::retainFrom, 0);
        append(files.epochStart(1));
        append(busy.epochStart(1));
        appendToFilesMarket("announcement");
        storeSnapshot();
    }

    @AfterEach
    void close()
    {
        journal.close();
    }

    @Test
    void shouldKeepTheJournalWithinItsLimitWhileNoFileChanges() throws IOException
    {
        for (int i = 0; i < 4 * RETAINED_FILES; i++)
        {
            append(files.ceiling(WalEntries.START_MS + i));
            fillFile();
            if (Step.APPEND_EMPTY_FRAME == step(true))
            {
                appendToFilesMarket("");
            }

            if (Step.STORE_SNAPSHOT == step(true))
            {
                storeSnapshot();
            }

            runHousekeeping();
            assertTrue(journal.firstSequence() <= snapshotSequence, "the snapshot's frame is retained");
            assertTrue(journal.cycles().size() <= RETAINED_FILES + 1, () -> journal.cycles().size() + " journal files");
            assertEquals(Step.NONE, step(true));
        }

        assertTrue(snapshotTxid <= 6, () -> "about one renewal per turnover of the journal, but txid " + snapshotTxid);
    }

    @Test
    void shouldNotRenewWithoutRetention() throws IOException
    {
        fillFile();
        fillFile();

        assertEquals(Step.NONE, step(false));
    }

    @Test
    void shouldNotRenewWhileRetentionCouldNotDeleteTheOldestFile() throws IOException
    {
        assertEquals(Step.NONE, step(true));
        fillFile();

        assertEquals(Step.NONE, step(true));
    }

    @Test
    void shouldRenewAfterAnAnnouncementWithoutAnEmptyFrame() throws IOException
    {
        fillFile();
        fillFile();
        appendToFilesMarket("announcement");

        assertEquals(Step.STORE_SNAPSHOT, step(true));
        assertEquals(Step.STORE_SNAPSHOT, step(false));
    }

    private Step step(final boolean hasRetention) throws IOException
    {
        return AnnouncementSnapshots.renewalStep(directory, hasRetention, files.marketId(), snapshotTxid, committedTxid);
    }

    private long append(final WalEntries entry)
    {
        return journal.append(entry.buffer(), 0, entry.length());
    }

    private void appendToFilesMarket(final String payload)
    {
        frameSequence = append(files.frame(payload));
        framePosition = files.position();
        committedTxid++;
        journal.sync();
    }

    private void storeSnapshot()
    {
        snapshotTxid = committedTxid;
        snapshotSequence = frameSequence;
        guard.onStored(files.marketId(), framePosition);
    }

    private void fillFile()
    {
        final int count = journal.cycles().size();
        while (journal.cycles().size() == count)
        {
            append(busy.frame(new byte[60_000]));
        }

        journal.sync();
        runHousekeeping();
    }

    private void runHousekeeping()
    {
        while (journal.housekeeping().doWork() > 0)
        {
            Thread.onSpinWait();
        }
    }
}
