package io.belay.bench.run;

import java.io.IOException;
import java.util.List;

import io.belay.bench.process.RunException;
import io.belay.bench.result.Goal;

/**
 * What is measured for one goal, on a site of its own.
 *
 * @param <M> the machines that it has there.
 */
public interface Part<M>
{
    String name();

    /** Estimates how long {@link #measure} takes on two idle cores, apart from the start of the nodes. */
    double seconds(int rounds);

    /** The two sides of a ratio take turns at being first, so that a drift of the machine meets both alike. */
    void measure(M machines, Notes notes, int rounds) throws RunException, IOException, InterruptedException;

    List<Goal> goals(Findings found);
}
