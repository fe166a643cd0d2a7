package io.belay.bench.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.bench.load.CompletionListener;
import io.belay.bench.load.LoadException;
import org.junit.jupiter.api.Test;

class WatchTimerTest
{
    private long startNs;
    /** Request 0 belongs to the warm-up. */
    private final WatchTimer timer = new WatchTimer(new CompletionListener()
    {
        @Override
        public boolean onCompleted(final long id)
        {
            return id > 0;
        }

        @Override
        public void onFailed(final long id, final String reason)
        {
            throw new AssertionError(reason);
        }

        @Override
        public long dueNs(final long id)
        {
            return startNs;
        }
    });

    @Test
    void shouldTakeTheTimeOfTheEventAndNotThatOfTheResponse()
    {
        timer.onEvent();
        timer.onEvent();
        startNs = System.nanoTime();
        timer.onCompleted(0);
        timer.onCompleted(1);

        assertEquals(1, timer.stages().get(0).count());
        assertEquals(1, timer.stages().get(0).maxNs(), "a time before the start is recorded as the smallest value");
    }

    @Test
    void shouldFailTheLoadWhenTheWatchFails()
    {
        timer.onWatchFailed(new IllegalStateException("compacted"));

        assertTrue(assertThrows(LoadException.class, () -> timer.onCompleted(1)).getMessage().contains("compacted"));
    }
}
