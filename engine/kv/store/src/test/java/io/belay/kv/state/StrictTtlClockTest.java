package io.belay.kv.state;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.clock.Hlc;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.Operation;
import io.belay.sbe.kv.UpkeepKind;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.List;

/** Tests the upgrade to format 5, and how the owner's marks affect the TTL clock. */
class StrictTtlClockTest
{
    private final MemoryStore tables = new MemoryStore();
    private final TestShard shard = new TestShard(tables);

    StrictTtlClockTest()
    {
        shard.apply(TestCommand.create(StoreFormat.DEFAULT, 16 << 20));
        shard.apply(new TestCommand().put("lock", "anna", 500));
    }

    private long markedAfter(final long ms)
    {
        return Hlc.of(shard.nowMs() + ms, Hlc.AFTER_JUMP);
    }

    private void upgrade()
    {
        assertEquals(1, shard.apply(TestCommand.upgrade(StoreFormat.STRICT_TTLS)).count());
    }

    @Test
    void shouldIgnoreMarksInFormat4AsItsReleaseDoes()
    {
        shard.apply(shard.frameOf(new TestCommand().put("other", "1")), markedAfter(600));

        assertNull(shard.get("lock"));
    }

    @Test
    void shouldKeepAKeyAtAMarkedWriteOfAVersion02Client()
    {
        upgrade();
        shard.apply(new TestCommand().put("other", "1").frame(9, shard.state.clock), markedAfter(3_600_000));

        assertEquals(List.of("anna", "1"), List.of(shard.get("lock"), shard.get("other")));
    }

    @Test
    void shouldKeepAKeyAtAMarkedWriteWhateverTimeItsClientStates()
    {
        upgrade();
        shard.apply(new TestCommand().put("other", "1").transaction(9, shard.state.clock, markedAfter(599)), markedAfter(600));

        assertEquals("anna", shard.get("lock"));
    }

    @Test
    void shouldNoticeAMarkOnAFrameThatIsNotACommand()
    {
        upgrade();
        assertFalse(shard.store.ttlClock().isPaused());
        assertNull(shard.apply(new byte[16], markedAfter(600)));
        shard.passMs(601);
        shard.upkeep(UpkeepKind.COMPACT, 0);

        assertTrue(shard.store.ttlClock().isPaused());
        assertEquals("anna", shard.get("lock"));
    }

    @Test
    void shouldNotEndAnAbsoluteExpiryEarlyThatIsTheFirstWriteAfterAFailover()
    {
        upgrade();
        shard.apply(new TestCommand().delete("lock"));
        shard.passMs(3_600_000);
        final long wallClock = Hlc.of(shard.nowMs(), 0);
        final long expiry = wallClock + Hlc.of(2_000, 0);
        shard.epoch(2);
        shard.passMs(3_000);
        shard.apply(new TestCommand().add(Operation.PUT_UNTIL, "quote", "1", expiry));
        shard.apply(TestCommand.time(expiry - Hlc.of(1, 0), shard.state.clock, expiry - Hlc.of(1, 0)));
        assertEquals("1", shard.get("quote"));

        shard.apply(TestCommand.time(expiry, shard.state.clock, expiry));
        assertNull(shard.get("quote"));
    }

    @Test
    void shouldKeepTheHistoryAndTheTtlsThroughTheUpgradeAndARestart() throws IOException
    {
        shard.store.commit();
        final List<String> changes = shard.changesAfter(0);
        final long liveBytes = shard.state.liveBytes();
        upgrade();
        shard.store.commit();
        final TestShard restarted = new TestShard(tables);

        assertEquals(StoreFormat.STRICT_TTLS, restarted.state.format());
        assertArrayEquals(shard.snapshot(), restarted.snapshot());
        assertEquals(List.of(0L, liveBytes), List.of(restarted.state.changesAfter(), restarted.state.liveBytes()));
        assertEquals(changes, restarted.changesAfter(0));
        assertEquals(0, restarted.apply(TestCommand.upgrade(StoreFormat.DEFAULT)).count());
        assertEquals("anna", restarted.get("lock"));
        restarted.passMs(501);
        restarted.upkeep(UpkeepKind.TICK, 0);
        assertNull(restarted.get("lock"));
    }
}
