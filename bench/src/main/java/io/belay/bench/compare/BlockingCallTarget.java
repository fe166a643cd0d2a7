package io.belay.bench.compare;

import java.util.function.Function;
import java.util.function.Supplier;

import io.belay.bench.load.CompletionListener;
import io.belay.bench.load.LoadException;
import io.belay.bench.load.LoadRun;
import io.belay.bench.load.Target;
import io.belay.bench.process.RunProcesses;
import io.belay.bench.result.Goals;
import io.belay.client.BelayException;
import io.belay.kv.StoreException;
import io.belay.runner.StateMachineException;
import org.agrona.concurrent.SystemNanoClock;

/** Adapts a blocking call to a load target with one request in flight, so that it is timed the same way as other systems. */
public final class BlockingCallTarget implements Target
{
    private static final long NONE = -1;

    private final CompletionListener listener;
    private final Runnable call;
    private long open = NONE;

    private BlockingCallTarget(final CompletionListener listener, final Runnable call)
    {
        this.listener = listener;
        this.call = call;
    }

    public static AlternatingRunner.Loaded oneByOne(final RunProcesses processes, final Runnable call)
    {
        return of(processes, (listener) -> new BlockingCallTarget(listener, call));
    }

    /** Returns a load runner for any target in this process. */
    public static AlternatingRunner.Loaded of(final RunProcesses processes, final Function<CompletionListener, Target> target)
    {
        final LoadRun run = new LoadRun(Goals.BELAY, 1, SystemNanoClock.INSTANCE, null, processes.pids(), null);
        run.target(target.apply(run));

        return (plan) -> guarded(() -> run.run(plan));
    }

    /** Converts exceptions of Belay's clients, so that they fail one part and are not reported as a bug in the benchmark. */
    public static <T> T guarded(final Supplier<T> work)
    {
        try
        {
            return work.get();
        }
        catch (final StoreException | StateMachineException | BelayException ex)
        {
            throw new LoadException(ex.getMessage(), ex);
        }
    }

    @Override
    public boolean send(final long id)
    {
        if (NONE != open)
        {
            return false;
        }

        call.run();
        open = id;

        return true;
    }

    @Override
    public int poll()
    {
        if (NONE == open)
        {
            return 0;
        }

        listener.onCompleted(open);
        open = NONE;

        return 1;
    }
}
