package io.belay.bench.compare;

import java.io.IOException;
import java.util.List;

import io.belay.bench.load.LoadPlan;
import io.belay.bench.process.JavaCommand;
import io.belay.bench.process.LoadedSystem;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;

/**
 * A system that is compared with others.
 *
 * @param name    in the results.
 * @param plans   that it is loaded with. Those without a window only warm it up.
 * @param starter of its processes.
 * @param java    starts its nodes and driver.
 */
record Contender(String name, List<LoadPlan> plans, Starter starter, JavaCommand java)
{
    /** A system that runs this build. */
    Contender(final String name, final List<LoadPlan> plans, final Starter starter)
    {
        this(name, plans, starter, JavaCommand.ofThisProcess());
    }

    /** Starts the system on an empty site, with which it ends. */
    @FunctionalInterface
    interface Starter
    {
        LoadedSystem start(LocalCluster site, int round) throws RunException, IOException, InterruptedException;
    }
}
