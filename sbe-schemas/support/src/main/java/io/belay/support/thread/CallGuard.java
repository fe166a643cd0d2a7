package io.belay.support.thread;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/**
 * Detects concurrent calls to an object that is not thread-safe. Different threads may call it one after another, but a thread
 * that calls while another is in a call gets an exception that names both. A call costs one uncontended compare-and-set.
 * <p>
 * Any thread may {@link #close} the object. Its resources are released only between calls, because unmapping memory that another
 * thread is reading would crash the process.
 */
public final class CallGuard
{
    /** How long a close waits for the call of another thread to return. */
    public static final long CLOSE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(2);

    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final String subject;
    private final Runnable release;
    private final long closeTimeoutNs;
    private final AtomicReference<Thread> caller = new AtomicReference<>();
    private volatile Thread closer;
    private volatile boolean isReleased;
    private boolean isReleasing;
    private Thread borrower;

    /**
     * @param subject the name of the object in messages.
     * @param release frees the object's resources. It runs once, on the closing thread or on the thread whose call returns.
     */
    public CallGuard(final String subject, final Runnable release)
    {
        this(subject, release, CLOSE_TIMEOUT_NS);
    }

    CallGuard(final String subject, final Runnable release, final long closeTimeoutNs)
    {
        this.subject = subject;
        this.release = release;
        this.closeTimeoutNs = closeTimeoutNs;
    }

    /**
     * Begins a call.
     *
     * @return the argument for {@link #exit}: false for a reentrant call, such as one from a handler.
     * @throws IllegalStateException if another thread is in a call.
     */
    public boolean enter()
    {
        final Thread current = Thread.currentThread();
        if (current == caller.getPlain()) // Only this thread can have stored that value.
        {
            return false;
        }

        final Thread other = caller.compareAndExchange(null, current);
        if (null != other)
        {
            if (!isClosing())
            {
                throw new IllegalStateException("thread '" + current.getName() + "' called a " + subject + " while thread '" +
                    other.getName() + "' was using it. A " + subject + " is not thread-safe: use one for each thread, or a lock");
            }

            awaitExclusiveAccess();
        }

        return true;
    }

    /** Ends a call, and completes a close that was requested during it. */
    public void exit(final boolean isOutermost)
    {
        if (!isOutermost)
        {
            return;
        }

        try
        {
            if (isClosing() && !isReleasing && (null == borrower || borrower == closer || !borrower.isAlive()))
            {
                runRelease();
            }
        }
        finally
        {
            caller.setRelease(null);
        }
    }

    /**
     * Declares, during a call, whether this thread will access the object's memory between calls. If so, a close by another
     * thread waits.
     */
    public void lendMemory(final boolean isLent)
    {
        borrower = isLent ? Thread.currentThread() : null;
    }

    /** Returns whether the current thread is in a call. */
    public boolean isInCall()
    {
        return Thread.currentThread() == caller.get();
    }

    /** Returns whether {@link #close} was called. A blocking call must then return. */
    public boolean isClosing()
    {
        return null != closer;
    }

    /** Returns whether the last {@link #close} was called by a thread other than the current one. */
    public boolean isClosedByAnotherThread()
    {
        return isClosing() && Thread.currentThread() != closer;
    }

    /**
     * Releases the resources. Within a call of this thread, that happens when the call returns. Idempotent.
     *
     * @throws IllegalStateException if another thread stays in a call; the resources are released when that call returns.
     */
    public void close()
    {
        closer = Thread.currentThread();
        final long startNs = System.nanoTime();
        while (!isReleased && !isInCall())
        {
            awaitExclusiveAccess();
            final Thread lentTo = borrower;
            exit(true);
            if (!isReleased && null != lentTo)
            {
                pause(startNs, lentTo);
            }
        }
    }

    private void awaitExclusiveAccess()
    {
        final long startNs = System.nanoTime();
        for (Thread other; null != (other = caller.compareAndExchange(null, Thread.currentThread()));)
        {
            pause(startNs, other);
        }
    }

    private void pause(final long startNs, final Thread other)
    {
        if (System.nanoTime() - startNs >= closeTimeoutNs)
        {
            throw new IllegalStateException("the " + subject + " cannot be closed yet: thread '" + other.getName() + "' has " +
                "been using it for " + TimeUnit.NANOSECONDS.toMillis(closeTimeoutNs) + " ms. It closes when that thread is done");
        }

        Interrupts.runCleared(() -> LockSupport.parkNanos(RETRY_NS));
    }

    private void runRelease()
    {
        isReleasing = true;
        try
        {
            Interrupts.runCleared(release);
        }
        finally
        {
            isReleased = true;
        }
    }
}
