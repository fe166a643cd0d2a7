package io.belay.node.cli;

import io.belay.support.process.ExitCode;

/**
 * The exit statuses of all commands, under their released class name. The constants are inherited, because modules that the node
 * depends on also need them.
 */
public final class ExitCodes extends ExitCode
{
    /** The text that {@code belay help exit-codes} prints. */
    public static final String HELP = """
        exit codes
          0    ok
          1    the answer is no
          2    wrong command line or configuration
          3    data are not what was written, or a check failed
          4    no media driver or no node there
          5    not every append is durable
          6    not possible here: directory, port or node in use, no such market
          70   a defect of this program, or a disk that refused
          74   standard output cannot be written, as on a full disk
          130  interrupted (Ctrl-C)
          141  standard output was closed, as by head
          143  terminated (SIGTERM)
        """;

    private ExitCodes()
    {
    }
}
