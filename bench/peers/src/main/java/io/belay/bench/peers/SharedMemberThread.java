package io.belay.bench.peers;

import java.util.List;

import io.aeron.archive.Archive;
import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.cluster.ConsensusModule;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import org.agrona.CloseHelper;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.IdleStrategy;

/**
 * Runs a member's media driver, consensus module and optionally its archive on the thread of its service, as that thread's idle
 * strategy.
 * <p>
 * These components block on each other outside the steady state. In an election the consensus module waits for the archive and
 * for the service to join the log, and for a new session the service waits for the driver. On one thread each wait would be a
 * deadlock. Each component therefore has its own thread until {@link #merge}, and again after {@link #separate}.
 */
final class SharedMemberThread implements IdleStrategy
{
    /** The driver sends one datagram per duty cycle. This many cycles send the longest write of the archive. */
    private static final int CYCLES_MAX = 1024;

    private final IdleStrategy idle = new YieldUnderLoad();
    private final boolean includesArchive;
    private Component driver;
    private Component archive;
    private Component consensus;
    private volatile boolean isMerged;

    SharedMemberThread(final boolean includesArchive)
    {
        this.includesArchive = includesArchive;
    }

    /** Each of these methods returns the handle that closes the component. */
    AutoCloseable launch(final MediaDriver.Context context)
    {
        final MediaDriver launched = MediaDriver.launch(context.threadingMode(ThreadingMode.INVOKER));
        driver = new Component(launched, launched.sharedAgentInvoker());

        return driver;
    }

    AutoCloseable launch(final Archive.Context context)
    {
        final Archive launched = Archive.launch(context.threadingMode(ArchiveThreadingMode.INVOKER));
        archive = new Component(launched, launched.invoker());

        return archive;
    }

    /** Blocks until the service, which must have been launched, has started. */
    AutoCloseable launch(final ConsensusModule.Context context)
    {
        final ConsensusModule launched = ConsensusModule.launch(context.useAgentInvoker(true));
        consensus = new Component(launched, launched.conductorAgentInvoker());

        return consensus;
    }

    /** Moves the components to the service's thread. No election may be in progress, and no session may open later. */
    void merge() throws InterruptedException
    {
        for (final Component component : shared())
        {
            component.stop();
        }

        isMerged = true;
    }

    private List<Component> shared()
    {
        return includesArchive ? List.of(consensus, archive, driver) : List.of(consensus, driver);
    }

    /** Gives each component its own thread again, so that the member can be closed. */
    void separate()
    {
        if (isMerged)
        {
            isMerged = false;
            shared().forEach(Component::start);
        }
    }

    @Override
    public void idle(final int workCount)
    {
        // The log is sent before the archive's fsync, so that all members fsync at the same time.
        final int cycles =
            isMerged ? consensus.invoke(CYCLES_MAX) + driver.invoke(CYCLES_MAX) + (includesArchive ? archive.invoke(1) : 0) : 0;
        idle.idle(workCount + cycles);
    }

    @Override
    public void idle()
    {
        idle(0);
    }

    @Override
    public void reset()
    {
    }

    private static final class Component implements AutoCloseable
    {
        private final AutoCloseable owner;
        private final AgentInvoker invoker;
        private volatile boolean hasOwnThread;
        private Thread thread;

        Component(final AutoCloseable owner, final AgentInvoker invoker)
        {
            this.owner = owner;
            this.invoker = invoker;
            invoker.start();
            start();
        }

        void start()
        {
            hasOwnThread = true;
            thread = new Thread(this::run, invoker.agent().roleName());
            thread.start();
        }

        private void run()
        {
            final IdleStrategy ownIdle = new YieldUnderLoad();
            while (hasOwnThread)
            {
                ownIdle.idle(invoke(1));
            }
        }

        void stop() throws InterruptedException
        {
            hasOwnThread = false;
            thread.join();
        }

        /** Runs duty cycles until one has no work, and returns the number that had some. */
        synchronized int invoke(final int cyclesMax)
        {
            int cycles = 0;
            while (cycles < cyclesMax && invoker.invoke() > 0)
            {
                cycles++;
            }

            return cycles;
        }

        @Override
        public void close()
        {
            hasOwnThread = false;
            synchronized (this)
            {
                CloseHelper.close(owner);
            }
        }
    }
}
