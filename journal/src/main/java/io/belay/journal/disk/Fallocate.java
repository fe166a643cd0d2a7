package io.belay.journal.disk;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.belay.support.thread.Interrupts;

import static java.lang.System.Logger.Level.WARNING;

/** Runs fallocate(1), once per cycle file. Java has no such method, and a native call would need a JVM option. */
final class Fallocate
{
    /** A roll may be waiting for the file, so a call that has timed out is not repeated for this many files. */
    static final int SKIPPED_AFTER_TIMEOUT = 100;
    private static final long KILL_TIMEOUT_MS = 5_000;

    private final List<String> program;
    private final long timeoutMs;
    private final System.Logger warnings;
    private String lastFailure;
    private int skipCount;

    /** @param warnings receives each failure, unless the previous call failed in the same way. */
    Fallocate(final List<String> program, final long timeoutMs, final System.Logger warnings)
    {
        this.program = program;
        this.timeoutMs = timeoutMs;
        this.warnings = warnings;
    }

    /** See {@link Disk#allocate}. */
    boolean allocate(final Path file, final long length)
    {
        if (skipCount > 0)
        {
            skipCount--;

            return false;
        }

        final String failure = run(file, length);
        if (null != failure && !failure.equals(lastFailure))
        {
            warnings.log(WARNING,
                "fallocate cannot allocate " + file + " (" + failure + "), so the journal fills the file with " +
                "zeros and writes every byte twice; check the disk with 'belay doctor'");
        }

        lastFailure = failure;

        return null == failure;
    }

    /** Returns the reason for a failure, or null. */
    private String run(final Path file, final long length)
    {
        final List<String> command = new ArrayList<>(program);
        command.addAll(List.of("-l", Long.toString(length), file.toAbsolutePath().toString()));
        try
        {
            final Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
            if (exitsWithin(process, timeoutMs))
            {
                return 0 == process.exitValue() ? null : "exit status " + process.exitValue() + ": " + outputOf(process);
            }

            skipCount = SKIPPED_AFTER_TIMEOUT;
            // The process must have exited before the file is used, as some C libraries emulate the call with writes.
            if (!exitsWithin(process.destroyForcibly(), KILL_TIMEOUT_MS))
            {
                throw new UncheckedIOException(new IOException("fallocate hangs on " + file + "; check the disk"));
            }

            return "no result within " + timeoutMs + " ms";
        }
        catch (final IOException ex)
        {
            return String.valueOf(ex.getMessage());
        }
    }

    private static String outputOf(final Process process) throws IOException
    {
        try (InputStream output = process.getInputStream())
        {
            return new String(output.readNBytes(output.available()), StandardCharsets.UTF_8).strip();
        }
    }

    private static boolean exitsWithin(final Process process, final long timeoutMs)
    {
        final long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        Interrupts.runUninterruptibly(() -> process.waitFor(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS));

        return !process.isAlive();
    }
}
