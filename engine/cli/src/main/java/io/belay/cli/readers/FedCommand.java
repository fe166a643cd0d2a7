package io.belay.cli.readers;

import io.belay.support.process.ShutdownHook;
import io.belay.support.thread.Interrupts;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/** A shell command that takes lines from this process, and ends with it. */
final class FedCommand implements AutoCloseable
{
    /** Less than a process waits for its work to end that was told to end itself. */
    private static final long FAREWELL_MS = 1_000;
    /** Ctrl-C reaches all that a terminal runs: this one is to end behind its last line instead. */
    private static final String SHELL = "trap '' INT; exec sh -c \"$1\"";

    private final Process process;
    private final PrintWriter input;
    private final ShutdownHook hook = new ShutdownHook("belay-exec-end", this::endEarly);

    private FedCommand(final Process process)
    {
        this.process = process;
        input = new PrintWriter(process.outputWriter(StandardCharsets.UTF_8));
        if (!hook.tryRegister())
        {
            terminate(); // This process was told to end a moment ago.
        }
    }

    /** Starts a command as it was typed. What it prints goes where this process prints. */
    static FedCommand start(final String text) throws IOException
    {
        return new FedCommand(new ProcessBuilder("sh", "-c", SHELL, "sh", text)
            .redirectOutput(ProcessBuilder.Redirect.INHERIT).redirectError(ProcessBuilder.Redirect.INHERIT).start());
    }

    PrintWriter input()
    {
        return input;
    }

    /** Whether it takes nothing more; else all that was written is on its way to it. */
    boolean isOver()
    {
        return input.checkError() || !process.isAlive();
    }

    /** Lets it finish what it was given. Answers its exit code, and says whose that is. */
    int end(final PrintWriter err)
    {
        input.close();
        final int code = process.onExit().join().exitValue();
        if (0 != code)
        {
            err.println("belay: the command of --exec ended with " + code);
            err.flush();
        }

        return code;
    }

    /** This process is told to end. Whoever writes to a command that reads no more would wait for good. */
    private void endEarly()
    {
        if (!Interrupts.await(() -> process.waitFor(FAREWELL_MS, TimeUnit.MILLISECONDS)))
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
