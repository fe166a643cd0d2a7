package io.belay.driver;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Reads and changes how Linux schedules the threads of this process.
 * <p>
 * Changes are made by running programs such as {@code chrt}, not by native calls. A system call filter such as systemd's kills
 * the process that makes a forbidden call, and that must not happen to a node. It also spares client programs a native library.
 */
final class Scheduler
{
    static final Path THREADS = Path.of("/proc/self/task");

    private static final String ALLOWED = "Cpus_allowed_list:";
    private static final long TIMEOUT_S = 10;
    private static final int EXIT_SIGSYS = 128 + 31;

    private Scheduler()
    {
    }

    /** Returns the kernel's id of the calling thread. */
    static String currentThreadId() throws IOException
    {
        return Files.readSymbolicLink(Path.of("/proc/thread-self")).getFileName().toString();
    }

    /** Returns the ids of the threads whose names have this prefix. The kernel keeps 15 bytes of a name. */
    static List<String> threadIds(final String prefix) throws IOException
    {
        final List<String> ids = new ArrayList<>();
        try (Stream<Path> threads = Files.list(THREADS))
        {
            for (final Path thread : threads.toList())
            {
                if (nameOf(thread).startsWith(prefix))
                {
                    ids.add(thread.getFileName().toString());
                }
            }
        }

        return ids;
    }

    /** Returns a thread's name, or an empty string if it has exited. A truncated name may be invalid UTF-8. */
    private static String nameOf(final Path thread) throws IOException
    {
        try
        {
            return Files.readString(thread.resolve("comm"), ISO_8859_1);
        }
        catch (final IOException ex)
        {
            if (Files.exists(thread))
            {
                throw ex;
            }

            return "";
        }
    }

    /** Returns the CPUs that are online, as a list such as {@code 0-3,8}. */
    static String onlineCpus() throws IOException
    {
        return Files.readString(Path.of("/sys/devices/system/cpu/online")).strip();
    }

    /** Returns the CPUs that the calling thread may run on, as a list such as {@code 0-3,8}. */
    static String allowedCpus() throws IOException
    {
        return Files.readAllLines(Path.of("/proc/thread-self/status"), ISO_8859_1).stream()
            .filter((line) -> line.startsWith(ALLOWED))
            .map((line) -> line.substring(ALLOWED.length()).strip())
            .findFirst()
            .orElseThrow(() -> new IOException("/proc/thread-self/status has no line " + ALLOWED));
    }

    static boolean contains(final String cpus, final int cpu)
    {
        return Stream.of(cpus.split(",", -1)).map((range) -> range.split("-", -1))
            .anyMatch((ends) -> Integer.parseInt(ends[0]) <= cpu && cpu <= Integer.parseInt(ends[ends.length - 1]));
    }

    /** Sets the policy {@code SCHED_IDLE}, or the default policy. */
    static void setIdle(final String threadId, final boolean isIdle) throws IOException
    {
        run("chrt", isIdle ? "-i" : "-o", "-p", "0", threadId);
    }

    /** Sets an absolute nice value, which has no effect under {@code SCHED_IDLE}. */
    static void setNice(final List<String> threadIds, final int nice) throws IOException
    {
        run(Stream.concat(Stream.of("renice", "--priority", Integer.toString(nice), "-p"), threadIds.stream())
            .toArray(String[]::new));
    }

    static void pin(final String threadId, final int cpu) throws IOException
    {
        run("taskset", "-c", "-p", Integer.toString(cpu), threadId);
    }

    private static void run(final String... command) throws IOException
    {
        final Process process = start(command);
        try (InputStream errors = process.getErrorStream())
        {
            if (!process.waitFor(TIMEOUT_S, TimeUnit.SECONDS))
            {
                throw new IOException(command[0] + " did not exit within " + TIMEOUT_S + " s");
            }

            if (EXIT_SIGSYS == process.exitValue())
            {
                throw new IOException(
                    command[0] + " was killed by a system-call filter (with systemd, allow @resources in SystemCallFilter)");
            }

            if (0 != process.exitValue())
            {
                throw new IOException(command[0] + " exited with status " + process.exitValue() + " (" +
                    new String(errors.readAllBytes(), UTF_8).strip() + ")");
            }
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while waiting for " + command[0], ex);
        }
        finally
        {
            process.destroyForcibly();
        }
    }

    private static Process start(final String... command) throws IOException
    {
        final ProcessBuilder builder = new ProcessBuilder(command).redirectOutput(ProcessBuilder.Redirect.DISCARD);
        builder.environment().put("LC_ALL", "C");
        try
        {
            return builder.start();
        }
        catch (final IOException ex)
        {
            throw new IOException(ex.getMessage() + " (" + command[0] + " is part of util-linux, and must be on the PATH)", ex);
        }
    }
}
