package io.belay.kv.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.sbe.kv.OpKind;
import io.belay.sbe.kv.ResultCode;
import io.belay.sbe.kv.UpkeepKind;
import org.agrona.BitUtil;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

class CapacityTest
{
    private static final long CAPACITY = 100_000;
    private static final String VALUE = "v".repeat(100);

    private final TestShard shard = TestShard.created(CAPACITY);

    private int fill()
    {
        int count = 0;
        while (ResultCode.DONE == shard.apply(TestCommand.putting("k" + count, VALUE)).code())
        {
            count++;
        }

        return count;
    }

    private static int numberIn(final String guide, final String pattern)
    {
        final Matcher matcher = Pattern.compile(pattern.replace("#", "([\\d,]+)").replace(" ", "\\s")).matcher(guide);
        assertTrue(matcher.find(), pattern);

        return Integer.parseInt(matcher.group(1).replace(",", ""));
    }

    @Test
    void shouldCountKeysAsTheGuideSays() throws IOException
    {
        final String guide = Files.readString(Path.of("../../docs/reference/key-value-store.md"));
        final int shortMax = numberIn(guide, "Key and value of up to # bytes together");
        final int shortOverhead = numberIn(guide, "Their length plus # bytes");
        final int keyOverhead = numberIn(guide, "The key's length plus # bytes, and");
        final int valueOverhead = numberIn(guide, "the value's length plus # bytes rounded");
        final int multiple = numberIn(guide, "rounded up to a multiple of #");
        final int ttlOverhead = numberIn(guide, "Also the key's length plus # bytes");
        for (final int keyLength : List.of(1, 7, 500))
        {
            for (final int length : List.of(0, shortMax - keyLength, shortMax - keyLength + 1, 2_000, 4_028, 4_029, 50_000))
            {
                final long expected = keyLength + length <= shortMax ? keyLength + length + shortOverhead :
                    keyLength + keyOverhead + BitUtil.align(length + valueOverhead, multiple);
                shard.put("k".repeat(keyLength), "v".repeat(length));
                assertEquals(expected, shard.state.liveBytes());
                shard.apply(new TestCommand().add(OpKind.EXPIRE, "k".repeat(keyLength), "", 1_000));
                assertEquals(expected + keyLength + ttlOverhead, shard.state.liveBytes());
                shard.apply(new TestCommand().delete("k".repeat(keyLength)));
            }
        }

        shard.put("key", VALUE);
        shard.compact(Long.MAX_VALUE);
        shard.put("key", VALUE);
        assertEquals(numberIn(guide, "the previous version plus # bytes"), shard.state.used() - 2 * shard.state.liveBytes());
    }

    @Test
    void shouldAcceptSteadyOverwritesForEverAndKeepTheNewestHistory()
    {
        for (int i = 0; i < 5_000; i++)
        {
            shard.put("k" + i % 100, VALUE);
            assertTrue(shard.state.used() <= CAPACITY - CAPACITY / 8);
        }

        assertEquals(shard.state.compacted(), shard.state.shortenedTo());
        assertTrue(shard.changesAfter(shard.state.changesAfter()).size() > 300);
    }

    @Test
    void shouldRefuseOnlyGrowthWhenLiveDataFillsTheStore()
    {
        final int count = fill();
        shard.put("k0", VALUE + "v".repeat((int)(CAPACITY - shard.state.liveBytes())));
        assertEquals(CAPACITY, shard.state.liveBytes());

        for (final TestCommand growth : List.of(TestCommand.putting("new", ""), TestCommand.putting("k1", VALUE + "v"),
            new TestCommand().add(OpKind.EXPIRE, "k1", "", 1_000), new TestCommand().increment("n", 1)))
        {
            assertEquals(new TestShard.Response(ResultCode.FULL, shard.state.clock + 1, 0, ""), shard.apply(growth));
        }

        IntStream.range(1, count).forEach((i) -> shard.put("k" + i, VALUE));
        assertEquals(ResultCode.DONE, shard.apply(new TestCommand().delete("k1")).code());
        shard.put("k1", VALUE);
    }

    @Test
    void shouldNotLetRefusalsOrTombstonesKeepTheStoreFull()
    {
        final int count = fill();
        for (int i = 0; i < 2_000; i++)
        {
            assertEquals(ResultCode.FULL, shard.apply(TestCommand.putting("new" + i, VALUE)).code());
            assertTrue(shard.state.used() <= CAPACITY + CAPACITY / 8);
        }

        assertEquals(count, shard.apply(new TestCommand().add(OpKind.DELETE_RANGE, "", "", 0)).count());
        assertEquals(count, fill());
    }

    @Test
    void shouldGiveTheSpaceOfExpiredKeysToTheNextCommand()
    {
        shard.apply(new TestCommand().put("a", "v".repeat(90_000), 10));
        assertEquals(ResultCode.FULL, shard.apply(TestCommand.putting("b", "v".repeat(90_000))).code());

        shard.passMs(11);
        shard.put("b", "v".repeat(90_000));
    }

    @Test
    void shouldAcceptOverwritesAndDeletesAfterTheCapacityWasLoweredBelowTheLiveData()
    {
        fill();
        shard.upkeep(UpkeepKind.CAPACITY, CAPACITY / 2);
        final long used = shard.state.used();
        IntStream.range(0, 1_000).forEach((i) -> shard.put("k1", VALUE));

        assertTrue(shard.state.used() <= used);
        assertEquals(1, shard.apply(new TestCommand().delete("k1")).count());
    }

    @Test
    void shouldNotCountDeletedOrExpiredKeysAgainstTheLimitOfATransaction()
    {
        final int count = TransactionValidator.KEYS_MAX / 10;
        shard.upkeep(UpkeepKind.CAPACITY, 16 << 20);
        final TestCommand puts = TestCommand.putting("live", "");
        IntStream.range(0, count).forEach((i) -> puts.put("d" + i, "").put("e" + i, "", 1));
        shard.apply(puts);
        shard.passMs(2);
        assertEquals(count, shard.apply(new TestCommand().add(OpKind.DELETE_RANGE, "d", "e", 0)).count());
        final TestCommand scans = new TestCommand();
        IntStream.range(0, 11).forEach((i) -> scans.add(OpKind.READ_RANGE, "", "", 0));

        final TestShard.Response response = shard.apply(scans.add(OpKind.DELETE_RANGE, "", "", 0));

        assertEquals(new TestShard.Response(ResultCode.DONE, shard.state.clock, 1, ""), response);
    }
}
