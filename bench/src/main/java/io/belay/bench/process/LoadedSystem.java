package io.belay.bench.process;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

import io.belay.bench.load.ChildResult;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.result.Measurement;

/**
 * A running system under test, which is idle until it is given a load. The methods throw a {@link RunException} if the system
 * fails.
 */
public interface LoadedSystem
{
    /** Runs a load to completion. Returns the measurement, or null if the plan is only a warm-up. */
    Measurement run(LoadPlan plan) throws RunException, IOException, InterruptedException;

    /** Runs further load after the warm-up of a comparison, if the system needs it to behave as in a long run. */
    default void reachSteadyState() throws RunException, IOException, InterruptedException
    {
    }

    /** Runs this system's turn in a round of a comparison, and returns its measurements. Round 0 is the warm-up. */
    default List<Measurement> turn(final LoadPlan plan, final int round) throws RunException, IOException, InterruptedException
    {
        return Stream.ofNullable(run(plan)).toList();
    }

    /** Runs, after a comparison, the untimed loads in which resource use is counted. {@link #end} returns the results. */
    default void countResources(final int rounds) throws RunException, IOException, InterruptedException
    {
    }

    /** Stops the load generator, and returns its final results. */
    ChildResult end() throws RunException, InterruptedException;
}
