package io.belay.kv;

import io.belay.support.thread.Interrupts;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Serializes the calls of a client. A thread that only waits for responses or changes also holds this lock, because it runs the
 * duty cycle meanwhile. It gives the lock up as soon as another thread has work to do, or may have received what it waits for.
 */
final class CallLock
{
    /** Fair, so that a busy thread cannot starve others. */
    private final ReentrantLock lock = new ReentrantLock(true);
    /** The number of threads that wait for the lock and have work to do. */
    private final AtomicInteger blockedCalls = new AtomicInteger();
    private final AtomicLong deliveryCount = new AtomicLong();
    private final Condition turnEnded = lock.newCondition();
    private final Runnable wakeHolder;
    private volatile boolean isHolderWaiting;
    /** The value of {@link #deliveryCount} when the holder asked for the lock, if it only waits. */
    private long deliveriesSeen;
    /** The thread whose calls go first, or null, and until when. Guarded by the lock. */
    private Thread turnOwner;
    private long turnEndNs;

    /** @param wakeHolder ends the holder's current or next sleep. */
    CallLock(final Runnable wakeHolder)
    {
        this.wakeHolder = wakeHolder;
    }

    /** Acquires the lock, or throws if the thread is interrupted. */
    void acquire()
    {
        if (!tryAcquire(Long.MAX_VALUE))
        {
            throw StoreException.interrupted(null);
        }

        if (null != turnOwner && Thread.currentThread() != turnOwner && 1 == lock.getHoldCount())
        {
            awaitTurnEnd();
        }
    }

    private void awaitTurnEnd()
    {
        try
        {
            while (null != turnOwner && turnEndNs - System.nanoTime() > 0)
            {
                turnEnded.awaitNanos(turnEndNs - System.nanoTime());
            }
        }
        catch (final InterruptedException ex)
        {
            lock.unlock();
            Thread.currentThread().interrupt();
            throw StoreException.interrupted(null);
        }
    }

    /**
     * Makes the calls of other threads wait in {@link #acquire}, also between the calls of this one, which holds the lock. The
     * wait is limited, because this thread may itself be waiting for one of the others.
     */
    void beginTurn(final long durationNs)
    {
        turnOwner = Thread.currentThread();
        turnEndNs = System.nanoTime() + durationNs;
    }

    /** The caller holds the lock, as for {@link #endTurn}. */
    boolean hasTurn()
    {
        return null != turnOwner;
    }

    void endTurn()
    {
        turnOwner = null;
        turnEnded.signalAll();
    }

    /** Like {@link #acquire}, but a pending interrupt fails the call only if the lock is not free. */
    void acquireToSubmit()
    {
        if (!Interrupts.isPending() || !lock.tryLock())
        {
            acquire();
        }
    }

    void acquireUninterruptibly()
    {
        boolean wasInterrupted = false;
        while (!tryAcquire(Long.MAX_VALUE))
        {
            wasInterrupted |= Thread.interrupted();
        }

        Interrupts.restore(wasInterrupted);
    }

    /** Returns false if the timeout expires or the thread is interrupted. */
    boolean tryAcquire(final long timeoutNs)
    {
        if (tryLock(0))
        {
            return true;
        }

        blockedCalls.incrementAndGet();
        try
        {
            if (isHolderWaiting)
            {
                wakeHolder.run();
            }

            return tryLock(timeoutNs);
        }
        finally
        {
            blockedCalls.decrementAndGet();
        }
    }

    /**
     * Acquires the lock for one round of waiting. Returns false if the thread is interrupted and the lock is not free.
     *
     * @param isFirstRound whether the call has just begun. Later rounds do not disturb another thread that only waits.
     */
    boolean tryAcquireToWait(final boolean isFirstRound)
    {
        final long deliveries = deliveryCount.get();
        final boolean isHeld =
            Interrupts.isPending() ? lock.tryLock() : isFirstRound ? tryAcquire(Long.MAX_VALUE) : tryLock(Long.MAX_VALUE);
        if (isHeld)
        {
            deliveriesSeen = deliveries;
        }

        return isHeld;
    }

    private boolean tryLock(final long timeoutNs)
    {
        try
        {
            return lock.tryLock(timeoutNs, TimeUnit.NANOSECONDS);
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();

            return false;
        }
    }

    void release()
    {
        lock.unlock();
    }

    boolean isHeldByCurrentThread()
    {
        return lock.isHeldByCurrentThread();
    }

    /** Sets whether the holder only waits. While it does, it must check {@link #isWanted} before each sleep. */
    void setWaiting(final boolean isWaiting)
    {
        isHolderWaiting = isWaiting;
    }

    /** Notes that the holder has received a response or a change, for which another thread may be waiting. */
    void onDelivery()
    {
        deliveryCount.lazySet(deliveryCount.get() + 1);
    }

    /** Returns whether a holder that only waits should release the lock. */
    boolean isWanted()
    {
        return blockedCalls.get() > 0 || (deliveriesSeen != deliveryCount.get() && lock.hasQueuedThreads());
    }
}
