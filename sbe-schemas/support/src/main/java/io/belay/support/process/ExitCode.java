package io.belay.support.process;

import io.belay.support.api.PublicApi;

/**
 * The exit statuses of all commands. Commands refer to them through the released subclass {@code io.belay.node.cli.ExitCodes}.
 */
@PublicApi
public class ExitCode
{
    /** Success. */
    public static final int OK = 0;
    /** The command ran, but the result is negative: for example, a key was not found or a check failed. */
    public static final int NEGATIVE = 1;
    /** The command line or the configuration is invalid. */
    public static final int USAGE = 2;
    /** Data is corrupt. */
    public static final int CORRUPTION = 3;
    /** The media driver or the node cannot be reached. */
    public static final int UNREACHABLE = 4;
    /** Not every append was acknowledged. */
    public static final int NOT_DURABLE = 5;
    /** The command cannot start: a directory or port is in use, a journal is missing or newer, a market has another owner. */
    public static final int PRECONDITION = 6;
    /** An embedded node was paused for so long that its media driver dropped it; {@code belay node} restarts instead. */
    public static final int NOT_RUN = 7;
    /** A bug in this program, or a disk error. */
    public static final int INTERNAL = 70;
    /** Standard output could not be written, as on a full disk. */
    public static final int OUTPUT_LOST = 74;
    /** Interrupted by Ctrl-C, or by the program that embeds the command. */
    public static final int INTERRUPTED = 130;
    /** Standard output was closed before everything was written. Shells report the same for SIGPIPE. */
    public static final int OUTPUT_CLOSED = 141;
    /** Terminated by SIGTERM. */
    public static final int TERMINATED = 143;

    protected ExitCode()
    {
    }
}
