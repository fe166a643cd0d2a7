package io.belay.kv.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;

import io.belay.kv.wire.Keys;
import io.belay.sbe.kv.UpkeepKind;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class VersionHistoryTest
{
    private static final int VERSIONS = 1 << 13;
    private static final int VISITS_MAX = 3 * 13;

    private final MemoryStore tables = new MemoryStore();
    private final TestShard shard = new TestShard(tables);
    private final List<Long> timestamps = new ArrayList<>();

    /** Each third command writes the key twice. */
    private void write(final int count)
    {
        for (int i = 0; i < count; i++)
        {
            final int number = timestamps.size();
            shard.passMs(1);
            timestamps.add(shard.apply(
                TestCommand.putting(0 == number % 3 ? "hot" : "other", "unseen").put("hot", "v" + number)).timestamp());
        }
    }

    private void assertFoundFrom(final int first)
    {
        for (int number = first; number < timestamps.size(); number++)
        {
            for (int later = 0; later < 2; later++)
            {
                final long before = shard.store.historyVisitCount();
                assertEquals("v" + number, shard.get("hot", timestamps.get(number) + later));
                assertTrue(shard.store.historyVisitCount() - before <= VISITS_MAX, "visits to version " + number);
            }
        }
    }

    @Test
    void shouldReportSelfReferencingVersionAsCorrupt()
    {
        write(2);
        final Tables.Cursor old = tables.cursor(Table.HISTORY);
        assertTrue(old.first());
        tables.put(Table.HISTORY, old.key(), new UnsafeBuffer(Keys.copy(tables.get(Table.CURRENT, TestCommand.bytes("hot")))));

        assertThrows(CorruptStoreException.class, () -> shard.get("hot", timestamps.get(0)));
    }

    @Test
    void shouldFindEachVersionOfAHotKeyInFewSteps()
    {
        write(VERSIONS);

        assertNull(shard.get("hot", timestamps.get(0) - 1));
        assertFoundFrom(0);
    }

    @Test
    void shouldRarelyReadHistoryForWrite()
    {
        write(VERSIONS);

        assertTrue(shard.store.historyVisitCount() <= shard.state.oldVersions / 9, () -> "" + shard.store.historyVisitCount());
    }

    @ParameterizedTest
    @ValueSource(ints = { 0, 7, 20, 600 })
    void shouldFindVersionsSurvivingCompactionDuringWrites(final int keptCount)
    {
        for (int round = 0; round < 12; round++)
        {
            write(keptCount + 1 + 5 * round);
            final int first = timestamps.size() - 1 - keptCount;
            while (shard.applier.compactor().firstCompactable() <= timestamps.get(first))
            {
                shard.upkeep(UpkeepKind.COMPACT, timestamps.get(first));
            }

            write(round);
            assertFoundFrom(first);
        }
    }
}
