package io.belay.site;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;

import static org.junit.jupiter.api.Assertions.assertEquals;

class HealthCheckTest
{
    /** Returns samples in which the appends continue, and the orders do not. */
    private static List<Sample> stall(final int seconds, final String verdict, final String... alerts)
    {
        return LongStream.rangeClosed(0, seconds).mapToObj(
            (time) ->
                new Sample((double)time, verdict, List.of(), Set.of(alerts), Map.of("appends", time, "orders", 5L), List.of()))
            .toList();
    }

    @Test
    void shouldNotTakeEarlierOrOtherProgressForARecovery()
    {
        assertEquals(Set.of("orders"), HealthCheck.stalledWorkloads(stall(4, "well")));
        assertEquals(Set.of(Sample.UNKNOWN), HealthCheck.stalledWorkloads(List.of()));
    }

    @Test
    void shouldJudgeAWorkloadFromTheEndOfItsStart()
    {
        final List<Sample> samples = stall(38, "well").stream().map((each) -> each.time() > 0 && each.time() < 20 ?
            new Sample(each.time(), "well", List.of(), Set.of(), Map.of(), List.of()) : each).toList();

        assertEquals(List.of(), HealthCheck.hiddenOutages(samples));
        assertEquals(Set.of("orders"), HealthCheck.stalledWorkloads(samples.subList(18, 23)));
    }

    @ParameterizedTest
    @CsvSource(quoteCharacter = '"', textBlock = """
        well,    BelayMarketsDown, 'cluster status' showed no problem
        unknown, BelayMarketsDown, 'cluster status' showed no problem
        down,    BelayPacketLoss,  no alert fired
        down,    BelayFailover,    no alert fired
        down,    unknown,          no alert fired
        """)
    void shouldFindAHiddenOutage(final String verdict, final String alert, final String text)
    {
        assertEquals(
            List.of("the workload orders stalled for 20 s, and " + text), HealthCheck.hiddenOutages(stall(20, verdict, alert)));
    }

    @Test
    void shouldAcceptAShortPauseAndAReportedOutage()
    {
        assertEquals(List.of(), HealthCheck.hiddenOutages(stall(19, "well")));
        assertEquals(List.of(), HealthCheck.hiddenOutages(stall(60, "down", "BelayMarketsDown")));
    }

    @ParameterizedTest
    @CsvSource({"well, BelayErrors, 1", "well, unknown, 1", "at-risk, BelayPacketLoss, 1", "well, BelayPacketLoss, 0"})
    void shouldFindAFalseAlarm(final String verdict, final String alert, final int count)
    {
        assertEquals(count, HealthCheck.falseAlarms(stall(10, verdict, alert)).size());
    }

    @Test
    void shouldShortenEveryDurationInTheAlertRules()
    {
        assertEquals("a[15s:2s] or b[6s] offset 4s > 60 or c[1440s] for: 30s for: 0s",
            Prometheus.shorten("a[15m:15s] or b[1m] offset 1m > 60 or c[1d] for: 30m for: 0s"));
    }
}
