package io.belay.node.runtime;

import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

import io.belay.driver.CpuAffinity;
import io.belay.support.thread.Interrupts;
import io.belay.wake.ForwardingAgent;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.AgentTerminationException;
import org.agrona.concurrent.IdleStrategy;

/**
 * Runs a node's agents, each on its own thread. The first exception in any agent stops all of them.
 * <p>
 * This differs deliberately from a plain Agrona {@code AgentRunner}, which calls an agent again after an exception has left a
 * duty cycle incomplete, does not report that an agent was interrupted, and interrupts an agent that is slow to close.
 */
final class AgentThreads implements AutoCloseable
{
    private final ErrorHandler onFailure;
    private final Deque<Running> running = new ConcurrentLinkedDeque<>();
    private volatile boolean hasFailed;

    private record Running(FailStopAgent agent, Thread thread)
    {
    }

    /** Runs an agent until it is asked to stop, or until any agent has failed. */
    private final class FailStopAgent extends ForwardingAgent
    {
        private final Agent agent;
        private final AtomicBoolean isAtWork = new AtomicBoolean();
        private volatile boolean isStopRequested;

        FailStopAgent(final Agent agent)
        {
            super(agent);
            this.agent = agent;
        }

        @Override
        public int doWork()
        {
            if (hasFailed || isStopRequested)
            {
                throw new AgentTerminationException();
            }

            try
            {
                return step();
            }
            catch (final Exception | Error ex)
            {
                fail(ex);
                throw new AgentTerminationException(ex);
            }
        }

        private int step() throws Exception
        {
            isAtWork.setRelease(true);
            try
            {
                return agent.doWork();
            }
            finally
            {
                isAtWork.setRelease(false);
            }
        }

        @Override
        public void onClose()
        {
            if (!hasFailed && !isStopRequested)
            {
                fail(new IllegalStateException("the thread of " + roleName() + " was interrupted unexpectedly"));
            }

            agent.onClose();
        }
    }

    /**
     * Creates the group without any threads.
     *
     * @param onFailure receives an agent's exception on that agent's thread. By then, no agent starts another duty cycle.
     */
    AgentThreads(final ErrorHandler onFailure)
    {
        this.onFailure = onFailure;
    }

    void start(final Agent agent, final IdleStrategy idleStrategy)
    {
        start(agent, idleStrategy, CpuAffinity.NONE);
    }

    void start(final Agent agent, final IdleStrategy idleStrategy, final CpuAffinity cpu)
    {
        final FailStopAgent failStopAgent = new FailStopAgent(agent);
        running.push(new Running(failStopAgent,
            AgentRunner.startOnThread(new AgentRunner(idleStrategy, this::onError, null, failStopAgent), cpu)));
    }

    /**
     * Returns whether an agent is in the middle of a duty cycle. A blocked agent is not counted, because it may be waiting for a
     * lock that the caller holds. A duty cycle that has only just begun may be missed.
     */
    boolean isAtWork()
    {
        return running.stream()
            .anyMatch((each) -> each.agent.isAtWork.getAcquire() && Thread.State.RUNNABLE == each.thread.getState());
    }

    /** Handles errors outside a duty cycle: while an agent starts, closes or idles. */
    private void onError(final Throwable error)
    {
        if (!(error instanceof AgentTerminationException))
        {
            fail(error);
        }
    }

    private void fail(final Throwable error)
    {
        hasFailed = true;
        onFailure.onError(error);
    }

    /**
     * Stops the agents in reverse order of starting, and waits for their threads without a timeout, however slow the disk is. The
     * threads are not interrupted, because an interrupt closes the file channel that a thread is writing to.
     */
    @Override
    public void close()
    {
        while (!running.isEmpty())
        {
            final Running last = running.peek();
            last.agent.isStopRequested = true;
            LockSupport.unpark(last.thread);
            Interrupts.runUninterruptibly(last.thread::join);
            running.remove(last); // It may have started another thread meanwhile.
        }
    }
}
