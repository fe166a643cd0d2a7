package io.belay.support.internal.log;

import java.lang.System.Logger.Level;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

import io.belay.support.thread.Daemons;
import io.belay.support.thread.Interrupts;

/**
 * Passes messages through a {@link RepeatLimiter} to a sink that may block. It does so on a daemon thread, which ends when it has
 * no work. Thread-safe.
 */
final class LogQueue implements LogSink
{
    static final int CAPACITY = 10_000;

    private final ScheduledThreadPoolExecutor executor = new ScheduledThreadPoolExecutor(1, Daemons.factory("belay-logger"));
    private final RepeatLimiter limiter = new RepeatLimiter(this::deliver);
    private final AtomicInteger queuedCount = new AtomicInteger();
    private final AtomicLong droppedCount = new AtomicLong();
    private final Set<Object> threadUsers = new HashSet<>();
    private final long periodMs;
    private volatile LogSink sink;
    private volatile Future<?> periodEnd;

    LogQueue(final LogSink sink, final long periodMs)
    {
        this.sink = sink;
        this.periodMs = periodMs;
        executor.setRemoveOnCancelPolicy(true);
        executor.setKeepAliveTime(1, TimeUnit.SECONDS);
        executor.allowCoreThreadTimeOut(true);
    }

    void redirect(final LogSink destination)
    {
        sink = destination;
    }

    /** Starts the thread, and keeps it until each caller has closed its result. */
    synchronized AutoCloseable keepThread()
    {
        final Object user = new Object();
        threadUsers.add(user);
        executor.allowCoreThreadTimeOut(false);
        executor.prestartCoreThread();

        return () -> releaseThread(user);
    }

    private synchronized void releaseThread(final Object user)
    {
        threadUsers.remove(user);
        executor.allowCoreThreadTimeOut(threadUsers.isEmpty());
    }

    @Override
    public boolean isEnabled(final String logger, final Level level)
    {
        return sink.isEnabled(logger, level);
    }

    /** Queues a message, or counts it as dropped if the queue is full. */
    @Override
    public void write(final LogEvent event)
    {
        if (queuedCount.get() >= CAPACITY)
        {
            droppedCount.incrementAndGet();
            return;
        }

        queuedCount.incrementAndGet();
        executor.execute(() -> process(event));
    }

    /** Waits until the queued messages and the counts are written, and returns whether they were in time. */
    boolean flush(final long timeoutMs)
    {
        return await(timeoutMs, true);
    }

    /** Waits only for the queued messages, so that the limits on repeated ones continue to apply. */
    boolean drain(final long timeoutMs)
    {
        return await(timeoutMs, false);
    }

    private boolean await(final long timeoutMs, final boolean endsPeriod)
    {
        if (0 == queuedCount.get() && null == periodEnd)
        {
            return true;
        }

        final CountDownLatch written = new CountDownLatch(1);
        executor.execute(() ->
        {
            if (endsPeriod)
            {
                endPeriod();
            }

            written.countDown();
        });
        Interrupts.runCleared(() -> Interrupts.await(() -> written.await(timeoutMs, TimeUnit.MILLISECONDS)));

        return 0 == written.getCount();
    }

    private void process(final LogEvent event)
    {
        if (null == periodEnd)
        {
            periodEnd = executor.schedule(this::endPeriod, periodMs, TimeUnit.MILLISECONDS);
        }

        queuedCount.decrementAndGet();
        limiter.accept(event);
    }

    private void endPeriod()
    {
        limiter.endPeriod();
        final long dropped = droppedCount.getAndSet(0);
        if (dropped > 0)
        {
            deliver(LogEvent.of(Level.ERROR, LogEvent.ROOT,
                "ERROR " + dropped + " log messages were dropped, because the log's destination was too slow or has failed"));
        }

        if (null != periodEnd)
        {
            periodEnd.cancel(false);
            periodEnd = null;
        }
    }

    private void deliver(final LogEvent event)
    {
        try
        {
            sink.write(event);
        }
        catch (final RuntimeException | LinkageError ex)
        {
            droppedCount.incrementAndGet();
        }
    }
}
