package io.belay.bench.redis;

import java.io.IOException;
import java.util.List;
import java.util.Locale;

import io.belay.bench.compare.AlternatingRunner;
import io.belay.bench.compare.PlainAppends;
import io.belay.bench.kv.Workload;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.result.Goal;
import io.belay.bench.result.RedisGoals;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;

/** Compares pipelined XADDs on one connection with the appends of one Java client, and with XADDs with IDMP, in one market. */
record XaddPart(AlternatingRunner turns) implements Part<RedisFixture>
{
    @Override
    public String name()
    {
        return "xadd";
    }

    @Override
    public double seconds(final int rounds)
    {
        return turns.seconds(4, 4, rounds);
    }

    @Override
    public void measure(final RedisFixture site, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        site.start(name(), notes, turns, 0);
        final LocalCluster cluster = site.store().cluster();
        try (PlainAppends batched = new PlainAppends(cluster, RedisFixture.MARKET, Workload.VALUE_BYTES, true);
            PlainAppends unbatched = new PlainAppends(cluster, RedisFixture.MARKET, Workload.VALUE_BYTES, false);
            RespLoad xadds = site.connect(RespRequest.xadd(RedisFixture.MARKET), 1, RedisGoals.PIPELINE_DEPTH);
            RespLoad idempotent = site.connect(RespRequest.xaddIdmp(RedisFixture.MARKET), 1, RedisGoals.PIPELINE_DEPTH))
        {
            turns.take(notes, rounds, List.of(
                warmSide(RedisGoals.XADD_BATCHED, "Java appends with batchAppends", batched.appends()),
                warmSide(RedisGoals.XADD, "XADD at the gateway", xadds.loaded(site.processes())),
                warmSide(RedisGoals.XADD_IDMP, "XADD IDMP at the gateway", idempotent.loaded(site.processes())),
                warmSide(RedisGoals.XADD_UNBATCHED, "Java appends with default settings", unbatched.appends())));
            site.requireServing();
        }

        notes.found().screen().line(String.format(Locale.ROOT, "XADD/s against Java appends with default settings: %.3f x",
            RedisGoals.xaddAgainstUnbatched(notes.found().results()).median()));
    }

    private AlternatingRunner.Side warmSide(final String name, final String label, final AlternatingRunner.Loaded system)
        throws RunException
    {
        turns.warm(system);

        return RedisFixture.rateSide(
            name, label + ", " + RedisGoals.PIPELINE_DEPTH + " in flight", system, RedisGoals.PIPELINE_DEPTH, turns.sliceNs());
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return List.of(RedisGoals.xadd(found.results()), RedisGoals.xaddIdmp(found.results()));
    }
}
