package io.belay.wake;

import java.io.IOException;
import java.lang.invoke.VarHandle;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SelectableChannel;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

import org.agrona.CloseHelper;
import org.agrona.concurrent.IdleStrategy;

/**
 * Blocks a thread that finds nothing to do until somebody has written for it, and wakes those for whom it has written itself:
 * at the end of a duty cycle, so that one bell is enough for all messages of the cycle.
 * <p>
 * Where that cannot be, since the table is full or there are no Unix sockets, it parks for short times. Of one thread.
 */
public final class Sleeper implements IdleStrategy, AutoCloseable
{
    private static final long SLEEP_NS_MIN = 1_000_000;
    private static final long SLEEP_MS_MIN = 1;
    private static final long SLEEP_MS_MAX = 20;
    private static final long PARK_NS_MIN = 50_000;
    private static final long PARK_NS_MAX = 1_000_000;
    private static final long DEFER_NS = 100_000;
    /** So many duty cycles the driver lets datagrams gather while more come: each cycle brings one or two. */
    private static final int BUSY_MAX = 16;
    /**
     * So often in a row is neither a timer nor chance. Messages that come about as often as a sleep ends are found by a thread
     * that has just slept out, a moment before their bell.
     */
    private static final int UNANNOUNCED_MAX = 32;
    private static final long DISTRUST_NS = TimeUnit.SECONDS.toNanos(10);

    private final boolean ringsAtOnce;
    private final long sleepMsMin;
    private final WakeTable table;
    private final Ringer ringer;
    private final long id;
    private final int line;
    private final Bell bell;
    /** What this thread reads though no writer has said that it rings: one of an earlier version, or not yet. */
    private final List<Route> silent;
    private final boolean isLodger;
    private final Predicate<Route> hasWriter;
    private Route[] written = new Route[8];
    private int writtenCount;
    private boolean isDriverNeeded;
    private long driverLines;
    private boolean isExpecting;
    private boolean isDeaf;
    private boolean isDeferring;
    private boolean movesNetwork;
    private int busyCount;
    private boolean hasRaised;
    private boolean hasSleptOut;
    private int unannouncedCount;
    private long trustNs;
    private long sleepMs;
    private long parkNs = PARK_NS_MIN;

    /** A stream that this thread writes to. */
    public static final class Route
    {
        private final int offset;
        private final boolean isToNetwork;
        private final boolean isFromNetwork;
        /** The thread that runs the stream's driver; null for the driver that owns the wake table. */
        private final Sleeper driverThread;
        private boolean isNoted;

        private Route(final int offset, final boolean isToNetwork, final boolean isFromNetwork)
        {
            this(offset, isToNetwork, isFromNetwork, null);
        }

        private Route(final int offset, final boolean isToNetwork, final boolean isFromNetwork, final Sleeper driverThread)
        {
            this.driverThread = driverThread;
            this.offset = offset;
            this.isToNetwork = isToNetwork;
            this.isFromNetwork = isFromNetwork;
        }

        /** To threads of this machine, through shared memory. */
        public static Route toThreads(final int sessionId, final int streamId)
        {
            return new Route(WakeTable.route(sessionId, streamId), false, false);
        }

        /** To other machines, by way of the driver, and to those that read it here before it leaves. */
        public static Route toNetwork(final int sessionId, final int streamId)
        {
            return new Route(WakeTable.route(sessionId, streamId), true, false);
        }

        /** What the driver has received, for those who read that. */
        public static Route fromNetwork(final int sessionId, final int streamId)
        {
            return new Route(WakeTable.route(sessionId, ~streamId), false, true);
        }

        /**
         * Returns the same route for a stream of a private driver, so that writing to it does not wake the machine's driver.
         *
         * @param thread that runs the private driver; null for the machine's driver.
         */
        public Route drivenBy(final Sleeper thread)
        {
            return new Route(offset, isToNetwork, isFromNetwork, thread);
        }
    }

    private Sleeper(
        final boolean ringsAtOnce,
        final long sleepMsMin,
        final WakeTable table,
        final long id,
        final int line,
        final Bell bell,
        final Sleeper host)
    {
        isLodger = null != host;
        silent = isLodger ? host.silent : new CopyOnWriteArrayList<>();
        this.ringsAtOnce = ringsAtOnce;
        this.sleepMsMin = sleepMsMin;
        sleepMs = sleepMsMin;
        this.table = table;
        this.id = id;
        this.line = line;
        this.bell = bell;
        ringer = null == table ? null : new Ringer(table, !ringsAtOnce);
        hasWriter = (route) -> route.isFromNetwork ? 0 != table.drivers() : table.hasWriter(route.offset);
        trustNs = System.nanoTime();
    }

    /**
     * For an agent, which ends each duty cycle by {@link #idle(int)}.
     *
     * @param driverDirectory of the media driver that this thread and the others use.
     * @return a sleeper for one thread.
     */
    public static Sleeper ofAgent(final Path driverDirectory)
    {
        return in(driverDirectory, false, SLEEP_MS_MIN);
    }

    /**
     * For a thread that writes whenever it likes, and wakes the readers each time.
     *
     * @param driverDirectory of the media driver that this thread and the others use.
     * @return a sleeper for one thread.
     */
    public static Sleeper ofCaller(final Path driverDirectory)
    {
        return in(driverDirectory, true, SLEEP_MS_MIN);
    }

    static Sleeper in(final Path driverDirectory, final boolean ringsAtOnce, final long sleepMsMin)
    {
        final long id = ThreadLocalRandom.current().nextLong() | 1;
        WakeTable table = null;
        Bell bell = null;
        try
        {
            table = WakeTable.open(driverDirectory);
            bell = new Bell(table.bell(id));
            Ringer.freeTheDead(table);
            final int line = table.take(id);
            if (line >= 0)
            {
                return new Sleeper(ringsAtOnce, sleepMsMin, table, id, line, bell, null);
            }
        }
        catch (final IOException | RuntimeException ignore)
        {
            // It parks, and wakes others if it knows the table.
        }

        CloseHelper.quietClose(bell);
        if (null != table)
        {
            table.removeBell(id);
        }

        return new Sleeper(ringsAtOnce, sleepMsMin, table, 0, -1, null, null);
    }

    /**
     * For a second agent of this thread: the thread is woken for what that reads. What it writes is noted apart, and rung for by
     * {@link #ring()}, so either agent may run on another thread for a while.
     *
     * @return a sleeper that is never idle.
     */
    public Sleeper ofLodger()
    {
        return new Sleeper(ringsAtOnce, sleepMsMin, table, id, line, bell, this);
    }

    /** Whether the driver sleeps, as it does where processor time is capped. */
    boolean isBesideSleepers()
    {
        return null != bell && 0 != table.drivers();
    }

    /** This thread moves what goes to other machines, and is woken for that. */
    public void movesNetwork()
    {
        if (null != bell)
        {
            table.addDriver(line);
            movesNetwork = true;
        }
    }

    /** Wakes this thread too when there is something to read. */
    public void watch(final SelectableChannel channel) throws ClosedChannelException
    {
        if (null != bell)
        {
            bell.watch(channel);
        }
    }

    /** Lets go of watched channels that were closed. */
    public void forgetClosed() throws IOException
    {
        if (null != bell)
        {
            bell.forgetClosed();
        }
    }

    /** This thread reads a stream, and is woken for that from now on. Any thread may say so. */
    public void reads(final Route route)
    {
        if (null != bell)
        {
            table.addReader(route.offset, line);
            silent.add(route);
            bell.ring(); // What came before that must be looked for.
        }
    }

    /**
     * Counts exactly: of one stream alone those of another one may be counted, too, as the table has no more room.
     *
     * @param route of a stream.
     * @param other of another one that the same threads read.
     * @return how many threads are woken for both, 0 where none is, since all poll.
     */
    public int readerCount(final Route route, final Route other)
    {
        if (!isBesideSleepers())
        {
            return 0;
        }

        int count = 0;
        for (long left = table.readers(route.offset) & table.readers(other.offset); 0 != left; left &= left - 1)
        {
            count += 0 == table.id(Long.numberOfTrailingZeros(left)) ? 0 : 1;
        }

        return count;
    }

    /** The stream has ended. Any thread may say so. */
    public void readsNoMore(final Route route)
    {
        silent.removeIf((each) -> each.offset == route.offset);
    }

    private boolean isAnySilent()
    {
        if (silent.isEmpty())
        {
            return false;
        }

        silent.removeIf(hasWriter);

        return !silent.isEmpty();
    }

    /** This thread will write a stream, and ring for that. */
    public void writes(final Route route)
    {
        if (null != table)
        {
            table.addWriter(route.offset);
        }
    }

    /** Something was written. Its readers are woken at the end of the duty cycle, or at once when this thread has none. */
    public void wrote(final Route route)
    {
        if (!route.isNoted)
        {
            route.isNoted = true;
            if (writtenCount == written.length)
            {
                written = Arrays.copyOf(written, 2 * writtenCount);
            }

            written[writtenCount++] = route;
        }

        if (ringsAtOnce)
        {
            ring();
        }
    }

    /** Whether the next sleep goes on though callers write: their messages are to gather. */
    public void letCallersWait(final boolean isToWait)
    {
        if (isDeaf != isToWait)
        {
            lower(); // It is raised again as the other kind, and what came before that is looked for.
            isDeaf = isToWait;
        }
    }

    /** Something comes soon for which nobody rings: the next sleep is short. */
    public void expects()
    {
        isExpecting = true;
    }

    /**
     * Replaces the next sleep with a short park that nothing interrupts. For a thread that has received an unwanted datagram: a
     * flood of them then wakes it once per park, not once per datagram.
     */
    public void deferWakeUps()
    {
        isDeferring = true;
    }

    /** There was no room: it is the driver that makes some, when it is awake. */
    public void heldBack()
    {
        noteDriver(null);
        if (ringsAtOnce)
        {
            ring();
        }
    }

    /** Wakes the driver of a stream, which must advance the stream's flow control limit. */
    public void needsDriver(final Route route)
    {
        noteDriver(route.driverThread);
        if (ringsAtOnce)
        {
            ring();
        }
    }

    private void noteDriver(final Sleeper driverThread)
    {
        isDriverNeeded = true;
        if (null == driverThread)
        {
            driverLines |= null == table ? 0 : table.drivers();
        }
        else if (null != driverThread.bell)
        {
            driverLines |= 1L << driverThread.line;
        }
    }

    /** Whether this thread has left something for the driver since it rang last. */
    public boolean hasWrittenForDriver()
    {
        boolean hasWritten = isDriverNeeded;
        for (int i = 0; i < writtenCount && !hasWritten; i++)
        {
            hasWritten = written[i].isToNetwork;
        }

        return hasWritten;
    }

    /** Returns whether {@link #needsDriver} or {@link #heldBack()} was called since the last {@link #ring()}. */
    public boolean isWaitingForDriver()
    {
        return isDriverNeeded;
    }

    /** Wakes those for whom something was written. */
    public void ring()
    {
        if (null == table || (0 == writtenCount && !isDriverNeeded))
        {
            return;
        }

        VarHandle.fullFence();
        long readers = 0;
        for (int i = 0; i < writtenCount; i++)
        {
            final Route route = written[i];
            route.isNoted = false;
            readers |= table.readers(route.offset);
            if (route.isToNetwork)
            {
                noteDriver(route.driverThread);
            }
        }

        writtenCount = 0;
        busyCount = 0;
        isDriverNeeded = false;
        final long others = null == bell ? -1 : ~(1L << line);
        ringer.wake(driverLines & others); // First, because its path is the longest.
        driverLines = 0;
        ringer.wake(readers & others);
    }

    @Override
    public void idle(final int workCount)
    {
        if (workCount > 0)
        {
            busyCount++;
            if (!movesNetwork || busyCount >= BUSY_MAX)
            {
                ring();
            }

            reset();
        }
        else
        {
            idle();
        }
    }

    @Override
    public void idle()
    {
        idle(Long.MAX_VALUE);
    }

    /**
     * As {@link #idle()}, for a thread that has something to do soon.
     * <p>
     * The first time it only raises the flag: what came before that must be looked for once more.
     *
     * @param leftNs until then.
     */
    public void idle(final long leftNs)
    {
        ring();
        if (leftNs < SLEEP_NS_MIN)
        {
            park(Math.min(leftNs, PARK_NS_MIN)); // A selector knows no shorter time, and what comes meanwhile is not heard.
        }
        else if (isDeferring)
        {
            isDeferring = false;
            park(DEFER_NS);
        }
        else if (null == bell || System.nanoTime() - trustNs < 0)
        {
            park(parkNs);
            parkNs = Math.min(2 * parkNs, PARK_NS_MAX);
        }
        else if (hasRaised && table.isAsleep(line))
        {
            sleep(Math.min(isExpecting ? sleepMsMin : sleepMs, leftNs / SLEEP_NS_MIN));
            isExpecting = false;
            sleepMs = isAnySilent() ? sleepMsMin : Math.max(sleepMs, Math.min(2 * sleepMs, SLEEP_MS_MAX));
        }
        else
        {
            bell.drain();
            hasRaised = true;
            table.sleep(line, isDeaf);
        }
    }

    private void park(final long ns)
    {
        lower();
        LockSupport.parkNanos(ns);
    }

    private void sleep(final long timeoutMs)
    {
        try
        {
            final boolean hasRung = bell.await(timeoutMs);
            if (hasRung || hasSleptOut)
            {
                unannouncedCount = 0;
            }

            hasSleptOut = !hasRung && !isDeaf;
            if (hasRung)
            {
                lower();
            }
        }
        catch (final IOException ex)
        {
            park(PARK_NS_MIN);
        }
    }

    private void lower()
    {
        if (hasRaised)
        {
            hasRaised = false;
            table.wake(line, true);
        }
    }

    @Override
    public void reset()
    {
        if (hasSleptOut)
        {
            hasSleptOut = false;
            if (++unannouncedCount >= UNANNOUNCED_MAX)
            {
                trustNs = System.nanoTime() + DISTRUST_NS;
            }
        }

        lower();
        sleepMs = sleepMsMin;
        parkNs = PARK_NS_MIN;
    }

    @Override
    public String alias()
    {
        return "wake";
    }

    @Override
    public void close()
    {
        if (null != bell && !isLodger)
        {
            table.free(line, id);
            CloseHelper.quietClose(bell);
        }

        CloseHelper.quietClose(ringer);
    }
}
