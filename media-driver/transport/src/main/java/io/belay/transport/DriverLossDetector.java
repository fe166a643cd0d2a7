package io.belay.transport;

import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

import io.aeron.exceptions.AeronException;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.AgentTerminationException;

/**
 * The error handler of an Aeron client. It distinguishes the loss of the driver from recoverable errors.
 */
final class DriverLossDetector implements ErrorHandler
{
    static final long UNMAP_DELAY_NS = 250_000_000;
    private static final long POLL_INTERVAL_NS = 1_000_000;

    private final ErrorHandler errorHandler;
    private final DriverListener listener;
    private final AtomicReference<Throwable> cause = new AtomicReference<>();
    private volatile boolean isCloseExpected;
    private volatile boolean wasPaused;

    DriverLossDetector(final ErrorHandler errorHandler, final DriverListener listener)
    {
        this.errorHandler = errorHandler;
        this.listener = listener;
    }

    @Override
    public void onError(final Throwable error)
    {
        if (error instanceof AgentTerminationException)
        {
            return; // The conductor is terminating. The cause is reported separately, or the subsequent close signals the loss.
        }

        if (AeronStreams.isStandstill(error))
        {
            wasPaused = true; // A thread that found a stream closed may already have recorded a different cause.
        }

        if (AeronStreams.isDriverLost(error) || error instanceof Error) // An Error terminates the conductor thread.
        {
            onLoss(error);
        }
        errorHandler.onError(error);
    }

    /** Called when a stream could not be opened. A slow response counts as a loss only if it has terminated the client. */
    void onOpenFailed(final AeronException error, final boolean hasEnded)
    {
        if ((hasEnded && !isCloseExpected) || AeronStreams.isStandstill(error))
        {
            onLoss(error);
        }
    }

    /** Called when the client is closed: by {@link AeronStreams#close}, by its owner, or by Aeron after a fatal error. */
    void onClosed()
    {
        if (!isCloseExpected)
        {
            onLoss(new TransportException("the Aeron client was closed"));
            delayUnmapping();
        }
    }

    /**
     * Delays the unmapping of the client's buffers, which follows when this returns and crashes the process if a thread is still
     * accessing one. Aeron itself waits only 16 ms, and a thread can easily be descheduled for longer. The fixed delay lets all
     * threads notice that the streams are closed. The listener accounts for threads that are in the middle of an operation.
     */
    private void delayUnmapping()
    {
        final long startNs = System.nanoTime();
        long leftNs = UNMAP_DELAY_NS;
        while (leftNs > 0 && !Thread.currentThread().isInterrupted())
        {
            LockSupport.parkNanos(leftNs);
            leftNs = startNs + UNMAP_DELAY_NS - System.nanoTime();
        }

        while (listener.isAtWork() && !Thread.currentThread().isInterrupted())
        {
            LockSupport.parkNanos(POLL_INTERVAL_NS);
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

    private void onLoss(final Throwable error)
    {
        if (cause.compareAndSet(null, error))
        {
            listener.onDriverLost(error);
        }
    }
}
