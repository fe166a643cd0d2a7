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
 * An epoch clock for an Aeron client that follows the media driver's clock. Its value is the driver's last heartbeat plus the
 * time elapsed since that heartbeat was first observed. Not thread-safe.
 * <p>
 * Aeron's driver and clients exchange heartbeats in epoch milliseconds. With this clock a client's heartbeats are in the driver's
 * time, lagging by at most the client's polling interval, regardless of changes to either wall clock. A pause of this process
 * counts as at most one second, because it is no evidence that the driver has failed.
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

    /** Creates a clock for the driver in the context's directory. */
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
     * Returns whether a driver is running in the directory. That is the case if its heartbeat is recent by the wall clock and its
     * lock has not been released, or if the heartbeat has changed since the last call, which covers a clock step.
     *
     * @throws UncheckedIOException if this user lacks permission; the message names the directory's owner.
     */
    boolean isDriverAlive()
    {
        final long earlierMs = heartbeatMs;
        final long presentMs = readHeartbeatMs();
        see(presentMs);

        return presentMs > 0 && ((earlierMs > 0 && earlierMs != presentMs) ||
            (Math.abs(wallClock.time() - presentMs) <= context.driverTimeoutMs() && !life.isLeft()));
    }

    /** Blocks until a driver is running, for at most the driver timeout. Aeron's own wait would depend on the wall clock. */
    void awaitDriver()
    {
        final long timeoutNs = TimeUnit.MILLISECONDS.toNanos(context.driverTimeoutMs());
        awaitDriver((waitedNs) -> waitedNs <= timeoutNs);
    }

    /** Blocks until a driver is running, as long as the predicate returns true for the nanoseconds waited so far. */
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
                driver.consumerHeartbeatTime(Aeron.NULL_VALUE); // Signals a clean shutdown to all clients.
            }

            see(driver.consumerHeartbeatTime());
        }

        return heartbeatMs + TimeUnit.NANOSECONDS.toMillis(silenceNs);
    }

    /** Records a heartbeat. Ignores -1, which a driver writes at shutdown. */
    private void see(final long presentMs)
    {
        if (presentMs > 0 && presentMs != heartbeatMs)
        {
            heartbeatMs = presentMs;
            silenceNs = 0;
            lookNs = monotonicClock.nanoTime();
        }
    }

    /** Returns the driver's heartbeat, or 0 if there is no complete CnC file. */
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
