package io.belay.kv.serve;

import io.belay.wake.Backoffs;
import io.belay.wake.Sleeper;
import io.belay.wake.WakeIdleStrategy;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Idles the thread of a replica. The first open replicas of a process are woken when they have work. Further ones, and those
 * without a file, poll: the longer they have been idle, the less often. Not thread-safe.
 */
final class ReplicaIdleStrategy implements AutoCloseable
{
    /** A pause lasts at most this fraction of the time since the last work. */
    private static final int IDLE_TIME_DIVISOR = 8;
    /** Limits the pauses of open replicas, so that all of them together poll 10,000 times a second when they are idle. */
    private static final long PAUSE_NS_PER_REPLICA = TimeUnit.MICROSECONDS.toNanos(100);
    /** The longest pause of the {@link Backoffs}, which apply until a longer one is due. */
    private static final long BACKOFF_NS_MAX = TimeUnit.MILLISECONDS.toNanos(1);

    final Sleeper sleeper;

    private final SharedDriver driver;
    private final boolean hasFile;
    private final boolean hasSlot;
    private final WakeIdleStrategy idle;
    private long workNs = System.nanoTime();

    ReplicaIdleStrategy(final SharedDriver driver, final Path driverDirectory, final boolean hasFile)
    {
        this.driver = driver;
        this.hasFile = hasFile;
        hasSlot = hasFile && driver.wakeSlots.tryAcquire();
        driver.pollingCount.addAndGet(hasFile && !hasSlot ? 1 : 0);
        sleeper = hasSlot ? Sleeper.ofAgent(driverDirectory) : Sleeper.ofPollingAgent(driverDirectory);
        idle = new WakeIdleStrategy(sleeper, hasSlot ? Backoffs.yieldLong() : Backoffs.spinBriefly(), true);
    }

    /** Ends a duty cycle after which more work is expected. */
    void onWork()
    {
        workNs = hasSlot ? workNs : System.nanoTime();
        idle.idle(1);
    }

    /** Waits for more work, at most for the given time. */
    void idle(final long sleepNs)
    {
        if (hasSlot)
        {
            idle.idle(sleepNs);
            return;
        }

        sleeper.ring();
        final long limitNs = hasFile ? Math.min(sleepNs, PAUSE_NS_PER_REPLICA * driver.pollingCount.get()) : sleepNs;
        final long pauseNs = Math.min(limitNs, (System.nanoTime() - workNs) / IDLE_TIME_DIVISOR);
        if (pauseNs > BACKOFF_NS_MAX)
        {
            LockSupport.parkNanos(pauseNs);
        }
        else
        {
            idle.idle(sleepNs);
        }
    }

    @Override
    public void close()
    {
        sleeper.close();
        driver.wakeSlots.release(hasSlot ? 1 : 0);
        driver.pollingCount.addAndGet(hasFile && !hasSlot ? -1 : 0);
    }
}
