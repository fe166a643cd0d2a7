package io.belay.driver;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.belay.wake.Backoffs;
import io.belay.wake.Sleeper;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.YieldingIdleStrategy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.DatagramChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntSupplier;

/**
 * A driver that another thread runs between its own work: what that thread writes leaves, and what comes for it is there, without
 * a thread being woken.
 * <p>
 * A stand-in runs the driver whenever the borrower does not: before and after the loan, and while the borrower waits for a disk
 * or for the driver itself. So the driver's other clients notice a pause at most.
 */
public final class LentDriver extends WatchedSockets implements AutoCloseable
{
    /** Longer than the borrower sleeps when it has nothing to do. The stand-in begins after once or twice that time. */
    static final long ABSENCE_NS = 25_000_000;
    /** Each round moves a few datagrams of each stream. */
    private static final int ROUNDS_MAX = 64;
    /** After this many foreign datagrams the borrower returns to its own work. */
    private static final int REFUSED_MAX = 256;
    /** For that long the next datagram is awaited behind a full one: else a batch would be synced in parts. */
    private static final long NEXT_DATAGRAM_NS = 30_000;

    private final Path wakeDirectory;
    private final boolean isPrivate;
    /** Held by who runs the driver, and for all that follows. */
    private final ReentrantLock turn = new ReentrantLock();
    private final List<DatagramChannel> sockets = new ArrayList<>();
    private final ReceivedRoutes receivedByStandIn = new ReceivedRoutes();
    private final ReceivedRoutes receivedByBorrower = new ReceivedRoutes();
    private final AtomicLong borrowerTurns = new AtomicLong();
    private AgentInvoker driver;
    private DriverParts parts;
    private IntSupplier allParts;
    private Thread standIn;
    private Sleeper standInSleeper;
    private Sleeper borrower;
    private int fullLength;
    private int refusedCount;
    private boolean hasReceived;
    private boolean isDatagramDue;
    private volatile boolean isLent;
    private volatile boolean isClosed;

    /**
     * Makes a driver without a thread of its own.
     *
     * @param isPrivate whether it is a {@link PrivateDriver}, whose clients use the wake table of the machine's driver.
     */
    LentDriver(final MediaDriver.Context context, final boolean isPrivate)
    {
        this.isPrivate = isPrivate;
        final Path directory = Path.of(context.aeronDirectoryName());
        wakeDirectory = isPrivate ? directory.getParent() : directory;
        context.threadingMode(ThreadingMode.INVOKER);
    }

    void start(final MediaDriver launched, final ThreadFactory threads)
    {
        PolledSockets.install(launched.context());
        driver = launched.sharedAgentInvoker();
        parts = DriverParts.of(launched);
        // The conductor comes first: it schedules NAKs for the receiver to send, and does not count that as work.
        allParts = () -> parts.conductor().getAsInt() + parts.sender().getAsInt() + parts.receiver().getAsInt();

        standInSleeper = Sleeper.ofAgent(wakeDirectory);
        standIn = threads.newThread(this::standIn);
        standIn.setName("belay-driver-stand-in");
        standIn.start();
    }

    private void standIn()
    {
        final IdleStrategy parks = Backoffs.parkAtOnce();
        long seenTurns = 0;
        while (!isClosed)
        {
            if (isLent && seenTurns != borrowerTurns.get())
            {
                seenTurns = borrowerTurns.get();
                LockSupport.parkNanos(ABSENCE_NS);
            }
            else
            {
                parks.idle(invoke());
            }
        }
    }

    private int invoke()
    {
        turn.lock();
        try
        {
            if (isClosed)
            {
                return 0;
            }

            final int work = driver.invoke();
            standInSleeper.ring(); // Only now is what has come there to be read.

            return work;
        }
        finally
        {
            turn.unlock();
        }
    }

    /**
     * One thread is about to run the driver, until it gives that back.
     *
     * @param sleeper  of that thread, which is woken for datagrams, and for what others have written to be sent.
     * @param mtuBytes of the streams whose batches take several datagrams.
     */
    public void borrow(final Sleeper sleeper, final int mtuBytes)
    {
        turn.lock();
        try
        {
            borrower = sleeper;
            fullLength = mtuBytes - mtuBytes / 8;
            if (!isPrivate)
            {
                sleeper.movesNetwork();
            }

            sockets.forEach(this::watch);
            isLent = true;
        }
        finally
        {
            turn.unlock();
        }
    }

    /**
     * Receives and sends all that there is. For the borrower, whose sleeper must ring afterwards.
     *
     * @return whether something has come, which the borrower must look at before it sleeps, or more is left.
     */
    public boolean run()
    {
        return repeat(allParts);
    }

    /** Like {@link #run()}, but only receives. Flow control, loss detection and timers need that method. */
    public boolean receive()
    {
        return repeat(parts.receiver());
    }

    /** Like {@link #run()}, but only sends. */
    public boolean send()
    {
        return repeat(parts.sender());
    }

    private boolean repeat(final IntSupplier part)
    {
        turn.lock();
        try
        {
            borrowerTurns.lazySet(borrowerTurns.getPlain() + 1);
            hasReceived = false;
            refusedCount = 0;
            int rounds = 0;
            while (!isClosed && rounds < ROUNDS_MAX && refusedCount < REFUSED_MAX && (part.getAsInt() > 0 || awaitDatagram()))
            {
                rounds++;
            }

            return hasReceived || ROUNDS_MAX == rounds || refusedCount >= REFUSED_MAX;
        }
        finally
        {
            turn.unlock();
        }
    }

    private boolean awaitDatagram()
    {
        if (!isDatagramDue)
        {
            return false;
        }

        isDatagramDue = false;
        final long startNs = System.nanoTime();
        while (System.nanoTime() - startNs < NEXT_DATAGRAM_NS)
        {
            YieldingIdleStrategy.INSTANCE.idle();
            if (parts.receiver().getAsInt() > 0)
            {
                return true;
            }
        }

        return false;
    }

    /** The borrower runs the driver no more, and may close its sleeper. */
    public void giveBack()
    {
        turn.lock();
        try
        {
            borrower = null;
            isLent = false;
        }
        finally
        {
            turn.unlock();
        }

        LockSupport.unpark(standIn);
    }

    @Override
    void onOpened(final DatagramChannel socket)
    {
        sockets.add(socket);
        if (null != borrower)
        {
            watch(socket);
        }
    }

    private void watch(final DatagramChannel socket)
    {
        try
        {
            borrower.watch(socket);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** What the stand-in closes is let go when the borrower sleeps next. */
    @Override
    void onClosed()
    {
        sockets.removeIf((socket) -> !socket.isOpen());
        try
        {
            if (isBorrowersTurn())
            {
                borrower.forgetClosed();
            }
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    @Override
    void onData(final int sessionId, final int streamId, final int length)
    {
        if (isBorrowersTurn())
        {
            receivedByBorrower.note(borrower, sessionId, streamId);
            hasReceived = true;
            isDatagramDue = length > fullLength;
        }
        else
        {
            receivedByStandIn.note(standInSleeper, sessionId, streamId);
        }
    }

    @Override
    void onRefused()
    {
        if (isBorrowersTurn())
        {
            refusedCount++;
            borrower.deferWakeUps();
        }
    }

    @Override
    long burst()
    {
        return isBorrowersTurn() ? borrowerTurns.getPlain() : NO_BURST;
    }

    private boolean isBorrowersTurn()
    {
        return null != borrower && !Thread.currentThread().equals(standIn);
    }

    /** Nobody runs the driver once this returns, so that it can be closed. */
    @Override
    public void close()
    {
        isClosed = true;
        giveBack();
        standInSleeper.close();
    }
}
