package io.belay.cli.machine;

import io.belay.support.lock.LivenessLocks;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

import static java.lang.System.Logger.Level.INFO;
import static java.nio.charset.StandardCharsets.US_ASCII;

/** Keeps a second supervisor out. The file contains the supervisor's pid, and is deleted after its services have stopped. */
final class SupervisorLock implements AutoCloseable
{
    private static final LivenessLocks LOCKS = new LivenessLocks();
    /** Longer than another process holds the lock in order to test it. */
    private static final long WAIT_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Path file;
    private final LivenessLocks.LockedFile lock;
    private final boolean wasAbandoned;

    /** @param title the supervisor's name in the message that refuses a second one. */
    SupervisorLock(final Path file, final String title) throws IOException
    {
        this.file = file;
        Files.createDirectories(file.getParent());
        if (Files.isSymbolicLink(file) || (Files.exists(file) && !Files.isWritable(file)))
        {
            throw new IOException(file + " is a link or belongs to another user: stop their " + title + ", or delete the file");
        }

        lock = LOCKS.tryLock(file, WAIT_NS);
        if (null == lock)
        {
            throw new IOException(title + " is already running, with pid " + LOCKS.readText(file) + ": use it, or stop it first");
        }

        wasAbandoned = lock.channel().size() > 0;
        lock.channel().truncate(0).write(ByteBuffer.wrap(Long.toString(ProcessHandle.current().pid()).getBytes(US_ASCII)));
    }

    /** Requires that no other process has the services' ports or media driver. */
    void requireFree(final List<PlannedService> services, final String driverDirectory, final System.Logger log)
        throws IOException
    {
        if (wasAbandoned)
        {
            StartChecks.awaitFree(services, driverDirectory, (message) -> log.log(INFO, message));
        }
        else
        {
            StartChecks.requireFree(services, driverDirectory);
        }
    }

    @Override
    public void close() throws IOException
    {
        try (lock)
        {
            Files.deleteIfExists(file);
        }
    }
}
