package io.belay.bench.compare;

import java.io.IOException;
import java.util.List;

import io.belay.bench.load.LoadPlan;
import io.belay.bench.process.JavaCommand;
import io.belay.bench.process.LoadedSystem;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;

/**
 * A system that takes part in a comparison.
 *
 * @param name    the system's name in the results.
 * @param plans   the loads to apply. Plans without a measurement window only warm the system up.
 * @param starter starts the system's processes.
 * @param java    the command that starts its nodes and media driver.
 */
record Contender(String name, List<LoadPlan> plans, Starter starter, JavaCommand java)
{
    /** Creates a contender that runs this build. */
    Contender(final String name, final List<LoadPlan> plans, final Starter starter)
    {
        this(name, plans, starter, JavaCommand.ofThisProcess());
    }

    /** Starts a system in an empty {@link LocalCluster}. Closing the cluster stops the system. */
    @FunctionalInterface
    interface Starter
    {
        LoadedSystem start(LocalCluster site, int round) throws RunException, IOException, InterruptedException;
    }
}
