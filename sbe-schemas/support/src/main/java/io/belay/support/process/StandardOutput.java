package io.belay.support.process;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Set;

/**
 * The standard output of a command. Java's print streams discard the cause of a failed write. This stream records it, so that a
 * full disk can be distinguished from a closed pipe.
 */
public final class StandardOutput extends OutputStream
{
    /** The exit statuses that take precedence over lost output. With any other status, a script might trust the output. */
    private static final Set<Integer> WORSE_THAN_LOST_OUTPUT =
        Set.of(ExitCode.CORRUPTION, ExitCode.NOT_DURABLE, ExitCode.INTERNAL);
    private static final StandardOutput INSTANCE = new StandardOutput();

    private final FileOutputStream out = new FileOutputStream(FileDescriptor.out);
    private volatile IOException failure;

    private StandardOutput()
    {
    }

    /** Replaces {@link System#out} with this stream. Call it first, because other code may cache the previous stream. */
    public static void install()
    {
        System.setOut(new PrintStream(INSTANCE, false, StandardCharsets.UTF_8));
    }

    /**
     * Flushes standard output, and reports if any output was lost.
     *
     * @param exitCode the exit status of the command.
     * @param err      receives the error message.
     * @return 74 if output was lost, unless the command's status reports something worse; otherwise the command's status.
     */
    public static int finalExitStatus(final int exitCode, final PrintStream err)
    {
        System.out.flush();
        if (!hasLostOutput())
        {
            return exitCode;
        }

        err.println("belay: " + failureMessage(INSTANCE.failure));
        err.flush();

        return WORSE_THAN_LOST_OUTPUT.contains(exitCode) ? exitCode : ExitCode.OUTPUT_LOST;
    }

    /** Returns whether a write has failed for another reason than a closed pipe, such as a full disk. */
    public static boolean hasLostOutput()
    {
        final IOException failure = INSTANCE.failure;

        return null != failure && !OutputPipeMonitor.isClosed(failure);
    }

    /** Returns the error message for a failed write. */
    public static String failureMessage(final IOException failure)
    {
        return "cannot write to standard output: " + failure.getMessage() + ". The output is incomplete";
    }

    @Override
    public void write(final int value) throws IOException
    {
        write(new byte[]{(byte)value}, 0, 1);
    }

    @Override
    public void write(final byte[] bytes, final int offset, final int length) throws IOException
    {
        try
        {
            out.write(bytes, offset, length);
        }
        catch (final IOException ex)
        {
            if (null == failure)
            {
                failure = ex;
            }

            throw ex;
        }
    }
}
