package io.belay.driver;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

import io.belay.support.thread.Daemons;
import org.agrona.CloseHelper;

/**
 * Keeps compiler threads at idle priority, except while that starves them.
 * <p>
 * When all CPUs are busy, a thread at idle priority runs about once a second. If it was preempted while holding a JVM lock,
 * agents are blocked for that long too, which is enough to cause a failover. Starved threads therefore get normal priority
 * temporarily, for twice as long each time that starvation recurs quickly. Linux allows raising the priority only with
 * {@code CAP_SYS_NICE} or an {@code RLIMIT_NICE} of 20.
 * <p>
 * A failover of many markets saturates the CPUs for a few seconds, and gives the compiler much work at the same time. The first
 * boosts therefore have a higher nice value, unless that starves a thread too.
 */
final class CompilerWatchdog
{
    private static final long SAMPLE_MS = 50;
    private static final long BOOST_MS_MIN = 50;
    private static final long BOOST_MS_MAX = 60_000;
    private static final long RETRY_MS_MIN = 250;
    private static final long RETRY_MS_MAX = 60_000;
    private static final long RECURRENCE_MS = 2_000;
    private static final long REDUCED_BOOST_MS_MAX = 1_600;
    private static final long QUIET_MS = 500;

    /** Gives a thread a sixth of the normal share. */
    private static final int NICE_INCREMENT = 8;

    private final List<String> threadIds;
    private final List<ThreadProgress> threads = new ArrayList<>();
    private final Consumer<String> onWarning;
    private boolean hasWarned;
    private boolean isReduced;
    private boolean canRenice = true;

    CompilerWatchdog(final List<String> threadIds, final Consumer<String> onWarning)
    {
        this.threadIds = threadIds;
        this.onWarning = onWarning;
    }

    /** Lowers the priority, and watches the threads until the process exits. */
    void start() throws IOException
    {
        try
        {
            for (final String threadId : threadIds)
            {
                threads.add(new ThreadProgress(Scheduler.THREADS.resolve(threadId)));
            }

            setIdle(true);
        }
        catch (final IOException ex)
        {
            CloseHelper.closeAll(threads);
            throw ex;
        }

        Daemons.create("belay-compiler-watchdog", this::watch).start();
    }

    private void watch()
    {
        try
        {
            long boostMs = BOOST_MS_MIN;
            while (true)
            {
                boostMs = awaitStarvationMs() < RECURRENCE_MS ? Math.min(2 * boostMs, BOOST_MS_MAX) : BOOST_MS_MIN;
                setIdleWithRetries(false);
                setReduced(boostMs <= REDUCED_BOOST_MS_MAX);
                boostMs = awaitEndOfWork(boostMs) ? BOOST_MS_MIN : boostMs;
                setIdleWithRetries(true);
            }
        }
        catch (final IOException ex)
        {
            onWarning.accept("the JIT compiler is no longer protected from starvation: cannot read its state: " + ex);
        }
        catch (final InterruptedException ex)
        {
            onWarning.accept("the JIT compiler is no longer protected from starvation: its watchdog thread was interrupted");
        }
        finally
        {
            CloseHelper.closeAll(threads);
        }
    }

    /** Waits during a boost, and returns whether the compiler has run out of work before the time has passed. */
    private boolean awaitEndOfWork(final long durationMs) throws IOException, InterruptedException
    {
        long quietMs = 0;
        for (long waitedMs = 0; waitedMs < durationMs && quietMs < QUIET_MS; waitedMs += SAMPLE_MS)
        {
            Thread.sleep(SAMPLE_MS);
            if (sampleIsAnyStarved())
            {
                setReduced(false);
            }

            quietMs = wasAnyRunnable() ? 0 : quietMs + SAMPLE_MS;
        }

        return quietMs >= QUIET_MS;
    }

    private boolean wasAnyRunnable()
    {
        boolean wasRunnable = false;
        for (int i = 0; i < threads.size(); i++)
        {
            wasRunnable |= threads.get(i).wasRunnable();
        }

        return wasRunnable;
    }

    private void setReduced(final boolean shouldReduce)
    {
        if (shouldReduce == isReduced || !canRenice)
        {
            return;
        }

        try
        {
            Scheduler.setNice(threadIds, NicePrivilege.niceOf(Path.of("/proc/self")) + (shouldReduce ? NICE_INCREMENT : 0));
            isReduced = shouldReduce;
        }
        catch (final IOException ex)
        {
            canRenice = isReduced; // Without renice, every boost has the normal share. Only restoring that share is retried.
        }
    }

    /** Blocks until a thread is starved, and returns the time waited in milliseconds. */
    private long awaitStarvationMs() throws IOException, InterruptedException
    {
        long waitedMs = 0;
        while (!sampleIsAnyStarved())
        {
            Thread.sleep(SAMPLE_MS);
            waitedMs += SAMPLE_MS;
        }

        return waitedMs;
    }

    private boolean sampleIsAnyStarved() throws IOException
    {
        boolean isStarved = false;
        for (int i = 0; i < threads.size(); i++)
        {
            isStarved |= threads.get(i).sampleIsStarved();
        }

        return isStarved;
    }

    /** Retries with backoff, because a failure may be temporary, for example when no child process can be started. */
    private void setIdleWithRetries(final boolean isIdle) throws InterruptedException
    {
        for (long retryMs = RETRY_MS_MIN; !trySetIdle(isIdle); retryMs = Math.min(2 * retryMs, RETRY_MS_MAX))
        {
            Thread.sleep(retryMs);
        }
    }

    private boolean trySetIdle(final boolean isIdle)
    {
        try
        {
            setIdle(isIdle);

            return true;
        }
        catch (final IOException ex)
        {
            if (!hasWarned)
            {
                hasWarned = true;
                onWarning.accept("cannot change the JIT compiler's priority, and will retry: " + ex.getMessage() + ". Its " +
                    "starvation may pause this process for seconds while all CPUs are busy. Raising the priority needs " +
                    NicePrivilege.REQUIREMENT);
            }

            return false;
        }
    }

    private void setIdle(final boolean isIdle) throws IOException
    {
        for (final String threadId : threadIds)
        {
            Scheduler.setIdle(threadId, isIdle);
        }
    }
}
