package io.belay.transport;

import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongPredicate;

import io.aeron.Aeron;
import io.aeron.exceptions.DriverTimeoutException;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.ringbuffer.RingBuffer;

/**
 * The time that a media driver tells, as one client of it sees it: its last heartbeat, and what has passed since that was
 * first seen.
 * <p>
 * Aeron's driver and clients tell each other in milliseconds since 1970 that they live. With this clock a client says so in
 * the driver's own time, less its interval between two looks at the most, whatever the wall clock of either does. Time in
 * which this process itself did not run counts as a moment: it says nothing of the driver. Of one thread at a time.
 */
final class DriverTime implements EpochClock
{
    private static final long LOOK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long MOMENT_NS = TimeUnit.SECONDS.toNanos(1);

    private final Aeron.Context context;
    private final EpochClock wallClock;
    private final NanoClock monotonicClock;
    private final Path directory;
    private final DriverLife life;
    private long heartbeatMs;
    private long silenceNs;
    private long lookNs;

    /** Of the driver in the context's directory. */
    DriverTime(final Aeron.Context context)
    {
        this(context, SystemEpochClock.INSTANCE, SystemNanoClock.INSTANCE);
    }

    DriverTime(final Aeron.Context context, final EpochClock wallClock, final NanoClock monotonicClock)
    {
        this.context = context;
        this.wallClock = wallClock;
        this.monotonicClock = monotonicClock;
        lookNs = monotonicClock.nanoTime();
        context.concludeAeronDirectory();
        directory = Path.of(context.aeronDirectoryName());
        life = new DriverLife(directory);
    }

    /**
     * Whether a driver lives in the directory: its heartbeat is new by the wall clock and none of a killed driver, or has
     * moved since the last look, for the wall clock may have been set.
     *
     * @throws UncheckedIOException where this user may not look, saying whom it belongs to.
     */
    boolean isDriverAlive()
    {
        final long earlierMs = heartbeatMs;
        final long presentMs = readHeartbeatMs();
        see(presentMs);

        return presentMs > 0 && ((earlierMs > 0 && earlierMs != presentMs) ||
            (Math.abs(wallClock.time() - presentMs) <= context.driverTimeoutMs() && !life.isLeft()));
    }

    /** Returns when a driver lives in the directory, for Aeron itself would ask the wall clock. */
    void awaitDriver()
    {
        final long timeoutNs = TimeUnit.MILLISECONDS.toNanos(context.driverTimeoutMs());
        awaitDriver((waitedNs) -> waitedNs <= timeoutNs);
    }

    /** The same, for as long as the caller goes on waiting, who is told how many nanoseconds it has been. */
    void awaitDriver(final LongPredicate isToGoOn)
    {
        final long startNs = monotonicClock.nanoTime();
        while (!isDriverAlive())
        {
            if (!isToGoOn.test(monotonicClock.nanoTime() - startNs))
            {
                throw new DriverTimeoutException("no driver heartbeat in " + context.aeronDirectoryName());
            }

            LockSupport.parkNanos(LOOK_INTERVAL_NS);
        }
    }

    @Override
    public long time()
    {
        final long nowNs = monotonicClock.nanoTime();
        silenceNs += Math.min(nowNs - lookNs, MOMENT_NS);
        lookNs = nowNs;
        final RingBuffer driver = context.toDriverBuffer();
        if (null != driver)
        {
            if (life.isOver())
            {
                driver.consumerHeartbeatTime(Aeron.NULL_VALUE); // As it does when it ends in order: all its clients see that.
            }

            see(driver.consumerHeartbeatTime());
        }

        return heartbeatMs + TimeUnit.NANOSECONDS.toMillis(silenceNs);
    }

    /** A driver that takes leave says -1, which is no time. */
    private void see(final long presentMs)
    {
        if (presentMs > 0 && presentMs != heartbeatMs)
        {
            heartbeatMs = presentMs;
            silenceNs = 0;
            lookNs = monotonicClock.nanoTime();
        }
    }

    /** 0 while no driver has finished its file. */
    private long readHeartbeatMs()
    {
        try (CncFile cnc = CncFile.openToJoin(directory))
        {
            return null == cnc ? 0 : cnc.heartbeatMs();
        }
        catch (final AccessDeniedException ex)
        {
            throw new UncheckedIOException("no permission to use a media driver in " + directory + ", which belongs to " +
                SharedFile.ownerOf(directory) + ": run this as that user, or name the directory of another driver", ex);
        }
    }
}
