package io.belay.bench.compare;

import io.belay.bench.load.LoadPlan;
import io.belay.bench.process.LoadedSystem;
import io.belay.bench.process.RunException;
import io.belay.bench.process.Until;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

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
public record WarmUp(boolean isComplete, long timeNs, double compilerCores)
{
    private static final long PASS_NS = 2_000_000_000L;
    private static final double IDLE_CORES = 0.1;
    private static final long SAMPLE_INTERVAL_MS = 30;

    /** Code that runs once per batch reaches its compile threshold seconds after the code that runs once per frame. */
    private static final int IDLE_PASSES = 3;

    /** One pass through the loads. */
    @FunctionalInterface
    public interface Pass
    {
        /** Returns the duration of the loads in nanoseconds. */
        long run() throws RunException, IOException, InterruptedException;
    }

    /** Repeats passes until the compilers are idle or the time limit is reached. */
    static WarmUp run(final LoadedSystem system, final List<LoadPlan> plans, final JitCompilerThreads compilers,
        final long limitNs)
        throws RunException, IOException, InterruptedException
    {
        return repeat(() ->
        {
            long loadNs = 0;
            for (final LoadPlan plan : plans)
            {
                final LoadPlan slice = plan.scaledTo(Math.min(PASS_NS, limitNs) / plans.size());
                loadNs += slice.lengthNs() * Math.max(1, system.turn(slice, 0).size());
            }

            return loadNs;
        }, compilers, limitNs);
    }

    /** Like the other method, for the compilers of this process and all its descendants. There is at least one pass. */
    public static WarmUp run(final Pass pass, final long limitNs) throws RunException, IOException, InterruptedException
    {
        final ProcessHandle self = ProcessHandle.current();
        final List<Long> pids = Stream.concat(Stream.of(self), self.descendants()).map(ProcessHandle::pid).toList();

        return repeat(pass, new JitCompilerThreads(Path.of("/proc"), pids), limitNs);
    }

    private static WarmUp repeat(final Pass pass, final JitCompilerThreads compilers, final long limitNs)
        throws RunException, IOException, InterruptedException
    {
        final long startNs = System.nanoTime();
        compilers.areAsleep(); // Takes the first sample, so that compilation during startup does not count toward a pass.
        int idlePasses = 0;
        WarmUp result;
        do
        {
            final long beforeNs = compilers.cpuNs();
            final long loadNs = pass.run();
            final boolean areAsleep = Until.holds(SAMPLE_INTERVAL_MS, Math.min(PASS_NS, limitNs), compilers::areAsleep);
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
        return outcome("--warmup");
    }

    private String outcome(final String option)
    {
        return isComplete ? "until the JIT compilers were idle" : "INCOMPLETE: the JIT compilers were not idle; raise " + option;
    }

    String text()
    {
        return text("--warmup");
    }

    /** @param option the option that sets the time limit. */
    public String text(final String option)
    {
        return String.format(Locale.ROOT, "warm-up of %.0f s, %s (%.2f cores)", timeNs / 1e9, outcome(option), compilerCores);
    }
}
