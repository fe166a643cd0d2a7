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
import io.belay.transport.DriverLife;
import io.belay.transport.SharedFile;
import org.agrona.IoUtil;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.SystemEpochClock;

/**
 * The directory that a driver and its clients meet in. A driver wipes it when it starts, so it is looked at first: is
 * it ours, is it a driver's at all, and does a driver live in it?
 */
final class DriverDirectory
{
    /** For who runs <code>belay driver</code>, and for who runs a node with a driver inside. */
    static final String CHOOSE_ANOTHER = "choose another directory (aeron.dir, or --dir of 'belay driver')";

    /** Aeron's files, the driver's lock, and the prefix of every other file that Belay creates in the directory. */
    private static final Pattern MADE_HERE = Pattern.compile("(cnc|loss-report)\\.dat|life\\.lock|.+\\.logbuffer|belay-.+");
    /** Files with that prefix that a user downloads or writes. A mistyped directory name must not delete them. */
    private static final Pattern KEPT_BY_USERS = Pattern.compile("belay-(?!driver\\.properties$)" +
        "(secret.*|.*\\.(jar|deb|tar|gz|zip|properties|service|ya?ml|json|txt|log|sh|key))");
    private static final Set<PosixFilePermission> OPEN_TO_GROUP = PosixFilePermissions.fromString("rwxrwx---");
    private static final long TIMEOUT_MS = 10_000;
    /** A driver renews its heartbeat each second; three of them mean that nobody is there. */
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
     * Return if a driver may wipe this directory and start in it.
     *
     * @throws DriverRefusedException if it may not, with the reason and, where a driver lives here, its pid.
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

        requireOwn();
        requireDriverFilesOnly();
        final long pid = livePid();
        if (pid >= 0)
        {
            throw new DriverRefusedException(
                "a media driver with pid " + pid + " is alive in " + path +
                ": use it, stop it, or " + CHOOSE_ANOTHER + ". If it is inside a node (belay.driver.embedded), start no " +
                "'belay driver' there, and give other nodes directories of their own: they would stand still with that node");
        }
    }

    /** For a directory that only Belay's drivers use: the lock decides at once, even if the dead process's pid is in use. */
    void requireUnlocked()
    {
        try
        {
            if (DriverLife.Sign.HELD == DriverLife.in(path))
            {
                throw new DriverRefusedException("another process runs a media driver in " + path + "; stop it");
            }
        }
        catch (final IOException ex)
        {
            throw new DriverRefusedException("cannot check the lock in " + path + ": " + ex.getMessage(), ex);
        }
    }

    /** Delete what drivers with random names have left that were killed: nobody else comes there again. */
    static void deleteLeft()
    {
        final Path model = Path.of(CommonContext.AERON_DIR_PROP_DEFAULT);
        final Pattern random = Pattern.compile(Pattern.quote(model.getFileName().toString()) + "-[0-9a-f-]{36}");
        try (Stream<Path> beside = Files.list(model.getParent()))
        {
            beside.filter((path) -> random.matcher(path.getFileName().toString()).matches())
                .forEach((path) -> new DriverDirectory(path).deleteIfLeft());
        }
        catch (final IOException | UncheckedIOException ignore)
        {
            // The next one may see them.
        }
    }

    private void deleteIfLeft()
    {
        try
        {
            if (DriverLife.Sign.LEFT == DriverLife.in(path)) // Or one is just starting.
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
            // It lives, or is somebody else's.
        }
    }

    /** Delete it once it is free. Readers that outlive a driver write there at any moment, which a single try may meet. */
    void delete()
    {
        final long startNs = System.nanoTime();
        while (Files.exists(path, LinkOption.NOFOLLOW_LINKS) && System.nanoTime() - startNs < DELETE_NS)
        {
            IoUtil.delete(path.toFile(), true); // What is left then Aeron refuses, and says why.
        }
    }

    /**
     * Close the directory to other users: whoever reads these files reads every order. Only a umask of 0007, which nobody
     * has by accident, lets this user's group in.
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
            throw new UncheckedIOException("cannot close " + path + " to other users", ex);
        }
    }

    /** The pid of the driver that lives here, or -1 when none does. Takes up to 3 s when that is not plain to see. */
    long livePid()
    {
        requireAdmission();
        try (CncFile cnc = CncFile.open(path))
        {
            final long heartbeatMs = cnc == null ? 0 : cnc.heartbeatMs();
            if (heartbeatMs <= 0)
            {
                return -1; // It has never lived, or has taken leave.
            }

            return isAlive(cnc, heartbeatMs) ? cnc.pid() : -1;
        }
        catch (final AeronException ex)
        {
            throw new DriverRefusedException(path + " was made by another generation of Aeron: stop its driver, " +
                "delete the directory, or " + CHOOSE_ANOTHER, ex);
        }
        catch (final IOException | UncheckedIOException ex)
        {
            throw new DriverRefusedException(
                "cannot see whether a driver lives in " + path + ": " + ex.getMessage(), ex);
        }
    }

    /** Where it may not look, {@link Files#exists} answers that nothing is there. */
    private void requireAdmission()
    {
        final Path cnc = path.resolve("cnc.dat");
        try
        {
            cnc.getFileSystem().provider().checkAccess(cnc, AccessMode.READ); // One look: a driver may come between two.
        }
        catch (final AccessDeniedException ex)
        {
            throw new DriverRefusedException("no permission to look for a media driver in " + path + ", which belongs to " +
                SharedFile.ownerOf(path) + ": run this as that user, or name another directory", ex);
        }
        catch (final IOException ignore)
        {
            // No driver is there.
        }
    }

    /**
     * A driver that was killed leaves a fresh heartbeat behind, one in another container has a pid that means nothing here,
     * and a living one has an old heartbeat when the wall clock was set. So the lock is asked first. Where there is none,
     * another program's driver may live, and only a heartbeat that moves is sure, or two signs that agree on life.
     */
    private boolean isAlive(final CncFile cnc, final long heartbeatMs) throws IOException
    {
        final boolean isSeen = ProcessHandle.of(cnc.pid()).filter(ProcessHandle::isAlive).isPresent();

        return switch (DriverLife.in(path))
        {
            case HELD -> true;
            case LEFT -> isSeen && hasMovingHeartbeat(cnc, heartbeatMs);
            case NONE -> (isSeen && Math.abs(clock.time() - heartbeatMs) <= TIMEOUT_MS) ||
                hasMovingHeartbeat(cnc, heartbeatMs);
        };
    }

    private static boolean hasMovingHeartbeat(final CncFile cnc, final long firstMs)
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

    private void requireOwn()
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
            throw new DriverRefusedException("cannot see whom " + path + " belongs to: " + ex.getMessage(), ex);
        }
    }

    private static boolean isMadeHere(final String fileName)
    {
        return MADE_HERE.matcher(fileName).matches() && !KEPT_BY_USERS.matcher(fileName).matches();
    }

    /** A driver that was killed while it removed its files may have left any of them. */
    private void requireDriverFilesOnly()
    {
        if (Files.exists(path.resolve("cnc.dat")))
        {
            return;
        }

        try (Stream<Path> entries = Files.walk(path))
        {
            final Optional<Path> stranger = entries
                .filter((entry) -> !Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS))
                .filter((entry) -> !isMadeHere(entry.getFileName().toString()))
                .findFirst();
            if (stranger.isPresent())
            {
                throw new DriverRefusedException(path + " holds files that no driver made, as " + stranger.get() +
                    ", and a driver deletes its directory: " + CHOOSE_ANOTHER);
            }
        }
        catch (final IOException | UncheckedIOException ex)
        {
            throw new DriverRefusedException("cannot look into " + path + ": " + ex.getMessage(), ex);
        }
    }
}
