package io.belay.simulator;

import static io.belay.simulator.SimStoreReplica.DEGRADED_LEASE_HIT;
import static io.belay.simulator.SimStoreReplica.LEASE_HIT;
import static io.belay.simulator.SimStoreReplica.LEASE_MISS;
import static io.belay.simulator.SimStoreReplica.SUCCESSOR_LEASE_HIT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.wire.TestLevel;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;

/** Random worlds violate no property, and the same seed always gives the same world. */
class RandomWorldsTest
{
    private static final int SEED_COUNT = Integer.getInteger("belay.test.seeds", TestLevel.count(1, 3, 20));
    /** A world of files takes as long as about a hundred others. */
    private static final int SEEDS_PER_FILES = 10;
    /** Fewer worlds may all lack a degraded market, or a lease. */
    private static final int LEASE_SHARE_SEEDS_MIN = 20;
    /** A world with shards takes as long as several others, because it switches between threads. */
    private static final int SEEDS_PER_SHARDS = 5;
    private static final int EXTRA_SHARD_SEEDS_MAX = 15;
    /** A world with a state machine has many more frames than others. */
    private static final int SEEDS_PER_RUNNER = 4;
    private static final int RUNNER_SEEDS_MAX = 30;
    private static final List<String> RUNNER_EVENTS = List.of(
        "takeover", "start from a snapshot", "stopped by a newer version", "output deduplicated", "reply repeated",
        "reply to a primary NOT_PRIMARY", "gateway ended as REPLACED");
    private static final int MARKET_SEEDS_MAX = 60;
    private static final List<String> MARKET_EVENTS =
        List.of("CREATE DONE", "CREATE FAILED", "CLOSE DONE", "CLOSE FAILED", "DELETE DONE", "DELETE REFUSED", "stored conflict");
    private static final String SLOW_MIXES = ".*STREAMS|FILES|SHARDS.*|RUNNER_.*";
    private static final long FIRST_SEED = Long.getLong("belay.test.seed", 1);
    /** The results of the first seed, which several tests need. */
    private static final Map<Mix, Result> FIRST_RESULTS = new EnumMap<>(Mix.class);

    private record Result(long hash, Tally tally)
    {
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = SLOW_MIXES)
    void shouldSatisfyAllInvariants(final Mix mix)
    {
        check(mix);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_ANY, names = SLOW_MIXES)
    @Tag("slow")
    void shouldSatisfyAllInvariantsInSlowMixes(final Mix mix)
    {
        check(mix);
    }

    @ParameterizedTest
    @EnumSource(names = {"TWO_WAY", "DAMAGED_DISKS", "CHANGES", "SNAPSHOTS", "SPARES", "BATCHES", "LEASES", "MARKETS"})
    void shouldSatisfyAllInvariantsWithAnIoThread(final Mix mix)
    {
        LongStream.range(FIRST_SEED, FIRST_SEED + SEED_COUNT).forEach((seed) -> simulate(SimIoThread.FIRST_SEED + seed, mix));
    }

    private static void check(final Mix mix)
    {
        final boolean checksCoverage = SEED_COUNT > 1;
        final int minimum = mix.hasStore() && checksCoverage ? LEASE_SHARE_SEEDS_MIN : 1;
        final int count = Math.max(minimum, SEED_COUNT / seedsPerWorld(mix));
        final Tally tally = new Tally();
        LongStream.range(FIRST_SEED, FIRST_SEED + count).forEach((seed) -> tally.add(run(seed, mix).tally()));

        if (mix.hasStore() && checksCoverage)
        {
            assertLeasesServeManyReads(mix, tally.storeAnswers);
        }
        if (mix.hasShards() && checksCoverage)
        {
            // A few worlds may lack a rare response by chance, but not many.
            for (long seed = FIRST_SEED + count; !areShardsExercised(tally.storeAnswers); seed++)
            {
                assertTrue(seed < FIRST_SEED + count + EXTRA_SHARD_SEEDS_MAX, tally.storeAnswers::toString);
                tally.add(run(seed, mix).tally());
            }
        }
    }

    private static int seedsPerWorld(final Mix mix)
    {
        return Mix.FILES == mix ? SEEDS_PER_FILES : mix.hasShards() ? SEEDS_PER_SHARDS : mix.hasRunner() ? SEEDS_PER_RUNNER : 1;
    }

    /** Otherwise the worlds would check only a state machine that never fails over or restarts. */
    @Test
    @Tag("slow")
    void shouldExerciseTheRunner()
    {
        final Map<String, Long> events = new TreeMap<>();
        for (long seed = FIRST_SEED; !events.keySet().containsAll(RUNNER_EVENTS); seed++)
        {
            assertTrue(seed < FIRST_SEED + RUNNER_SEEDS_MAX, events::toString);
            events.putAll(run(seed, Mix.RUNNER).tally().runnerEvents);
        }
    }

    /** Otherwise the worlds would change their markets only after all faults have ended. */
    @Test
    void shouldExerciseTheMarketList()
    {
        final Map<String, Long> events = new TreeMap<>();
        for (long seed = FIRST_SEED; !events.keySet().containsAll(MARKET_EVENTS); seed++)
        {
            assertTrue(seed < FIRST_SEED + MARKET_SEEDS_MAX, events::toString);
            events.putAll(run(seed, Mix.MARKETS).tally().marketEvents);
        }
    }

    @Test
    void shouldExerciseBundles()
    {
        assertTrue(LongStream.range(FIRST_SEED, FIRST_SEED + 20).anyMatch((seed) -> run(seed, Mix.TWO_WAY).tally().bundles > 0));
    }

    private static Result run(final long seed, final Mix mix)
    {
        return FIRST_SEED == seed ? FIRST_RESULTS.computeIfAbsent(mix, (key) -> simulate(seed, mix)) : simulate(seed, mix);
    }

    private static Result simulate(final long seed, final Mix mix)
    {
        final SimRun run = SimRun.of(Schedule.of(seed, mix), false);
        assertNull(run.violation(), "seed " + seed + " of " + mix);

        return new Result(run.hash(), run.tally());
    }

    private static boolean areShardsExercised(final Map<String, Long> counts)
    {
        return counts.keySet().containsAll(List.of("frame COMMIT DONE", "frame COMMAND LOCKED", "frame COMMAND WRONG_SHARD",
            "frame FORGET DONE", "frame ADVANCE DONE", "frame ACQUIRE DONE", "watched PUT")) &&
            counts.keySet().stream().anyMatch((kind) -> kind.startsWith("frame ABORT"));
    }

    /** Otherwise the worlds would check only reads that take a barrier. */
    private static void assertLeasesServeManyReads(final Mix mix, final Map<String, Long> counts)
    {
        assertTrue(counts.keySet().containsAll(List.of(LEASE_HIT, SUCCESSOR_LEASE_HIT)), counts::toString);
        assertEquals(1 == mix.wMin(), counts.containsKey(DEGRADED_LEASE_HIT), counts::toString);
        assertTrue(counts.get(LEASE_HIT) >= (counts.get(LEASE_HIT) + counts.getOrDefault(LEASE_MISS, 0L)) / 3, counts::toString);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void shouldBeDeterministicForSameSeed(final Mix mix)
    {
        final int count = Mix.FILES == mix || mix.hasShards() || mix.hasRunner() ? 1 : TestLevel.count(1, 1, 3);
        for (long seed = FIRST_SEED; seed < FIRST_SEED + count; seed++)
        {
            assertEquals(run(seed, mix).hash(), simulate(seed, mix).hash(), "seed " + seed);
        }
    }

    /** In this world, an emptied node hears that it created the newest epoch, and gets no heartbeat from the next owner. */
    @Test
    void shouldNotMakeAnEmptiedOwnerItsOwnStandby()
    {
        run(31_019_028, Mix.LOST_DISKS);
    }

    @Test
    void shouldRecoverAfterAHandOverFromALostDiskHasTimedOut()
    {
        run(31_028_884, Mix.LOST_DISKS);
    }

    @Test
    void shouldRunDifferentlyWithDifferentSeed()
    {
        assertNotEquals(run(1, Mix.CHANGES).hash(), run(2, Mix.CHANGES).hash());
    }
}
