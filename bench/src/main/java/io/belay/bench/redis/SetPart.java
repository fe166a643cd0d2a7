package io.belay.bench.redis;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

import io.belay.bench.compare.AlternatingRunner;
import io.belay.bench.kv.StoreClient;
import io.belay.bench.kv.Workload;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.process.RunException;
import io.belay.bench.result.Goal;
import io.belay.bench.result.RedisGoals;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;

/**
 * Compares the throughput of SETs with that of durable SETs at Valkey. Each turn is long, because with short turns the store's
 * checkpoints would run during Valkey's turns.
 */
record SetPart(AlternatingRunner turns, long turnNs) implements Part<RedisFixture>
{
    @Override
    public String name()
    {
        return "set";
    }

    @Override
    public double seconds(final int rounds)
    {
        return turns.seconds(2, 2, 0) + RedisFixture.VALKEY_START_SECONDS +
            rounds * (2 * (turnNs + turns.sliceNs()) + turns.commitWaitNs()) / 1e9;
    }

    @Override
    public void measure(final RedisFixture site, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        site.start(name(), notes, turns, turns.warmupNs() + rounds * turnNs);
        try (Valkey valkey = site.startValkey(name(), notes, turns);
            RespLoad valkeySets = null == valkey ? null : valkey.sets();
            RespLoad sets = site.connect(RespRequest.set(), RedisGoals.CONNECTIONS, 1);
            StoreClient store = new StoreClient(site.store(), site.keys()))
        {
            final LoadPlan plan = LoadPlan.closed(RedisGoals.CONNECTIONS, Workload.VALUE_BYTES, turns.sliceNs(), turnNs);
            final String connections = ", " + RedisGoals.CONNECTIONS + " connections";
            final List<AlternatingRunner.Side> sides = new ArrayList<>();
            if (null != valkey)
            {
                final AlternatingRunner.Loaded peer = valkeySets.loaded(site.processes());
                valkey.fill();
                turns.warm(peer);
                sides.add(new AlternatingRunner.Side(RedisGoals.SET_VALKEY, "/s",
                    "SET and WAITAOF 1 1 at " + valkey.version() + connections, () -> rate(site, peer, plan)));
            }

            final AlternatingRunner.Loaded gateway = sets.loaded(site.processes());
            site.fill();
            turns.warm(gateway);
            turns.settle(notes,
                List.of(RedisFixture.rateSide(RedisGoals.SET, "", gateway, RedisGoals.CONNECTIONS, turns.sliceNs())));
            site.store().awaitIdle(store, turns.commitWaitNs());
            sides.add(new AlternatingRunner.Side(RedisGoals.SET, "/s", "SET at the gateway" + connections, () ->
            {
                final double rate = rate(site, gateway, plan);
                site.store().awaitIdle(store, turns.commitWaitNs());

                return rate;
            }));
            for (int round = 1; round <= rounds; round++)
            {
                AlternatingRunner.round(notes, round, 1, sides);
            }

            site.requireServing();
        }
    }

    private static double rate(final RedisFixture site, final AlternatingRunner.Loaded system, final LoadPlan plan)
        throws RunException, IOException
    {
        site.store().awaitQuietDisk();

        return AlternatingRunner.requireNoFailures(system.run(plan)).rate();
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return List.of(RedisGoals.set(found.results()));
    }
}
