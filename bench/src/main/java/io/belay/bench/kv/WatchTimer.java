package io.belay.bench.kv;

import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import io.belay.bench.load.CompletionListener;
import io.belay.bench.load.LoadException;
import io.belay.bench.result.HistogramText;
import io.belay.bench.result.StageFigures;
import org.HdrHistogram.Histogram;

/**
 * Measures the time from the start of a put until a watcher has its event, in the same way for every system. The watcher's thread
 * takes the time, so it includes neither the response to the put nor a hand-over to the load thread. A put completes once both
 * its response and its event have arrived. The times are meaningful only with one put in flight.
 */
public final class WatchTimer implements CompletionListener
{
    private static final long TIMEOUT_S = 20;

    private final CompletionListener listener;
    private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();
    private final Histogram times = HistogramText.empty();

    /** An event or, if {@code failure} is not null, the end of the watch. */
    private record Event(long arrivalNs, Throwable failure)
    {
    }

    /** Creates a listener for the responses to puts, which passes them on to the given one. */
    public WatchTimer(final CompletionListener listener)
    {
        this.listener = listener;
    }

    /** Records that the watcher has received one event. Any thread may call it. */
    public void onEvent()
    {
        events.add(new Event(System.nanoTime(), null));
    }

    /** Records that the watch has failed. Any thread may call it. */
    public void onWatchFailed(final Throwable failure)
    {
        events.add(new Event(0, failure));
    }

    /** Discards the times of earlier loads. */
    public void reset()
    {
        times.reset();
    }

    /** Returns the times since {@link #reset}, as the only stage of a measurement. */
    public List<StageFigures> stages()
    {
        return List.of(StageFigures.of("event", "put to watch event", times));
    }

    @Override
    public boolean onCompleted(final long id)
    {
        final long ns = awaitEvent().arrivalNs() - listener.dueNs(id);
        final boolean isMeasured = listener.onCompleted(id);
        if (isMeasured)
        {
            times.recordValue(Math.max(1, Math.min(ns, HistogramText.VALUE_NS_MAX)));
        }

        return isMeasured;
    }

    private Event awaitEvent()
    {
        try
        {
            final Event event = events.poll(TIMEOUT_S, TimeUnit.SECONDS);
            if (null == event)
            {
                throw new LoadException("the watcher has no event " + TIMEOUT_S + " s after a put has completed");
            }

            if (null != event.failure())
            {
                throw new LoadException("the watch failed: " + event.failure(), event.failure());
            }

            return event;
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
            throw new LoadException("interrupted while waiting for a watch event", ex);
        }
    }

    @Override
    public void onFailed(final long id, final String reason)
    {
        listener.onFailed(id, reason);
    }

    @Override
    public long dueNs(final long id)
    {
        return listener.dueNs(id);
    }
}
