package io.belay.cli.journal.output;

import java.io.IOException;
import java.io.PrintWriter;

import io.belay.journal.tools.CommandException;
import io.belay.node.cli.ExitCodes;
import io.belay.support.process.OutputPipeMonitor;
import io.belay.support.process.StandardOutput;

/**
 * Buffers lines for standard output, and detects when the output has been closed. Not thread-safe.
 */
public final class Output
{
    private static final int BUFFER_LENGTH = 32 * 1024;

    private final PrintWriter out;
    private final StringBuilder pending = new StringBuilder(BUFFER_LENGTH + 1024);
    private boolean isClosed;

    public Output(final PrintWriter out)
    {
        this.out = out;
    }

    /** Throws an exception without a message, which ends the command silently, if standard output has been closed. */
    public static void requireOpen() throws CommandException
    {
        if (OutputPipeMonitor.isClosed())
        {
            throw new CommandException(ExitCodes.OUTPUT_CLOSED, null);
        }
    }

    /**
     * Converts a failed write to standard output into the exception that ends the command.
     *
     * @param failure the failure of the write.
     * @return an exception with the exit status, and without a message if the reader closed the output.
     */
    public static CommandException writeFailure(final IOException failure)
    {
        return OutputPipeMonitor.isClosed(failure) ? new CommandException(ExitCodes.OUTPUT_CLOSED, null, failure) :
            new CommandException(ExitCodes.OUTPUT_LOST, StandardOutput.failureMessage(failure), failure);
    }

    public void line(final String line)
    {
        pending.append(line).append('\n');
        if (pending.length() >= BUFFER_LENGTH)
        {
            flush();
        }
    }

    public void flush()
    {
        if (!pending.isEmpty())
        {
            out.append(pending);
            pending.setLength(0);
            isClosed |= OutputPipeMonitor.isClosed(out); // The check also flushes.
        }
    }

    /**
     * @return whether standard output has been closed, for example by {@code | head}.
     */
    public boolean isClosed()
    {
        return isClosed || OutputPipeMonitor.isClosed();
    }
}
