package io.belay.replication.internal.clock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.clock.Hlc;
import io.belay.clock.HybridLogicalClock;
import org.junit.jupiter.api.Test;

import java.util.concurrent.TimeUnit;

class ShardClockTest
{
    private static final long START_MS = 1_800_000_000_000L;
    private static final long HOUR_MS = 3_600_000;

    private long elapsedMs;
    private final StoreClock store = new StoreClock(1);
    private final HybridLogicalClock nodeClock = new HybridLogicalClock(this::wallMs);
    private final ShardClock shard =
        new ShardClock(store, nodeClock, this::wallMs, () -> TimeUnit.MILLISECONDS.toNanos(elapsedMs));

    private long wallMs()
    {
        return START_MS + elapsedMs;
    }

    /** As in https://github.com/yugabyte/yugabyte-db/issues/10614, a wrong time must not spread further than it has to. */
    @Test
    void shouldLeaveTheOtherMarketsAloneAndReturnToTheirClock()
    {
        shard.floor(Hlc.of(START_MS + HOUR_MS, 0));
        assertEquals(START_MS, Hlc.millis(nodeClock.next()));

        elapsedMs = HOUR_MS;
        shard.update(Hlc.NONE);
        assertEquals(START_MS + HOUR_MS * 3 / 2, Hlc.millis(shard.current().next()));

        elapsedMs = 2 * HOUR_MS;
        final long last = shard.current().next();
        shard.update(last);
        assertSame(nodeClock, shard.current());
        assertTrue(nodeClock.next() > last);
    }

    @Test
    void shouldKeepRunningWhileTheClockOfTheNodeStandsStill()
    {
        nodeClock.floor(Hlc.of(START_MS + HOUR_MS, 7));
        shard.update(Hlc.NONE);
        assertTrue(shard.current().next() > nodeClock.last());

        elapsedMs = 10_000;
        assertEquals(START_MS + HOUR_MS + 5_000, Hlc.millis(shard.current().next()));
    }

    @Test
    void shouldToleratePlainSkew()
    {
        shard.floor(Hlc.of(START_MS + 3_000, 0));
        store.onReport(START_MS + ShardClock.FAR_MS);
        assertSame(nodeClock, shard.current());
        assertFalse(shard.isBehind());

        store.onReport(START_MS + 60_000);
        assertTrue(shard.isBehind());
    }
}
