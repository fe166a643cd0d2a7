package io.belay.kv.serve;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.clock.Hlc;
import io.belay.kv.state.MemoryStore;
import io.belay.kv.state.Applier;
import io.belay.kv.state.TestCommand;
import io.belay.kv.wire.StoreFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.concurrent.TimeUnit;

/** Tests the history, the pins and the TTLs of a store whose timestamps, or whose replica's wall clock, jump far ahead. */
class ClockJumpTest
{
    private static final long HISTORY_MS = TestReplica.HISTORY_MS;
    private static final long HOUR_MS = TimeUnit.HOURS.toMillis(1);
    private static final long YEAR_MS = TimeUnit.DAYS.toMillis(365);

    private final TestReplica replica = new TestReplica();

    private long overwrite()
    {
        replica.run(200);
        final long written = replica.put("a", "1");
        replica.put("a", "2");
        replica.run(200);

        return written;
    }

    @Test
    void shouldKeepTheHistoryForItsDurationAfterTheTimestampsHaveJumped()
    {
        final long written = overwrite();
        replica.aheadMs = YEAR_MS;
        replica.put("b", "");

        replica.run(HISTORY_MS - 1_000);
        assertTrue(replica.state.compacted() <= written);

        replica.run(2_000);
        assertTrue(replica.state.compacted() > written);
    }

    @Test
    void shouldKeepAPinForItsDurationAfterTheTimestampsHaveJumped()
    {
        final long written = overwrite();
        replica.apply(TestCommand.pin(1, written, 3 * HISTORY_MS));
        replica.aheadMs = YEAR_MS;
        replica.put("b", "");

        replica.run(3 * HISTORY_MS - 1_000);
        assertTrue(replica.state.compacted() < written);

        replica.run(2_000);
        assertEquals(0, replica.state.pinCount());
    }

    @Test
    void shouldCompactByTheTimestampsWhileTheOwnerIgnoresTheWallClock()
    {
        final long written = overwrite();
        replica.wallErrorMs = YEAR_MS;

        replica.run(HISTORY_MS - 1_000);
        assertTrue(replica.state.compacted() <= written);

        replica.run(HISTORY_MS / 4);
        assertTrue(replica.state.compacted() > written);
    }

    /** The client shares the jump, so its frame does not reveal it. */
    @Test
    void shouldNotShortenATtlOfFormat4WhenTheOwnerFollowsAJumpLater()
    {
        final TestReplica old = new TestReplica(new MemoryStore(), 64 << 20, StoreFormat.DEFAULT);
        old.apply(new TestCommand().put("a", "1", 2 * HOUR_MS));
        final long start = old.store.ttlClock().now();
        old.wallErrorMs = HOUR_MS;
        old.run(1_000);

        old.aheadMs = HOUR_MS;
        old.apply(TestCommand.putting("b", "").transaction(1_000, old.state.clock(), Hlc.of(old.wallMs() + HOUR_MS, 0)));
        old.run(1_000);

        final long countedMs = Hlc.millis(old.store.ttlClock().now() - start);
        assertTrue(countedMs >= 1_000 && countedMs <= 2_000, () -> countedMs + " ms");
        assertFalse(old.store.ttlClock().isPaused());
    }

    @ParameterizedTest
    @ValueSource(ints = { StoreFormat.DEFAULT, StoreFormat.NEWEST })
    void shouldExpireOnTimeWithFewFramesWhileTheOwnerIgnoresTheWallClock(final int format)
    {
        final TestReplica ignored = new TestReplica(new MemoryStore(), 64 << 20, format);
        ignored.apply(new TestCommand().put("a", "1", 5_000));
        ignored.wallErrorMs = HOUR_MS;
        final long txid = ignored.state.txid();

        ignored.run(4_900);
        assertTrue(ignored.store.expiryIndex().hasTtl());
        assertTrue(ignored.state.txid() - txid < 40, () -> ignored.state.txid() - txid + " frames");

        ignored.run(400);
        assertFalse(ignored.store.expiryIndex().hasTtl());
    }

    /** Such a shard runs at half speed, and is raised whenever it has fallen a minute behind. */
    @Test
    void shouldCompactAShardThatIsRaisedAgainAndAgain()
    {
        final Applier applier = new Applier(replica.store, (result) -> {});
        final CompactionPause pause = new CompactionPause(applier.compactor(), TimeUnit.MINUTES.toNanos(5));
        boolean hasResumed = false;
        for (long second = 0; second < 600; second++)
        {
            pause.observe(Hlc.of(YEAR_MS + second * 500 + second / 120 * 60_000, 0), TimeUnit.SECONDS.toNanos(second));
            assertTrue(second < 120 || second >= 420 || pause.isPaused());
            hasResumed |= second >= 120 && !pause.isPaused();
        }

        assertTrue(hasResumed);
    }
}
