package io.belay.kv.serve;

import io.belay.support.internal.CpuQuota;
import io.belay.support.thread.Daemons;
import io.belay.wake.Backoffs;
import io.belay.wake.Sleeper;
import io.belay.wake.WakeIdleStrategy;
import io.belay.wake.YieldAfterWork;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * A thread that runs the duty cycles of several replicas in turn. A client that alternates between their shards then finds the
 * thread awake, as it does in a store with one shard. No replica may block the thread.
 * <p>
 * LMDB requires that a transaction is used by the thread that has begun it, so everything else that touches a replica's tables
 * also runs here, through {@link #call}. Thread-safe.
 */
final class ReplicaThread implements AutoCloseable
{
    /** Longer than a command takes from its client to the replica, with a fast disk. */
    private static final long YIELD_NS = 1_000_000;
    private static final boolean MAY_YIELD = CpuQuota.mayYieldWhenIdle();

    private final YieldAfterWork yieldAfterWork = new YieldAfterWork(System::nanoTime, Thread::yield, YIELD_NS);
    private final Queue<Runnable> calls = new ConcurrentLinkedQueue<>();
    private final List<Member> members = new ArrayList<>();
    private final Thread thread;
    private final Semaphore wakeSlots;
    /** The newest sleeper, or null if no replica uses it. Guarded by this object. */
    private SharedSleeper newestSleeper;
    /** The sleeper on which the thread waits, or null while it has no members. */
    private volatile SharedSleeper currentSleeper;
    private volatile boolean isStopRequested;
    /** The commands that were applied since the thread last ran out of work. */
    private int commandCount;

    /** One duty cycle of a replica. */
    @FunctionalInterface
    interface Cycle
    {
        /** Returns how long the thread may sleep in nanoseconds, or {@link ReplicaCycle#BUSY}. */
        long doWork() throws IOException;
    }

    private record Member(Cycle cycle, SharedSleeper sleeper, BooleanSupplier isDone, CompletableFuture<Void> end)
    {
    }

    /** The thread's sleeper at one media driver. It is closed when the last replica has released it. */
    final class SharedSleeper implements AutoCloseable
    {
        private final Object driverClient;
        private final boolean hasSlot = wakeSlots.tryAcquire();
        private final Sleeper sleeper;
        private final WakeIdleStrategy idle;
        private int userCount;

        private SharedSleeper(final Object driverClient, final Path driverDirectory)
        {
            this.driverClient = driverClient;
            sleeper = hasSlot ? Sleeper.ofAgent(driverDirectory) : Sleeper.ofPollingAgent(driverDirectory);
            idle = new WakeIdleStrategy(sleeper, hasSlot ? Backoffs.yieldLong() : Backoffs.spinBriefly(), true);
        }

        /** Returns a sleeper with which one replica registers its streams and wakes their readers. The caller closes it. */
        Sleeper newReplicaSleeper()
        {
            return sleeper.ofLodger();
        }

        @Override
        public void close()
        {
            synchronized (ReplicaThread.this)
            {
                if (0 == --userCount)
                {
                    newestSleeper = this == newestSleeper ? null : newestSleeper;
                    sleeper.close();
                    wakeSlots.release(hasSlot ? 1 : 0);
                }
            }
        }
    }

    /** @param wakeSlots the permits for slots of the media driver's wake table. Without one, the thread polls. */
    ReplicaThread(final String name, final Semaphore wakeSlots)
    {
        this.wakeSlots = wakeSlots;
        thread = Daemons.create(name, this::runCycles);
        thread.start();
    }

    /**
     * Returns the thread's sleeper, which the caller closes once its replica has left the thread.
     *
     * @param driverClient identifies the connection to the media driver. A driver that was restarted needs a new sleeper.
     */
    @SuppressWarnings("ReferenceEquality")
    synchronized SharedSleeper acquireSleeper(final Object driverClient, final Path driverDirectory)
    {
        if (null == newestSleeper || newestSleeper.driverClient != driverClient)
        {
            newestSleeper = new SharedSleeper(driverClient, driverDirectory);
        }

        newestSleeper.userCount++;

        return newestSleeper;
    }

    /** Returns whether the thread runs several replicas. Only a duty cycle may call this. */
    boolean isShared()
    {
        return members.size() > 1;
    }

    /** Records that a command was applied. Only a duty cycle may call this. */
    void onCommand()
    {
        commandCount++;
    }

    /** Runs a short task on this thread, waits for it, and returns its result or throws its exception. */
    <T> T call(final Supplier<T> task)
    {
        return join(CompletableFuture.supplyAsync(task, this::execute));
    }

    /** Like {@link #call}, for a task without a result. */
    void run(final Runnable task)
    {
        join(CompletableFuture.runAsync(task, this::execute));
    }

    /** Lets this thread run a replica's duty cycles until a condition is met or a cycle throws, and waits for that. */
    void serve(final Cycle cycle, final SharedSleeper sleeper, final BooleanSupplier isDone) throws IOException
    {
        final Member member = new Member(cycle, sleeper, isDone, new CompletableFuture<>());
        execute(() ->
        {
            members.add(member);
            currentSleeper = sleeper;
        });

        try
        {
            join(member.end);
        }
        catch (final CompletionException ex)
        {
            if (ex.getCause() instanceof IOException failure)
            {
                throw failure;
            }

            throw ex;
        }
    }

    private static <T> T join(final CompletableFuture<T> result)
    {
        try
        {
            return result.join();
        }
        catch (final CompletionException ex)
        {
            if (ex.getCause() instanceof Error error)
            {
                throw error;
            }

            throw ex.getCause() instanceof RuntimeException unchecked ? unchecked : ex;
        }
    }

    private void execute(final Runnable task)
    {
        calls.add(task);
        wake();
    }

    /** Holds the lock, so that the sleeper is not closed meanwhile. */
    private synchronized void wake()
    {
        final SharedSleeper sleeper = currentSleeper;
        if (null != sleeper)
        {
            sleeper.sleeper.wake();
        }

        LockSupport.unpark(thread);
    }

    private void runCycles()
    {
        while (!isStopRequested)
        {
            for (Runnable task = calls.poll(); null != task; task = calls.poll())
            {
                task.run();
            }

            long sleepNs = Long.MAX_VALUE;
            for (int i = members.size() - 1; i >= 0; i--)
            {
                sleepNs = Math.min(sleepNs, runMember(i));
            }

            idle(sleepNs);
        }
    }

    private long runMember(final int index)
    {
        final Member member = members.get(index);
        try
        {
            if (!member.isDone.getAsBoolean())
            {
                return member.cycle.doWork();
            }

            remove(index);
            member.end.complete(null);
        }
        catch (final IOException | RuntimeException | Error ex)
        {
            remove(index);
            member.end.completeExceptionally(new CompletionException(ex));
        }

        return ReplicaCycle.BUSY;
    }

    private void remove(final int index)
    {
        members.remove(index);
        currentSleeper = members.isEmpty() ? null : members.get(members.size() - 1).sleeper;
    }

    private void idle(final long sleepNs)
    {
        final SharedSleeper sleeper = currentSleeper;
        if (null != sleeper && staysAwake(ReplicaCycle.BUSY == sleepNs))
        {
            sleeper.idle.idle(1);
        }
        else if (null != sleeper)
        {
            sleeper.idle.idle(sleepNs);
        }
        else if (calls.isEmpty() && !isStopRequested) // A cycle may have consumed the permit of an earlier unpark.
        {
            LockSupport.park(this);
        }
    }

    /**
     * After a single command or read, yields for a moment instead of sleeping, because being woken would delay the client's next
     * one. Clients that send many commands at once gain more from the CPU time.
     */
    private boolean staysAwake(final boolean isBusy)
    {
        final boolean mayYield = MAY_YIELD && (isBusy || commandCount <= 1);
        commandCount = isBusy ? commandCount : 0;

        return mayYield ? yieldAfterWork.afterDutyCycle(isBusy ? 1 : 0) > 0 : isBusy;
    }

    /** Ends the thread. No replica may use it any more. */
    @Override
    public void close()
    {
        isStopRequested = true;
        wake();
    }
}
