package io.belay.bench.compare;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The JIT compiler threads of some JVMs, as Linux reports them. */
final class JitCompilerThreads
{
    private static final Pattern STAT =
        Pattern.compile("\\d+ \\((?:C[12] Compiler|JVMCI).*\\) (\\S)(?: \\S+){10} (\\d+) (\\d+) ");
    private static final long TICK_NS = 10_000_000;

    private final Path proc;
    private final List<Long> pids;

    /** CPU ticks by thread, so that a compiler thread's time still counts after the JVM has terminated the thread. */
    private final Map<File, Long> ticks = new HashMap<>();

    JitCompilerThreads(final Path proc, final List<Long> pids)
    {
        this.proc = proc;
        this.pids = pids;
    }

    /**
     * Samples the threads and returns true if all are sleeping. A thread that is waiting for a CPU has work, although it uses no
     * CPU time.
     */
    boolean areAsleep()
    {
        boolean areAsleep = true;
        for (final long pid : pids)
        {
            final File[] threads = proc.resolve(pid + "/task").toFile().listFiles();
            for (final File thread : Objects.requireNonNullElse(threads, new File[0]))
            {
                final Matcher stat = STAT.matcher(statOf(thread));
                if (stat.lookingAt())
                {
                    areAsleep &= "S".equals(stat.group(1));
                    ticks.put(thread, Long.parseLong(stat.group(2)) + Long.parseLong(stat.group(3)));
                }
            }
        }

        return areAsleep && !ticks.isEmpty();
    }

    /** Returns the threads' total CPU time as of the last sample. */
    long cpuNs()
    {
        return ticks.values().stream().mapToLong(Long::longValue).sum() * TICK_NS;
    }

    private static String statOf(final File thread)
    {
        try
        {
            return Files.readString(thread.toPath().resolve("stat"), StandardCharsets.ISO_8859_1);
        }
        catch (final IOException ex)
        {
            return ""; // The thread has exited.
        }
    }
}
