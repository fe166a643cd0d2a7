package io.belay.support.process;

/**
 * What the commands answer to a shell.
 */
public final class ExitCode
{
    /** All is well. */
    public static final int OK = 0;
    /** The answer is no. */
    public static final int NEGATIVE = 1;
    /** The command line is wrong. */
    public static final int USAGE = 2;
    /** Data is damaged. */
    public static final int CORRUPT = 3;
    /** The command cannot begin: no such directory, no journal in it, a newer format. */
    public static final int PRECONDITION = 6;
    /** Standard output could not be written, as on a full disk. */
    public static final int OUTPUT_LOST = 74;
    /** Ended by Ctrl-C, or by whoever embeds the command. */
    public static final int INTERRUPTED = 130;
    /** Standard output was closed before all was written, as shells report it of any program. */
    public static final int OUTPUT_CLOSED = 141;

    private ExitCode()
    {
    }
}
