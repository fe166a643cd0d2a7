package io.belay.bench.engine;

import io.belay.bench.compare.AlternatingRunner;
import io.belay.bench.compare.BlockingCallTarget;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.process.RunProcesses;
import io.belay.bench.result.EngineGoals;
import io.belay.bench.result.Goal;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;
import io.belay.runner.Gateway;

import java.io.IOException;
import java.util.List;

/** Compares the latencies of a message to another gateway, and of a query, with that of a reply. */
record SessionsPart(SharedSystem shared, AlternatingRunner turns) implements Part<LocalCluster>
{
    @Override
    public String name()
    {
        return "sessions";
    }

    @Override
    public double seconds(final int rounds)
    {
        return turns.seconds(0, 3, rounds);
    }

    @Override
    public void measure(final LocalCluster site, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        shared.use((system, plain) ->
        {
            final CounterClient client = system.client();
            final RunProcesses processes = system.cluster().processes();
            try (Gateway passive = client.connectPassive(system.cluster()))
            {
                turns.take(notes, rounds, List.of(
                    turns.latency(EngineGoals.REPLY, "request to reply", BlockingCallTarget.oneByOne(processes, client::call)),
                    turns.latency(EngineGoals.MESSAGE, "request to message at another gateway",
                        BlockingCallTarget.oneByOne(processes, () -> client.callWithMessage(passive))),
                    turns.latency(EngineGoals.QUERY, "query to answer", BlockingCallTarget.oneByOne(processes, client::query))));
            }
        });
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return List.of(EngineGoals.message(found.results()), EngineGoals.query(found.results()));
    }
}
