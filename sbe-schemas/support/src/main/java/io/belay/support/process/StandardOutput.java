package io.belay.support.process;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Set;

/**
 * Standard output of a process that a user has started. Java's print streams forget why a write has failed; this one keeps
 * it, so that a full disk is told from a reader that has gone.
 */
public final class StandardOutput extends OutputStream
{
    /** Corrupt data, appends that are not durable, and a defect. Other exit codes would make a script trust the output. */
    private static final Set<Integer> WORSE_THAN_LOST_OUTPUT =
        Set.of(ExitCode.CORRUPTION, ExitCode.NOT_DURABLE, ExitCode.INTERNAL);
    private static final StandardOutput OF_PROCESS = new StandardOutput();

    private final FileOutputStream out = new FileOutputStream(FileDescriptor.out);
    private volatile IOException failure;

    private StandardOutput()
    {
    }

    /** From now on {@link System#out} is watched. To be called first, for others keep what they find there. */
    public static void watch()
    {
        System.setOut(new PrintStream(OF_PROCESS, false, StandardCharsets.UTF_8));
    }

    /**
     * Says what was lost, if anything was.
     *
     * @param exitCode that the process is to end with.
     * @param err      to say it.
     * @return 74 if output was lost, unless the exit code reports something worse; otherwise the exit code.
     */
    public static int conclude(final int exitCode, final PrintStream err)
    {
        System.out.flush();
        final IOException failure = OF_PROCESS.failure;
        if (null == failure || OutputReader.isGone(failure))
        {
            return exitCode;
        }

        err.println("belay: " + words(failure));
        err.flush();

        return WORSE_THAN_LOST_OUTPUT.contains(exitCode) ? exitCode : ExitCode.OUTPUT_LOST;
    }

    /** Returns the message for a write that has failed. */
    public static String words(final IOException failure)
    {
        return "cannot write to standard output: " + failure.getMessage() + ". What stands there is not whole";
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
