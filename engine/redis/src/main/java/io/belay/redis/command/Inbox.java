package io.belay.redis.command;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/** A queue from any number of threads to one thread, which can wait for it together with other sources of work. */
public final class Inbox<T>
{
    private final Queue<T> queue = new ConcurrentLinkedQueue<>();

    /** Set only while the consumer waits, so that a busy consumer costs its producers no system call. */
    private final AtomicReference<Runnable> wakeUp = new AtomicReference<>();

    /** Adds an element and wakes the consumer. */
    public void send(final T element)
    {
        add(element);
        signal();
    }

    /** Adds an element. Call {@link #signal} after the last of a series. */
    public void add(final T element)
    {
        queue.add(element);
    }

    /** Wakes the consumer if it waits although there are elements. */
    public void signal()
    {
        final Runnable action = null == wakeUp.get() || queue.isEmpty() ? null : wakeUp.getAndSet(null);
        if (null != action)
        {
            action.run();
        }
    }

    /** Returns the next element, or null. */
    public T poll()
    {
        return queue.poll();
    }

    /**
     * Announces that the consumer is about to wait. It must call {@link #endWait} afterwards.
     *
     * @param action ends the current or the next wait; any thread may run it.
     * @return false if there are elements, so that the consumer must not block.
     */
    public boolean beginWait(final Runnable action)
    {
        wakeUp.set(action);
        return queue.isEmpty();
    }

    public void endWait()
    {
        wakeUp.set(null);
    }

    /** Waits until there are elements, or for at most the given time. */
    public void await(final long timeoutNs)
    {
        final Thread consumer = Thread.currentThread();
        if (beginWait(() -> LockSupport.unpark(consumer)))
        {
            LockSupport.parkNanos(timeoutNs);
        }

        endWait();
    }
}
