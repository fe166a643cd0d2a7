package io.belay.kv.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.KvPinEncoder;
import io.belay.sbe.kv.ResultCode;
import io.belay.sbe.kv.UpkeepKind;
import io.belay.wire.Entry;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.stream.IntStream;

class PinTest
{
    private final TestShard shard = TestShard.created(16 << 20);
    private final long first = shard.put("a", "1");

    private ResultCode pin(final long id, final long timestamp, final long durationMs)
    {
        return shard.apply(TestCommand.pin(id, timestamp, durationMs)).code();
    }

    @Test
    void shouldCompactUpToTheOldestPinUntilItIsReleased()
    {
        final long second = shard.put("a", "2");
        shard.put("a", "3");
        pin(1, first, 60_000);
        pin(2, first, 60_000);
        pin(3, second, 60_000);
        pin(1, first, 0);
        shard.compact(Long.MAX_VALUE);
        assertEquals("1", shard.get("a", first));

        pin(2, first, 0);
        shard.compact(Long.MAX_VALUE);
        assertEquals(second - 1, shard.state.compacted());
        assertEquals(List.of("a=2", "a=3"), shard.changesAfter(shard.state.changesAfter()));
        assertEquals(1, shard.state.pinCount());
    }

    @Test
    void shouldEndAPinThatIsNeverReleasedOneDurationAfterItsLastRenewal()
    {
        shard.put("a", "2");
        pin(1, first, 1_000);
        shard.passMs(900);
        pin(1, first, 1_000);
        shard.passMs(999);
        shard.compact(Long.MAX_VALUE);
        assertEquals("1", shard.get("a", first));

        shard.passMs(1);
        shard.compact(Long.MAX_VALUE);
        assertEquals(List.of(0L, shard.state.liveBytes()), List.of(shard.state.pinCount(), shard.state.used()));
        assertEquals(ResultCode.COMPACTED, pin(1, first, 1_000));
    }

    @Test
    void shouldRefuseANewPinAtTheLimitUntilAnotherHasEnded()
    {
        IntStream.rangeClosed(1, StoreFormat.PINS_MAX).forEach((id) -> pin(id, first, 5_000 == id ? 1_000 : 60_000));

        assertEquals(ResultCode.TOO_LARGE, pin(0, first, 60_000));
        assertEquals(ResultCode.DONE, pin(1, first, 60_000));

        shard.passMs(1_001);
        assertEquals(ResultCode.DONE, pin(0, first, 60_000));
        assertEquals(StoreFormat.PINS_MAX, shard.state.pinCount());
    }

    @ParameterizedTest
    @CsvSource({"4, 0", "5, 64"})
    void shouldGiveAnotherClientItsShareOfPinsFromFormat5(final int format, final long share)
    {
        final TestShard full = new TestShard(new MemoryStore());
        full.apply(TestCommand.create(format, 16 << 20));
        final long timestamp = full.put("a", "1");
        IntStream.rangeClosed(0, StoreFormat.PINS_MAX).forEach((id) -> full.apply(TestCommand.pin(id, timestamp, 60_000)));
        for (int id = 0; id < 70; id++)
        {
            final byte[] frame = TestCommand.pin(id, timestamp, 60_000);
            new KvPinEncoder().wrap(new UnsafeBuffer(frame), Entry.HEADER_LENGTH).session(TestCommand.SESSION + 1);
            assertEquals(id < share ? ResultCode.DONE : ResultCode.TOO_LARGE, full.apply(frame).code());
        }

        assertEquals(ResultCode.DONE, full.apply(TestCommand.pin(1, timestamp, 60_000)).code());
        assertEquals(StoreFormat.PINS_MAX + share, full.state.pinCount());
    }

    @Test
    void shouldOverrideAPinRatherThanRefuseWrites()
    {
        shard.upkeep(UpkeepKind.CAPACITY, 20_000);
        pin(1, first, 60_000);
        IntStream.range(0, 200).forEach((i) -> shard.put("a", "v".repeat(100)));

        assertTrue(shard.state.compacted() > first);
        assertTrue(shard.applier.compactor().hasOldestPinEnded(shard.state.clock()));
        assertEquals(ResultCode.COMPACTED, pin(1, first, 60_000));
        assertEquals(0, shard.state.pinCount());
    }

    @Test
    void shouldSkipAPinWithAnInvalidTimestampOrDuration()
    {
        assertNull(shard.apply(TestCommand.pin(1, 0, 1_000)));
        assertNull(shard.apply(TestCommand.pin(1, Long.MAX_VALUE, 1_000)));
        assertNull(shard.apply(TestCommand.pin(1, first, StoreFormat.PIN_MS_MAX + 1)));
        assertEquals(0, shard.state.pinCount());
    }
}
