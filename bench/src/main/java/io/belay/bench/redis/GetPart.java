package io.belay.bench.redis;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

import io.belay.bench.compare.AlternatingRunner;
import io.belay.bench.kv.StoreClient;
import io.belay.bench.process.RunException;
import io.belay.bench.result.Goal;
import io.belay.bench.result.RedisGoals;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;

/** Compares the throughput of GETs with that at Valkey, which has the same keys and values. */
record GetPart(AlternatingRunner turns) implements Part<RedisFixture>
{
    @Override
    public String name()
    {
        return "get";
    }

    @Override
    public double seconds(final int rounds)
    {
        return turns.seconds(2, 2, rounds) + RedisFixture.VALKEY_START_SECONDS + turns.commitWaitNs() / 1e9;
    }

    @Override
    public void measure(final RedisFixture site, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        site.start(name(), notes, turns, 0);
        try (Valkey valkey = site.startValkey(name(), notes, turns);
            RespLoad valkeyGets = null == valkey ? null : valkey.gets();
            RespLoad gets = site.connect(RespRequest.get(), RedisGoals.CONNECTIONS, 1);
            StoreClient store = new StoreClient(site.store(), site.keys()))
        {
            final List<AlternatingRunner.Side> sides = new ArrayList<>();
            if (null != valkey)
            {
                valkey.fill();
                sides.add(warmSide(RedisGoals.GET_VALKEY, valkey.version(), valkeyGets.loaded(site.processes())));
            }

            site.fill();
            site.store().awaitIdle(store, turns.commitWaitNs());
            sides.add(warmSide(RedisGoals.GET, "the gateway", gets.loaded(site.processes())));
            turns.take(notes, rounds, sides);
            site.requireServing();
        }
    }

    private AlternatingRunner.Side warmSide(final String name, final String server, final AlternatingRunner.Loaded system)
        throws RunException
    {
        turns.warm(system);

        return RedisFixture.rateSide(name, "GET at " + server + ", " + RedisGoals.CONNECTIONS + " connections", system,
            RedisGoals.CONNECTIONS, turns.sliceNs());
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return List.of(RedisGoals.get(found.results()));
    }
}
