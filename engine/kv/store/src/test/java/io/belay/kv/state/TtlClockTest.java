package io.belay.kv.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.clock.Hlc;
import io.belay.sbe.kv.OpKind;
import io.belay.sbe.kv.Operation;
import io.belay.sbe.kv.ResultCode;
import io.belay.sbe.kv.UpkeepKind;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.IntStream;

/** Tests how single frames affect the TTL clock. ExpirySimulationTest covers the replicas that append them. */
class TtlClockTest
{
    private static final long SECOND = Hlc.of(1_000, 0);
    private static final long HOUR_MS = 3_600_000;

    private final TestShard shard = TestShard.created(16 << 20);
    private final TtlClock clock = shard.store.ttlClock();
    private final long written = shard.apply(new TestCommand().put("lock", "anna", 2_000)).timestamp();

    private ResultCode acquire(final long sent)
    {
        return shard.apply(new TestCommand().expect("lock", 0).put("lock", "ben").transaction(shard.state.txid, 0, sent)).code();
    }

    @Test
    void shouldKeepALockThroughTheJumpAtAFailover()
    {
        shard.epoch(2);
        shard.passMs(3_000);

        assertEquals(ResultCode.CONFLICT, acquire(written + SECOND / 2));
        assertEquals(written + SECOND / 2, clock.now());
        assertEquals(ResultCode.CONFLICT, acquire(shard.state.clock));

        shard.apply(TestCommand.time(written + 2 * SECOND, shard.state.clock, written + 2 * SECOND));
        assertEquals(ResultCode.DONE, acquire(shard.state.clock));
    }

    @Test
    void shouldPauseAtATickThatMeetsAJumpWithinAnEpoch()
    {
        shard.passMs(HOUR_MS);
        shard.upkeep(UpkeepKind.TICK, written + SECOND);

        assertEquals("anna", shard.get("lock"));
        assertTrue(clock.isPaused());
    }

    @Test
    void shouldPauseAtAPinAfterAnIdleTimeOnlyIfItMeetsAJump()
    {
        shard.passMs(1_500);
        shard.apply(TestCommand.pin(1, written, 1_000, written + 3 * SECOND / 2));
        assertFalse(clock.isPaused());

        shard.passMs(HOUR_MS);
        shard.apply(TestCommand.pin(1, written, 1_000, shard.state.clock));
        assertEquals("anna", shard.get("lock"));
        assertTrue(clock.isPaused());
    }

    @Test
    void shouldAssumeTheLongestJumpForAnOldClientAndForAPinAtAFailover()
    {
        shard.epoch(2);
        shard.passMs(6_000);
        shard.apply(TestCommand.putting("a", "").frame(9, written));
        assertEquals("anna", shard.get("lock"));

        shard.apply(TestCommand.time(clock.now(), shard.state.clock, shard.state.clock));
        assertFalse(clock.isPaused());
        shard.epoch(3);
        shard.passMs(HOUR_MS);
        shard.apply(TestCommand.pin(1, written, 1_000));
        assertEquals("anna", shard.get("lock"));
    }

    @Test
    void shouldNotUseUpATtlThatTheSenderOfAKvTimeHasNotSeen()
    {
        shard.apply(TestCommand.time(written + 9 * SECOND, written - 1, written));

        assertEquals(written, clock.now());
    }

    @Test
    void shouldNotUseUpAnUnseenTtlBecauseANewerOneBeganLater()
    {
        shard.apply(TestCommand.time(written, written, written - SECOND));
        shard.apply(new TestCommand().put("newer", "", 2_000));

        shard.apply(TestCommand.time(written + 9 * SECOND, written - 1, written - SECOND));

        assertEquals(written, clock.now());
    }

    @Test
    void shouldKeepTheClockAndItsOffsetWhenAKvTimeArrivesAgainLater()
    {
        final byte[] time = TestCommand.time(written, written, written);
        shard.apply(time);
        shard.passMs(500);
        shard.put("a", "");
        final List<Long> before = List.of(clock.now(), clock.offset());

        shard.apply(time);

        assertEquals(before, List.of(clock.now(), clock.offset()));
    }

    @Test
    void shouldNotLetAnOvertakenKvTimeLowerTheOffset()
    {
        shard.apply(TestCommand.time(written, written, written - SECOND));

        shard.apply(TestCommand.time(written, written, written - 2 * SECOND));

        assertEquals(-SECOND, clock.offset());
    }

    @Test
    void shouldNotExpireARenewedKeyBecauseOfALateFrame()
    {
        shard.passMs(1_900);
        final byte[] late = TestCommand.time(written + 2 * SECOND, written, written + 2 * SECOND);
        shard.apply(new TestCommand().add(OpKind.EXPIRE, "lock", "", 2_000));
        shard.passMs(1_000);

        shard.apply(late);

        assertEquals("anna", shard.get("lock"));
    }

    @Test
    void shouldBackdateExpiryButNeverBeforeLastFrame()
    {
        shard.passMs(5_000);
        shard.put("a", "");

        assertEquals("anna", shard.get("lock", written + 2 * SECOND - 1));
        assertNull(shard.get("lock", written + 2 * SECOND));
        assertEquals(List.of("lock EXPIRE", "a="), shard.changesAfter(written));
    }

    @Test
    void shouldTreatAnAbsoluteExpiryThatHasPassedAsADelete()
    {
        shard.apply(new TestCommand().add(Operation.EXPIRE_AT, "lock", "", written).add(Operation.PUT_UNTIL, "a", "", written));

        assertEquals(List.of("lock DELETE"), shard.changesAfter(written));
    }

    @Test
    void shouldBoundTheKeysThatOneFrameExpires()
    {
        IntStream.range(0, 2_500).forEach((i) -> shard.apply(new TestCommand().put("k" + i, "", 10)));
        final long last = shard.state.clock;
        shard.passMs(20);

        for (final int expected : List.of(1_000, 2_000, 2_500))
        {
            final long previous = shard.state.clock;
            final int before = shard.changesAfter(last).size();
            shard.upkeep(UpkeepKind.TICK, 0);
            assertEquals(expected, shard.changesAfter(last).size());
            assertEquals(expected - before, shard.changesAfter(previous).size());
        }
    }
}
