package io.belay.cli.readers;

import io.belay.support.process.ShutdownHook;
import io.belay.support.thread.Interrupts;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/**
 * The shell command of {@code belay read --exec}. Receives lines on its standard input, and terminates together with this
 * process.
 */
final class PipedCommand implements AutoCloseable
{
    /**
     * How long the command may take to exit at shutdown. Shorter than the time for which
     * {@link io.belay.cli.journal.output.GracefulStop} delays the exit of this process.
     */
    private static final long SHUTDOWN_TIMEOUT_MS = 1_000;
    /**
     * Makes the command ignore SIGINT. Ctrl-C signals the whole foreground process group, but the command should exit only after
     * its last line of input.
     */
    private static final String SHELL = "trap '' INT; exec sh -c \"$1\"";

    private final Process process;
    private final PrintWriter input;
    private final ShutdownHook hook = new ShutdownHook("belay-exec-end", this::onShutdown);

    private PipedCommand(final Process process)
    {
        this.process = process;
        input = new PrintWriter(process.outputWriter(StandardCharsets.UTF_8));
        if (!hook.tryRegister())
        {
            terminate(); // This process is already shutting down.
        }
    }

    /** Starts a command with {@code sh -c}. The command inherits this process's standard output and standard error. */
    static PipedCommand start(final String text) throws IOException
    {
        return new PipedCommand(new ProcessBuilder("sh", "-c", SHELL, "sh", text)
            .redirectOutput(ProcessBuilder.Redirect.INHERIT).redirectError(ProcessBuilder.Redirect.INHERIT).start());
    }

    PrintWriter input()
    {
        return input;
    }

    /** Flushes the input, and returns whether the command has exited or closed its input. */
    boolean isClosed()
    {
        return input.checkError() || !process.isAlive();
    }

    /**
     * Closes the command's input, waits for it to exit, and returns its exit status. A non-zero status is also reported, so that
     * it is not mistaken for Belay's own.
     */
    int awaitExit(final PrintWriter err)
    {
        input.close();
        final int code = process.onExit().join().exitValue();
        if (0 != code)
        {
            err.println("belay: the --exec command exited with status " + code);
            err.flush();
        }

        return code;
    }

    /**
     * Runs as a shutdown hook. Terminates a command that does not exit in time, because a write to a command that has stopped
     * reading would block forever.
     */
    private void onShutdown()
    {
        if (!Interrupts.await(() -> process.waitFor(SHUTDOWN_TIMEOUT_MS, TimeUnit.MILLISECONDS)))
        {
            terminate();
        }
    }

    private void terminate()
    {
        process.descendants().forEach(ProcessHandle::destroy);
        process.destroy();
    }

    @Override
    public void close()
    {
        input.close();
        process.onExit().join();
        hook.close();
    }
}
