package io.belay.driver;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.belay.support.api.PublicApi;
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
 * A media driver in invoker mode, which another thread (the borrower) runs as part of its own duty cycle. The borrower's messages
 * are then sent and received without waking a driver thread.
 * <p>
 * A fallback thread runs the driver whenever the borrower does not: before {@link #borrow}, after {@link #giveBack()}, and while
 * the borrower is blocked on a disk or on the driver itself. Other clients of the driver therefore see at most a short pause.
 * <p>
 * Obtain an instance from {@link BelayDriver#lent()}. There is at most one borrower at a time, and only that thread may call
 * {@link #run()}, {@link #receive()} and {@link #send()}. They block while the fallback thread finishes a duty cycle.
 * <pre>{@code
 * lent.borrow(sleeper, 8192);
 * try
 * {
 *     while (isRunning())
 *     {
 *         int workCount = agent.doWork() + (lent.run() ? 1 : 0);
 *         sleeper.idle(workCount);
 *     }
 * }
 * finally
 * {
 *     lent.giveBack();
 * }
 * }</pre>
 */
@PublicApi
public final class LentDriver extends DriverSocketListener implements AutoCloseable
{
    /** Longer than an idle borrower sleeps. The fallback thread takes over after one to two times this interval. */
    static final long ABSENCE_NS = 25_000_000;
    /** Limits the duty cycles per call. Those that collect one batch of datagrams count as one. */
    private static final int ROUNDS_MAX = 64;
    /** Limits the work count per call, most of which is bytes. */
    private static final int WORK_MAX = 2 << 20;
    /** After this many rejected datagrams, the borrower returns to its own work. */
    private static final int REFUSED_MAX = 256;
    /** How long to wait for another datagram after a full one. Without the wait, a batch would be fsynced in several parts. */
    private static final long NEXT_DATAGRAM_NS = 30_000;

    private final Path wakeDirectory;
    private final boolean isPrivate;
    /** Held by the thread that is running the driver. Guards the fields below. */
    private final ReentrantLock lock = new ReentrantLock();
    private final List<DatagramChannel> sockets = new ArrayList<>();
    private final ReceivedRoutes receivedByFallback = new ReceivedRoutes();
    private final ReceivedRoutes receivedByBorrower = new ReceivedRoutes();
    private final AtomicLong borrowerRunCount = new AtomicLong();
    private AgentInvoker driver;
    private DriverAgents agents;
    private IntSupplier sender;
    private IntSupplier allAgents;
    private Thread fallback;
    private Sleeper fallbackSleeper;
    private Sleeper borrower;
    private int mtuLength;
    private int refusedCount;
    private boolean hasReceived;
    private boolean isDatagramDue;
    private volatile boolean isLent;
    private volatile boolean isClosed;

    /**
     * Switches the context to invoker mode, so that the driver starts no thread of its own.
     *
     * @param isPrivate whether this is a {@link PrivateDriver}, whose clients use the wake table of the machine's driver.
     */
    LentDriver(final MediaDriver.Context context, final boolean isPrivate)
    {
        this.isPrivate = isPrivate;
        final Path directory = Path.of(context.aeronDirectoryName());
        wakeDirectory = isPrivate ? directory.getParent() : directory;
        context.threadingMode(ThreadingMode.INVOKER);
    }

    void start(final MediaDriver launched, final UdpOffload offload, final ThreadFactory threads)
    {
        PolledSockets.install(launched.context());
        driver = launched.sharedAgentInvoker();
        agents = DriverAgents.of(launched);
        sender = () -> sendBatch(offload);
        // The conductor runs first, because it schedules NAKs for the receiver to send but does not count that as work.
        allAgents = () -> agents.conductor().getAsInt() + sender.getAsInt() + agents.receiver().getAsInt();

        fallbackSleeper = Sleeper.ofAgent(wakeDirectory);
        fallback = threads.newThread(this::fallback);
        fallback.setName("belay-driver-stand-in");
        fallback.start();
    }

    /** Aeron's sender offers only one datagram per publication in a duty cycle. */
    private int sendBatch(final UdpOffload offload)
    {
        int work = agents.sender().getAsInt();
        for (int i = 1; i < DatagramBatch.COUNT_MAX && offload.isCollecting(); i++)
        {
            work += agents.sender().getAsInt();
        }

        return work;
    }

    private void fallback()
    {
        final IdleStrategy backoff = Backoffs.parkAtOnce();
        long lastRunCount = 0;
        while (!isClosed)
        {
            if (isLent && lastRunCount != borrowerRunCount.get())
            {
                lastRunCount = borrowerRunCount.get();
                LockSupport.parkNanos(ABSENCE_NS);
            }
            else
            {
                backoff.idle(invoke());
            }
        }
    }

    private int invoke()
    {
        lock.lock();
        try
        {
            if (isClosed)
            {
                return 0;
            }

            final int work = driver.invoke();
            fallbackSleeper.ring(); // Received data is visible to readers only after the duty cycle.

            return work;
        }
        finally
        {
            lock.unlock();
        }
    }

    /**
     * Makes the calling thread the borrower until it calls {@link #giveBack()}.
     *
     * @param sleeper  the thread's sleeper. It is woken when a datagram arrives, and when another thread has published data that
     *                 must be sent. The caller still owns it, and must keep it open until {@link #giveBack()}.
     * @param mtuBytes the MTU of the streams whose batches span several datagrams, in bytes.
     */
    public void borrow(final Sleeper sleeper, final int mtuBytes)
    {
        lock.lock();
        try
        {
            borrower = sleeper;
            mtuLength = Math.max(1, mtuBytes);
            if (!isPrivate)
            {
                sleeper.movesNetwork();
            }

            sockets.forEach(this::watch);
            isLent = true;
        }
        finally
        {
            lock.unlock();
        }
    }

    /**
     * Runs the driver's conductor, sender and receiver until they are idle or a work limit is reached. Afterwards the borrower
     * must call {@link Sleeper#ring()} or one of the sleeper's idle methods, to wake the readers of the received data.
     *
     * @return true if data was received or work remains. The borrower must then poll again before it sleeps.
     */
    public boolean run()
    {
        return repeat(allAgents);
    }

    /** Like {@link #run()}, but runs only the receiver. Flow control, loss detection and timers still require {@link #run()}. */
    public boolean receive()
    {
        return repeat(agents.receiver());
    }

    /** Like {@link #run()}, but runs only the sender. */
    public boolean send()
    {
        return repeat(sender);
    }

    private boolean repeat(final IntSupplier agent)
    {
        lock.lock();
        try
        {
            borrowerRunCount.lazySet(borrowerRunCount.getPlain() + 1);
            hasReceived = false;
            refusedCount = 0;
            int totalWork = 0;
            for (int rounds = 0; rounds < ROUNDS_MAX && totalWork < WORK_MAX && refusedCount < REFUSED_MAX; rounds++)
            {
                final int work = isClosed ? 0 : agent.getAsInt();
                if (isClosed || (0 == work && !awaitDatagram()))
                {
                    return hasReceived;
                }

                totalWork += work;
            }

            return true;
        }
        finally
        {
            lock.unlock();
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
            if (agents.receiver().getAsInt() > 0)
            {
                return true;
            }
        }

        return false;
    }

    /** Hands the driver back to the fallback thread. The borrower may close its sleeper afterwards. */
    public void giveBack()
    {
        lock.lock();
        try
        {
            borrower = null;
            isLent = false;
        }
        finally
        {
            lock.unlock();
        }

        LockSupport.unpark(fallback);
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

    /** A socket that the fallback thread closes is deregistered when the borrower next sleeps. */
    @Override
    void onClosed()
    {
        sockets.removeIf((socket) -> !socket.isOpen());
        try
        {
            if (isOnBorrowerThread())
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
        if (isOnBorrowerThread())
        {
            receivedByBorrower.onReceived(borrower, sessionId, streamId);
            hasReceived = true;
            isDatagramDue = (length - 1) % mtuLength >= mtuLength - mtuLength / 8; // The last of several, if they were joined.
        }
        else
        {
            receivedByFallback.onReceived(fallbackSleeper, sessionId, streamId);
        }
    }

    @Override
    void onRefused()
    {
        if (isOnBorrowerThread())
        {
            refusedCount++;
            borrower.deferWakeUps();
        }
    }

    @Override
    void onTimerPending()
    {
        if (isOnBorrowerThread())
        {
            borrower.expects();
        }
    }

    @Override
    long burst()
    {
        return isOnBorrowerThread() ? borrowerRunCount.getPlain() : NO_BURST;
    }

    private boolean isOnBorrowerThread()
    {
        return null != borrower && !Thread.currentThread().equals(fallback);
    }

    /** Stops running the driver. No thread runs it after this returns. {@link BelayDriver#close()} calls this method. */
    @Override
    public void close()
    {
        isClosed = true;
        giveBack();
        fallbackSleeper.close();
    }
}
