package io.belay.bench.floor;

import java.io.IOException;
import java.nio.file.Path;

import io.belay.bench.load.ChildSpec;
import io.belay.bench.load.LoadException;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.load.LoadProcess;
import io.belay.bench.process.ChildProcess;
import io.belay.bench.process.ParentGuard;
import io.belay.bench.result.BenchJson;
import io.belay.driver.TimerSlack;

/**
 * What the processes that load one system have in common: they end with their parent, and say in one line why they
 * could not do what they were asked for.
 */
public final class ChildMain
{
    private static final int EXIT_USAGE = 2;
    private static final int EXIT_PRECONDITION = 6;

    /** The work of a process, given a {@code T}. It throws a {@link LoadException} when its system breaks. */
    @FunctionalInterface
    public interface Work<T>
    {
        void run(T given) throws IOException, InterruptedException;
    }

    private ChildMain()
    {
    }

    /**
     * Runs to the end of this process.
     *
     * @param args file with the {@link ChildSpec}.
     * @param work to be done.
     */
    public static void run(final String[] args, final Work<ChildSpec> work) throws InterruptedException
    {
        if (1 != args.length)
        {
            fail(EXIT_USAGE, "one argument is needed: the file that says what to load");
        }

        run((parent) ->
        {
            parent.watch();
            work.run(BenchJson.read(Path.of(args[0]), ChildSpec.class));
        });
    }

    /** Runs work that lets the guard watch when it has heard all it needs. Then this process ends, with a line if that failed. */
    static void run(final Work<ParentGuard> work) throws InterruptedException
    {
        TimerSlack.setNs(1);
        try
        {
            work.run(new ParentGuard());
        }
        catch (final IOException | LoadException ex)
        {
            fail(EXIT_PRECONDITION, ex.getMessage());
        }

        // Threads of the system's own that are no daemons must not keep the process.
        System.exit(0);
    }

    /**
     * @param spec of a load.
     * @return the length of its requests, which these systems fix at their start.
     * @throws LoadException when the plans do not agree on it, or there are none.
     */
    public static int requestBytes(final ChildSpec spec)
    {
        final long[] lengths = spec.plans().stream().mapToLong(LoadPlan::bytes).distinct().toArray();
        if (1 != lengths.length)
        {
            throw new LoadException(spec.system() + " takes requests of one length, and the plans have " +
                lengths.length + " of them");
        }

        return (int)lengths[0];
    }

    private static void fail(final int exitCode, final String reason)
    {
        LoadProcess.say(ChildProcess.FAILED + reason, System.out);
        System.exit(exitCode);
    }
}
