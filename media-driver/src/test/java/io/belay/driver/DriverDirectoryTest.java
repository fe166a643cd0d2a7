package io.belay.driver;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.aeron.CncFileDescriptor;
import io.belay.support.child.Jvm;
import io.belay.support.lock.LivenessLocks;
import io.belay.transport.DriverLivenessLock;
import org.agrona.concurrent.CachedEpochClock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DriverDirectoryTest
{
    private static final long HEARTBEAT_MAX_AGE_MS = 10_000;

    @TempDir
    private Path folder;
    private final CachedEpochClock clock = new CachedEpochClock();

    @ParameterizedTest
    @CsvSource({"rwxr-xr-x, rwx------", "rwxrwxr-x, rwx------", "rwxr-x---, rwx------", "rwxrwx---, rwxrwx---"})
    void shouldRestrictAccessToOwnerAndGroupAllowedByUmask(final String made, final String left) throws IOException
    {
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString(made));

        new DriverDirectory(folder).makePrivate();

        assertEquals(left, PosixFilePermissions.toString(Files.getPosixFilePermissions(folder)));
    }

    @Test
    void shouldDetectLiveDriverAfterWallClockJump()
    {
        final Path path = folder.resolve("driver");
        try (BelayDriver driver = BelayDriver.launch(
            DriverConfig.of(DriverProfile.DEV).withDirectory(path.toString())))
        {
            assertEquals(path.toString(), driver.aeronDirectoryName());
            for (final long jumpMs : new long[]{0, 2 * HEARTBEAT_MAX_AGE_MS, -2 * HEARTBEAT_MAX_AGE_MS})
            {
                clock.update(System.currentTimeMillis() + jumpMs);
                assertEquals(ProcessHandle.current().pid(), new DriverDirectory(path, clock).livePid());
            }
        }
    }

    @Test
    void shouldDetectNoDriverWhenHeartbeatIsStaleAndProcessHasExited() throws IOException
    {
        final Path dead = copyOfALivingOne("dead");
        Files.createFile(dead.resolve("life.lock"));
        clock.update(System.currentTimeMillis() + 2 * HEARTBEAT_MAX_AGE_MS);

        final long startNs = System.nanoTime();
        assertEquals(-1, new DriverDirectory(dead, clock).livePid());
        assertTrue(System.nanoTime() - startNs < TimeUnit.SECONDS.toNanos(2), "nothing is to be waited for");
    }

    @Test
    void shouldTrustAdvancingHeartbeatOfInvisibleProcess() throws IOException
    {
        final Path path = folder.resolve("driver");
        try (BelayDriver driver = BelayDriver.launch(
            DriverConfig.of(DriverProfile.DEV).withDirectory(path.toString())))
        {
            assertEquals(path.toString(), driver.aeronDirectoryName());
            final long unseenPid = Integer.MAX_VALUE;
            overwritePid(path.resolve("cnc.dat"), unseenPid);

            assertEquals(unseenPid, new DriverDirectory(path).livePid());
        }
    }

    @Test
    @Tag("slow")
    void shouldDetectNoDriverWhenRecentHeartbeatStopsAndProcessHasExited() throws IOException
    {
        assertEquals(-1, new DriverDirectory(copyOfALivingOne("dead")).livePid());
    }

    @Test
    void shouldTrustFileLockRegardlessOfClocksAndPids() throws IOException
    {
        final Path frozen = copyOfALivingOne("frozen");
        clock.update(System.currentTimeMillis() + 2 * HEARTBEAT_MAX_AGE_MS);
        try (LivenessLocks.LockedFile lock = DriverLivenessLock.acquire(frozen))
        {
            System.gc(); // The JVM forgets an unreachable lock.
            assertEquals(Integer.MAX_VALUE, new DriverDirectory(frozen, clock).livePid(), lock::toString);
        }

        assertEquals(DriverLivenessLock.State.RELEASED, DriverLivenessLock.stateIn(frozen));
    }

    @Test
    void shouldDetectKilledDriverImmediately() throws Exception
    {
        final Path path = folder.resolve("driver");
        final Process process = new ProcessBuilder(Jvm.small(LivingDriver.class, path.toString()))
            .redirectErrorStream(true).start();
        try (BufferedReader said = process.inputReader())
        {
            assertEquals(path.toString(), said.readLine());
            assertEquals(DriverLivenessLock.State.HELD, DriverLivenessLock.stateIn(path));
            assertEquals(process.pid(), new DriverDirectory(path).livePid());
        }
        finally
        {
            process.destroyForcibly().waitFor();
        }

        final long startNs = System.nanoTime();
        assertEquals(-1, new DriverDirectory(path).livePid());
        assertTrue(System.nanoTime() - startNs < TimeUnit.SECONDS.toNanos(2), "nothing is to be waited for");
    }

    /** Runs a driver until it is killed. It first checks its own liveness lock, which must not release the lock. */
    static final class LivingDriver
    {
        private LivingDriver()
        {
        }

        public static void main(final String[] args) throws IOException
        {
            try (BelayDriver driver = BelayDriver.launch(DriverConfig.of(DriverProfile.DEV).withDirectory(args[0])))
            {
                assertEquals(DriverLivenessLock.State.HELD, DriverLivenessLock.stateIn(Path.of(args[0])));
                assertThrows(DriverRefusedException.class, () -> BelayDriver.launch(driver.config()));
                System.out.println(driver.aeronDirectoryName());
                System.in.read();
            }
        }
    }

    /** The first program is killed, and the second returns from main. */
    @Test
    @Tag("slow")
    void shouldCleanUpAfterProgramsThatDoNotCloseEmbeddedDriver() throws Exception
    {
        final Process killed = forgetful("waits");
        final Path left;
        try (BufferedReader said = killed.inputReader())
        {
            left = Path.of(said.readLine());
        }
        finally
        {
            killed.destroyForcibly().waitFor();
        }

        assertEquals(DriverLivenessLock.State.RELEASED, DriverLivenessLock.stateIn(left));
        final Process next = forgetful();
        try (BufferedReader said = next.inputReader())
        {
            final Path last = Path.of(said.readLine());
            assertTrue(next.waitFor(30, TimeUnit.SECONDS), "the program did not exit");
            assertEquals(0, next.exitValue());
            assertFalse(Files.exists(left));
            assertFalse(Files.exists(last));
        }
        finally
        {
            next.destroyForcibly();
        }
    }

    private static Process forgetful(final String... args) throws IOException
    {
        final List<String> command = Jvm.small(Forgetful.class, args);
        command.add(1, "-Duser.name=forgetful-" + ProcessHandle.current().pid());

        return new ProcessBuilder(command).redirectErrorStream(true).start();
    }

    /** A program that launches a driver, and never closes it. */
    static final class Forgetful
    {
        private Forgetful()
        {
        }

        public static void main(final String[] args) throws IOException
        {
            System.out.println(BelayDriver.launchWhereNoneRuns(null, null).aeronDirectoryName());
            if (args.length > 0)
            {
                System.in.read();
            }
        }
    }

    @Test
    void shouldBeFreeWhenADriverDiedBeforeItFinishedItsFile() throws IOException
    {
        final Path file = folder.resolve("cnc.dat");

        Files.write(file, new byte[3]);
        assertDoesNotThrow(new DriverDirectory(folder)::requireFree);

        Files.write(file, new byte[1 << 20]);
        assertDoesNotThrow(new DriverDirectory(folder)::requireFree);
    }

    @Test
    void shouldRejectCncFileOfIncompatibleAeronVersion() throws IOException
    {
        final byte[] bytes = new byte[1 << 20];
        bytes[2] = 7; // Version 7.0.0, little-endian.
        Files.write(folder.resolve("cnc.dat"), bytes);

        final Exception ex = assertThrows(DriverRefusedException.class, new DriverDirectory(folder)::requireFree);
        assertTrue(ex.getMessage().contains("an incompatible version"), ex.getMessage());
    }

    /** Copies a running driver's directory, which then looks like that of a killed driver. */
    private Path copyOfALivingOne(final String name) throws IOException
    {
        final Path live = folder.resolve("live");
        final Path dead = Files.createDirectory(folder.resolve(name));
        try (BelayDriver driver = BelayDriver.launch(
            DriverConfig.of(DriverProfile.DEV).withDirectory(live.toString())))
        {
            assertEquals(live.toString(), driver.aeronDirectoryName());
            Files.copy(live.resolve("cnc.dat"), dead.resolve("cnc.dat"));
        }
        overwritePid(dead.resolve("cnc.dat"), Integer.MAX_VALUE);

        return dead;
    }

    private static void overwritePid(final Path cnc, final long pid) throws IOException
    {
        try (RandomAccessFile file = new RandomAccessFile(cnc.toFile(), "rw"))
        {
            file.seek(CncFileDescriptor.pidOffset(0));
            file.writeLong(Long.reverseBytes(pid));
        }
    }
}
