package io.belay.files.cold;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;

import io.belay.files.segment.ObjectName;
import org.junit.jupiter.api.Test;

class HistoryBranchTest
{
    private static final long HOUR_MS = 3_600_000;

    private final MemoryStore store = new MemoryStore();
    private final MarketHistoryFixture production = MarketHistoryFixture.of(10).handOver(2).to(40);

    private List<HistoryBranch> all() throws IOException
    {
        return HistoryBranch.all(store, ObjectName.list(store, MarketHistoryFixture.MARKET_ID, 0));
    }

    private List<String> ends() throws IOException
    {
        return all().stream().map((branch) -> branch.end().last() + (branch.isAbandoned() ? " abandoned" : "")).toList();
    }

    @Test
    void shouldFindOneHistoryAcrossHandoversGapsAndARecoveryThatLostNothing() throws IOException
    {
        production.put(store, 1, 8);
        production.put(store, 17, 40);
        production.upTo(40).force().to(50).put(store, 41, 50);

        assertEquals(List.of("50"), ends());
    }

    @Test
    void shouldReportHistoryAsAbandonedOnlyIfItEndedBeforeFork() throws IOException
    {
        production.put(store, 1, 40);
        production.upTo(20).pause(HOUR_MS).force().to(30).put(store, 21, 30);
        assertEquals(List.of("30", "40 abandoned"), ends());

        production.pause(HOUR_MS).to(41).put(store, 41, 41);
        assertEquals(List.of("30", "41"), ends());
    }

    @Test
    void shouldEndAConflictByAnotherForcedEpochOnTheHighestHistory() throws IOException
    {
        production.put(store, 1, 40);
        final MarketHistoryFixture recovered = production.upTo(20).force().to(30);
        recovered.put(store, 21, 30);
        assertEquals(List.of("30", "40"), ends());

        recovered.pause(HOUR_MS).force().put(store, 31, 32);
        assertEquals(List.of("32", "40 abandoned"), ends());
    }

    @Test
    void shouldFindACompetitorThatEndsInThePrunedPartOfTheHighestHistory() throws IOException
    {
        production.upTo(20).force().to(80).put(store, 65, 80);
        production.pause(HOUR_MS).to(41).put(store, 1, 41);

        assertEquals(List.of("80", "41"), ends());
    }

    @Test
    void shouldTakeTheSharedBeginningFromAnObjectOfTheHigherHistory() throws IOException
    {
        production.upTo(20).force().to(32).put(store, 1, 32);
        production.put(store, 21, 40);

        final List<ColdHistory.Run> runs = all().get(1).history().runs();
        assertEquals(List.of(1L, 40L), List.of(runs.get(0).first(), runs.get(0).last()));
    }
}
