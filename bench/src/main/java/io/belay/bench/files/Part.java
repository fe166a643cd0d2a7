package io.belay.bench.files;

import java.io.IOException;

import io.belay.bench.process.RunException;
import io.belay.bench.result.Goal;
import io.belay.bench.run.Findings;

/** What is measured for one goal, on machines of its own. */
interface Part
{
    String name();

    /** The two sides of a ratio take turns at being first, so that a drift of the machine meets both alike. */
    void measure(Machines machines, Notes notes, int rounds) throws RunException, IOException, InterruptedException;

    Goal goal(Findings found);
}
