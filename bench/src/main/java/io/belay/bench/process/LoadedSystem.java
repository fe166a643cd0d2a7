package io.belay.bench.process;

import java.io.IOException;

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

    /** Ends the process that loads it. */
    ChildResult end() throws RunException, InterruptedException;
}
