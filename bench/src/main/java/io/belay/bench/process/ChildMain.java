package io.belay.bench.process;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;

import io.belay.bench.load.LoadException;
import io.belay.driver.TimerSlack;
import io.belay.node.cli.ExitCodes;

/**
 * What the processes of a measurement have in common: they end with their parent, and say in one line why they could not do
 * what they were asked for.
 */
public final class ChildMain
{
    /** Begins the line that says that a process is there. */
    public static final String READY = "READY ";
    /** Begins the last line, with what a process has found. */
    public static final String DONE = "DONE ";

    /** The work of a process. It throws a {@link LoadException} when its system breaks. */
    @FunctionalInterface
    public interface Work
    {
        void run(ParentGuard parent) throws IOException, InterruptedException;
    }

    private ChildMain()
    {
    }

    /** Runs to the end of this process. The directories are deleted if the parent dies before. */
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

        // Threads of the system's own that are no daemons must not keep the process.
        System.exit(ExitCodes.OK);
    }
}
