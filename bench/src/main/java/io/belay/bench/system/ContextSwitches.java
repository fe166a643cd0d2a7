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
 * How often the threads of some processes have left their processors. Linux only.
 */
final class ContextSwitches
{
    private ContextSwitches()
    {
    }

    /** Since their start, of the threads that live; 0 where the kernel does not tell. */
    static long of(final List<Long> pids)
    {
        return pids.stream().map((pid) -> new File("/proc/" + pid + "/task").listFiles())
            .filter(Objects::nonNull).flatMap(Stream::of).mapToLong(ContextSwitches::ofThread).sum();
    }

    /** Returns whether the goal for context switches is about this load. */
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
