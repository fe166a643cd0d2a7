package io.belay.bench.compare;

import java.io.IOException;
import java.util.List;
import java.util.Locale;

import io.belay.bench.load.LoadPlan;
import io.belay.bench.process.LoadedSystem;
import io.belay.bench.process.RunException;
import io.belay.bench.process.Until;

/**
 * The result of warming a system with the loads that will be measured.
 * <p>
 * After each pass through the loads the system is left idle until its JIT compilers sleep. A compiler at idle priority, which
 * the load starves, does its work then, and that time counts toward the pass.
 *
 * @param isComplete    whether the compilers became idle within the time limit.
 * @param timeNs        duration of the warm-up.
 * @param compilerCores CPU time of the compilers in the last pass, divided by the duration of its loads.
 */
record WarmUp(boolean isComplete, long timeNs, double compilerCores)
{
    private static final long PASS_NS = 2_000_000_000L;
    private static final double IDLE_CORES = 0.1;
    private static final long SAMPLE_INTERVAL_MS = 30;

    /** Code that runs once per batch reaches its compile threshold seconds after the code that runs once per frame. */
    private static final int IDLE_PASSES = 3;

    /** Repeats passes until the compilers are idle or the time limit is reached. */
    static WarmUp run(final LoadedSystem system, final List<LoadPlan> plans, final JitCompilerThreads compilers,
        final long limitNs)
        throws RunException, IOException, InterruptedException
    {
        final long startNs = System.nanoTime();
        final long passNs = Math.min(PASS_NS, limitNs);
        compilers.areAsleep(); // Takes the first sample, so that compilation during startup does not count toward a pass.
        int idlePasses = 0;
        WarmUp result;
        do
        {
            final long beforeNs = compilers.cpuNs();
            long loadNs = 0;
            for (final LoadPlan plan : plans)
            {
                final LoadPlan slice = plan.scaledTo(passNs / plans.size());
                loadNs += slice.lengthNs() * Math.max(1, system.turn(slice, 0).size());
            }

            final boolean areAsleep = Until.holds(SAMPLE_INTERVAL_MS, passNs, compilers::areAsleep);
            final double cores = (compilers.cpuNs() - beforeNs) / (double)loadNs;
            idlePasses = areAsleep && cores < IDLE_CORES ? idlePasses + 1 : 0;
            result = new WarmUp(idlePasses >= IDLE_PASSES, System.nanoTime() - startNs, cores);
        }
        while (!result.isComplete && result.timeNs < limitNs);

        return result;
    }

    /** Returns the outcome without numbers, so that equivalent runs report equal settings. */
    String outcome()
    {
        return isComplete ? "until the JIT compilers were idle" : "INCOMPLETE: the JIT compilers were not idle; raise --warmup";
    }

    String text()
    {
        return String.format(Locale.ROOT, "warm-up of %.0f s, %s (%.2f cores)", timeNs / 1e9, outcome(), compilerCores);
    }
}
