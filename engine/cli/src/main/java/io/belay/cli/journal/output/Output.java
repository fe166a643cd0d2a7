package io.belay.cli.journal.output;

import java.io.IOException;
import java.io.PrintWriter;

import io.belay.journal.tools.CommandException;
import io.belay.node.cli.ExitCodes;
import io.belay.support.process.OutputReader;
import io.belay.support.process.StandardOutput;

/**
 * Writes lines to standard output in large pieces, and notices when nobody reads them any more. Of one thread.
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

    /** Ends a command without a message if its standard output has been closed. */
    public static void requireReader() throws CommandException
    {
        if (OutputReader.isGone())
        {
            throw new CommandException(ExitCodes.OUTPUT_CLOSED, null);
        }
    }

    /**
     * Ends a command that cannot write.
     *
     * @param failure of the write.
     * @return with the exit code, and without a word when nobody is left to read.
     */
    public static CommandException refusal(final IOException failure)
    {
        return OutputReader.isGone(failure) ? new CommandException(ExitCodes.OUTPUT_CLOSED, null, failure) :
            new CommandException(ExitCodes.OUTPUT_LOST, StandardOutput.words(failure), failure);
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
            isClosed |= OutputReader.isGone(out); // It flushes, too.
        }
    }

    /**
     * @return whether standard output takes nothing any more, as behind {@code | head}.
     */
    public boolean isClosed()
    {
        return isClosed || OutputReader.isGone();
    }
}
