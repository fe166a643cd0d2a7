package io.belay.bench.kv;

import java.util.List;
import java.util.concurrent.TimeUnit;

import io.belay.bench.load.CompletionListener;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.load.Target;
import io.belay.bench.result.StageFigures;
import io.belay.kv.BelayStore;
import io.belay.kv.Range;
import io.belay.kv.StoreException;
import io.belay.kv.Watch;
import io.belay.support.thread.Daemons;

/** The puts of one client, whose events a second client receives on its own thread. */
final class WatchedPuts implements Target
{
    private static final long POLL_NS = TimeUnit.SECONDS.toNanos(1);

    private final WatchTimer timer;
    private final Target puts;

    /** Starts to watch all keys. The watcher's thread ends when its client is closed. */
    WatchedPuts(final CompletionListener listener, final StoreClient writer, final BelayStore watcher)
    {
        timer = new WatchTimer(listener);
        puts = writer.putTarget(timer);
        final Watch watch = watcher.watch(Range.prefix(Workload.KEY_PREFIX));
        Daemons.create("watcher", () -> receive(watch)).start();
    }

    private void receive(final Watch watch)
    {
        try
        {
            while (true)
            {
                watch.poll(POLL_NS).forEach((change) -> timer.onEvent());
            }
        }
        catch (final StoreException | IllegalStateException ex)
        {
            timer.onWatchFailed(ex);
        }
    }

    @Override
    public void beginLoad(final LoadPlan plan)
    {
        timer.reset();
        puts.beginLoad(plan);
    }

    @Override
    public boolean send(final long id)
    {
        return puts.send(id);
    }

    @Override
    public int poll()
    {
        return puts.poll();
    }

    @Override
    public void await(final long timeoutNs)
    {
        puts.await(timeoutNs);
    }

    @Override
    public List<StageFigures> stages()
    {
        return timer.stages();
    }
}
