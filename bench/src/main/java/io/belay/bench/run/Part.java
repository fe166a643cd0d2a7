package io.belay.bench.run;

import java.io.IOException;
import java.util.List;

import io.belay.bench.process.RunException;
import io.belay.bench.result.Goal;

/**
 * One independently selectable part of a benchmark, which runs in its own cluster.
 *
 * @param <M> the fixture through which the part uses that cluster.
 */
public interface Part<M>
{
    String name();

    /** Estimates how long {@link #measure} takes on two idle cores, excluding node startup. */
    double seconds(int rounds);

    /**
     * Runs the measurements. The two sides of a ratio alternate in going first, so that drift in the machine's speed affects both
     * equally.
     */
    void measure(M machines, PartRecorder notes, int rounds) throws RunException, IOException, InterruptedException;

    List<Goal> goals(Findings found);
}
