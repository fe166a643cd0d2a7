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
final class DriverHeartbeatClock implements EpochClock
{
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long STEP_NS_MAX = TimeUnit.SECONDS.toNanos(1);

    private final Aeron.Context context;
    private final EpochClock wallClock;
    private final NanoClock monotonicClock;
    private final Path directory;
    private final DriverLivenessLock livenessLock;
    private long heartbeatMs;
    private long sinceHeartbeatNs;
    private long lastReadNs;

    /** Creates a clock for the driver in the context's directory. */
    DriverHeartbeatClock(final Aeron.Context context)
    {
        this(context, SystemEpochClock.INSTANCE, SystemNanoClock.INSTANCE);
    }

    DriverHeartbeatClock(final Aeron.Context context, final EpochClock wallClock, final NanoClock monotonicClock)
    {
        this.context = context;
        this.wallClock = wallClock;
        this.monotonicClock = monotonicClock;
        lastReadNs = monotonicClock.nanoTime();
        context.concludeAeronDirectory();
        directory = Path.of(context.aeronDirectoryName());
        livenessLock = new DriverLivenessLock(directory);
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
        final long currentMs = readHeartbeatMs();
        onHeartbeat(currentMs);

        return currentMs > 0 && ((earlierMs > 0 && earlierMs != currentMs) ||
            (Math.abs(wallClock.time() - currentMs) <= context.driverTimeoutMs() && !livenessLock.isReleased()));
    }

    /** Blocks until a driver is running, for at most the driver timeout. Aeron's own wait would depend on the wall clock. */
    void awaitDriver()
    {
        final long timeoutNs = TimeUnit.MILLISECONDS.toNanos(context.driverTimeoutMs());
        awaitDriver((waitedNs) -> waitedNs <= timeoutNs);
    }

    /** Blocks until a driver is running, as long as the predicate returns true for the nanoseconds waited so far. */
    void awaitDriver(final LongPredicate shouldKeepWaiting)
    {
        final long startNs = monotonicClock.nanoTime();
        while (!isDriverAlive())
        {
            if (!shouldKeepWaiting.test(monotonicClock.nanoTime() - startNs))
            {
                throw new DriverTimeoutException("no driver heartbeat in " + context.aeronDirectoryName());
            }

            LockSupport.parkNanos(POLL_INTERVAL_NS);
        }
    }

    @Override
    public long time()
    {
        final long nowNs = monotonicClock.nanoTime();
        sinceHeartbeatNs += Math.min(nowNs - lastReadNs, STEP_NS_MAX);
        lastReadNs = nowNs;
        final RingBuffer driver = context.toDriverBuffer();
        if (null != driver)
        {
            if (livenessLock.hasHolderDied())
            {
                driver.consumerHeartbeatTime(Aeron.NULL_VALUE); // Signals a clean shutdown to all clients.
            }

            onHeartbeat(driver.consumerHeartbeatTime());
        }

        return heartbeatMs + TimeUnit.NANOSECONDS.toMillis(sinceHeartbeatNs);
    }

    /** Records a heartbeat. Ignores -1, which a driver writes at shutdown. */
    private void onHeartbeat(final long currentMs)
    {
        if (currentMs > 0 && currentMs != heartbeatMs)
        {
            heartbeatMs = currentMs;
            sinceHeartbeatNs = 0;
            lastReadNs = monotonicClock.nanoTime();
        }
    }

    /** Returns the driver's heartbeat, or 0 if there is no complete CnC file. */
    private long readHeartbeatMs()
    {
        try (CncFile cnc = CncFile.openAsClient(directory))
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
