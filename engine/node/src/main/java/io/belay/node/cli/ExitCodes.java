package io.belay.node.cli;

import io.belay.support.api.PublicApi;
import io.belay.support.process.ExitCode;

/**
 * The exit statuses of all commands, under their released class name. The constants are inherited, because modules that the node
 * depends on also need them.
 */
@PublicApi
public final class ExitCodes extends ExitCode
{
    /** The text that {@code belay help exit-codes} prints. */
    public static final String HELP = """
        Exit status:
          0    success
          1    negative result, such as not found, different or unhealthy
          2    invalid command line or configuration
          3    corrupt data, or a failed check
          4    the media driver or the node is unreachable
          5    not every append is durable
          6    precondition failed: directory, port or node in use, or no such market
          70   internal error, or a disk error
          74   standard output cannot be written, for example on a full disk
          130  interrupted (Ctrl-C)
          141  standard output was closed, for example by head
          143  terminated (SIGTERM)
        """;

    private ExitCodes()
    {
    }
}
