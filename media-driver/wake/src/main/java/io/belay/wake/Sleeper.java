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

import io.belay.support.api.PublicApi;
import org.agrona.CloseHelper;
import org.agrona.concurrent.IdleStrategy;

/**
 * A blocking idle strategy. It blocks an idle thread until another thread, in any process that uses the same media driver,
 * publishes a message for it. It also wakes the readers of the streams that its own thread has written. An agent does that at the
 * end of a duty cycle, so that one wake-up signal covers all messages of the cycle.
 * <p>
 * Streams that are opened through {@code AeronStreams.ofThread} report their reads and writes to the sleeper automatically:
 * <pre>{@code
 * try (Sleeper sleeper = Sleeper.ofAgent(Path.of(streams.directoryName()));
 *     InboundStream in = streams.ofThread(sleeper).inbound("aeron:ipc", 7, SourceListener.NONE))
 * {
 *     while (isRunning())
 *     {
 *         sleeper.idle(in.poll(handler, 16));
 *     }
 * }
 * }</pre>
 * <p>
 * A sleep lasts at most 20 ms. If the shared wake table is full or Unix sockets are unavailable, the thread uses short parks
 * instead. Not thread-safe, except where stated.
 */
@PublicApi
public final class Sleeper implements IdleStrategy, AutoCloseable
{
    private static final long SLEEP_NS_MIN = 1_000_000;
    private static final long SLEEP_MS_MIN = 1;
    private static final long SLEEP_MS_MAX = 20;
    private static final long PARK_NS_MIN = 50_000;
    private static final long PARK_NS_MAX = 1_000_000;
    private static final long DEFER_NS = 100_000;
    /**
     * A driver thread notifies readers at least once in this many busy duty cycles. Until then it batches the datagrams, because
     * each cycle receives only one or two.
     */
    private static final int BUSY_MAX = 16;
    /**
     * After finding work without a signal this many times in a row, the thread stops relying on signals. A few such events are
     * normal: timers cause them, and so do messages that arrive just as a sleep times out.
     */
    private static final int UNSIGNALLED_MAX = 32;
    private static final long PARK_FALLBACK_NS = TimeUnit.SECONDS.toNanos(10);

    private final boolean notifiesImmediately;
    private final long sleepMsMin;
    private final WakeTable table;
    private final WakeNotifier notifier;
    private final long id;
    private final int slot;
    private final WakeSignal signal;
    /**
     * Routes that this thread reads and whose writer has not registered to send signals, either not yet or because its version
     * does not support them.
     */
    private final List<Route> unsignalledRoutes;
    private final boolean isSecondary;
    /** The sleeper whose idle methods the thread calls. */
    private final Sleeper idler;
    private final Predicate<Route> hasWriter;
    private Route[] written = new Route[8];
    private int writtenCount;
    private boolean isDriverNeeded;
    private long driverSlots;
    private boolean isExpecting;
    private boolean ignoresCallers;
    private boolean isDeferring;
    private boolean movesNetwork;
    private int busyCount;
    private boolean isFlagSet;
    private boolean hasTimedOut;
    private int unsignalledCount;
    private long parkUntilNs;
    private long sleepMs;
    private long parkNs = PARK_NS_MIN;

    /**
     * Identifies a stream in the wake table, which records the threads to wake when the stream is written. An instance that is
     * passed to {@link Sleeper#wrote} must be used by one thread only.
     */
    public static final class Route
    {
        private final int offset;
        private final boolean isToNetwork;
        private final boolean isFromNetwork;
        /** The thread that runs the stream's driver; null for the driver that owns the wake table. */
        private final Sleeper driverThread;
        private boolean isPending;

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

        /**
         * Returns the route of a stream that is read on this machine through shared memory.
         *
         * @param sessionId the Aeron session id.
         * @param streamId  the Aeron stream id.
         * @return a new route.
         */
        public static Route toThreads(final int sessionId, final int streamId)
        {
            return new Route(WakeTable.route(sessionId, streamId), false, false);
        }

        /**
         * Returns the route of a stream that the driver sends to other machines. Writing it wakes the driver and any spies.
         *
         * @param sessionId the Aeron session id.
         * @param streamId  the Aeron stream id.
         * @return a new route.
         */
        public static Route toNetwork(final int sessionId, final int streamId)
        {
            return new Route(WakeTable.route(sessionId, streamId), true, false);
        }

        /**
         * Returns the route of a stream that the driver receives from the network. The driver wakes its readers.
         *
         * @param sessionId the Aeron session id.
         * @param streamId  the Aeron stream id.
         * @return a new route.
         */
        public static Route fromNetwork(final int sessionId, final int streamId)
        {
            return new Route(WakeTable.route(sessionId, ~streamId), false, true);
        }

        /**
         * Returns the same route for a stream of a private driver, so that writing to it does not wake the machine's driver.
         *
         * @param thread the sleeper of the thread that runs the private driver, or null for the machine's driver.
         * @return a new route.
         */
        public Route drivenBy(final Sleeper thread)
        {
            return new Route(offset, isToNetwork, isFromNetwork, thread);
        }
    }

    private Sleeper(
        final boolean notifiesImmediately,
        final long sleepMsMin,
        final WakeTable table,
        final long id,
        final int slot,
        final WakeSignal signal,
        final Sleeper primary)
    {
        isSecondary = null != primary;
        idler = isSecondary ? primary : this;
        unsignalledRoutes = isSecondary ? primary.unsignalledRoutes : new CopyOnWriteArrayList<>();
        this.notifiesImmediately = notifiesImmediately;
        this.sleepMsMin = sleepMsMin;
        sleepMs = sleepMsMin;
        this.table = table;
        this.id = id;
        this.slot = slot;
        this.signal = signal;
        notifier = null == table ? null : new WakeNotifier(table, !notifiesImmediately);
        hasWriter = (route) -> route.isFromNetwork ? 0 != table.drivers() : table.hasWriter(route.offset);
        parkUntilNs = System.nanoTime();
    }

    /**
     * Creates a sleeper for an agent, which calls {@link #idle(int)} after each duty cycle. Readers are woken at that point.
     *
     * @param driverDirectory the directory of the media driver that this thread shares with the others.
     * @return a sleeper for one thread, which the caller must close.
     */
    public static Sleeper ofAgent(final Path driverDirectory)
    {
        return create(driverDirectory, false, SLEEP_MS_MIN);
    }

    /**
     * Creates a sleeper for an application thread without a duty cycle. Readers are woken after each write.
     *
     * @param driverDirectory the directory of the media driver that this thread shares with the others.
     * @return a sleeper for one thread, which the caller must close.
     */
    public static Sleeper ofCaller(final Path driverDirectory)
    {
        return create(driverDirectory, true, SLEEP_MS_MIN);
    }

    /**
     * Like {@link #ofAgent}, for a thread that wakes others but polls itself. It takes none of the wake table's slots.
     *
     * @param driverDirectory the directory of the media driver that this thread shares with the others.
     * @return a sleeper for one thread, which the caller must close.
     */
    public static Sleeper ofPollingAgent(final Path driverDirectory)
    {
        return withoutSlot(driverDirectory, false);
    }

    /**
     * Like {@link #ofCaller}, for a thread that wakes others but polls itself. It takes none of the wake table's slots.
     *
     * @param driverDirectory the directory of the media driver that this thread shares with the others.
     * @return a sleeper for one thread, which the caller must close.
     */
    public static Sleeper ofPollingCaller(final Path driverDirectory)
    {
        return withoutSlot(driverDirectory, true);
    }

    private static Sleeper withoutSlot(final Path driverDirectory, final boolean notifiesImmediately)
    {
        WakeTable table = null;
        try
        {
            table = WakeTable.open(driverDirectory);
        }
        catch (final IOException | RuntimeException ignore)
        {
            // The thread is not registered as a writer that sends signals, so its readers keep their sleeps short.
        }

        return new Sleeper(notifiesImmediately, SLEEP_MS_MIN, table, 0, -1, null, null);
    }

    static Sleeper create(final Path driverDirectory, final boolean notifiesImmediately, final long sleepMsMin)
    {
        final long id = ThreadLocalRandom.current().nextLong() | 1;
        WakeTable table = null;
        WakeSignal signal = null;
        try
        {
            table = WakeTable.open(driverDirectory);
            signal = new WakeSignal(table.socketPath(id));
            WakeNotifier.freeDeadSlots(table);
            final int slot = table.allocateSlot(id);
            if (slot >= 0)
            {
                return new Sleeper(notifiesImmediately, sleepMsMin, table, id, slot, signal, null);
            }
        }
        catch (final IOException | RuntimeException ignore)
        {
            // Fall back to parking. The thread can still wake others if the table was opened.
        }

        CloseHelper.quietClose(signal);
        if (null != table)
        {
            table.deleteSocket(id);
        }

        return new Sleeper(notifiesImmediately, sleepMsMin, table, 0, -1, null, null);
    }

    /**
     * Creates a sleeper for a second agent on the same thread. The thread is also woken for the streams that this agent reads.
     * The agent's writes are tracked separately and signalled by its own {@link #ring()}, so either agent may temporarily run on
     * another thread.
     *
     * @return a sleeper whose idle methods must not be called.
     */
    public Sleeper ofLodger()
    {
        return new Sleeper(notifiesImmediately, sleepMsMin, table, id, slot, signal, this);
    }

    /** Returns whether blocking is available and the driver's thread blocks too, as it does under a CPU quota. */
    boolean isDriverBlocking()
    {
        return null != signal && 0 != table.drivers();
    }

    /** Registers this thread as one that runs the driver, so that it is woken when there is data to send to other machines. */
    public void movesNetwork()
    {
        if (null != signal)
        {
            table.addDriver(slot);
            movesNetwork = true;
        }
    }

    /**
     * Also wakes this thread when a channel is readable.
     *
     * @param channel a non-blocking channel, which the caller still owns.
     * @throws ClosedChannelException if the channel is closed.
     */
    public void watch(final SelectableChannel channel) throws ClosedChannelException
    {
        if (null != signal)
        {
            signal.watch(channel);
        }
    }

    /**
     * Deregisters watched channels that have been closed, which releases their ports.
     *
     * @throws IOException if the selector fails.
     */
    public void forgetClosed() throws IOException
    {
        if (null != signal)
        {
            signal.deregisterClosed();
        }
    }

    /**
     * Registers this thread as a reader of a stream, so that it is woken when the stream is written. Any thread may call this.
     *
     * @param route the stream's route.
     */
    public void reads(final Route route)
    {
        if (null != signal)
        {
            table.addReader(route.offset, slot);
            unsignalledRoutes.add(route);
            signal.signal(); // Wake the thread to poll for messages that were published before the registration.
        }
    }

    /** Ends the current or the next sleep of this sleeper's thread. Any thread may call this. */
    public void wake()
    {
        if (null != signal)
        {
            signal.signal();
        }
    }

    /**
     * Counts the threads that are registered as readers of two streams. Two routes are intersected because routes are hashed, so
     * the readers of a single route could include those of an unrelated stream.
     *
     * @param route the route of a stream.
     * @param other the route of another stream that the same threads read.
     * @return the number of threads that are woken for both; 0 if threads poll instead of blocking.
     */
    public int readerCount(final Route route, final Route other)
    {
        if (!isDriverBlocking())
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

    /**
     * Records that a stream has ended, so that it no longer keeps this thread's sleeps short. Any thread may call this.
     *
     * @param route the route that was passed to {@link #reads}.
     */
    public void readsNoMore(final Route route)
    {
        unsignalledRoutes.removeIf((each) -> each.offset == route.offset);
    }

    private boolean hasUnsignalledRoutes()
    {
        if (unsignalledRoutes.isEmpty())
        {
            return false;
        }

        unsignalledRoutes.removeIf(hasWriter);

        return !unsignalledRoutes.isEmpty();
    }

    /**
     * Registers this thread as a writer that sends wake-up signals for a stream, which allows its readers to sleep longer.
     *
     * @param route the stream's route.
     */
    public void writes(final Route route)
    {
        if (null != table)
        {
            table.addWriter(route.offset);
        }
    }

    /**
     * Records a write to a stream. Its readers are woken at the end of the duty cycle, or immediately if this sleeper was created
     * by {@link #ofCaller}.
     *
     * @param route the stream's route.
     */
    public void wrote(final Route route)
    {
        if (!route.isPending)
        {
            route.isPending = true;
            if (writtenCount == written.length)
            {
                written = Arrays.copyOf(written, 2 * writtenCount);
            }

            written[writtenCount++] = route;
        }

        if (notifiesImmediately)
        {
            ring();
        }
    }

    /**
     * Sets whether writes by {@linkplain #ofCaller application threads} leave this thread asleep, so that their messages
     * accumulate into a batch. Agents still wake it.
     *
     * @param isToWait true to ignore application threads; false by default.
     */
    public void letCallersWait(final boolean isToWait)
    {
        if (ignoresCallers != isToWait)
        {
            clearFlag(); // The next idle call sets the flag in the new mode, and the thread polls once more.
            ignoresCallers = isToWait;
        }
    }

    /** Shortens the next sleep, because an event without a wake-up signal is expected soon. */
    public void expects()
    {
        idler.isExpecting = true;
    }

    /**
     * Replaces the next sleep with a short park that signals do not interrupt. Call this after receiving an unwanted datagram, so
     * that a flood wakes the thread once per park rather than once per datagram.
     */
    public void deferWakeUps()
    {
        isDeferring = true;
    }

    /** Records that a write was back pressured, so that the machine's driver is woken to advance the flow control limit. */
    public void heldBack()
    {
        markDriverNeeded(null);
        if (notifiesImmediately)
        {
            ring();
        }
    }

    /**
     * Wakes the driver of a stream, which must advance the stream's flow control limit.
     *
     * @param route the stream's route.
     */
    public void needsDriver(final Route route)
    {
        markDriverNeeded(route.driverThread);
        if (notifiesImmediately)
        {
            ring();
        }
    }

    private void markDriverNeeded(final Sleeper driverThread)
    {
        isDriverNeeded = true;
        if (null == driverThread)
        {
            driverSlots |= null == table ? 0 : table.drivers();
        }
        else if (null != driverThread.signal)
        {
            driverSlots |= 1L << driverThread.slot;
        }
    }

    /** Returns whether this thread has created work for the driver since the last {@link #ring()}. */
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

    /** Wakes the readers of all streams written since the last call, and the driver if it has work. Does not block. */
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
            route.isPending = false;
            readers |= table.readers(route.offset);
            if (route.isToNetwork)
            {
                markDriverNeeded(route.driverThread);
            }
        }

        writtenCount = 0;
        busyCount = 0;
        isDriverNeeded = false;
        final long others = null == signal ? -1 : ~(1L << slot);
        notifier.wake(driverSlots & others); // The driver is woken first, because the network path is the longest.
        driverSlots = 0;
        notifier.wake(readers & others);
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
     * Like {@link #idle()}, for a thread with a deadline.
     * <p>
     * The first call after work only sets the thread's asleep flag and returns, so that the caller polls once more for messages
     * that were published before the flag was set. The next call blocks.
     *
     * @param leftNs the time until the deadline, in nanoseconds.
     */
    public void idle(final long leftNs)
    {
        ring();
        if (leftNs < SLEEP_NS_MIN)
        {
            park(Math.min(leftNs, PARK_NS_MIN)); // A selector cannot wait less than 1 ms. Signals do not end a park.
        }
        else if (isDeferring)
        {
            isDeferring = false;
            park(DEFER_NS);
        }
        else if (null == signal || System.nanoTime() - parkUntilNs < 0)
        {
            park(parkNs);
            parkNs = Math.min(2 * parkNs, PARK_NS_MAX);
        }
        else if (isFlagSet && table.isAsleep(slot))
        {
            sleep(Math.min(isExpecting ? sleepMsMin : sleepMs, leftNs / SLEEP_NS_MIN));
            isExpecting = false;
            sleepMs = hasUnsignalledRoutes() ? sleepMsMin : Math.max(sleepMs, Math.min(2 * sleepMs, SLEEP_MS_MAX));
        }
        else
        {
            signal.drain();
            isFlagSet = true;
            table.setAsleep(slot, ignoresCallers);
        }
    }

    private void park(final long ns)
    {
        clearFlag();
        LockSupport.parkNanos(ns);
    }

    private void sleep(final long timeoutMs)
    {
        try
        {
            final boolean isSignalled = signal.await(timeoutMs);
            if (isSignalled || hasTimedOut)
            {
                unsignalledCount = 0;
            }

            hasTimedOut = !isSignalled && !ignoresCallers;
            if (isSignalled)
            {
                clearFlag();
            }
        }
        catch (final IOException ex)
        {
            park(PARK_NS_MIN);
        }
    }

    private void clearFlag()
    {
        if (isFlagSet)
        {
            isFlagSet = false;
            table.tryClearAsleep(slot, true);
        }
    }

    @Override
    public void reset()
    {
        if (hasTimedOut)
        {
            hasTimedOut = false;
            if (++unsignalledCount >= UNSIGNALLED_MAX)
            {
                parkUntilNs = System.nanoTime() + PARK_FALLBACK_NS;
            }
        }

        clearFlag();
        sleepMs = sleepMsMin;
        parkNs = PARK_NS_MIN;
    }

    @Override
    public String alias()
    {
        return "wake";
    }

    /** Releases this thread's slot in the wake table and closes its sockets. */
    @Override
    public void close()
    {
        if (null != signal && !isSecondary)
        {
            table.free(slot, id);
            CloseHelper.quietClose(signal);
        }

        CloseHelper.quietClose(notifier);
    }
}
