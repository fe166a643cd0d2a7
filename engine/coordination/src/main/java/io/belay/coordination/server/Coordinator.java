package io.belay.coordination.server;

import java.io.File;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.function.Function;
import java.util.function.Supplier;

import io.aeron.CommonContext;
import io.aeron.driver.MediaDriver;
import io.aeron.exceptions.AeronException;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.support.internal.log.Loggers;
import io.belay.support.thread.Daemons;
import io.belay.transport.SteadyEpochClock;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.IoUtil;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.SystemNanoClock;

import static java.lang.System.Logger.Level.WARNING;

/**
 * A running coordinator. It can be killed at any time and restarted immediately. If it fails to join a cluster that has a leader,
 * it restarts its Aeron components, which fetches the missing state from the other coordinators.
 */
public final class Coordinator implements AutoCloseable
{
    /** The shared memory that a coordinator needs with about ten concurrent clients. */
    private static final long SHARED_MEMORY_BYTES = 40 << 20;

    private final GroupMembers members;
    private final GroupMembers.Member self;
    private final CoordinatorDirectory directory;
    private final Function<MediaDriver.Context, MediaDriver> drivers;
    private final ErrorHandler errorHandler;
    private final Runnable onTerminated;
    private final Supplier<EpochClock> clocks;
    private final RejoinWatchdog watchdog = new RejoinWatchdog(this::onJoinTimeout, SystemNanoClock.INSTANCE);
    private CoordinatorLog.Listener listener;
    private CoordinatorIncarnation incarnation;
    private volatile boolean isClosing;

    private Coordinator(
        final GroupMembers members,
        final GroupMembers.Member self,
        final CoordinatorDirectory directory,
        final Function<MediaDriver.Context, MediaDriver> drivers,
        final ErrorHandler errorHandler,
        final Runnable onTerminated,
        final Supplier<EpochClock> clocks)
    {
        this.members = members;
        this.self = self;
        this.directory = directory;
        this.drivers = drivers;
        this.errorHandler = new DistinctErrorHandler(errorHandler);
        this.onTerminated = onTerminated;
        this.clocks = clocks;
    }

    /**
     * Locks a coordinator's directory and checks its ports and shared memory, without starting it. A caller that starts several
     * components can thus detect a configuration error before it waits for any of them.
     *
     * @param members      all coordinators. The list must be the same on each of them.
     * @param name         the name of the local coordinator.
     * @param directory    the directory for the Raft log and snapshots.
     * @param drivers      launches the coordinator's media driver.
     * @param errorHandler receives errors on any thread. Each kind of error is reported once, because Aeron repeats them.
     * @param onTerminated called on one of the coordinator's threads if it terminates unexpectedly. It must then be closed.
     * @return the coordinator, which the caller must start or close.
     * @throws CoordinatorRefusedException if the directory or a port cannot be used, or shared memory is short.
     * @throws IllegalArgumentException if no member has that name.
     */
    public static Coordinator prepare(
        final GroupMembers members,
        final String name,
        final Path directory,
        final Function<MediaDriver.Context, MediaDriver> drivers,
        final ErrorHandler errorHandler,
        final Runnable onTerminated)
    {
        return prepare(members, name, directory, drivers, errorHandler, onTerminated, SteadyEpochClock::new);
    }

    /** Prepares a coordinator with the given clock, which its Aeron components use for their liveness timeouts. */
    static Coordinator prepare(
        final GroupMembers members,
        final String name,
        final Path directory,
        final Function<MediaDriver.Context, MediaDriver> drivers,
        final ErrorHandler errorHandler,
        final Runnable onTerminated,
        final Supplier<EpochClock> clocks)
    {
        final GroupMembers.Member self = members.named(name);
        final CoordinatorDirectory lockedDirectory = CoordinatorDirectory.open(directory, members, self);
        try
        {
            requireFreePorts(self);
            final File driverDirectory = aeronDirectory(name, directory).toFile();
            IoUtil.delete(driverDirectory, true); // Left over from a killed coordinator.
            requireSharedMemory(self, driverDirectory.getAbsoluteFile().getParentFile());

            return new Coordinator(members, self, lockedDirectory, drivers, errorHandler, onTerminated, clocks);
        }
        catch (final RuntimeException ex)
        {
            lockedDirectory.close();
            throw ex;
        }
    }

    private void onJoinTimeout()
    {
        Loggers.of(Coordinator.class).log(WARNING,
            "WARNING coordinator " + self.name() + " has not completed its election in time, and " +
            "restarts. If this repeats, check its disk and its network.");
        restart();
    }

    /** Checks the ports in advance, because a coordinator whose driver cannot bind them would fail silently. */
    private static void requireFreePorts(final GroupMembers.Member self)
    {
        for (int i = 0; i < GroupMembers.PORT_COUNT; i++)
        {
            final InetSocketAddress address = new InetSocketAddress(self.host(), self.port() + i);
            if (address.isUnresolved())
            {
                throw new CoordinatorRefusedException("the host name of coordinator " + self + " cannot be resolved", null);
            }

            try (DatagramSocket socket = new DatagramSocket(null))
            {
                socket.bind(address);
            }
            catch (final SocketException ex)
            {
                throw new CoordinatorRefusedException("coordinator " + self + " cannot listen at UDP port " + address.getPort() +
                    ", one of the " + GroupMembers.PORT_COUNT + " that it uses: " + ex.getMessage(), ex);
            }
        }
    }

    /** Checks the free shared memory, because a coordinator that exhausts it crashes in the middle of a write. */
    static void requireSharedMemory(final GroupMembers.Member self, final File sharedMemoryDirectory)
    {
        if (sharedMemoryDirectory.getUsableSpace() < SHARED_MEMORY_BYTES)
        {
            throw new CoordinatorRefusedException("coordinator " + self + " needs up to " + (SHARED_MEMORY_BYTES >> 20) +
                " MB of shared memory in " + sharedMemoryDirectory + ", but only " +
                (sharedMemoryDirectory.getUsableSpace() >> 20) +
                " MB are free: free up space or enlarge the file system (in a container: --shm-size)", null);
        }
    }

    /**
     * Starts a prepared coordinator, and closes it if the start fails. May be called only once. A coordinator with an empty
     * directory may have to wait for the others, which it does in the background.
     *
     * @param connectionListener notified, on one of the coordinator's threads, when no leader has been reachable for several
     *                           seconds.
     */
    public void start(final CoordinatorLog.Listener connectionListener)
    {
        listener = connectionListener;
        try
        {
            startIncarnation();
        }
        catch (final Throwable ex) // A full tmpfs raises an Error, and Agrona throws undeclared checked exceptions.
        {
            close();
            throw ex;
        }
    }

    private synchronized void startIncarnation()
    {
        CloseHelper.close(incarnation);
        if (!isClosing)
        {
            final CoordinatorIncarnation opened =
                new CoordinatorIncarnation(members, self, directory, drivers, clocks.get(), errorHandler, onTerminated);
            incarnation = opened;
            if (opened.open(() -> isClosing))
            {
                opened.join(listener, watchdog);
            }
            else
            {
                opened.runOnThread(() -> joinLater(opened));
            }
        }
    }

    private synchronized void joinLater(final CoordinatorIncarnation opened)
    {
        try
        {
            if (!isClosing && opened == incarnation)
            {
                opened.awaitOthers(listener, () -> isClosing);
                if (!isClosing)
                {
                    opened.join(listener, watchdog);
                }
            }
        }
        catch (final Exception ex) // Agrona throws undeclared checked exceptions.
        {
            fail(ex);
        }
    }

    /** Restarts the Aeron components on a new thread, because the caller's thread belongs to the incarnation being closed. */
    void restart()
    {
        Daemons.create("belay-group-return", () ->
        {
            try
            {
                startIncarnation();
            }
            catch (final Throwable ex)
            {
                fail(ex);
            }
        }).start();
    }

    private void fail(final Throwable cause)
    {
        if (!isClosing)
        {
            errorHandler.onError(cause);
            onTerminated.run();
        }
    }

    /**
     * Returns the directory of a coordinator's media driver. The path is the same at every start, so a restart replaces the files
     * that a killed coordinator left. A caller that will not restart the coordinator must delete the directory.
     *
     * @param name      the name of the coordinator.
     * @param directory the coordinator's data directory.
     */
    public static Path aeronDirectory(final String name, final Path directory)
    {
        return Path.of(CommonContext.AERON_DIR_PROP_DEFAULT + "-group-" + name + "-" +
            Integer.toHexString(directory.toAbsolutePath().normalize().toString().hashCode()));
    }

    /** Returns whether an error means that a coordinator's service cannot join the Raft log. The coordinator then restarts. */
    public static boolean isFailureToJoinLog(final Throwable error)
    {
        return error instanceof AeronException && String.valueOf(error.getMessage()).contains("log must be contiguous");
    }

    @Override
    public String toString()
    {
        return self.toString();
    }

    /** Cancels a start that is waiting for other coordinators. Thread-safe. The coordinator must still be closed. */
    public void cancelStart()
    {
        isClosing = true;
    }

    @Override
    public void close()
    {
        cancelStart();
        synchronized (this)
        {
            CloseHelper.closeAll(incarnation, directory);
        }
    }
}
