package io.belay.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;

import io.belay.journal.cycle.JournalLock;
import io.belay.journal.cycle.JournalPaths;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The kernel releases a lock when its process closes any descriptor of the file. These tests therefore use another process to
 * check that the lock is still held.
 */
class JournalLockTest
{
    private static LockContender outsider;

    @TempDir
    private Path root;
    private Path directory;
    private JournalLock lock;

    @BeforeAll
    static void startOutsider() throws IOException
    {
        outsider = new LockContender();
    }

    @AfterAll
    static void stopOutsider() throws IOException
    {
        outsider.close();
    }

    @BeforeEach
    void acquire() throws IOException
    {
        directory = Files.createDirectory(root.resolve("journal"));
        lock = JournalLock.acquire(directory);
    }

    @AfterEach
    void release()
    {
        lock.close();
    }

    private void assertStillHeld() throws IOException
    {
        assertEquals("journal " + directory + " is in use by process " + ProcessHandle.current().pid() +
            "; stop that process, or configure a different directory for this one", outsider.tryToTake(directory));
        assertTrue(outsider.seesHolder(directory));
    }

    private static void assertRefused(final Path path)
    {
        final JournalInUseException refusal =
            assertThrows(JournalInUseException.class, () -> JournalLock.acquire(path));
        assertTrue(refusal.getMessage().contains("process " + ProcessHandle.current().pid()), refusal.getMessage());
    }

    @Test
    void shouldKeepLockAfterRefusingSecondOpenThroughAnyPath() throws IOException
    {
        assertRefused(directory);
        assertRefused(Files.createSymbolicLink(root.resolve("symbolic"), directory));
        assertRefused(directory.resolve("../journal"));
        final Path linked = Files.createDirectory(root.resolve("linked"));
        Files.createLink(linked.resolve(JournalPaths.LOCK), directory.resolve(JournalPaths.LOCK));
        assertRefused(linked);

        assertStillHeld();
    }

    @Test
    void shouldKeepLockWhenOwnProcessProbesIt() throws IOException
    {
        assertTrue(JournalLock.isHeld(directory));

        assertStillHeld();
    }

    /** The JVM forgets a lock whose object was garbage collected, and would grant it again. */
    @Test
    void shouldRefuseSecondOpenAfterGarbageCollection() throws IOException
    {
        System.gc();
        assertRefused(directory);

        assertStillHeld();
    }

    @Test
    void shouldKeepLockWhenAnotherClassLoaderRequestsIt() throws Exception
    {
        final String[] classPath =
            System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")).split(":", -1);
        final URL[] urls = new URL[classPath.length];
        for (int i = 0; i < urls.length; i++)
        {
            urls[i] = Path.of(classPath[i]).toUri().toURL();
        }

        try (URLClassLoader loader = new URLClassLoader(urls, ClassLoader.getPlatformClassLoader()))
        {
            final Method acquire =
                loader.loadClass(JournalLock.class.getName()).getDeclaredMethod("acquire", Path.class);
            acquire.setAccessible(true);
            for (int i = 0; i < 2; i++)
            {
                final Throwable refusal =
                    assertThrows(InvocationTargetException.class, () -> acquire.invoke(null, directory)).getCause();
                assertEquals(JournalInUseException.class.getName(), refusal.getClass().getName(), refusal::toString);
                assertStillHeld();
            }

            lock.close();
            assertEquals(LockContender.TAKEN, outsider.tryToTake(directory));
            final AutoCloseable second = (AutoCloseable)acquire.invoke(null, directory);
            assertRefused(directory);
            assertStillHeld();
            second.close();
            lock = JournalLock.acquire(directory);
        }
    }

    @Test
    void shouldReleaseLockOnClose() throws IOException
    {
        lock.close();
        assertFalse(JournalLock.isHeld(directory));
        assertFalse(outsider.seesHolder(directory));
        assertEquals(LockContender.TAKEN, outsider.tryToTake(directory));
        lock = JournalLock.acquire(directory);

        assertStillHeld();
    }

    @Test
    void shouldKeepReservedLockBetweenTwoWriters() throws Exception
    {
        final AutoCloseable kept = JournalLock.reserve(directory);
        lock.close();
        assertStillHeld();

        lock = JournalLock.acquire(directory);
        assertRefused(directory);
        lock.close();
        Files.delete(directory.resolve(JournalPaths.LOCK));
        lock = JournalLock.acquire(directory);
        assertStillHeld();

        lock.close();
        kept.close();
        assertEquals(LockContender.TAKEN, outsider.tryToTake(directory));
    }

    @Test
    void shouldNotWriteWhenProbingLock() throws IOException
    {
        lock.close();
        final Path file = directory.resolve(JournalPaths.LOCK);
        Files.setLastModifiedTime(file, FileTime.fromMillis(1_000));
        assertFalse(outsider.seesHolder(directory));
        assertEquals(1_000, Files.getLastModifiedTime(file).toMillis());

        Files.delete(file);
        assertFalse(JournalLock.isHeld(directory));
        assertFalse(Files.exists(file));
    }
}
