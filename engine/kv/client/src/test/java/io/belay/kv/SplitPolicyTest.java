package io.belay.kv;

import static io.belay.kv.TestShardMaps.FIRST;
import static io.belay.kv.TestShardMaps.moved;
import static io.belay.kv.TestShardMaps.point;
import static io.belay.kv.TestShardMaps.uniform;
import static io.belay.kv.TestShardMaps.withRule;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.kv.wire.HeatConfig;
import io.belay.kv.wire.HeatPoint;
import io.belay.support.internal.log.Loggers;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The decisions of automatic splitting, for workloads that have troubled the splitters of other databases. */
class SplitPolicyTest implements SplitPolicy.Store
{
    private static final long MINUTE_NS = TimeUnit.MINUTES.toNanos(1);
    private static final int COOLDOWN_MINUTES = 10;

    private final List<String> logged = new ArrayList<>();
    private final List<String> splitKeys = new ArrayList<>();
    /** A shard is hot at 6,000 operations per minute. */
    private final SplitPolicy policy =
        new SplitPolicy(new HeatConfig(true, 100, 3, 70, COOLDOWN_MINUTES * MINUTE_NS), this, Loggers.to(logged::add));
    private ShardMap map = ShardMap.original(FIRST);
    private IntFunction<List<HeatPoint>> loadByMinute = (index) -> List.of();
    private List<HeatPoint> sizes = List.of();
    private long fullPercent;
    private boolean retainsMovedKeys;
    private boolean hasSpareMarket = true;
    private boolean failsSplits;
    private OptionalLong releasedClients = OptionalLong.of(0);
    private int scanCount;
    private int minute = 10;

    private void run(final int minutes)
    {
        IntStream.range(0, minutes).forEach((i) -> policy.check(minute++ * MINUTE_NS));
    }

    private void assertDeclined(final String words)
    {
        logged.clear();
        run(60);
        assertEquals(List.of(), splitKeys);
        assertEquals(1, logged.size(), logged::toString);
        assertTrue(logged.get(0).contains("is not split automatically") && logged.get(0).contains(words), logged::toString);
    }

    private static List<HeatPoint> concat(final List<HeatPoint> one, final List<HeatPoint> other)
    {
        return Stream.concat(one.stream(), other.stream()).toList();
    }

    @Test
    void shouldHalveUniformLoadOncePerCooldownUntilNoShardIsHot()
    {
        loadByMinute = (index) -> uniform("k", 100, 200);
        run(COOLDOWN_MINUTES);
        assertEquals(List.of(), splitKeys);
        run(COOLDOWN_MINUTES);
        assertEquals(List.of("k150"), splitKeys);
        assertTrue(logged.get(0).contains("at least 333 reads and writes per second for 3 minutes"), logged::toString);

        run(200);
        assertEquals(List.of("k150", "k125", "k175"), splitKeys);
    }

    @Test
    void shouldNotSplitForOneHotKey()
    {
        loadByMinute = (index) -> concat(uniform("k", 100, 10), List.of(point("k150x", 100_000)));
        assertDeclined("one hot key");
    }

    @Test
    void shouldStopOnceAHotKeyHasMostOfItsShard()
    {
        loadByMinute = (index) -> concat(uniform("k", 100, 100), List.of(point("k150x", 10_000)));
        run(300);

        assertEquals(2, splitKeys.size(), splitKeys::toString);
    }

    @Test
    void shouldSeparateTwoAdjacentHotKeys()
    {
        loadByMinute = (index) -> List.of(point("k", 50_000), point("k\0", 50_000));
        run(300);

        assertEquals(List.of("k\0"), splitKeys);
    }

    @Test
    void shouldNotChaseSequentialKeys()
    {
        loadByMinute = (index) -> uniform("log/" + (1_000 + index), 50, 1_000);
        assertDeclined("sequential keys");
    }

    @Test
    void shouldIgnoreABurst()
    {
        loadByMinute = (index) -> uniform("k", 100, 0 == index % 3 ? 1 : 100_000);
        run(60);

        assertEquals(List.of(), logged);
    }

    @Test
    void shouldNotSplitAPartition()
    {
        map = withRule(map, "orders/");
        loadByMinute = (index) -> concat(uniform("orders/BTC/", 100, 1_000), uniform("a", 10, 10));
        assertDeclined("partitions");
    }

    @Test
    void shouldCountOnlyWhatASplitMovesAndNotSplitAtTheStartOfARange()
    {
        map = moved(map, Range.of("g", "t"), "second");
        loadByMinute = (index) -> List.of(point("a", 1_500), point("b", 1_500), point("t", 4_000));
        run(60);

        assertEquals(List.of("a"), splitKeys);
    }

    @Test
    void shouldWaitForReleasedClientsAndForASpareMarket()
    {
        loadByMinute = (index) -> uniform("k", 100, 100);
        releasedClients = OptionalLong.of(1);
        assertDeclined("clients of version 0.2 are connected, which");
        releasedClients = OptionalLong.empty();
        assertDeclined("a replica has not reported");
        releasedClients = OptionalLong.of(0);
        hasSpareMarket = false;
        assertDeclined("no spare market");

        hasSpareMarket = true;
        run(1);
        assertEquals(List.of("k150"), splitKeys);
    }

    @Test
    void shouldNotUndoTheMergeOfAnOperatorBeforeTheCooldown()
    {
        map = moved(map, Range.of("k150", ""), "second");
        loadByMinute = (index) -> uniform("k", 100, 100);
        run(60);
        map = moved(map, Range.of("k150", ""), FIRST);
        run(COOLDOWN_MINUTES);

        assertEquals(List.of(), splitKeys);
    }

    @Test
    void shouldRetryAFailedSplitOnlyAfterTheCooldown()
    {
        loadByMinute = (index) -> uniform("k", 100, 100);
        failsSplits = true;
        run(3 * COOLDOWN_MINUTES);

        assertEquals(2, logged.stream().filter((line) -> line.endsWith("the destination is full")).count(), logged::toString);
    }

    @Test
    void shouldDivideTheBytesRatherThanTheKeysOfAFullShard()
    {
        fullPercent = 70;
        sizes = concat(uniform("small", 100, 1), uniform("value", 4, 1_000));
        run(COOLDOWN_MINUTES + 1);

        assertEquals(List.of("value102"), splitKeys);
    }

    @Test
    void shouldNotSplitAShardThatIsFullOfMovedKeys()
    {
        fullPercent = 74;
        sizes = uniform("k", 100, 1);
        retainsMovedKeys = true;
        assertDeclined("keys that have moved");
        assertEquals(0, scanCount);
    }

    @Test
    void shouldRarelyScanAShardThatCannotBeDivided()
    {
        fullPercent = 90;
        sizes = List.of(point("a", 1), point("b", 100));
        assertDeclined("of its data");
        assertEquals(5, scanCount);
    }

    @Override
    public ShardMap map()
    {
        return map;
    }

    @Override
    public List<List<HeatPoint>> load(final int minutes)
    {
        return IntStream.range(minute - minutes, minute).mapToObj(loadByMinute).toList();
    }

    @Override
    public OptionalLong fullPercent(final String shard)
    {
        return OptionalLong.of(fullPercent);
    }

    @Override
    public boolean retainsMovedKeys(final String shard)
    {
        return retainsMovedKeys;
    }

    @Override
    public List<HeatPoint> sizes(final ShardMap current, final String shard)
    {
        scanCount++;
        return sizes;
    }

    @Override
    public boolean hasSpareMarket()
    {
        return hasSpareMarket;
    }

    @Override
    public OptionalLong releasedClients()
    {
        return releasedClients;
    }

    @Override
    public String split(final ShardMap current, final byte[] key)
    {
        if (failsSplits)
        {
            throw new StoreException(Result.FULL, "the destination is full");
        }

        splitKeys.add(new String(key, UTF_8));
        map = moved(map, Range.of(key, map.shardsByRange.to(map.shardsByRange.indexOf(key))), "spare" + splitKeys.size());

        return map.shardOf(key);
    }
}
