package io.belay.simulator;

import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Runs seeds on all CPUs until enough have run, the time is up or a property is violated.
 */
final class Soak
{
    private static final long PROGRESS_NS = TimeUnit.MINUTES.toNanos(1);

    private final Mix mix;
    private final long endSeed;
    private final long startNs = System.nanoTime();
    private final long durationNs;
    private final PrintStream progress;
    private final Tally tally = new Tally();
    private long nextSeed;
    private long hash;
    private long nextProgressNs = startNs + PROGRESS_NS;
    private Schedule failing;
    private Violation violation;

    /**
     * @param firstSeed the first seed to run.
     * @param count     number of seeds.
     * @param mix       mix of all runs, or null to derive it from each seed.
     * @param duration  time after which no further seed starts, or null for no limit.
     * @param progress  receives a progress line every minute.
     */
    Soak(final long firstSeed, final long count, final Mix mix, final Duration duration, final PrintStream progress)
    {
        this.mix = mix;
        this.progress = progress;
        nextSeed = firstSeed;
        endSeed = count > Long.MAX_VALUE - firstSeed ? Long.MAX_VALUE : firstSeed + count;
        durationNs = null == duration ? Long.MAX_VALUE : duration.toNanos();
    }

    /** Runs the seeds, and returns the failing schedule with the lowest seed, or null if all properties held. */
    Schedule run() throws InterruptedException
    {
        final AtomicReference<Throwable> crash = new AtomicReference<>();
        final List<Thread> threads = new ArrayList<>();
        for (int i = Runtime.getRuntime().availableProcessors(); i > 0; i--)
        {
            final Thread thread = new Thread(this::work, "worlds-" + i);
            thread.setUncaughtExceptionHandler((dead, error) -> crash.compareAndSet(null, error));
            thread.start();
            threads.add(thread);
        }

        for (final Thread thread : threads)
        {
            thread.join();
        }

        if (null != crash.get())
        {
            throw new IllegalStateException("a simulation thread has failed, so not all seeds have run", crash.get());
        }

        return failing;
    }

    Violation violation()
    {
        return violation;
    }

    Tally tally()
    {
        return tally;
    }

    /** Returns the combined hash of all runs, independent of their order. It stays equal as long as behaviour is unchanged. */
    long hash()
    {
        return hash;
    }

    private void work()
    {
        Schedule schedule;
        while (null != (schedule = next()))
        {
            end(schedule, SimRun.of(schedule, false));
        }
    }

    private synchronized Schedule next()
    {
        final boolean isOver = null != failing || nextSeed == endSeed || System.nanoTime() - startNs > durationNs;

        if (isOver)
        {
            return null;
        }

        final long seed = nextSeed++;

        return Schedule.of(seed, null == mix ? Mix.of(seed) : mix);
    }

    private synchronized void end(final Schedule schedule, final SimRun run)
    {
        tally.add(run.tally());
        hash += SimRandom.mix(schedule.seed() ^ run.hash());
        if (null != run.violation() && (null == failing || schedule.seed() < failing.seed()))
        {
            failing = schedule;
            violation = run.violation();
        }

        if (System.nanoTime() - nextProgressNs > 0)
        {
            nextProgressNs += PROGRESS_NS;
            progress.println(tally.inOneLine());
        }
    }
}
