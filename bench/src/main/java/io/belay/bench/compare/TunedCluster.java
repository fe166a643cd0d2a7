package io.belay.bench.compare;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.belay.bench.load.LoadPlan;
import io.belay.bench.process.ForwardingSystem;
import io.belay.bench.process.LoadedSystem;
import io.belay.bench.process.RunException;

/** Gives a warm Aeron Cluster one unmeasured run of each load, in which its client finds the fastest batch length. */
final class TunedCluster extends ForwardingSystem
{
    private static final long TUNING_NS = TimeUnit.SECONDS.toNanos(4);

    private final List<LoadPlan> plans;

    TunedCluster(final LoadedSystem system, final List<LoadPlan> plans)
    {
        super(system);
        this.plans = plans;
    }

    @Override
    public void reachSteadyState() throws RunException, IOException, InterruptedException
    {
        for (final LoadPlan plan : plans)
        {
            if (plan.inFlight() > 1)
            {
                run(LoadPlan.closed(plan.inFlight(), plan.bytes(), TUNING_NS, 0));
            }
        }
    }
}
