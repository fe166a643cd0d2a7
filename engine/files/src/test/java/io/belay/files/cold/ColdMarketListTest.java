package io.belay.files.cold;

import io.belay.files.internal.markets.ColdMarketList;
import io.belay.files.segment.ObjectName;
import io.belay.journal.internal.markets.MarketRecord;
import io.belay.wire.MarketId;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.List;
import java.util.Set;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ColdMarketListTest
{
    private final MemoryStore store = new MemoryStore();
    private final ColdMarketList writer = new ColdMarketList(store);

    private void fill() throws IOException
    {
        for (int i = 0; i <= ColdMarketList.OBJECTS_MAX; i++)
        {
            writer.add(List.of(MarketRecord.created("M" + i, 1, 2)));
        }
    }

    @Test
    void shouldReportATruncatedObjectAndNeverDeleteIt() throws IOException
    {
        fill();
        fill();
        final String name = store.objects.firstKey();
        store.objects.put(name, new byte[0]);
        final ColdMarketList other = new ColdMarketList(store);
        other.read();
        other.compact();

        assertEquals(Set.of(name), other.corrupt().keySet());
        assertEquals(2, store.objects.size());
    }

    @Test
    void shouldKeepATombstoneThatAStaleWriterHasNotSeen() throws IOException
    {
        new ColdMarketList(store).add(List.of(MarketRecord.advanced(MarketId.of("M1"), "", MarketRecord.State.DELETED, 0)));
        fill();
        writer.compact();

        assertTrue(new ColdMarketList(store).read().isDeleted(MarketId.of("M1")));
        assertEquals(List.of(), ObjectName.of(store.list("", "")), "released tools see no market");
    }

    @Test
    void shouldReadEverythingDuringACompaction() throws IOException
    {
        fill();
        store.beforeNextRead(() -> assertDoesNotThrow(writer::compact));

        assertEquals(ColdMarketList.OBJECTS_MAX + 1, new ColdMarketList(store).read().markets().size());
        assertEquals(1, store.objects.size());
    }
}
