package io.belay.replication.log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;

class MarketReportsTest
{
    private final List<String> errors = new ArrayList<>();
    private final List<String> notices = new ArrayList<>();
    private final MarketReports reports = new MarketReports((text, isExpected) -> (isExpected ? notices : errors).add(text));

    @Test
    void shouldNameEveryMarketOfABurstInFewMessages()
    {
        final List<String> markets = IntStream.range(0, 1_000).mapToObj((i) -> "M" + i).toList();
        markets.forEach((market) -> reports.report(market, "lost", false));
        reports.report("OTHER", "lost", true);
        reports.flush();

        assertEquals(26, errors.size());
        assertEquals(markets,
            errors.stream().flatMap((text) -> Stream.of(text.replaceAll("^markets? |: lost$", "").split(", ", -1))).toList());
        assertEquals(List.of("market OTHER: lost"), notices);
    }

    @Test
    void shouldReportAtOnceWhenTheBurstHasEnded()
    {
        IntStream.range(0, 20).forEach((i) -> reports.report("M" + i, "lost", false));
        reports.flush();
        reports.flush();
        reports.report("M0", "slow", true);

        assertEquals(List.of("market M0: slow"), notices);
    }
}
