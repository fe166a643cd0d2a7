package io.belay.kv.serve;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import org.agrona.collections.MutableInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

@Timeout(60)
class ReplicaThreadTest
{
    private static final long SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final Semaphore slots = new Semaphore(1);
    private final ReplicaThread thread = new ReplicaThread("replicas", slots);
    @TempDir
    private Path driver;

    @AfterEach
    void closeThread()
    {
        thread.close();
    }

    @Test
    void shouldPassAFailureToItsOwnReplicaAndKeepRunningTheOthers() throws IOException
    {
        final Semaphore cycles = new Semaphore(0);
        final AtomicBoolean isDone = new AtomicBoolean();
        try (ReplicaThread.SharedSleeper sleeper = thread.acquireSleeper(this, driver))
        {
            final CompletableFuture<Void> healthy = CompletableFuture.runAsync(() -> assertDoesNotThrow(() -> thread.serve(() ->
            {
                cycles.release();
                return SLEEP_NS;
            }, sleeper, isDone::get)), (task) -> new Thread(task).start());
            cycles.acquireUninterruptibly();

            final IOException checked = new IOException("the disk is full");
            assertSame(checked, assertThrows(IOException.class, () -> thread.serve(() ->
            {
                throw checked;
            }, sleeper, () -> false)));
            assertThrows(AssertionError.class, () -> thread.serve(() -> fail("a bug"), sleeper, () -> false));
            assertThrows(NumberFormatException.class, () -> thread.call(() -> Integer.parseInt("text")));

            assertTrue(cycles.drainPermits() > 0);
            cycles.acquireUninterruptibly();
            isDone.set(true);
            healthy.join();
        }
    }

    @Test
    void shouldRunCallsAndCyclesOnTheSameThread() throws IOException
    {
        final Set<Thread> threads = new HashSet<>(Set.of(thread.call(Thread::currentThread)));
        final MutableInteger count = new MutableInteger();
        try (ReplicaThread.SharedSleeper sleeper = thread.acquireSleeper(this, driver))
        {
            thread.serve(() ->
            {
                threads.add(Thread.currentThread());
                return 0 == count.incrementAndGet() % 2 ? ReplicaCycle.BUSY : SLEEP_NS;
            }, sleeper, () -> 10 == count.get());
        }

        thread.run(() -> threads.add(Thread.currentThread()));
        assertEquals(10, count.get());
        assertEquals(List.of("replicas"), threads.stream().map(Thread::getName).toList());
    }

    @Test
    void shouldShareOneWakeSlotAndReplaceTheSleeperForANewDriver()
    {
        try (ReplicaThread.SharedSleeper first = thread.acquireSleeper(this, driver))
        {
            try (ReplicaThread.SharedSleeper second = thread.acquireSleeper(this, driver);
                ReplicaThread.SharedSleeper restarted = thread.acquireSleeper(new Object(), driver))
            {
                assertSame(first, second);
                assertNotSame(first, restarted);
            }

            assertEquals(0, slots.availablePermits());
        }

        assertEquals(1, slots.availablePermits());
    }

    @ParameterizedTest
    @CsvSource({"1, 1, 1", "2, 16, 1", "2, 17, 2", "2, 256, 16", "8, 3, 3", "8, 64, 4", "128, 64, 16"})
    void shouldUseHalfOfTheCpusUnlessAThreadWouldHaveTooManyReplicas(final int cpus, final int replicas, final int expected)
    {
        try (ReplicaThreads threads = new ReplicaThreads("stock", cpus, slots))
        {
            final List<ReplicaThread> used = Stream.generate(threads::acquire).limit(replicas).toList();
            assertEquals(expected, Set.copyOf(used).size());

            final ReplicaThread freed = used.get(replicas - 1);
            threads.release(freed);
            assertSame(freed, threads.acquire());
        }
    }
}
