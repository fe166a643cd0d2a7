package io.belay.redis.command;

import io.belay.support.internal.log.Loggers;
import io.belay.support.text.TerminalText;
import io.belay.support.thread.Daemons;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

/** What the threads of a gateway share: their life cycle, the timeout, the statistics and the log. Thread-safe. */
public final class GatewayRuntime implements AutoCloseable
{
    /** Reads pause while replies of this size are on their way to the network thread, which counts them against its limit. */
    private static final long UNDELIVERED_BYTES_MAX = 16 << 20;

    private static final long LOG_INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long JOIN_MS = 5_000;

    private final long timeoutNs;
    private final System.Logger log;
    private final AtomicLongArray statistics = new AtomicLongArray(RedisStatistic.values().length);
    private final AtomicLong undeliveredBytes = new AtomicLong();
    private final AtomicReference<Throwable> failure = new AtomicReference<>();
    private final Queue<Thread> threads = new ConcurrentLinkedQueue<>();
    private final Map<String, Long> loggedNsByTopic = new HashMap<>();
    private final Map<String, Long> suppressedByTopic = new ConcurrentHashMap<>();
    private volatile boolean isRunning = true;

    public GatewayRuntime(final long timeoutNs, final System.Logger log)
    {
        this.timeoutNs = timeoutNs;
        this.log = log;
    }

    public long timeoutNs()
    {
        return timeoutNs;
    }

    public boolean isRunning()
    {
        return isRunning;
    }

    /** Starts a thread, which must end when it is interrupted after {@link #isRunning} has become false. */
    public Thread start(final String name, final Runnable work)
    {
        final Thread thread = Daemons.create("belay-redis-" + name, work::run);
        thread.setUncaughtExceptionHandler((failed, error) -> failure.compareAndSet(null, error));
        threads.add(thread);
        thread.start();
        return thread;
    }

    /** Returns the first error that has ended a thread, or null. */
    public Throwable failure()
    {
        return failure.get();
    }

    @SuppressWarnings("EnumOrdinal")
    private static int indexOf(final RedisStatistic statistic)
    {
        return statistic.ordinal();
    }

    public long get(final RedisStatistic statistic)
    {
        return statistics.get(indexOf(statistic));
    }

    public void add(final RedisStatistic statistic, final long amount)
    {
        if (0 != amount)
        {
            statistics.addAndGet(indexOf(statistic), amount);
        }
    }

    public void set(final RedisStatistic gauge, final long value)
    {
        statistics.set(indexOf(gauge), value);
    }

    public void addUndeliveredBytes(final long bytes)
    {
        undeliveredBytes.addAndGet(bytes);
    }

    /** Returns whether no further large replies should be produced for the moment. */
    public boolean isBackedUp()
    {
        return undeliveredBytes.get() > UNDELIVERED_BYTES_MAX;
    }

    /** Waits until the gateway {@linkplain #isBackedUp is not backed up}. */
    public void awaitDelivery()
    {
        while (isBackedUp() && isRunning)
        {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }

    public System.Logger logger()
    {
        return log;
    }

    /** Logs at most one warning of a topic in 10 s, so that clients cannot flood the log. The topic must be a constant. */
    public void warn(final String topic, final String detail)
    {
        final long nowNs = System.nanoTime();
        synchronized (loggedNsByTopic)
        {
            if (!isRunning)
            {
                return;
            }

            if (nowNs - loggedNsByTopic.getOrDefault(topic, nowNs - LOG_INTERVAL_NS) < LOG_INTERVAL_NS)
            {
                suppressedByTopic.merge(topic, 1L, Long::sum);
                return;
            }

            loggedNsByTopic.put(topic, nowNs);
        }

        reportSuppressed(topic);
        log.log(WARNING, "WARNING " + topic + ": " + TerminalText.of(detail));
    }

    private void reportSuppressed(final String topic)
    {
        final Long count = suppressedByTopic.remove(topic);
        if (null != count)
        {
            log.log(WARNING, Loggers.withSuppressedCount("WARNING " + topic, count));
        }
    }

    /** Logs a line if a warning of the topic has been logged since the last call. */
    public void clearWarning(final String topic, final String line)
    {
        synchronized (loggedNsByTopic)
        {
            if (null == loggedNsByTopic.remove(topic))
            {
                return;
            }
        }

        reportSuppressed(topic);
        log.log(INFO, line);
    }

    /** Stops all threads, and waits a few seconds for each. */
    @Override
    public void close()
    {
        isRunning = false;
        threads.forEach(Thread::interrupt);
        threads.forEach(GatewayRuntime::join);
        suppressedByTopic.keySet().forEach(this::reportSuppressed);
    }

    /** Waits a few seconds for a thread to end. */
    public static void join(final Thread thread)
    {
        try
        {
            thread.join(JOIN_MS);
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
        }
    }
}
