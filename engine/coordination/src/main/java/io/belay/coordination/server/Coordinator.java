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
import io.belay.coordination.cluster.GroupMembers;
import io.belay.support.thread.Daemons;
import io.belay.transport.SteadyEpochClock;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.IoUtil;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.SystemNanoClock;

/**
 * A running member of the group. It bears to be killed, and to be started again at once. When it stays out of a group that has a
 * leader, it begins a new life by itself, and takes from the others what it lacks.
 */
public final class Coordinator implements AutoCloseable
{
    /** With some ten who ask it at once. */
    private static final long ROOM_BYTES = 40 << 20;

    private final GroupMembers members;
    private final GroupMembers.Member self;
    private final CoordinatorDirectory directory;
    private final Function<MediaDriver.Context, MediaDriver> drivers;
    private final ErrorHandler errorHandler;
    private final Runnable onEnd;
    private final Supplier<EpochClock> clocks;
    private final OutsideWatch watch = new OutsideWatch(this::beginAnew, SystemNanoClock.INSTANCE);
    private CoordinatorLog.Listener listener;
    private CoordinatorLife life;
    private volatile boolean isClosing;

    private Coordinator(
        final GroupMembers members,
        final GroupMembers.Member self,
        final CoordinatorDirectory directory,
        final Function<MediaDriver.Context, MediaDriver> drivers,
        final ErrorHandler errorHandler,
        final Runnable onEnd,
        final Supplier<EpochClock> clocks)
    {
        this.members = members;
        this.self = self;
        this.directory = directory;
        this.drivers = drivers;
        this.errorHandler = new SaidErrors(errorHandler);
        this.onEnd = onEnd;
        this.clocks = clocks;
    }

    /**
     * Takes the directory of a member that is to be started, and looks at its ports. So whoever has more to start learns of a
     * refusal at once, and need not wait for the rest.
     *
     * @param members      of the group, the same at each.
     * @param name         of this one.
     * @param directory    where it keeps the log.
     * @param drivers      starts the member's media driver.
     * @param errorHandler gets what Aeron reports, on any thread: each kind of error once, as Aeron repeats itself.
     * @param onEnd        told, on one of its threads, that the member has ended by itself and must be closed.
     * @return the member, to be started or closed. It takes part as soon as more than half of them run.
     * @throws CoordinatorRefusedException    when the directory or a port cannot be used.
     * @throws IllegalArgumentException when no member has that name.
     */
    public static Coordinator prepare(
        final GroupMembers members,
        final String name,
        final Path directory,
        final Function<MediaDriver.Context, MediaDriver> drivers,
        final ErrorHandler errorHandler,
        final Runnable onEnd)
    {
        return prepare(members, name, directory, drivers, errorHandler, onEnd, SteadyEpochClock::new);
    }

    /** As above, with the time by which its parts know of each other that they live. */
    static Coordinator prepare(
        final GroupMembers members,
        final String name,
        final Path directory,
        final Function<MediaDriver.Context, MediaDriver> drivers,
        final ErrorHandler errorHandler,
        final Runnable onEnd,
        final Supplier<EpochClock> clocks)
    {
        final GroupMembers.Member self = members.named(name);
        final CoordinatorDirectory held = CoordinatorDirectory.open(directory, members, self);
        try
        {
            requireFreePorts(self);
            final File memory = aeronDirectory(name, directory).toFile();
            IoUtil.delete(memory, true); // What a killed one has left there.
            requireRoom(self, memory.getAbsoluteFile().getParentFile());

            return new Coordinator(members, self, held, drivers, errorHandler, onEnd, clocks);
        }
        catch (final RuntimeException ex)
        {
            held.close();
            throw ex;
        }
    }

    /** A member whose driver cannot listen would take part in nothing, and say so nowhere. */
    private static void requireFreePorts(final GroupMembers.Member self)
    {
        for (int i = 0; i < GroupMembers.PORT_COUNT; i++)
        {
            final InetSocketAddress address = new InetSocketAddress(self.host(), self.port() + i);
            if (address.isUnresolved())
            {
                throw new CoordinatorRefusedException("no address is known for the host of " + self, null);
            }

            try (DatagramSocket socket = new DatagramSocket(null))
            {
                socket.bind(address);
            }
            catch (final SocketException ex)
            {
                throw new CoordinatorRefusedException("member " + self + " cannot listen at UDP port " + address.getPort() +
                    ", one of the " + GroupMembers.PORT_COUNT + " that it uses: " + ex.getMessage(), ex);
            }
        }
    }

    /** One that runs out of it dies in the middle of a write. */
    static void requireRoom(final GroupMembers.Member self, final File place)
    {
        if (place.getUsableSpace() < ROOM_BYTES)
        {
            throw new CoordinatorRefusedException("member " + self + " takes up to " + (ROOM_BYTES >> 20) + " MB of memory in " +
                place + ", and " + (place.getUsableSpace() >> 20) + " MB are free there: make room, or give it " +
                "more (a container: --shm-size)", null);
        }
    }

    /**
     * Starts a member that was prepared, once. It is closed when that fails.
     *
     * @param others hears, on one of its threads, when the member has found no leader for some seconds.
     */
    public void start(final CoordinatorLog.Listener others)
    {
        listener = others;
        try
        {
            begin();
        }
        catch (final Throwable ex) // A full memory file system gives an error, and Agrona throws what it does not declare.
        {
            close();
            throw ex;
        }
    }

    private synchronized void begin()
    {
        CloseHelper.close(life);
        if (!isClosing)
        {
            life = new CoordinatorLife(members, self, directory, drivers, errorHandler, onEnd);
            life.start(clocks.get(), listener, watch, () -> isClosing);
        }
    }

    /** Whoever notices that it must runs in the life that ends. */
    void beginAnew()
    {
        Daemons.create("belay-group-return", () ->
        {
            try
            {
                begin();
            }
            catch (final Throwable ex)
            {
                end(ex);
            }
        }).start();
    }

    private void end(final Throwable cause)
    {
        if (!isClosing)
        {
            errorHandler.onError(cause);
            onEnd.run();
        }
    }

    /**
     * The same at every start, so that what a killed member has left there is replaced. Who starts none there again deletes it.
     *
     * @param name      of a member.
     * @param directory where it keeps the log.
     * @return where its media driver keeps what is in memory.
     */
    public static Path aeronDirectory(final String name, final Path directory)
    {
        return Path.of(CommonContext.AERON_DIR_PROP_DEFAULT + "-group-" + name + "-" +
            Integer.toHexString(directory.toAbsolutePath().normalize().toString().hashCode()));
    }

    @Override
    public String toString()
    {
        return self.toString();
    }

    /** From any thread: a start that waits for others need not go on. The member must be closed all the same. */
    public void giveUp()
    {
        isClosing = true;
    }

    @Override
    public void close()
    {
        giveUp();
        synchronized (this)
        {
            CloseHelper.closeAll(life, directory);
        }
    }
}
