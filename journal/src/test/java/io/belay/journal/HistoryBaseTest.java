package io.belay.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;

import io.belay.wire.Entry;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A market's history continues after a snapshot, in a journal that lacks the earlier entries. */
class HistoryBaseTest
{
    private static final long MARKET = Frames.MARKET;
    private static final long EPOCH = 1L << 16;
    private static final long CLIENT = 7;
    private static final int PAYLOAD_LENGTH = 800;

    private final Frames frames = new Frames();
    private final ExpandableArrayBuffer base = new ExpandableArrayBuffer();
    @TempDir
    private Path directory;

    /** Returns a head as of txid 500 at position 501, from a history that ends at txid 510. */
    private SnapshotHead head()
    {
        final MarketHistory history = new MarketHistory(MARKET);
        frames.epochStart(MARKET, EPOCH, 1, 1);
        history.onEntry(Entry.EPOCH_START, frames.buffer(), 0);
        for (long txid = 1; txid <= 510; txid++)
        {
            frames.frame(MARKET, txid + 1, txid, 10);
            history.onEntry(Entry.WAL_FRAME, frames.buffer(), 0);
        }

        frames.frame(MARKET, 501, 500, 10);

        return SnapshotHead.asOf(history, frames.buffer(), 0, 99, 1234, history.clientsAsOf(501, 500))
            .with(0, SnapshotRig.digest(new byte[0]));
    }

    private ChronicleJournal open()
    {
        return new Journals(WriteMode.DIRECT).open(directory);
    }

    private static void check(final ChronicleJournal journal, final long lastTxid)
    {
        final MarketHistory history = journal.markets().get(MARKET);
        assertEquals(lastTxid, history.lastTxid());
        assertEquals(lastTxid + 1, history.lastPosition());
        assertEquals(501, history.chain().basePosition());
        assertEquals(500, history.chain().baseTxid());
        assertEquals(1, history.chain().size());
        assertEquals(EPOCH, history.lastEpoch());
        assertEquals(Remembered.KNOWN, history.clients().find(CLIENT, 499));
        assertEquals(499, history.clients().foundTxid());
        assertEquals(Remembered.NEW, history.clients().find(CLIENT, lastTxid + 1));
        assertEquals(Remembered.NEW, history.clients().find(8, 1));
    }

    @Test
    void shouldReportClientsAsForgottenWhenTableExceedsEntryLength()
    {
        final int length = head().encodeBase(base, 400);
        assertTrue(length <= 400, "an entry of " + length + " bytes");
        final Markets markets = new Markets();
        markets.onEntry(base, 0);

        assertEquals(500, markets.get(MARKET).lastTxid());
        assertEquals(Remembered.FORGOTTEN, markets.get(MARKET).clients().find(CLIENT, 499));
    }

    @Test
    void shouldContinueAfterSnapshotAcrossRestartsAndSealing()
    {
        long txid = 500;
        try (ChronicleJournal journal = open())
        {
            journal.append(frames.buffer(), 0, frames.epochStart(MARKET, EPOCH, 1, 1));
            journal.append(frames.buffer(), 0, frames.frame(MARKET, 2, 1, 10));
            journal.append(base, 0, head().encodeBase(base, journal.entryLengthMax()));
            check(journal, txid);
            txid++;
            journal.append(frames.buffer(), 0, frames.frame(MARKET, txid + 1, txid, PAYLOAD_LENGTH));
        }

        try (ChronicleJournal journal = open())
        {
            check(journal, txid);
            while (journal.cycles().size() < 5)
            {
                txid++;
                journal.append(frames.buffer(), 0, frames.frame(MARKET, txid + 1, txid, PAYLOAD_LENGTH));
            }

            journal.sync();
            while (0 < journal.housekeeping().doWork())
            {
                Thread.onSpinWait();
            }

            assertEquals(501, journal.firstTxid(MARKET));
        }

        try (ChronicleJournal journal = open())
        {
            final MarketHistory history = journal.markets().get(MARKET);
            assertEquals(txid, history.lastTxid());
            assertEquals(501, history.chain().basePosition());
            assertEquals(501, journal.firstTxid(MARKET));
        }
    }
}
