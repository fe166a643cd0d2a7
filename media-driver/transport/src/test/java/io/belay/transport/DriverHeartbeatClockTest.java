package io.belay.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

import io.aeron.Aeron;
import io.aeron.CncFileDescriptor;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.exceptions.DriverTimeoutException;
import io.belay.support.lock.LivenessLocks;
import org.agrona.concurrent.EpochClock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Steps the driver's wall clock, while the clock of its clients stays unchanged. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class DriverHeartbeatClockTest
{
    private static final long HOUR_MS = TimeUnit.HOURS.toMillis(1);
    private static final long DRIVER_TIMEOUT_MS = 2_000;

    private final AtomicLong aheadMs = new AtomicLong();
    private final List<Throwable> losses = new CopyOnWriteArrayList<>();
    @TempDir
    private Path folder;

    @Test
    void shouldTimeOutWithoutDriver() throws IOException
    {
        final String file = Files.createFile(folder.resolve("file")).toString();
        for (final Aeron.Context context : List.of(context(), context().aeronDirectoryName(file)))
        {
            assertThrows(DriverTimeoutException.class, new DriverHeartbeatClock(context.driverTimeoutMs(50))::awaitDriver);
        }
    }

    /** The next driver deletes what a killed one left, and writes its own file, while clients look for it. */
    @Test
    void shouldTolerateConcurrentCreationAndDeletionOfCncFile() throws Exception
    {
        final Path cnc = Files.createDirectory(folder.resolve("driver")).resolve(CncFileDescriptor.CNC_FILE);
        final AtomicBoolean isOver = new AtomicBoolean();
        final Future<Integer> changes = ForkJoinPool.commonPool().submit(() ->
        {
            int count = 0;
            for (; !isOver.get(); count++)
            {
                Files.write(cnc, new byte[4096]);
                Files.delete(cnc);
            }

            return count;
        });
        try
        {
            final DriverHeartbeatClock time = new DriverHeartbeatClock(context());
            for (int i = 0; i < 20_000; i++)
            {
                assertFalse(time.isDriverAlive());
            }
        }
        finally
        {
            isOver.set(true);
            assertTrue(changes.get() > 0);
        }
    }

    /** A killed driver leaves its last heartbeat behind. */
    @Test
    @Tag("slow")
    void shouldDeclareDriverDeadOnlyWhenStaleHeartbeatStopsAdvancing() throws IOException
    {
        final EpochClock late = () -> System.currentTimeMillis() + HOUR_MS;
        final Path dead = Files.createDirectory(folder.resolve("dead"));
        try (MediaDriver driver = launch())
        {
            Files.copy(Path.of(driver.aeronDirectoryName(), "cnc.dat"), dead.resolve("cnc.dat"));
            new DriverHeartbeatClock(context(), late, System::nanoTime).awaitDriver();
        }

        final Aeron.Context context = context().aeronDirectoryName(dead.toString());
        assertThrows(DriverTimeoutException.class, new DriverHeartbeatClock(context, late, System::nanoTime)::awaitDriver);
    }

    @Test
    void shouldConnectAndStayConnectedDespiteDriverClockSkew()
    {
        for (final long differenceMs : new long[]{HOUR_MS, -HOUR_MS})
        {
            aheadMs.set(differenceMs);
            try (MediaDriver driver = launch(); AeronStreams streams = connect())
            {
                streams.aeron().addCounter(7777, driver.aeronDirectoryName());
                awaitLivenessChecks(streams);

                assertTrue(streams.isDriverAlive());
                assertEquals(List.of(), losses);
                final long heartbeatMs =
                    new DriverClients(streams.aeron()).heartbeatMs(streams.aeron().clientId());
                assertTrue(Math.abs(heartbeatMs - System.currentTimeMillis() - differenceMs) < DRIVER_TIMEOUT_MS);
            }
        }
    }

    @Test
    void shouldStayConnectedWhenDriverClockIsSetBack()
    {
        try (MediaDriver driver = launch(); AeronStreams streams = connect())
        {
            streams.aeron().addCounter(7777, driver.aeronDirectoryName());
            aheadMs.set(-HOUR_MS);
            awaitLivenessChecks(streams);

            assertTrue(streams.isDriverAlive());
            assertEquals(List.of(), losses);
        }
    }

    /** The kernel releases the lock, while the last heartbeat still looks recent. */
    @Test
    void shouldNoticeLongBeforeTheTimeoutThatTheDriverWasKilled()
    {
        try (MediaDriver driver = launch();
            AeronStreams streams = AeronStreams.connect(context().driverTimeoutMs(HOUR_MS), losses::add, losses::add))
        {
            final LivenessLocks.LockedFile lock = DriverLivenessLock.acquire(Path.of(driver.aeronDirectoryName()));
            streams.aeron().addCounter(7777, driver.aeronDirectoryName());
            awaitLivenessChecks(streams);
            assertTrue(streams.isDriverAlive());

            lock.close();
            Await.until("the loss", () -> !streams.isDriverAlive());
            assertFalse(new DriverHeartbeatClock(context()).isDriverAlive(), "a new client must not consider the driver alive");
        }
    }

    /** A driver creates the file a moment before it locks it. */
    @Test
    void shouldNotDeclareStartingDriverDead() throws IOException
    {
        try (MediaDriver driver = launch(); AeronStreams streams = connect())
        {
            final Path directory = Path.of(driver.aeronDirectoryName());
            Files.createFile(directory.resolve("life.lock"));
            streams.aeron().addCounter(7777, driver.aeronDirectoryName());
            awaitLivenessChecks(streams);
            try (LivenessLocks.LockedFile lock = DriverLivenessLock.acquire(directory))
            {
                awaitLivenessChecks(streams);
                assertTrue(streams.isDriverAlive(), lock::toString);
                assertEquals(List.of(), losses);
            }
        }
    }

    @Test
    void shouldExcludeOwnProcessPauseFromTimeout()
    {
        final AtomicLong nowNs = new AtomicLong();
        try (MediaDriver driver = launch())
        {
            final DriverHeartbeatClock time = new DriverHeartbeatClock(context(), System::currentTimeMillis, nowNs::get);
            time.awaitDriver();
            final long beganMs = time.time();
            nowNs.addAndGet(TimeUnit.MILLISECONDS.toNanos(300));
            assertEquals(beganMs + 300, time.time(), driver::aeronDirectoryName);

            nowNs.addAndGet(TimeUnit.HOURS.toNanos(1));
            assertEquals(beganMs + 1_300, time.time());
        }
    }

    /** A client checks its driver's liveness at each of its own heartbeats. */
    private static void awaitLivenessChecks(final AeronStreams streams)
    {
        final DriverClients clients = new DriverClients(streams.aeron());
        for (int i = 0; i < 3; i++)
        {
            final long beforeMs = clients.heartbeatMs(streams.aeron().clientId());
            Await.until("the next heartbeat", () ->
                !streams.isDriverAlive() || beforeMs != clients.heartbeatMs(streams.aeron().clientId()));
        }
    }

    private AeronStreams connect()
    {
        return AeronStreams.connect(context(), losses::add, losses::add);
    }

    private Aeron.Context context()
    {
        return new Aeron.Context()
            .aeronDirectoryName(folder.resolve("driver").toString())
            .driverTimeoutMs(DRIVER_TIMEOUT_MS);
    }

    private MediaDriver launch()
    {
        return MediaDriver.launch(new MediaDriver.Context()
            .performStorageChecks(false) // In a plain chroot Java finds no file store.
            .aeronDirectoryName(folder.resolve("driver").toString())
            .threadingMode(ThreadingMode.SHARED)
            .epochClock(() -> System.currentTimeMillis() + aheadMs.get())
            .timerIntervalNs(TimeUnit.MILLISECONDS.toNanos(10))
            .dirDeleteOnStart(true)
            .dirDeleteOnShutdown(true));
    }
}
