package io.belay.bench.engine;

import java.io.IOException;
import java.util.List;

import io.belay.bench.compare.AlternatingRunner;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.result.EngineGoals;
import io.belay.bench.result.Goal;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;

/** Compares the throughput of requests with that of batched plain appends on the same nodes. */
record RatePart(SharedSystem shared, AlternatingRunner turns) implements Part<LocalCluster>
{
    static final String NAME = "rate";

    @Override
    public String name()
    {
        return NAME;
    }

    @Override
    public double seconds(final int rounds)
    {
        return turns.seconds(0, 2, rounds);
    }

    @Override
    public void measure(final LocalCluster site, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        shared.use((system, plain) -> turns.take(notes, rounds, List.of(
            side(EngineGoals.RATE_PLAIN, plain.label(), system, plain.appends()),
            side(EngineGoals.RATE, "requests", system, system.client().requests()))));
    }

    private AlternatingRunner.Side side(
        final String name, final String label, final EngineSystem system, final AlternatingRunner.Loaded load)
    {
        final LoadPlan plan =
            LoadPlan.closed(EngineGoals.IN_FLIGHT, AlternatingRunner.REQUEST_BYTES, turns.sliceNs() / 5, turns.sliceNs());

        return new AlternatingRunner.Side(name, "/s", label + ", " + EngineGoals.IN_FLIGHT + " in flight", () ->
        {
            final double rate = AlternatingRunner.requireNoFailures(load.run(plan)).rate();
            system.verifyCounts(); // The standby's remaining work must not slow the next turn.

            return rate;
        });
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return List.of(EngineGoals.rate(found.results()));
    }
}
