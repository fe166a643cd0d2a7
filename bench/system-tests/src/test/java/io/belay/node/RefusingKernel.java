package io.belay.node;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.belay.transport.Await;

/** Uses strace to make a process's fsyncs and positional writes fail or stall, until it is closed. */
public final class RefusingKernel implements AutoCloseable
{
    private static final String CALLS = "msync,fsync,fdatasync,pwrite64";

    private final Process strace;

    private RefusingKernel(final Process strace)
    {
        this.strace = strace;
    }

    public static RefusingKernel of(final long pid, final Path directory) throws IOException
    {
        return attach(pid, directory, "error=EIO");
    }

    /** Stalls the calls until this is closed. */
    public static RefusingKernel holding(final long pid, final Path directory) throws IOException
    {
        return attach(pid, directory, "delay_enter=1000000000"); // Microseconds.
    }

    /** Stalls the syncs of one file only. */
    public static RefusingKernel holdingSyncsOf(final Path file, final long pid, final Path directory) throws IOException
    {
        return attach(pid, directory, "delay_enter=1000000000", "-P", file.toString());
    }

    private static RefusingKernel attach(final long pid, final Path directory, final String injection, final String... options)
        throws IOException
    {
        final Path outputFile = directory.resolve("strace");
        final Process strace;
        try
        {
            final ProcessBuilder builder = new ProcessBuilder("strace", "-f", "-o", "/dev/null", "-p", Long.toString(pid),
                "-e", "trace=" + CALLS, "-e", "inject=" + CALLS + ":" + injection);
            builder.command().addAll(List.of(options));
            strace = builder.redirectErrorStream(true).redirectOutput(outputFile.toFile()).start();
        }
        catch (final IOException ex)
        {
            assumeTrue(false, "there is no strace");
            throw ex;
        }

        Await.until("strace is attached, or cannot be", () -> !strace.isAlive() || read(outputFile).contains("attached"));
        assumeTrue(strace.isAlive(), () -> "strace may not attach: " + read(outputFile));

        return new RefusingKernel(strace);
    }

    private static String read(final Path file)
    {
        try
        {
            return Files.readString(file);
        }
        catch (final IOException ex)
        {
            return ""; // strace has printed nothing yet.
        }
    }

    @Override
    public void close()
    {
        strace.destroy();
        strace.onExit().join();
    }
}
