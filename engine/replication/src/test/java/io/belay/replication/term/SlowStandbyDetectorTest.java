package io.belay.replication.term;

import java.util.concurrent.TimeUnit;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;

class SlowStandbyDetectorTest
{
    @ParameterizedTest
    @CsvSource({"100, 260", "1000, 260", "1600, 420", "2000, 520", "60000, 520"})
    void shouldTolerateAQuarterOfTheReplicaTimeoutWithinLimits(final long timeoutMs, final int slowMs)
    {
        final SlowStandbyDetector detector = new SlowStandbyDetector(TimeUnit.MILLISECONDS.toNanos(timeoutMs));
        int waitedMs = 0;
        while (!detector.check(0, 1))
        {
            waitedMs += 20;
        }

        assertEquals(slowMs, waitedMs);
    }
}
