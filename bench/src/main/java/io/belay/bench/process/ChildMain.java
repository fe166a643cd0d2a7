package io.belay.bench.process;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;

import io.belay.bench.load.LoadException;
import io.belay.driver.TimerSlack;
import io.belay.node.cli.ExitCodes;

/**
 * The common main method of a benchmark's child processes. A child exits with its parent, and reports a failure in a single line.
 */
public final class ChildMain
{
    /** The prefix of the line with which a process reports that it is ready. */
    public static final String READY = "READY ";
    /** The prefix of the last line, which carries the results of the process. */
    public static final String DONE = "DONE ";

    /** The body of a child process. Throws a {@link LoadException} if the system under test fails. */
    @FunctionalInterface
    public interface Work
    {
        void run(ParentGuard parent) throws IOException, InterruptedException;
    }

    private ChildMain()
    {
    }

    /** Runs the work and exits the JVM. The directories are deleted if the parent dies first. */
    public static void run(final Work work, final String... directories) throws InterruptedException
    {
        TimerSlack.setNs(1);
        try
        {
            work.run(new ParentGuard(Stream.of(directories).map(Path::of).toList()));
        }
        catch (final IOException | RuntimeException ex)
        {
            ex.printStackTrace(System.out);
            System.out.println(LineProtocol.FAILED + (ex instanceof LoadException ? ex.getMessage() : ex));
            System.exit(ExitCodes.PRECONDITION);
        }

        // Exit explicitly, because the system under test may have left non-daemon threads.
        System.exit(ExitCodes.OK);
    }
}
