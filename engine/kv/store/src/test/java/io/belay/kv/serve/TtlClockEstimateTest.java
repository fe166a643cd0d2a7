package io.belay.kv.serve;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.clock.Hlc;
import io.belay.kv.state.TestCommand;
import io.belay.kv.state.TestShard;
import org.junit.jupiter.api.Test;

import java.util.concurrent.TimeUnit;

/** Tests the present timestamp, which clients send as the time of their commands. If it is too high, it hides a jump. */
class TtlClockEstimateTest
{
    private final TestShard shard = TestShard.created(16 << 20);
    private final TtlClockEstimate estimate = new TtlClockEstimate(shard.store);

    private long presentAfter(final long monotonicMs, final long wallMs)
    {
        estimate.observe(true, 0, shard.nowMs());
        estimate.observe(true, TimeUnit.MILLISECONDS.toNanos(monotonicMs), shard.nowMs() + wallMs);

        return estimate.presentTimestamp();
    }

    @Test
    void shouldIgnoreAWallClockThatIsBehindTheLog()
    {
        final long written = shard.apply(new TestCommand().put("session", "", 60_000)).timestamp();

        assertEquals(written + Hlc.of(4_000, 0), presentAfter(4_000, -60_000));
    }

    @Test
    void shouldNotReportAPresentAheadOfTheWallClock()
    {
        shard.apply(new TestCommand().put("session", "", 60_000));

        assertEquals(Hlc.of(shard.nowMs() + 4_000, 0), presentAfter(9_000, 4_000));
    }

    @Test
    void shouldExportAllOfATtlThatBeganInThisCycleWhileTheClockWasPaused()
    {
        shard.apply(new TestCommand().put("session", "", 60_000));
        presentAfter(5_000, 5_000);

        shard.epoch(shard.state.epoch() + 1);
        shard.apply(new TestCommand().put("quote", "", 600));
        estimate.onApplied();

        assertTrue(estimate.value() > shard.store.ttlClock().lastTtlStart() + Hlc.of(600, 0));
        assertEquals(shard.store.ttlClock().lastTtlStart(), estimate.exportOrigin());
    }

    @Test
    void shouldReportOnlyTheLastTimestampWhileNoTtlLimitsTheEstimate()
    {
        final long written = shard.put("a", "");

        assertEquals(written, presentAfter(9_000, 4_000));
    }
}
