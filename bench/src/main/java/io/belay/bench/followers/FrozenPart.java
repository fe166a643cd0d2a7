package io.belay.bench.followers;

import static io.belay.bench.process.LocalCluster.OWNER;
import static io.belay.bench.process.LocalCluster.STANDBY;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.belay.bench.change.PacedTrader;
import io.belay.bench.change.RecoveryRun;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.Pauser;
import io.belay.bench.process.RunException;
import io.belay.bench.result.FollowerGoals;
import io.belay.bench.result.Goal;
import io.belay.bench.result.Goals;
import io.belay.bench.run.Duration;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;
import io.belay.bench.system.BelaySystem;

/**
 * Compares the latency of appends beside a frozen follower with that of a pair that has none configured. Each measurement begins
 * when a follower that has caught up is frozen, so it includes the time in which the owner still tries to feed it.
 */
record FrozenPart(Duration warmup, Duration duration) implements Part<Trio>
{
    /** The load before each measurement, and the follower's return. */
    private static final double TURN_SECONDS = 3;
    private static final long POLL_INTERVAL_MS = 20;

    @Override
    public String name()
    {
        return "frozen";
    }

    @Override
    public double seconds(final int rounds)
    {
        return 2 * (warmup.seconds() + rounds * (duration.seconds() + TURN_SECONDS));
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return FollowerGoals.frozen(found.results());
    }

    @Override
    public void measure(final Trio trio, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        final List<String> markets = List.of(PacedTrader.MARKET);
        trio.start(markets, List.of());
        try (LocalCluster pair = new LocalCluster(trio.cluster().directories().out().resolve("pair"), false))
        {
            BelaySystem.prepare(pair, trio.settingsWith(List.of()), trio.network().hosts(), markets);
            pair.start(OWNER, STANDBY);
            pair.awaitLive(OWNER, 2, POLL_INTERVAL_MS, Trio.TIMEOUT_NS);
            trio.fill(pair, PacedTrader.MARKET);
            for (final LocalCluster cluster : List.of(trio.cluster(), pair))
            {
                new RecoveryRun(cluster, Goals.BYTES).awaitSealed();
                append(cluster, warmup);
            }

            for (int turn = 0; turn < 2 * rounds; turn++)
            {
                final int round = turn / 2 + 1;
                if (0 == (turn + round) % 2)
                {
                    append(pair, duration).addTo(notes.found(), FollowerGoals.NO_FOLLOWER, round, "no follower");
                }
                else
                {
                    appendBesideFrozen(trio).addTo(notes.found(), FollowerGoals.FROZEN, round, "frozen follower");
                    trio.awaitCopies();
                }
            }
        }
    }

    private static RecoveryRun.Traffic append(final LocalCluster cluster, final Duration time)
        throws RunException, IOException, InterruptedException
    {
        return new RecoveryRun(cluster, Goals.BYTES).trade(Trio.RATE, () -> TimeUnit.NANOSECONDS.sleep(time.ns()));
    }

    private RecoveryRun.Traffic appendBesideFrozen(final Trio trio) throws RunException, IOException, InterruptedException
    {
        final LocalCluster cluster = trio.cluster();
        final List<Long> pids = List.of(cluster.process(Trio.FOLLOWER).pid());
        try (Pauser pauser = new Pauser())
        {
            return new RecoveryRun(cluster, Goals.BYTES).trade(Trio.RATE, () ->
            {
                pauser.pauseOnly(pids);
                TimeUnit.NANOSECONDS.sleep(duration.ns());
            });
        }
    }
}
