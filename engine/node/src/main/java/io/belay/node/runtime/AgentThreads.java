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
 * The threads of a node's agents. The first exception of one of them is the end of all.
 * <p>
 * Agrona's runner reports what an agent throws and then calls it again, though a step was left half done; it says nothing
 * of an agent that was interrupted, and interrupts one that takes long to end. None of that happens here.
 */
final class AgentThreads implements AutoCloseable
{
    private final ErrorHandler onFailure;
    private final Deque<Running> running = new ConcurrentLinkedDeque<>();
    private volatile boolean hasFailed;

    private record Running(UntilFailure agent, Thread thread)
    {
    }

    /** Runs an agent until it is to end, or one of them has failed. */
    private final class UntilFailure extends ForwardingAgent
    {
        private final Agent agent;
        private final AtomicBoolean isAtWork = new AtomicBoolean();
        private volatile boolean isToEnd;

        UntilFailure(final Agent agent)
        {
            super(agent);
            this.agent = agent;
        }

        @Override
        public int doWork()
        {
            if (hasFailed || isToEnd)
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
            if (!hasFailed && !isToEnd)
            {
                fail(new IllegalStateException("the thread of " + roleName() + " was interrupted by a stranger"));
            }

            agent.onClose();
        }
    }

    /**
     * @param onFailure told what an agent has thrown, on its thread, when none is called any more.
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
        final UntilFailure untilFailure = new UntilFailure(agent);
        running.push(new Running(untilFailure,
            AgentRunner.startOnThread(new AgentRunner(idleStrategy, this::onError, null, untilFailure), cpu)));
    }

    /**
     * Whether an agent is in the middle of a step. One that waits does not count, since it may wait for a lock of whoever asks,
     * nor does one that began in the last moment.
     */
    boolean isAtWork()
    {
        return running.stream()
            .anyMatch((each) -> each.agent.isAtWork.getAcquire() && Thread.State.RUNNABLE == each.thread.getState());
    }

    /** What the runner meets beside the work: at an agent's start or end, or while it idles. */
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
     * Ends the agents, the last one first, and returns when no thread is left, however long a disk takes. None is
     * interrupted: that would close the file which it writes.
     */
    @Override
    public void close()
    {
        while (!running.isEmpty())
        {
            final Running last = running.peek();
            last.agent.isToEnd = true;
            LockSupport.unpark(last.thread);
            Interrupts.runUninterruptibly(last.thread::join);
            running.pop();
        }
    }
}
