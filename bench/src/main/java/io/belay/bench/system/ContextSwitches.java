package io.belay.bench.system;

import java.io.File;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

import io.belay.bench.load.LoadPlan;
import io.belay.bench.process.ProcFiles;
import io.belay.bench.result.BenchFile.Figure;
import io.belay.bench.result.Goals;
import io.belay.bench.result.Measurement;

/**
 * Counts the context switches of a set of processes. Linux only.
 */
final class ContextSwitches
{
    private ContextSwitches()
    {
    }

    /** Returns the total of all live threads since they started, or 0 if the kernel does not report it. */
    static long of(final List<Long> pids)
    {
        return pids.stream().map((pid) -> new File("/proc/" + pid + "/task").listFiles())
            .filter(Objects::nonNull).flatMap(Stream::of).mapToLong(ContextSwitches::ofThread).sum();
    }

    /** Returns whether context switches are reported for this load. */
    static boolean areCountedIn(final LoadPlan plan)
    {
        return plan.windowNs() > 0 && 1 == plan.inFlight() && Goals.BYTES == plan.bytes();
    }

    static Figure perAppend(final long count, final int round, final LoadPlan plan, final Measurement found)
    {
        return new Figure(Goals.SWITCHES, round, count / Math.max(1, found.rate() * plan.lengthNs() / 1e9), "/append",
            "context switches, " + plan.text());
    }

    private static long ofThread(final File task)
    {
        return ProcFiles.values(task.toPath().resolve("status"), "voluntary_ctxt_switches:", "nonvoluntary_ctxt_switches:").sum();
    }
}
