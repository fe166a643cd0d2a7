package io.belay.bench.system;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.concurrent.TimeUnit;

import io.belay.bench.process.ProcFiles;
import io.belay.bench.result.BenchFile.Figure;
import io.belay.bench.result.Goals;

/**
 * Measures the CPU and memory usage of idle nodes, and reports the maximum over the nodes.
 */
final class IdleNodes
{
    private static final long POLL_INTERVAL_MS = 500;
    private static final long SETTLE_MS_MAX = 10_000;
    private static final double QUIET_CPU = 0.1;
    private static final long WINDOW_MS = 3_000;
    private static final long SAMPLE_INTERVAL_MS = 100;

    private IdleNodes()
    {
    }

    /**
     * Waits for background work to finish, such as preparing the next file and writing a summary, and then samples for a few
     * seconds.
     */
    static List<Figure> measure(final int round, final int memorySamples, final List<Long> pids) throws InterruptedException
    {
        int quiet = 0;
        for (long waitedMs = 0; quiet < 3 && waitedMs < SETTLE_MS_MAX; waitedMs += POLL_INTERVAL_MS)
        {
            quiet = cpu(pids, POLL_INTERVAL_MS) < QUIET_CPU ? quiet + 1 : 0;
        }

        final List<Figure> figures = new ArrayList<>();
        figures.add(new Figure(Goals.IDLE_CPU, round, cpu(pids, WINDOW_MS), "share", "CPU usage of an idle node, as a fraction " +
            "of one core"));
        for (int i = 0; i < memorySamples; i++)
        {
            TimeUnit.MILLISECONDS.sleep(SAMPLE_INTERVAL_MS);
            final LongSummaryStatistics bytes = pids.stream().mapToLong(ProcFiles::residentBytes).summaryStatistics();
            if (bytes.getMin() > 0)
            {
                figures.add(new Figure(Goals.IDLE_MEMORY, round + i, (double)bytes.getMax(), "B", "resident memory of an idle " +
                    "node"));
            }
        }

        return figures;
    }

    /** Returns the highest CPU usage among the processes during the window, as a fraction of one core. */
    private static double cpu(final List<Long> pids, final long windowMs) throws InterruptedException
    {
        final long startNs = System.nanoTime();
        final long[] before = pids.stream().mapToLong(IdleNodes::cpuNs).toArray();
        TimeUnit.MILLISECONDS.sleep(windowMs);
        double cpu = 0;
        for (int i = 0; i < before.length; i++)
        {
            cpu = Math.max(cpu, (cpuNs(pids.get(i)) - before[i]) / (double)(System.nanoTime() - startNs));
        }

        return cpu;
    }

    /** Returns a process's user and system CPU time, or 0 if it is unavailable. */
    private static long cpuNs(final long pid)
    {
        return ProcessHandle.of(pid).flatMap((process) -> process.info().totalCpuDuration()).map(Duration::toNanos).orElse(0L);
    }
}
