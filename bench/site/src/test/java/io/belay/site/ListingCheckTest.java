package io.belay.site;

import io.belay.bench.audit.Frame;
import io.belay.client.MarketInfo;
import io.belay.files.ColdTier;
import io.belay.journal.internal.markets.MarketList;
import io.belay.journal.internal.markets.MarketRecord;
import io.belay.wire.MarketId;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Shows that the checks of created markets fail for each kind of fault. */
class ListingCheckTest
{
    private static final String MARKET = "OPT-1";
    private static final long ID = MarketId.of(MARKET);

    private final MarketLedger ledger = new MarketLedger();

    @BeforeEach
    void createMarket()
    {
        ledger.onCreated(ledger.nextName());
        assertEquals(List.of(), ledger.onAppended(MARKET, 1));
    }

    private static void assertFails(final String text, final List<String> failures)
    {
        assertTrue(failures.toString().contains(text), failures::toString);
    }

    private static Map<Long, List<Frame>> journalWith(final String payload)
    {
        return Map.of(ID, List.of(new Frame(ID, 1, 1, 1, 1, 1, 1, -1, MarketLedger.crcOf(payload), 0)));
    }

    @Test
    void shouldFindAWrongTxid()
    {
        assertFails("got txid 1", ledger.onAppended(MARKET, 1));
        assertFails("closed at txid 1", ledger.onClosed(MARKET, 1));
        assertFails("closed at txid 3", ledger.onClosed(MARKET, 3));
        assertEquals(List.of(), ledger.onClosed(MARKET, 2));
    }

    @Test
    void shouldFindALostMarketOrFrame(@TempDir final Path backup) throws IOException
    {
        assertFails("is missing", ledger.checkList("alpha", new MarketList()));
        assertFails("the backup of OPT-1 differs", ledger.checkBackup(MARKET, ColdTier.archive(backup.toString())));
        assertFails("has 0 frames", ledger.checkRebuilt(Map.of()));
        assertFails("not the 1 expected", ledger.checkRebuilt(journalWith("OPT-2/1")));
        assertEquals(List.of(), ledger.checkRebuilt(journalWith("OPT-1/1")));
    }

    @Test
    void shouldFindADeletedMarketThatReturns()
    {
        final List<MarketInfo> listed = List.of(new MarketInfo(MARKET, MarketInfo.State.OPEN, "", "", 1, List.of(), ""));
        final MarketList list = new MarketList();
        list.merge(MarketRecord.created(MARKET, 1, 2));
        assertEquals(List.of(), ledger.checkNoneReturned("alpha", listed));
        assertEquals(List.of(), ledger.checkList("alpha", list));

        ledger.onDeleted(MARKET);

        assertFails("is OPEN on alpha", ledger.checkNoneReturned("alpha", listed));
        assertFails("not DELETED", ledger.checkList("alpha", list));
        assertFails("of the DELETED market", ledger.checkRebuilt(journalWith("OPT-1/1")));
    }

    @Test
    void shouldRequireEnoughCycles()
    {
        assertFails("minimum is 1", ListingCheck.tooFewCycles(0, 10, true));
        assertFails("minimum is 40", ListingCheck.tooFewCycles(10, 600, false));
        assertEquals(List.of(), ListingCheck.tooFewCycles(10, 600, true));
    }
}
