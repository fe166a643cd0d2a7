package io.belay.kv.serve;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.kv.state.MemoryStore;
import io.belay.kv.state.TestCommand;
import io.belay.kv.state.TestShard;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.OpKind;
import io.belay.sbe.kv.UpkeepKind;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

class StoreMaintenanceTest
{
    private static final long HISTORY_MS = 8_000;
    private static final StoreConfig CONFIG =
        new StoreConfig("stock", "stock", 64 << 20, TimeUnit.MILLISECONDS.toNanos(HISTORY_MS), 1, StoreFormat.OLDEST);

    private final TestShard shard = new TestShard(new MemoryStore());
    private final TestLog log = new TestLog();
    private final StoreMaintenance storeMaintenance = new StoreMaintenance(CONFIG, shard.store, shard.applier, log, -1, 0);
    private boolean isOwner = true;
    private long nowNs;

    @BeforeEach
    void listen()
    {
        shard.setListener(storeMaintenance::onResult);
    }

    private void pass(final long ms)
    {
        nowNs += TimeUnit.MILLISECONDS.toNanos(ms);
        shard.passMs(ms);
        storeMaintenance.beginCycle(true, nowNs, shard.nowMs());
        storeMaintenance.doWork(isOwner);
    }

    private List<UpkeepKind> run(final long ms)
    {
        final List<UpkeepKind> kinds = new ArrayList<>();
        for (int i = 0; i < ms / 10; i++)
        {
            pass(10);
            kinds.addAll(log.commit(shard));
        }

        return kinds;
    }

    @Test
    void shouldReportWhyMaintenanceAppendsFail()
    {
        log.isOpen = false;
        assertEquals(List.of(), run(1_000));
        assertEquals("no owner", storeMaintenance.lastError());

        log.isOpen = true;
        assertEquals(List.of(UpkeepKind.CAPACITY), run(10 * HISTORY_MS));
        assertEquals(16 << 20, shard.state.capacity());
        log.isOpen = false;
        assertEquals("", storeMaintenance.lastError());
    }

    @Test
    void shouldAbandonBarrierOnlyWhenNoReadAwaitsIt()
    {
        run(10);
        isOwner = false;
        log.isOpen = false;
        final long barrier = storeMaintenance.requestReadBarrier();
        for (int second = 0; second < 30; second++)
        {
            run(1_000);
            assertEquals("no owner", storeMaintenance.lastError());
            assertFalse(storeMaintenance.hasPassed(barrier));
        }

        run(11_000);
        assertEquals("", storeMaintenance.lastError());
        log.isOpen = true;
        assertEquals(List.of(), run(1_000));

        assertFalse(storeMaintenance.hasPassed(barrier));
        assertEquals(List.of(UpkeepKind.TICK), run(1_000));
        assertTrue(storeMaintenance.hasPassed(barrier));
    }

    @Test
    void shouldAppendNothingUnsolicitedAtStandby()
    {
        isOwner = false;
        shard.put("a", "1");
        shard.apply(new TestCommand().add(OpKind.PUT, "a", "2", 5));

        assertEquals(List.of(), run(3 * HISTORY_MS));
    }

    @Test
    void shouldShareBarrierOnlyAmongReadsRequestedBeforeItWasSent()
    {
        isOwner = false;
        final long early = storeMaintenance.requestReadBarrier();
        assertEquals(early, storeMaintenance.requestReadBarrier());
        pass(1);
        final long late = storeMaintenance.requestReadBarrier();
        pass(1);
        assertFalse(storeMaintenance.hasPassed(early));

        assertEquals(List.of(UpkeepKind.TICK), log.commit(shard));
        assertTrue(storeMaintenance.hasPassed(early));
        assertFalse(storeMaintenance.hasPassed(late));
        assertEquals(List.of(UpkeepKind.TICK), run(1_000));
        assertTrue(storeMaintenance.hasPassed(late));
    }

    @Test
    void shouldResendLostBarrierAndNotMistakeOtherFramesForIt()
    {
        isOwner = false;
        final long tick = storeMaintenance.requestReadBarrier();
        pass(1);
        log.frames.clear();
        shard.put("a", "1");

        assertEquals(List.of(), run(240));
        assertFalse(storeMaintenance.hasPassed(tick));
        assertEquals(List.of(UpkeepKind.TICK), run(10));
        assertTrue(storeMaintenance.hasPassed(tick));
    }

    @Test
    void shouldAdvanceClockOfIdleShardWhenKeyExpires()
    {
        run(10);
        shard.apply(new TestCommand().add(OpKind.PUT, "a", "1", 500));

        assertEquals(List.of(), run(500));
        assertEquals("1", shard.get("a"));
        assertEquals(List.of(UpkeepKind.TICK), run(200));
        assertNull(shard.get("a"));
    }

    @Test
    void shouldRetainHistoryThenCompactItAndBecomeIdle()
    {
        run(10);
        final TestCommand command = new TestCommand();
        IntStream.range(0, 1_200).forEach((i) -> command.put("k" + i, "v"));
        final long written = shard.apply(command).timestamp();
        shard.apply(new TestCommand().add(OpKind.DELETE_RANGE, "", "", 0));

        assertFalse(run(HISTORY_MS).contains(UpkeepKind.COMPACT));
        assertEquals("v", shard.get("k0", written));
        assertEquals(3, Collections.frequency(run(HISTORY_MS / 2), UpkeepKind.COMPACT));
        assertEquals(0, shard.state.used());
        assertEquals(List.of(), run(3 * HISTORY_MS));
    }

    @Test
    void shouldNotCompactImmediatelyPastReadersOfIdleShard()
    {
        run(10);
        final long old = shard.state.clock();
        run(10 * HISTORY_MS);
        shard.put("a", "1");

        run(HISTORY_MS);
        assertTrue(shard.state.compacted() <= old);
        run(HISTORY_MS / 2);
        assertTrue(shard.state.compacted() > old);
    }
}
