package io.belay.transport;

import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

import io.aeron.exceptions.AeronException;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.AgentTerminationException;

/**
 * Tells an Aeron client's loss of its driver from its lesser errors.
 */
final class DriverWatch implements ErrorHandler
{
    static final long NOTICE_NS = 250_000_000;
    private static final long LOOK_NS = 1_000_000;

    private final ErrorHandler errorHandler;
    private final DriverListener listener;
    private final AtomicReference<Throwable> cause = new AtomicReference<>();
    private volatile boolean isCloseExpected;
    private volatile boolean wasPaused;

    DriverWatch(final ErrorHandler errorHandler, final DriverListener listener)
    {
        this.errorHandler = errorHandler;
        this.listener = listener;
    }

    @Override
    public void onError(final Throwable error)
    {
        if (error instanceof AgentTerminationException)
        {
            return; // The conductor ends. Whoever ended it says why, or the close that follows tells the loss.
        }

        if (AeronStreams.isStandstill(error))
        {
            wasPaused = true; // A thread that met a closed stream may have recorded another cause already.
        }

        if (AeronStreams.isDriverLost(error) || error instanceof Error) // The client's own thread ends with an error.
        {
            lose(error);
        }
        errorHandler.onError(error);
    }

    /** A stream could not be opened; a driver that only was slow to answer is no loss, unless that has ended the client. */
    void onRefused(final AeronException error, final boolean hasEnded)
    {
        if ((hasEnded && !isCloseExpected) || AeronStreams.isStandstill(error))
        {
            lose(error);
        }
    }

    /** The client is closed: by us, or by itself because of what it then reports, or by its owner. */
    void onClosed()
    {
        if (!isCloseExpected)
        {
            lose(new TransportException("the Aeron client was closed"));
            letThreadsNotice();
        }
    }

    /**
     * When this returns the client unmaps its buffers, and who is still in one of them then takes the whole process along. The
     * client itself waits for 16 ms, which a thread can easily be without a processor. After this time all threads see that the
     * streams are closed, but for those that were in the middle of something.
     */
    private void letThreadsNotice()
    {
        final long startNs = System.nanoTime();
        long leftNs = NOTICE_NS;
        while (leftNs > 0 && !Thread.currentThread().isInterrupted())
        {
            LockSupport.parkNanos(leftNs);
            leftNs = startNs + NOTICE_NS - System.nanoTime();
        }

        while (listener.isAtWork() && !Thread.currentThread().isInterrupted())
        {
            LockSupport.parkNanos(LOOK_NS);
        }
    }

    void expectClose()
    {
        isCloseExpected = true;
    }

    boolean isLost()
    {
        return null != cause.get();
    }

    boolean wasPaused()
    {
        return wasPaused || AeronStreams.isStandstill(cause.get());
    }

    Throwable loss()
    {
        return cause.get();
    }

    private void lose(final Throwable error)
    {
        if (cause.compareAndSet(null, error))
        {
            listener.onDriverLost(error);
        }
    }
}
