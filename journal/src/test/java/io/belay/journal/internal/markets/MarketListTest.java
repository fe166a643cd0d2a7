package io.belay.journal.internal.markets;

import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class MarketListTest
{
    private static final MarketRecord OPEN = MarketRecord.created("A", 1, 2);
    private static final long ID = OPEN.marketId();
    private static final MarketRecord CLOSED = MarketRecord.advanced(ID, "A", MarketRecord.State.CLOSED, 7);
    private static final MarketRecord DELETED = MarketRecord.advanced(ID, "", MarketRecord.State.DELETED, 7);
    private static final MarketRecord ELSEWHERE = MarketRecord.created("A", 65_535, 0);
    private static final MarketRecord COLLIDING = new MarketRecord(ID, "B", MarketRecord.State.OPEN, 1, 2, false, 0);
    private static final List<MarketRecord> ALL =
        List.of(OPEN, CLOSED, DELETED, ELSEWHERE, COLLIDING, OPEN.merge(CLOSED), OPEN.merge(ELSEWHERE));

    private static MarketList listOf(final MarketRecord... records)
    {
        final MarketList list = new MarketList();
        List.of(records).forEach(list::merge);

        return list;
    }

    @Test
    void shouldCloseAMarketWhoseRecordsConflict()
    {
        for (final MarketRecord other : List.of(ELSEWHERE, COLLIDING))
        {
            assertEquals(new MarketRecord(ID, "A", MarketRecord.State.CLOSED, 1, 2, true, 0), listOf(OPEN, other).get(ID));
            assertNotEquals(listOf(OPEN).digest(), listOf(other).digest());
        }
    }

    @Test
    void shouldNeverReviveOrReopenAMarket()
    {
        final MarketList list = listOf(OPEN, CLOSED);
        assertFalse(list.merge(OPEN));
        assertTrue(list.merge(DELETED));
        ALL.forEach((stale) -> assertFalse(list.merge(stale)));

        assertEquals(DELETED, list.get(ID));
        assertEquals(List.of(), list.markets());
        assertArrayEquals(new long[]{ID}, list.ids());
    }

    @Test
    void shouldKeepTheIndexAndOriginOfEachOfManyMarkets()
    {
        final MarketList list = new MarketList();
        final List<MarketRecord> markets =
            IntStream.range(0, 70_000).mapToObj((i) -> MarketRecord.created("M" + i, 1, 2)).toList();
        markets.forEach(list::merge);
        for (int i = 1; i < markets.size(); i++)
        {
            list.merge(MarketRecord.advanced(markets.get(i).marketId(), "", MarketRecord.State.DELETED, i));
        }

        assertEquals(markets.subList(0, 1), list.markets());
        assertEquals(-1, list.indexOf(ID));
        for (int i = 1; i < markets.size(); i++)
        {
            final long marketId = markets.get(i).marketId();
            assertEquals(i, list.indexOf(marketId));
            assertEquals(MarketRecord.advanced(marketId, "", MarketRecord.State.DELETED, i <= 65_534 ? i : 0), list.getAt(i));
        }
    }

    @Test
    void shouldMergeIdempotentlyCommutativelyAndAssociatively()
    {
        ALL.forEach((a) -> ALL.forEach((b) -> ALL.forEach((c) ->
        {
            final long digest = listOf(a, b, c).digest();
            assertEquals(digest, listOf(a, b, c, a, b, c).digest());
            assertEquals(digest, listOf(b, a, c).digest());
            assertEquals(digest, listOf(a, b.merge(c)).digest());
        })));
    }

    @Test
    void shouldKeepItsEncoding()
    {
        assertEquals("010000000000000004000000000000000200030001010141", HexFormat.of().formatHex(
            MarketRecord.encode(List.of(new MarketRecord(1, "A", MarketRecord.State.CLOSED, 2, 3, true, 4)))));
        assertEquals(ALL, MarketRecord.decode(MarketRecord.encode(ALL)));
    }

    @Test
    void shouldRejectOrPreserveCorruptRecords()
    {
        final Random random = new Random(1);
        final byte[] valid = MarketRecord.encode(ALL);
        for (int i = 0; i < 20_000; i++)
        {
            final byte[] bytes = Arrays.copyOf(valid, random.nextBoolean() ? valid.length : 1 + random.nextInt(valid.length));
            bytes[random.nextInt(bytes.length)] = (byte)random.nextInt(random.nextBoolean() ? 4 : 256);
            try
            {
                final List<MarketRecord> records = MarketRecord.decode(bytes);
                assertArrayEquals(bytes, MarketRecord.encode(records));
                records.forEach((each) -> assertEquals(each, each.merge(each)));
            }
            catch (final IllegalArgumentException ex)
            {
                assertEquals("a record of the market list is malformed", ex.getMessage());
            }
        }
    }

    @Test
    void shouldKeepTheOriginOfAClosedMarketUnlessItsTombstoneHasOne()
    {
        assertEquals(DELETED, listOf(CLOSED, MarketRecord.advanced(ID, "", MarketRecord.State.DELETED, 0)).get(ID));
        assertEquals(8, CLOSED.merge(MarketRecord.advanced(ID, "", MarketRecord.State.DELETED, 8)).originJournalId());
    }
}
