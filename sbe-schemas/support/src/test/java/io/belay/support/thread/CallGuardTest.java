package io.belay.support.thread;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

import org.junit.jupiter.api.Test;

class CallGuardTest
{
    private final List<String> releases = new CopyOnWriteArrayList<>();
    private final CallGuard guard = new CallGuard("client", () -> releases.add(Thread.currentThread().getName()), 5_000_000);

    /** Returns what the task throws, or null. */
    private static Throwable onOtherThread(final Runnable task)
    {
        return CompletableFuture.runAsync(task, (run) -> new Thread(run, "other").start())
            .handle((result, error) -> null == error ? null : error.getCause()).join();
    }

    @Test
    void shouldNameBothThreadsWhenCallsOverlap()
    {
        guard.enter();

        final String message = assertInstanceOf(IllegalStateException.class, onOtherThread(guard::enter)).getMessage();

        assertTrue(message.contains("'other'") && message.contains("'" + Thread.currentThread().getName() + "'"), message);
    }

    @Test
    void shouldRefuseACloseDuringAnotherThreadsCallAndCompleteItLater()
    {
        final boolean isOutermost = guard.enter();

        assertInstanceOf(IllegalStateException.class, onOtherThread(guard::close));
        assertEquals(List.of(), releases);

        guard.exit(isOutermost);
        guard.close();
        assertEquals(List.of(Thread.currentThread().getName()), releases);
    }

    @Test
    void shouldNotReleaseMemoryThatIsLentToAnotherThread()
    {
        guard.enter();
        guard.lendMemory(true);
        guard.exit(true);

        assertInstanceOf(IllegalStateException.class, onOtherThread(guard::close));
        assertEquals(List.of(), releases);

        guard.enter();
        guard.lendMemory(false);
        guard.exit(true);
        assertEquals(1, releases.size());
    }

    @Test
    void shouldAllowSequentialCallsFromDifferentThreads()
    {
        guard.exit(guard.enter());
        assertNull(onOtherThread(() -> guard.exit(guard.enter())));
        guard.exit(guard.enter());
        assertNull(onOtherThread(guard::close));

        assertEquals(List.of("other"), releases);
    }

    @Test
    void shouldReleaseAfterTheOutermostCallWhenClosedWithinIt()
    {
        final boolean isOutermost = guard.enter();
        guard.close();
        guard.exit(guard.enter());
        assertEquals(List.of(), releases);

        guard.exit(isOutermost);
        assertEquals(1, releases.size());
    }
}
