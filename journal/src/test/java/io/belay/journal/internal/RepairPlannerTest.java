package io.belay.journal.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.belay.journal.Markets;
import io.belay.journal.tools.WalEntries;
import io.belay.wire.Entry;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class RepairPlannerTest
{
    private final List<DirectBuffer> entries = new ArrayList<>();
    private final Markets after = new Markets();

    private static DirectBuffer copy(final WalEntries entry)
    {
        return new UnsafeBuffer(Arrays.copyOf(entry.buffer().byteArray(), entry.length()));
    }

    private void add(final WalEntries entry)
    {
        entries.add(copy(entry));
        after.onEntry(entry.buffer(), 0);
    }

    private RepairPlan plan(final Markets end, final Set<Integer> lostIndexes) throws RepairRefusedException
    {
        final RepairPlanner planner = new RepairPlanner(1, entries.size(), new Markets(), end);
        IntStream.range(0, entries.size()).filter((i) -> !lostIndexes.contains(i))
            .forEach((i) -> planner.onEntry(i + 1L, entries.get(i), 0, entries.get(i).capacity()));

        return planner.plan(Spool.inMemory());
    }

    private static Verdict offer(final RepairPlan plan, final DirectBuffer entry)
    {
        return plan.offer(WalEntries.OWNER_JOURNAL_ID, entry, 0, entry.capacity());
    }

    @Test
    void shouldRefuseALostHistoryBaseEvenIfTheCountsAgree()
    {
        final WalEntries market = new WalEntries("A");
        add(market.epochStart(1));
        add(market.frame("stands for a HistoryBase that skips one position"));
        add(market.frame("after the snapshot"));
        after.get(market.marketId()).chain().base(2, 1);

        assertThrows(RepairRefusedException.class, () -> plan(after, Set.of(1)));
    }

    @Test
    void shouldDiscardAnAbandonedHistoryThatOnlyTheNextEntryReveals() throws RepairRefusedException
    {
        final WalEntries market = new WalEntries("A");
        add(market.epochStart(1));
        final WalEntries abandoned = new WalEntries("A").epochStart(1);
        add(market.epochStart(2));
        add(market.frame("lost"));
        add(market.frame("intact"));
        final RepairPlan plan = plan(null, Set.of(1, 2));

        assertEquals(Verdict.ACCEPTED, offer(plan, copy(abandoned.epochEstablished())));
        assertEquals(Verdict.OTHER_HISTORY, offer(plan, copy(abandoned.frame("abandoned"))));
        entries.forEach((entry) -> offer(plan, entry));
        assertEquals(entries.subList(1, 3), List.of(plan.take(2), plan.take(3)));
    }

    @Test
    void shouldKeepEachMarketInOrderWhateverIsLost() throws RepairRefusedException
    {
        final Random random = new Random(69);
        final List<WalEntries> markets = Stream.of("A", "B", "C", "D", "E").map(WalEntries::new).toList();
        markets.forEach((market) -> add(market.epochStart(1)));
        for (int i = 0; i < 40; i++)
        {
            add(markets.get(random.nextInt(5)).tick(random.nextInt(3)).frame("frame " + i));
        }

        for (int round = 0; round < 300; round++)
        {
            final Set<Integer> lost = random.ints(random.nextInt(80), 0, entries.size()).boxed().collect(Collectors.toSet());
            final RepairPlan plan = plan(after, lost);
            entries.forEach((entry) -> offer(plan, entry));

            assertEquals(byMarket(entries.stream()), byMarket(
                IntStream.range(0, entries.size()).mapToObj((i) -> lost.contains(i) ? plan.take(i + 1L) : entries.get(i))));
        }
    }

    private static Map<Long, List<DirectBuffer>> byMarket(final Stream<DirectBuffer> all)
    {
        return all.collect(Collectors.groupingBy((entry) -> Entry.marketId(entry, 0)));
    }
}
