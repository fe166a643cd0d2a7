package io.belay.bench.process;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

import io.belay.bench.load.ChildResult;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.result.Measurement;

/**
 * A system that is up, and rests until it is given a load. Both calls throw a {@link RunException} with words when it breaks.
 */
public interface LoadedSystem
{
    /** Runs a load to its end, and answers what was seen; null when the plan only warms up. */
    Measurement run(LoadPlan plan) throws RunException, IOException, InterruptedException;

    /** Runs this system's turn in a round of a comparison, and returns its measurements. Round 0 is the warm-up. */
    default List<Measurement> turn(final LoadPlan plan, final int round) throws RunException, IOException, InterruptedException
    {
        return Stream.ofNullable(run(plan)).toList();
    }

    /** Runs, after a comparison, the untimed loads in which resource use is counted. {@link #end} returns the figures. */
    default void countResources(final int rounds) throws RunException, IOException, InterruptedException
    {
    }

    /** Ends the process that loads it. */
    ChildResult end() throws RunException, InterruptedException;
}
