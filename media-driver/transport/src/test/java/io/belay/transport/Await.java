package io.belay.transport;

import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Polls a condition that another thread or process is expected to make true. */
public final class Await
{
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(100);
    /** A check that stalls, such as one that starts a JVM on a busy machine, must not use up the time for the later ones. */
    private static final int CHECKS_MIN = 5;
    /** Polling takes CPU time from the awaited work, so the pause is a tenth of the elapsed time, within these limits. */
    private static final long PAUSE_NS_MIN = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long PAUSE_NS_MAX = TimeUnit.MILLISECONDS.toNanos(20);
    /** The upper limit is higher for a condition that is expensive, such as running a command or reading a journal. */
    private static final int PAUSE_PER_CPU_TIME = 5;

    private Await()
    {
    }

    public static void until(final String description, final BooleanSupplier condition)
    {
        until(description, condition, () -> "not available");
    }

    public static void until(final String description, final BooleanSupplier condition, final Supplier<Object> currentState)
    {
        long lastCheckNs = System.nanoTime();
        long waitedNs = 0;
        long cpuNs = 0;
        while (!condition.getAsBoolean())
        {
            final long nowNs = System.nanoTime();
            waitedNs += Math.min(nowNs - lastCheckNs, TIMEOUT_NS / CHECKS_MIN);
            lastCheckNs = nowNs;
            if (waitedNs > TIMEOUT_NS)
            {
                throw new AssertionError("timed out after " + TimeUnit.NANOSECONDS.toSeconds(TIMEOUT_NS) + " s waiting until: " +
                    description +
                    "; current state: " + currentState.get());
            }

            long pauseNs = Math.max(PAUSE_NS_MIN, waitedNs / 10);
            if (pauseNs > PAUSE_NS_MAX)
            {
                final long previousCpuNs = cpuNs;
                cpuNs = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
                pauseNs = Math.min(pauseNs, Math.max(PAUSE_NS_MAX, PAUSE_PER_CPU_TIME * (cpuNs - previousCpuNs)));
            }

            LockSupport.parkNanos(pauseNs);
        }
    }
}
