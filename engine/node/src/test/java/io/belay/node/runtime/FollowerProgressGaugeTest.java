package io.belay.node.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.belay.node.MarketFollower;
import io.belay.node.MarketTable;
import io.belay.replication.internal.follower.FollowerProgress;
import io.belay.sbe.repair.FollowerState;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FollowerProgressGaugeTest
{
    private final FollowerProgress progress = new FollowerProgress();
    private final FollowerProgressGauge gauge = new FollowerProgressGauge(progress);
    @TempDir
    private Path directory;
    private MarketTable.Row row;

    @BeforeEach
    void create()
    {
        row = MarketTable.create(directory.toString(), 3, 7, List.of("M"), Map.of(3, "gamma")).add(1, "M");
    }

    /** Returns the published state, lag in entries, and lag in milliseconds. */
    private String sample(final long nowMs, final long durablePosition)
    {
        gauge.sample(durablePosition, false, false, TimeUnit.MILLISECONDS.toNanos(nowMs));
        row.clearFollowers();
        gauge.write(row, 3, 0);
        row.publish();
        final MarketFollower follower = MarketTable.read(directory.toString(), 3, 7).markets().get(0).followers().get(0);

        return follower.state() + " " + follower.lag() + " " + Math.floorDiv(follower.lagNs(), 1_000_000);
    }

    private String afterResponse(final long nowMs, final long committedPosition, final long durablePosition)
    {
        progress.onResponse(committedPosition, TimeUnit.MILLISECONDS.toNanos(nowMs));
        progress.onState(FollowerState.FOLLOWING, "");

        return sample(nowMs, durablePosition);
    }

    @Test
    void shouldShowNoLagOfZeroWithoutAnOwner()
    {
        assertEquals("WAITING -1 -1", sample(0, 5));
        assertEquals("FOLLOWING 0 0", afterResponse(100, 5, 5));
        progress.onState(FollowerState.WAITING, "");
        assertEquals("WAITING -1 -1", sample(200, 5));
    }

    @Test
    void shouldShowNoLagOfZeroWhileResponsesWaitBehindEntries()
    {
        assertEquals("FOLLOWING 0 0", afterResponse(0, 5, 5));
        progress.onResponseOutdated();

        assertEquals("BEHIND -1 -1", sample(3_000, 500));
        assertEquals("BEHIND 8400 3000", afterResponse(3_000, 9_000, 600));
    }

    @Test
    void shouldFollowOnceItIsCurrentWithAShorterLog()
    {
        assertEquals("BEHIND 1000 0", afterResponse(0, 1_000, 0));
        assertEquals("FOLLOWING 0 0", afterResponse(5_000, 900, 900));
    }

    @Test
    void shouldNotAgeWhileTheMarketIsIdle()
    {
        afterResponse(0, 5, 5);

        assertEquals("FOLLOWING 0 0", afterResponse(3_600_000, 5, 5));
        assertEquals("FOLLOWING 1 100", afterResponse(3_600_100, 6, 5));
    }

    @Test
    void shouldBeBehindUntilItHasAlsoStoredWhatWasCommittedDuringItsCatchUp()
    {
        assertEquals("BEHIND 1000 0", afterResponse(0, 1_000, 0));
        assertEquals("BEHIND 600 60000", afterResponse(60_000, 1_600, 1_000));
        assertEquals("FOLLOWING 5 500", afterResponse(60_500, 1_605, 1_600));
        assertEquals("FOLLOWING 5 100", afterResponse(60_600, 1_610, 1_605), "a busy follower is never exactly current");
        assertEquals("BEHIND 95 1500", afterResponse(62_000, 1_700, 1_605));
    }
}
