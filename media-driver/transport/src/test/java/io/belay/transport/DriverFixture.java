package io.belay.transport;

import static java.util.Objects.requireNonNullElseGet;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import org.agrona.CloseHelper;
import org.agrona.concurrent.YieldingIdleStrategy;

/**
 * A media driver in a directory of its own, and streams over it.
 */
final class DriverFixture implements AutoCloseable
{
    static final long AWAIT_NS = TimeUnit.SECONDS.toNanos(20);

    /** Longer than a busy machine may leave the driver's thread unscheduled. */
    private static final long DRIVER_TIMEOUT_MS = 5_000;

    final List<Throwable> errors = new CopyOnWriteArrayList<>();
    final List<Throwable> losses = new CopyOnWriteArrayList<>();
    final MediaDriver driver;
    final AeronStreams streams;

    DriverFixture(final Path directory)
    {
        this(directory, new MediaDriver.Context());
    }

    DriverFixture(final Path directory, final MediaDriver.Context context)
    {
        driver = MediaDriver.launch(context
            .performStorageChecks(false) // In a plain chroot Java finds no file store.
            .aeronDirectoryName(directory.resolve("driver").toString())
            .threadingMode(ThreadingMode.SHARED)
            .sharedIdleStrategy(requireNonNullElseGet(context.sharedIdleStrategy(), YieldingIdleStrategy::new))
            .publicationLingerTimeoutNs(TimeUnit.MILLISECONDS.toNanos(50))
            .timerIntervalNs(TimeUnit.MILLISECONDS.toNanos(10))
            .dirDeleteOnStart(true)
            .dirDeleteOnShutdown(true)
            .errorHandler(errors::add));
        streams = AeronStreams.connect(
            new Aeron.Context().aeronDirectoryName(driver.aeronDirectoryName()).driverTimeoutMs(DRIVER_TIMEOUT_MS),
            errors::add,
            losses::add);
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(streams, driver);
    }
}
