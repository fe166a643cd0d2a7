package io.belay.driver;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.aeron.CommonContext;
import io.aeron.exceptions.AeronException;
import io.belay.transport.CncFile;
import io.belay.transport.DriverLivenessLock;
import io.belay.transport.SharedFile;
import org.agrona.IoUtil;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.SystemEpochClock;

/**
 * The directory that a driver shares with its clients. A driver deletes it at launch, so this class first verifies that it
 * belongs to the current user, that it is a driver's directory, and that no driver is running in it.
 */
final class DriverDirectory
{
    /** Advice that applies both to {@code belay driver} and to a node with an embedded driver. */
    static final String CHOOSE_ANOTHER = "choose another directory (aeron.dir, or --dir of 'belay driver')";

    /** Aeron's files, the driver's lock, and the prefix of every other file that Belay creates in the directory. */
    private static final Pattern DRIVER_FILES = Pattern.compile("(cnc|loss-report)\\.dat|life\\.lock|.+\\.logbuffer|belay-.+");
    /** Files with that prefix that users download or write. A mistyped directory name must not cause their deletion. */
    private static final Pattern USER_FILES = Pattern.compile("belay-(?!driver\\.properties$)" +
        "(secret.*|.*\\.(jar|deb|tar|gz|zip|properties|service|ya?ml|json|txt|log|sh|key))");
    private static final Set<PosixFilePermission> OPEN_TO_GROUP = PosixFilePermissions.fromString("rwxrwx---");
    private static final long TIMEOUT_MS = 10_000;
    /** How long the heartbeat is watched. A driver updates it every second, so three missed updates mean that it is dead. */
    private static final long WATCH_NS = TimeUnit.SECONDS.toNanos(3);
    private static final long DELETE_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long WATCH_STEP_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Path path;
    private final EpochClock clock;

    DriverDirectory(final Path path)
    {
        this(path, SystemEpochClock.INSTANCE);
    }

    DriverDirectory(final Path path, final EpochClock clock)
    {
        this.path = path.toAbsolutePath().normalize();
        this.clock = clock;
    }

    Path path()
    {
        return path;
    }

    /**
     * Checks that a driver may delete this directory and start in it.
     *
     * @throws DriverRefusedException if it may not. The message gives the reason, and the pid of any driver that is running
     *         there.
     */
    void requireFree()
    {
        if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS))
        {
            return;
        }

        if (!Files.isDirectory(path))
        {
            throw new DriverRefusedException(path + " is not a directory");
        }

        requireOwnedByCurrentUser();
        requireDriverFilesOnly();
        final long pid = livePid();
        if (pid >= 0)
        {
            throw new DriverRefusedException(
                "a media driver with pid " + pid + " is running in " + path +
                ": use it, stop it, or " + CHOOSE_ANOTHER + ". If the driver is embedded in a node (belay.driver.embedded), do " +
                "not start 'belay driver' there, and give other nodes their own directories, because they would stall whenever " +
                "that node does");
        }
    }

    /** Checks a directory that only Belay's drivers use. The lock is conclusive there, even if a dead driver's pid was reused. */
    void requireUnlocked()
    {
        try
        {
            if (DriverLivenessLock.State.HELD == DriverLivenessLock.stateIn(path))
            {
                throw new DriverRefusedException("another process runs a media driver in " + path + "; stop it");
            }
        }
        catch (final IOException ex)
        {
            throw new DriverRefusedException("cannot check the lock in " + path + ": " + ex.getMessage(), ex);
        }
    }

    /** Deletes the randomly named directories of embedded drivers that were killed. No later launch would reuse them. */
    static void deleteAbandoned()
    {
        final Path defaultDirectory = Path.of(CommonContext.AERON_DIR_PROP_DEFAULT);
        final Pattern random = Pattern.compile(Pattern.quote(defaultDirectory.getFileName().toString()) + "-[0-9a-f-]{36}");
        try (Stream<Path> siblings = Files.list(defaultDirectory.getParent()))
        {
            siblings.filter((path) -> random.matcher(path.getFileName().toString()).matches())
                .forEach((path) -> new DriverDirectory(path).deleteIfAbandoned());
        }
        catch (final IOException | UncheckedIOException ignore)
        {
            // The next launch tries again.
        }
    }

    private void deleteIfAbandoned()
    {
        try
        {
            // Or a driver is starting; requireFree checks again.
            if (DriverLivenessLock.State.RELEASED == DriverLivenessLock.stateIn(path))
            {
                LaunchLock.whileHeld(path, () ->
                {
                    requireFree();
                    delete();

                    return path;
                });
            }
        }
        catch (final IOException | DriverRefusedException ignore)
        {
            // The driver is running, or the directory belongs to another user.
        }
    }

    /** Deletes the directory, which must be free. Retries, because readers that outlive a driver may create files in it. */
    void delete()
    {
        final long startNs = System.nanoTime();
        while (Files.exists(path, LinkOption.NOFOLLOW_LINKS) && System.nanoTime() - startNs < DELETE_NS)
        {
            IoUtil.delete(path.toFile(), true); // If files remain at the timeout, Aeron fails to start and reports why.
        }
    }

    /**
     * Denies other users access to the directory, because its files expose every message. The user's group keeps access only
     * under a umask of 0007, which is unlikely to be set by accident.
     */
    void makePrivate()
    {
        try
        {
            if (!OPEN_TO_GROUP.equals(Files.getPosixFilePermissions(path)))
            {
                Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwx------"));
            }
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException("cannot restrict the permissions of " + path, ex);
        }
    }

    /** Returns the pid of the driver that is running here, or -1 if there is none. Blocks for up to 3 s in ambiguous cases. */
    long livePid()
    {
        requireReadAccess();
        try (CncFile cnc = CncFile.open(path))
        {
            final long heartbeatMs = cnc == null ? 0 : cnc.heartbeatMs();
            if (heartbeatMs <= 0)
            {
                return -1; // The driver never finished starting, or has shut down cleanly.
            }

            return isAlive(cnc, heartbeatMs) ? cnc.pid() : -1;
        }
        catch (final AeronException ex)
        {
            throw new DriverRefusedException(path + " was created by an incompatible version of Aeron: stop its driver, " +
                "delete the directory, or " + CHOOSE_ANOTHER, ex);
        }
        catch (final IOException | UncheckedIOException ex)
        {
            throw new DriverRefusedException(
                "cannot determine whether a media driver is running in " + path + ": " + ex.getMessage(), ex);
        }
    }

    /** Checks read permission explicitly, because {@link Files#exists} reports an inaccessible file as absent. */
    private void requireReadAccess()
    {
        final Path cnc = path.resolve("cnc.dat");
        try
        {
            cnc.getFileSystem().provider().checkAccess(cnc, AccessMode.READ); // One call, so no race with a starting driver.
        }
        catch (final AccessDeniedException ex)
        {
            throw new DriverRefusedException("no permission to check for a media driver in " + path + ", which belongs to " +
                SharedFile.ownerOf(path) + ": run this as that user, or name another directory", ex);
        }
        catch (final IOException ignore)
        {
            // There is no driver in the directory.
        }
    }

    /**
     * Decides whether the driver is running. Heartbeat and pid are unreliable: a killed driver leaves a recent heartbeat behind,
     * a live driver's heartbeat looks old after a clock step, and a pid from another container is meaningless here. The lock is
     * therefore checked first. Without a lock file, a driver other than Belay's may be running. It counts as alive if its
     * heartbeat advances, or if its pid exists and its heartbeat is recent.
     */
    private boolean isAlive(final CncFile cnc, final long heartbeatMs) throws IOException
    {
        final boolean isProcessAlive = ProcessHandle.of(cnc.pid()).filter(ProcessHandle::isAlive).isPresent();

        return switch (DriverLivenessLock.stateIn(path))
        {
            case HELD -> true;
            case RELEASED -> isProcessAlive && isHeartbeatAdvancing(cnc, heartbeatMs);
            case NONE -> (isProcessAlive && Math.abs(clock.time() - heartbeatMs) <= TIMEOUT_MS) ||
                isHeartbeatAdvancing(cnc, heartbeatMs);
        };
    }

    private static boolean isHeartbeatAdvancing(final CncFile cnc, final long firstMs)
    {
        final long deadlineNs = System.nanoTime() + WATCH_NS;
        while (cnc.heartbeatMs() == firstMs)
        {
            if (System.nanoTime() - deadlineNs > 0)
            {
                return false;
            }

            LockSupport.parkNanos(WATCH_STEP_NS);
        }

        return true;
    }

    private void requireOwnedByCurrentUser()
    {
        try
        {
            final Object owner = Files.getAttribute(path, "unix:uid", LinkOption.NOFOLLOW_LINKS);
            if (!Objects.equals(owner, Files.getAttribute(Path.of("/proc/self"), "unix:uid")))
            {
                throw new DriverRefusedException(
                    path + " belongs to another user (uid " + owner + "): " + CHOOSE_ANOTHER);
            }
        }
        catch (final IOException | UnsupportedOperationException ex)
        {
            throw new DriverRefusedException("cannot determine the owner of " + path + ": " + ex.getMessage(), ex);
        }
    }

    private static boolean isDriverFile(final String fileName)
    {
        return DRIVER_FILES.matcher(fileName).matches() && !USER_FILES.matcher(fileName).matches();
    }

    /**
     * Rejects a directory with unrelated files. The CnC file may be missing, because a driver can be killed while it is deleting
     * its files.
     */
    private void requireDriverFilesOnly()
    {
        if (Files.exists(path.resolve("cnc.dat")))
        {
            return;
        }

        try (Stream<Path> entries = Files.walk(path))
        {
            final Optional<Path> unrelatedFile = entries
                .filter((entry) -> !Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS))
                .filter((entry) -> !isDriverFile(entry.getFileName().toString()))
                .findFirst();
            if (unrelatedFile.isPresent())
            {
                throw new DriverRefusedException(path + " contains files that no media driver created, such as " +
                    unrelatedFile.get() +
                    ", and the driver would delete them: " + CHOOSE_ANOTHER);
            }
        }
        catch (final IOException | UncheckedIOException ex)
        {
            throw new DriverRefusedException("cannot look into " + path + ": " + ex.getMessage(), ex);
        }
    }
}
