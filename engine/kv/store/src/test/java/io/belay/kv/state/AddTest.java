package io.belay.kv.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.clock.Hlc;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.ResultCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

class AddTest
{
    private final TestShard shard = TestShard.created(1 << 20);

    private String outcome(final TestCommand command)
    {
        final TestShard.Response response = shard.apply(command);

        return response.code() + " " + response.sums();
    }

    @ParameterizedTest
    @CsvSource({
        "0, -9223372036854775808, DONE [-9223372036854775808]",
        "-1, -9223372036854775808, OVERFLOW [-1]",
        "-9223372036854775484, -10000, OVERFLOW [-9223372036854775484]",
        "9223372036854775807, 1, OVERFLOW [9223372036854775807]",
        "9223372036854775807, -9223372036854775808, DONE [-1]",
        "-9223372036854775808, 9223372036854775807, DONE [-1]" })
    void shouldNeverWrapAround(final String value, final long addend, final String expected)
    {
        shard.put("n", value);

        assertEquals(expected, outcome(new TestCommand().increment("n", addend)));
        assertTrue(expected.endsWith("[" + shard.get("n") + "]"));
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "", "-", "-0", "+1", "01", "-01", " 1", "1 ", "1.0", "1e3", "0x1", "1\0", "\261", "9223372036854775808",
        "-9223372036854775809", "18446744073709551617" })
    void shouldWriteNothingIfAValueIsNotANumber(final String value)
    {
        shard.put("n", value);

        final TestShard.Response response = shard.apply(new TestCommand().increment("other", 1).increment("n", 1));

        assertEquals(new TestShard.Response(ResultCode.NOT_A_NUMBER, shard.state.clock, 0, "n"), response);
        assertEquals(Arrays.asList(null, value), Arrays.asList(shard.get("other"), shard.get("n")));
    }

    @Test
    void shouldCheckOnlySumAgainstBounds()
    {
        shard.put("n", "150");

        assertEquals("OUT_OF_BOUNDS [150]", outcome(new TestCommand().increment("n", -49, 0, 100)));
        assertEquals("DONE [100]", outcome(new TestCommand().increment("n", -50, 0, 100)));
        assertEquals("OUT_OF_BOUNDS [100]", outcome(new TestCommand().increment("n", Long.MAX_VALUE, 0, 100)));
        assertEquals("OUT_OF_BOUNDS [0]", outcome(new TestCommand().increment("n", -100, 0, 100).increment("n", -1, 0, 100)));
        assertEquals("100", shard.get("n"));
    }

    @Test
    void shouldKeepTheExpiryAndBeginAgainWithoutOneAfterIt()
    {
        final long written = shard.apply(new TestCommand().put("n", "0", 100)).timestamp();
        for (int i = 0; i < 9; i++)
        {
            shard.passMs(10);
            shard.apply(new TestCommand().increment("n", 1));
        }

        assertEquals("9", shard.get("n"));
        assertEquals(written + Hlc.of(100, 0), shard.store.expiryIndex().next());

        shard.passMs(11);
        assertEquals("DONE [1]", outcome(new TestCommand().increment("n", 1)));
        assertFalse(shard.store.expiryIndex().hasTtl());
    }

    @Test
    void shouldAddOnlyOnceAndRepeatTheSumsForARetry()
    {
        final TestCommand command = new TestCommand();
        IntStream.range(0, StoreFormat.ADDS_MAX).forEach((i) -> command.increment("n" + i % 500, i));
        final byte[] done = shard.frameOf(command);
        final TestShard.Response first = shard.apply(done);
        final byte[] rejected = shard.frameOf(new TestCommand().increment("n1", 1, 0, 0));
        final TestShard.Response rejection = shard.apply(rejected);
        shard.put("n1", "-1");

        assertEquals(List.of(first, rejection), List.of(shard.apply(done), shard.apply(rejected)));
        assertEquals(List.of(StoreFormat.ADDS_MAX, List.of(502L)), List.of(first.sums().size(), rejection.sums()));
        assertEquals("500", shard.get("n0"));
        assertNull(shard.apply(command.increment("n", 1)));
    }
}
