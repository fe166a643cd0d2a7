package io.belay.node.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

import io.belay.transport.Await;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.YieldingIdleStrategy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What happens to a node's agents when one of them fails. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class AgentThreadsTest
{
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private final AgentThreads threads = new AgentThreads(failures::add);

    private static class Counted implements Agent
    {
        final AtomicInteger steps = new AtomicInteger();
        final AtomicInteger ends = new AtomicInteger();

        @Override
        public int doWork()
        {
            return steps.incrementAndGet();
        }

        @Override
        public void onClose()
        {
            ends.incrementAndGet();
        }

        @Override
        public String roleName()
        {
            return "counted";
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldStopAllAgentsWhenOneThrows(final boolean isError)
    {
        final Throwable planted = isError ? new InternalError("planted") : new IllegalStateException("planted");
        final Counted other = new Counted();
        final Counted failing = new Counted()
        {
            @Override
            public int doWork()
            {
                if (3 == super.doWork())
                {
                    AgentThreadsTest.<RuntimeException>fail(planted);
                }

                return 1;
            }
        };
        threads.start(other, new YieldingIdleStrategy());
        threads.start(failing, new YieldingIdleStrategy());
        Await.until("both have ended", () -> 1 == failing.ends.get() && 1 == other.ends.get());
        threads.close();

        assertEquals(3, failing.steps.get());
        assertEquals(List.of(planted), failures);
        assertEquals(1, failing.ends.get());
    }

    /** Memory that an agent uses must not be unmapped during its duty cycle. */
    @Test
    void shouldReportWhetherAgentIsInDutyCycle()
    {
        final Semaphore lock = new Semaphore(0);
        final AtomicBoolean isToWait = new AtomicBoolean();
        assertFalse(threads.isAtWork());
        threads.start(new Counted()
        {
            @Override
            public int doWork()
            {
                while (!isToWait.get())
                {
                    Thread.onSpinWait();
                }

                lock.acquireUninterruptibly();

                return super.doWork();
            }
        }, new YieldingIdleStrategy());
        Await.until("the agent is working", threads::isAtWork);
        isToWait.set(true);
        Await.until("the agent is waiting", () -> !threads.isAtWork());
        lock.release(Integer.MAX_VALUE);
        threads.close();

        assertEquals(List.of(), failures);
    }

    @SuppressWarnings("unchecked")
    private static <T extends Throwable> void fail(final Throwable thrown) throws T
    {
        throw (T)thrown;
    }

    @Test
    void shouldReportAgentStoppedByExternalInterrupt()
    {
        threads.start(new Counted()
        {
            @Override
            public int doWork()
            {
                super.doWork();
                Thread.currentThread().interrupt();

                return 0;
            }
        }, new YieldingIdleStrategy());
        Await.until("the failure is reported", () -> !failures.isEmpty());
        assertTrue(failures.get(0).getMessage().contains("counted"), failures::toString);
        threads.close();
    }

    @Test
    void shouldWaitForAnAgentThoughTheClosingThreadIsInterrupted() throws InterruptedException
    {
        final CountDownLatch disk = new CountDownLatch(1);
        final Counted slow = new Counted()
        {
            @Override
            public int doWork()
            {
                super.doWork();
                boolean isDone = false;
                while (!isDone)
                {
                    try
                    {
                        disk.await();
                        isDone = true;
                    }
                    catch (final InterruptedException ex)
                    {
                        failures.add(ex); // An interrupt would close the file being written.
                    }
                }

                return 0;
            }
        };
        threads.start(slow, new YieldingIdleStrategy());
        Await.until("the agent is waiting", () -> 1 == slow.steps.get());
        final AtomicInteger endsSeen = new AtomicInteger(-1);
        final Thread closing = new Thread(() ->
        {
            Thread.currentThread().interrupt();
            threads.close();
            endsSeen.set(Thread.currentThread().isInterrupted() ? slow.ends.get() : -2);
        });
        closing.start();
        Await.until("the close is waiting", () -> Thread.State.WAITING == closing.getState());
        closing.interrupt();
        disk.countDown();
        closing.join();

        assertEquals(1, endsSeen.get());
        assertEquals(List.of(), failures);
    }
}
