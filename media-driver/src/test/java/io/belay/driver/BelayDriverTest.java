package io.belay.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.aeron.exceptions.DriverTimeoutException;
import org.agrona.IoUtil;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class BelayDriverTest
{
    private static final int MESSAGE_BYTES = 1 << 20;
    private static final long WRITE_INTERVAL_NS = 500_000;

    @TempDir
    private Path folder;
    private DriverConfig config;

    @BeforeEach
    void configure()
    {
        config = DriverConfig.of(DriverProfile.DEV).withDirectory(folder.resolve("driver").toString());
    }

    @Test
    void shouldRefuseDirectoryOfRunningDriverAndReportItsPid()
    {
        try (BelayDriver first = BelayDriver.launch(config))
        {
            final DriverConfig forced = config.withForce(true);
            final DriverRefusedException ex = assertThrows(
                DriverRefusedException.class, () -> BelayDriver.launch(forced));

            assertTrue(ex.getMessage().contains("pid " + ProcessHandle.current().pid()), ex.getMessage());
            assertEquals(config.directory(), first.aeronDirectoryName());
            try (Aeron aeron = connect(first))
            {
                assertFalse(aeron.isClosed(), "the first driver must not have noticed");
            }
        }
    }

    @Test
    void shouldRefuseDirectoryWithUnrelatedFiles() throws IOException
    {
        final Path precious = Files.createDirectories(Path.of(config.directory())).resolve("orders.csv");
        Files.writeString(precious, "1,BTC-USD");

        assertThrows(DriverRefusedException.class, () -> BelayDriver.launch(config.withForce(true)));
        assertEquals("1,BTC-USD", Files.readString(precious));
    }

    /** Readers outlive a driver. */
    @Test
    void shouldStartAndStopWhileReadersWriteToDirectory() throws Exception
    {
        final Path directory = Files.createDirectories(Path.of(config.directory()));
        for (int i = 0; i < 2_000; i++)
        {
            Files.createFile(directory.resolve("belay-reader-" + i + ".row"));
        }

        final AtomicBoolean isOver = new AtomicBoolean();
        final Thread reader = new Thread(() -> writeRows(directory, isOver));
        reader.start();
        try (BelayDriver driver = BelayDriver.launch(config))
        {
            assertEquals(config.directory(), driver.aeronDirectoryName());
            for (int i = 0; i < 2_000; i++)
            {
                Files.createFile(directory.resolve("belay-reader-late" + i + ".row"));
            }
        }
        finally
        {
            isOver.set(true);
            reader.join();
        }
    }

    private static void writeRows(final Path directory, final AtomicBoolean isOver)
    {
        for (int i = 0; !isOver.get(); i++)
        {
            try
            {
                Files.write(directory.resolve("belay-reader-again" + i + ".row"), new byte[1]);
            }
            catch (final IOException ignore)
            {
                // The directory is being recreated.
            }

            LockSupport.parkNanos(WRITE_INTERVAL_NS);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"belay-0.2.0.tar.gz", "belay-alpha.properties", "belay-secret"})
    void shouldNotDeleteAUsersFileThatHasBelaysPrefix(final String name) throws IOException
    {
        final Path precious = Files.createFile(Files.createDirectories(Path.of(config.directory())).resolve(name));

        assertThrows(DriverRefusedException.class, () -> BelayDriver.launch(config));
        assertTrue(Files.exists(precious));
    }

    @Test
    void shouldRefuseDirectoryWhoseFilesOnlyResembleDriverFiles() throws IOException
    {
        final Path images = Files.createDirectories(Path.of(config.directory()).resolve("images"));
        final Path precious = Files.writeString(images.resolve("holiday.jpg"), "a mountain");

        final String refusal = assertThrows(DriverRefusedException.class, () -> BelayDriver.launch(config)).getMessage();
        assertTrue(refusal.contains(precious.toString()), refusal);
        assertEquals("a mountain", Files.readString(precious));
    }

    @Test
    void shouldReplaceDirectoryOfDriverKilledDuringCleanup() throws IOException
    {
        final Path directory = Path.of(config.directory());
        Files.createFile(Files.createDirectories(directory).resolve("life.lock"));
        for (final String name : List.of(
            "belay-node-1.markets", "belay-node-1.live", "belay-reader-risk.row", "belay-reader-risk.lock",
            "belay-node-1.totals", "belay-kv-limits@alpha.lock", "belay-driver.properties", "belay-of-a-later-version"))
        {
            Files.createFile(directory.resolve(name));
        }

        try (BelayDriver driver = BelayDriver.launch(config))
        {
            assertEquals(directory.toString(), driver.aeronDirectoryName());
        }
    }

    @Test
    void shouldRefuseWhenTheDirectoryIsAFile() throws IOException
    {
        Files.writeString(Path.of(config.directory()), "not a directory");

        assertThrows(DriverRefusedException.class, () -> BelayDriver.launch(config));
    }

    @Test
    void shouldLeaveNoFilesWhenAeronRejectsConfiguration() throws IOException
    {
        final DriverConfig misaligned = config.with("aeron.mtu.length", "1409", "-D");
        final DriverConfig unreadable = config.with("aeron.mtu.length", "8 apples", "-D");

        assertThrows(DriverRefusedException.class, () -> BelayDriver.launch(misaligned));
        assertThrows(DriverRefusedException.class, () -> BelayDriver.launch(unreadable));
        try (var left = Files.list(folder))
        {
            assertEquals(List.of(), left.toList());
        }
    }

    @Test
    void shouldRefuseToStartWhenPreflightFails()
    {
        final DriverConfig spinning = config
            .with("aeron.threading.mode", "DEDICATED", "-D").with("aeron.receiver.idle.strategy", "spin", "-D");

        final DriverRefusedException ex = assertThrows(
            DriverRefusedException.class, () -> BelayDriver.launch(spinning, Machines.withCores(2), () -> {}));
        assertTrue(ex.getMessage().contains("receiver would busy-spin"), ex.getMessage());
        assertFalse(Files.exists(Path.of(config.directory())));
    }

    @Test
    void shouldStartOnlyOneOfTwoDriversRacingForDirectory() throws InterruptedException, ExecutionException
    {
        final ExecutorService threads = Executors.newFixedThreadPool(2);
        try
        {
            final Callable<BelayDriver> launch = () -> BelayDriver.launch(config);
            final List<BelayDriver> started = new ArrayList<>();
            int refused = 0;
            for (final Future<BelayDriver> launched : threads.invokeAll(List.of(launch, launch)))
            {
                try
                {
                    started.add(launched.get());
                }
                catch (final ExecutionException ex)
                {
                    assertEquals(DriverRefusedException.class, ex.getCause().getClass());
                    refused++;
                }
            }

            started.forEach(BelayDriver::close);
            assertEquals(1, started.size());
            assertEquals(1, refused);
        }
        finally
        {
            threads.shutdownNow();
        }
    }

    @Test
    void shouldCarryAMessageOfAMebibyteOverIpcAndUdp()
    {
        try (BelayDriver driver = BelayDriver.launch(config); Aeron aeron = connect(driver))
        {
            assertReceivedOverIpc(aeron);
            try (Subscription subscription = aeron.addSubscription("aeron:udp?endpoint=127.0.0.1:0", 2))
            {
                while (subscription.resolvedEndpoint() == null)
                {
                    Thread.onSpinWait();
                }

                final String channel = "aeron:udp?endpoint=" + subscription.resolvedEndpoint();
                assertReceived(aeron.addExclusivePublication(channel, 2), subscription);
            }
        }
    }

    @Test
    void shouldStartWhenTheFileSystemIsUnknown()
    {
        final Machine machine = Machines.withFree(Machine.UNKNOWN_FILE_SYSTEM, 0, 1L << 34);
        try (BelayDriver driver = BelayDriver.launch(config, machine, () -> {}); Aeron aeron = connect(driver))
        {
            assertReceivedOverIpc(aeron);
        }
    }

    @Test
    void shouldLeaveNothingBehindWhenClosedTwice() throws IOException
    {
        final BelayDriver driver = BelayDriver.launch(config);
        assertEquals(
            "rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(Path.of(config.directory()))));
        driver.close();
        driver.close();

        try (var left = Files.list(folder))
        {
            assertEquals(List.of(), left.toList());
        }
    }

    @Test
    void shouldRestoreSystemPropertiesAfterLaunch()
    {
        assertNull(System.getProperty("aeron.threading.mode"));
        System.setProperty("aeron.mtu.length", "2048");
        try (BelayDriver driver = BelayDriver.launch(config))
        {
            assertNotEquals("", driver.aeronDirectoryName());
            assertNull(System.getProperty("aeron.threading.mode"));
            assertEquals("2048", System.getProperty("aeron.mtu.length"));
        }
        finally
        {
            System.clearProperty("aeron.mtu.length");
        }
    }

    @Test
    void shouldRunTwoDriversWithDifferentSettingsInOneProcess()
    {
        final DriverConfig other = DriverConfig.embedded().with("aeron.ipc.term.buffer.length", "1m", "test");
        try (BelayDriver large = BelayDriver.launch(config);
            BelayDriver small = BelayDriver.launch(other);
            Aeron toLarge = connect(large);
            Aeron toSmall = connect(small))
        {
            assertEquals(16 << 20, toLarge.addExclusivePublication("aeron:ipc", 1).termBufferLength());
            assertEquals(1 << 20, toSmall.addExclusivePublication("aeron:ipc", 1).termBufferLength());
        }
    }

    private static Aeron connect(final BelayDriver driver)
    {
        return Aeron.connect(new Aeron.Context().aeronDirectoryName(driver.aeronDirectoryName()));
    }

    private static void assertReceivedOverIpc(final Aeron aeron)
    {
        try (Subscription subscription = aeron.addSubscription("aeron:ipc", 1))
        {
            assertReceived(aeron.addExclusivePublication("aeron:ipc", 1), subscription);
        }
    }

    private static void assertReceived(final ExclusivePublication publication, final Subscription subscription)
    {
        try (publication)
        {
            final UnsafeBuffer message = new UnsafeBuffer(new byte[MESSAGE_BYTES]);
            message.setMemory(0, MESSAGE_BYTES, (byte)0x5A);
            while (publication.offer(message) < 0)
            {
                Thread.onSpinWait();
            }

            long receivedBytes = 0;
            while (receivedBytes < MESSAGE_BYTES)
            {
                final long[] polledBytes = {0};
                subscription.poll((buffer, offset, length, header) -> polledBytes[0] += length, 16);
                receivedBytes += polledBytes[0];
            }

            assertEquals(MESSAGE_BYTES, receivedBytes);
        }
    }

    /** Throws the Error that a thread gets when it touches a mapped page on a full /dev/shm. */
    public static final class Dying implements IdleStrategy
    {
        private static volatile boolean isTime;

        @Override
        public void idle(final int workCount)
        {
            idle();
        }

        @Override
        public void idle()
        {
            if (isTime)
            {
                throw new InternalError("planted");
            }

            LockSupport.parkNanos(1_000);
        }

        @Override
        public void reset()
        {
            // There is no state to reset.
        }
    }

    /** As systemd does when the driver's user logs out. */
    @Test
    void shouldStopWhenDirectoryIsDeletedAndPreserveDirectoryOfNextDriver() throws InterruptedException
    {
        final CountDownLatch ended = new CountDownLatch(1);
        final Machine machine = Machine.probe(Path.of(config.directory()));
        final AtomicReference<Throwable> loss = new AtomicReference<>();
        final Aeron.Context context = new Aeron.Context()
            .aeronDirectoryName(config.directory()).errorHandler((error) -> loss.compareAndSet(null, error));
        try (BelayDriver driver = BelayDriver.launch(config, machine, ended::countDown); Aeron client = Aeron.connect(context))
        {
            IoUtil.delete(new File(config.directory()), false);
            try (BelayDriver next = BelayDriver.launch(config); Aeron aeron = connect(next))
            {
                ended.await();
                assertTrue(driver.failure().getMessage().contains("loginctl enable-linger"), driver.failure()::getMessage);
                while (!client.isClosed())
                {
                    LockSupport.parkNanos(WRITE_INTERVAL_NS);
                }

                assertInstanceOf(DriverTimeoutException.class, loss.get());

                assertReceivedOverIpc(aeron);
            }
        }
    }

    @Test
    void shouldStopCompletelyWhenOneThreadDies() throws InterruptedException
    {
        Dying.isTime = false;
        final CountDownLatch ended = new CountDownLatch(1);
        final DriverConfig dedicated = config
            .with("aeron.threading.mode", "DEDICATED", "test")
            .with("aeron.sender.idle.strategy", Dying.class.getName(), "test");
        try (BelayDriver driver =
            BelayDriver.launch(dedicated, Machine.probe(Path.of(dedicated.directory())), ended::countDown);
            Aeron aeron = connect(driver))
        {
            assertFalse(aeron.isClosed());
            Dying.isTime = true;
            ended.await();

            assertEquals("planted", driver.failure().getMessage());
            assertFalse(Files.exists(Path.of(dedicated.directory())), "a client must see at once that it is gone");
        }
    }
}
