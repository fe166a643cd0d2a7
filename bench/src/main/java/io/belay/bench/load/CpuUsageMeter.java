package io.belay.bench.load;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Measures the CPU usage of this run and of others over an interval. Others are the hypervisor and all processes except kernel
 * threads and those of this run; suspended systems belong to the run. Linux only: elsewhere the usage is unknown.
 */
final class CpuUsageMeter
{
    private static final int KERNEL_THREADS = 2;
    /** Field indexes in /proc/PID/stat, counted from the state field. */
    private static final int PARENT = 1;
    private static final int USER_TICKS = 11;
    private static final int SYSTEM_TICKS = 12;

    /**
     * Average CPU usage over the interval.
     *
     * @param foreign   the share of all cores used by others, from 0 to 1; negative if unknown.
     * @param ownCores  the cores used by the given processes, this process and its descendants.
     * @param loadCores the part of {@code ownCores} used by this process.
     */
    record Shares(double foreign, double ownCores, double loadCores)
    {
    }

    /** Cumulative CPU ticks; all 0 if unknown. */
    private record Ticks(long total, long busy, long run, long own, long load)
    {
    }

    private final Set<Long> own = new TreeSet<>();
    private final Set<Long> run = new TreeSet<>();
    private final Path proc;
    private Ticks before;

    CpuUsageMeter(final List<Long> pids)
    {
        this(Path.of("/proc"), pids);
    }

    CpuUsageMeter(final Path proc, final List<Long> pids)
    {
        this.proc = proc;
        own.addAll(pids);
        own.add(ProcessHandle.current().pid());
    }

    void begin()
    {
        ProcessHandle.current().descendants().forEach((process) -> own.add(process.pid()));
        run.addAll(own);
        ProcessHandle.current().parent().stream().flatMap(ProcessHandle::descendants).forEach((each) -> run.add(each.pid()));
        before = read();
    }

    /** Returns the usage since {@link #begin()}. */
    Shares end()
    {
        final Ticks now = read();
        if (now.total <= before.total)
        {
            return new Shares(-1, 0, 0);
        }

        final double ticks = now.total - before.total;
        final int cores = Runtime.getRuntime().availableProcessors();

        return new Shares(
            Math.max(0, (now.busy - before.busy) - (now.run - before.run)) / ticks,
            cores * (now.own - before.own) / ticks,
            cores * (now.load - before.load) / ticks);
    }

    private Ticks read()
    {
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(proc, "[0-9]*"))
        {
            final long[] all = Stream.of(Files.readAllLines(proc.resolve("stat")).get(0).split(" +", -1))
                .skip(1).limit(8).mapToLong(Long::parseLong).toArray();
            long runTicks = 0;
            long ownTicks = 0;
            for (final Path process : processes)
            {
                final long ticks = ticksIfIn(run, process);
                runTicks += ticks;
                ownTicks += 0 == ticks ? 0 : ticksIfIn(own, process);
            }

            // Interrupt time is charged to the interrupted process. Idle time and I/O wait do not count as busy.
            return new Ticks(LongStream.of(all).sum(), all[0] + all[1] + all[2] + all[7], runTicks, ownTicks,
                ticksIfIn(own, proc.resolve(Long.toString(ProcessHandle.current().pid()))));
        }
        catch (final IOException | RuntimeException ex)
        {
            return new Ticks(0, 0, 0, 0, 0);
        }
    }

    private static long ticksIfIn(final Set<Long> pids, final Path process)
    {
        try
        {
            final String line = Files.readString(process.resolve("stat"), StandardCharsets.ISO_8859_1);
            final String[] words = line.substring(line.lastIndexOf(')') + 2).split(" ", -1);
            final boolean isOwn = KERNEL_THREADS == Long.parseLong(words[PARENT]) ||
                pids.contains(Long.parseLong(process.getFileName().toString()));

            return isOwn ? Long.parseLong(words[USER_TICKS]) + Long.parseLong(words[SYSTEM_TICKS]) : 0;
        }
        catch (final IOException | RuntimeException ex)
        {
            return 0; // The process has exited.
        }
    }
}
