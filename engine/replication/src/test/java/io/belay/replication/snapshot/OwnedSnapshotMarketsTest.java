package io.belay.replication.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.Queue;

import io.belay.journal.CorruptJournalException;
import io.belay.journal.Journal;
import io.belay.journal.JournalReader;
import io.belay.journal.MemoryJournal;
import io.belay.journal.SnapshotException;
import io.belay.journal.SnapshotHead;
import io.belay.replication.TestEntries;
import io.belay.replication.log.SharedMarketStates;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The lookups that the snapshot thread makes when a client stores a snapshot. */
class OwnedSnapshotMarketsTest
{
    private static final long MARKET = 77;

    private final MemoryJournal journal = new TestEntries(MARKET).journal(10_000);
    private final Queue<SnapshotTask> tasks = new ArrayDeque<>();
    private final OwnedSnapshotMarkets markets = new OwnedSnapshotMarkets(
        journal, new SharedMarketStates(), tasks, new SnapshotRetentionGuard(journal, (sequence) -> { }, 0), () -> 1,
        (snapshot) -> { });

    @AfterEach
    void close()
    {
        markets.close();
    }

    @Test
    void shouldFindRequestedFrameAfterAnotherClientAbandonsItsLookup()
    {
        assertNull(markets.head(MARKET, 9_000));
        tasks.remove().completeWith(journal.markets().getOrCreate(MARKET).copy());
        assertNull(markets.head(MARKET, 9_000), "a journal is read a piece at a time");

        SnapshotHead head = null;
        for (int i = 0; i < 1_000 && null == head; i++)
        {
            head = markets.head(MARKET, 9_500);
        }

        assertEquals(9_500, head.numbers().txid());
    }

    @Test
    void shouldReportDeletedFrameEvenIfNoneFollows()
    {
        journal.retireBefore(journal.durableSequence() + 1);
        assertNull(markets.head(MARKET, 9_999));
        tasks.remove().completeWith(journal.markets().getOrCreate(MARKET).copy());

        final SnapshotException refusal =
            assertThrows(SnapshotException.class, () -> markets.head(MARKET, 9_999));
        assertEquals(SnapshotException.Reason.GONE, refusal.reason());
        assertEquals(10_000, markets.head(MARKET, 10_000).numbers().txid(), "the last txid needs no frame");
    }

    /** The error goes to the client, and the node keeps running. */
    @Test
    void shouldReportLookupFailureInCorruptFile()
    {
        final JournalReader damaged = (JournalReader)Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {JournalReader.class}, (proxy, method, arguments) ->
            {
                throw new CorruptJournalException("sequence 5 fails its checksum");
            });
        final Journal over = (Journal)Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {Journal.class}, (proxy, method, arguments) ->
                "newReader".equals(method.getName()) ? damaged : method.invoke(journal, arguments));

        final SnapshotException refusal = assertThrows(SnapshotException.class, () ->
            new FrameSearch(over, journal.markets().getOrCreate(MARKET), 9_000).find());
        assertEquals(SnapshotException.Reason.FAILED, refusal.reason());
        assertTrue(refusal.getMessage().contains("sequence 5 fails its checksum"), refusal.getMessage());
    }
}
