package io.belay.bench.system;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.belay.bench.load.LoadPlan;
import io.belay.bench.process.ProcFiles;
import io.belay.bench.result.BenchFile.Figure;
import io.belay.bench.result.Goals;
import io.belay.bench.result.Measurement;

/**
 * Counts the context switches of a set of processes from the moment this object is created. Linux only.
 */
final class ContextSwitches
{
    private final Path proc;
    private final List<Long> pids;
    private final Map<File, Long> initialCounts;

    ContextSwitches(final Path proc, final List<Long> pids)
    {
        this.proc = proc;
        this.pids = List.copyOf(pids);
        initialCounts = countsByThread();
    }

    /**
     * Returns the context switches so far, or 0 if the kernel does not report them. A thread that has exited contributes nothing,
     * because its counters are gone.
     */
    long count()
    {
        return countsByThread().entrySet().stream()
            .mapToLong((thread) -> increase(initialCounts.getOrDefault(thread.getKey(), 0L), thread.getValue())).sum();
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

    /** A lower count means that the thread exited while it was sampled, or that a new thread has its id. */
    private static long increase(final long initial, final long current)
    {
        return current < initial ? current : current - initial;
    }

    private Map<File, Long> countsByThread()
    {
        return pids.stream().map((pid) -> proc.resolve(pid + "/task").toFile().listFiles())
            .filter(Objects::nonNull).flatMap(Stream::of)
            .collect(Collectors.toMap((task) -> task, ContextSwitches::ofThread, Math::max));
    }

    private static long ofThread(final File task)
    {
        return ProcFiles.values(task.toPath().resolve("status"), "voluntary_ctxt_switches:", "nonvoluntary_ctxt_switches:").sum();
    }
}
