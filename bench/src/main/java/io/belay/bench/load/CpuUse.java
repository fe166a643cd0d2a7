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
 * How much of the machine others took between two moments: the hypervisor, and processes that are neither the kernel's nor
 * of this run. Systems that rest meanwhile are of the run. Linux only; elsewhere nothing is known.
 */
final class CpuUse
{
    private static final int KERNEL_THREADS = 2;
    /** Places in the line of a process, from its state on. */
    private static final int PARENT = 1;
    private static final int USER_TICKS = 11;
    private static final int SYSTEM_TICKS = 12;

    /**
     * What was used, on the average.
     *
     * @param foreign   share of all cores that others took, 0 to 1; negative when it is not known.
     * @param ownCores  cores that the named processes took, and this one with all that it started.
     * @param loadCores of these what this one took.
     */
    record Shares(double foreign, double ownCores, double loadCores)
    {
    }

    /** What was counted since the machine's start; all 0 when it is not known. */
    private record Ticks(long total, long busy, long run, long own, long load)
    {
    }

    private final Set<Long> own = new TreeSet<>();
    private final Set<Long> run = new TreeSet<>();
    private final Path proc;
    private Ticks before;

    CpuUse(final List<Long> pids)
    {
        this(Path.of("/proc"), pids);
    }

    CpuUse(final Path proc, final List<Long> pids)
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

    /** Since {@link #begin()}. */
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

            // Interrupts are counted to whoever they interrupt; what is idle or waits for a disk is not busy.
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
            return 0; // It has ended meanwhile.
        }
    }
}
