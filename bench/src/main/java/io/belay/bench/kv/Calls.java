package io.belay.bench.kv;

import java.util.function.Function;
import java.util.function.Supplier;

import io.belay.bench.load.AnswerListener;
import io.belay.bench.load.LoadException;
import io.belay.bench.load.LoadRun;
import io.belay.bench.load.Target;
import io.belay.bench.result.Goals;
import io.belay.client.BelayException;
import io.belay.kv.StoreException;
import org.agrona.concurrent.SystemNanoClock;

/** A call that waits for its answer, as the target of a load with one in flight. So it is timed as etcd is. */
final class Calls implements Target
{
    private static final long NONE = -1;

    private final AnswerListener listener;
    private final Runnable call;
    private long open = NONE;

    private Calls(final AnswerListener listener, final Runnable call)
    {
        this.listener = listener;
        this.call = call;
    }

    static Turns.Loaded oneByOne(final StoreSite site, final Runnable call)
    {
        return of(site, (listener) -> new Calls(listener, call));
    }

    /** Any target in this process. */
    static Turns.Loaded of(final StoreSite site, final Function<AnswerListener, Target> target)
    {
        final LoadRun run = new LoadRun(Goals.BELAY, 1, SystemNanoClock.INSTANCE, null, site.processes().pids(), null);
        run.target(target.apply(run));

        return (plan) -> guarded(() -> run.run(plan));
    }

    /** What a client of Belay refuses is the failure of one part, and no defect of the benchmark. */
    static <T> T guarded(final Supplier<T> work)
    {
        try
        {
            return work.get();
        }
        catch (final StoreException | BelayException ex)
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

        listener.onAnswered(open);
        open = NONE;

        return 1;
    }
}
