package io.belay.bench.engine;

import java.io.IOException;
import java.util.List;

import io.belay.bench.compare.AlternatingRunner;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.result.EngineGoals;
import io.belay.bench.result.Goal;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;

/** Compares the latency of sequential requests with that of plain appends on the same nodes. */
record LatencyPart(SharedSystem shared, AlternatingRunner turns) implements Part<LocalCluster>
{
    static final String NAME = "latency";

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
            turns.latency(EngineGoals.LATENCY_PLAIN, plain.label(), plain.appends()),
            turns.latency(EngineGoals.LATENCY, "request to reply", system.client().requests()))));
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return List.of(EngineGoals.latency(found.results()));
    }
}
