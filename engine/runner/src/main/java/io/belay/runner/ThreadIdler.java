package io.belay.runner;

import io.belay.support.internal.CpuQuota;
import io.belay.support.thread.Interrupts;
import io.belay.wake.Backoffs;
import io.belay.wake.Sleeper;
import io.belay.wake.WakeIdleStrategy;
import io.belay.wake.YieldAfterWork;
import org.agrona.CloseHelper;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.YieldingIdleStrategy;

import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Lets a thread wait for messages from other processes, and for work from other threads of its own process. */
final class ThreadIdler implements AutoCloseable
{
    private static final long END_TIMEOUT_MS = 20_000;
    /** Longer than a batch of commands takes from its gateway to its replies, with a fast disk. */
    private static final long YIELD_NS = 2_000_000;
    private static final boolean MAY_YIELD = CpuQuota.mayYieldWhenIdle();

    private final IdleStrategy configured;
    /** Null if the thread never yields instead of sleeping. */
    private final YieldAfterWork yieldAfterWork;
    private Sleeper sleeper;
    private WakeIdleStrategy strategy;
    /** The thread while it may be waiting, and otherwise null. */
    private volatile Thread waiting;

    /** @param configured the application's idle strategy, or null to sleep if the media driver does. */
    ThreadIdler(final IdleStrategy configured)
    {
        this.configured = configured;
        yieldAfterWork = null == configured && MAY_YIELD ?
            new YieldAfterWork(SystemNanoClock.INSTANCE, YieldingIdleStrategy.INSTANCE::idle, YIELD_NS) : null;
    }

    /** Replaces and closes the sleeper. Without one, the thread parks. */
    synchronized void use(final Sleeper next)
    {
        CloseHelper.quietClose(sleeper);
        sleeper = next;
        strategy = null == next ? null :
            new WakeIdleStrategy(next, null == configured ? Backoffs.yieldLong() : configured, null == configured);
    }

    /** Records a duty cycle with work, after which {@link #tryToYield} may yield. */
    void onWork()
    {
        if (null != yieldAfterWork)
        {
            yieldAfterWork.afterDutyCycle(1);
        }
    }

    /**
     * Yields the CPU if the thread has just run out of work, and more has lately arrived soon after. Sleeping and being woken
     * would delay that work.
     *
     * @return whether the thread has yielded, and should poll again instead of sleeping.
     */
    boolean tryToYield()
    {
        final boolean hasYielded = null != yieldAfterWork && yieldAfterWork.afterDutyCycle(0) > 0;
        if (hasYielded)
        {
            onBusy();
        }

        return hasYielded;
    }

    /** Wakes the readers of the thread's streams, after a duty cycle with work. */
    void onBusy()
    {
        if (null != strategy)
        {
            strategy.idle(1);
        }
        else if (null != configured)
        {
            configured.reset();
        }
    }

    /** Waits for at most the given time, unless another thread has just added work. May return early. */
    void idle(final long sleepNs, final BooleanSupplier hasWork)
    {
        waiting = Thread.currentThread();
        if (!hasWork.getAsBoolean())
        {
            if (null != strategy)
            {
                strategy.idle(sleepNs);
            }
            else if (null != configured)
            {
                configured.idle();
            }
            else
            {
                LockSupport.parkNanos(sleepNs);
            }
        }

        waiting = null;
    }

    /** Ends the current wait. Call it after adding work. Thread-safe. */
    void wake()
    {
        final Thread thread = waiting;
        if (null != thread)
        {
            waiting = null;
            signal();
            LockSupport.unpark(thread);
        }
    }

    /**
     * Waits for a thread that was asked to end, unless it is the current one. The wait is limited, because the thread may hang in
     * a callback, or may have called {@link System#exit} and be waiting for the shutdown hook that calls this method.
     */
    static void awaitEnd(final Thread thread)
    {
        if (Thread.currentThread() != thread)
        {
            Interrupts.runUninterruptibly(() -> thread.join(END_TIMEOUT_MS));
            if (thread.isAlive())
            {
                System.getLogger(Replica.class.getName()).log(System.Logger.Level.WARNING, "thread '" + thread.getName() +
                    "' has not ended " + END_TIMEOUT_MS + " ms after it was closed. It ends when its current callback returns");
            }
        }
    }

    /** Holds the lock, so that the sleeper is not closed meanwhile. */
    private synchronized void signal()
    {
        if (null != sleeper)
        {
            sleeper.wake();
        }
    }

    @Override
    public void close()
    {
        use(null);
    }
}
