package io.belay.files.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Only lower bounds on the time are checked, because a busy machine can be arbitrarily slow. */
class RateLimiterTest
{
    private static final int RATE = 1_000_000;
    private static final int STEP = 5_000;

    @Test
    @Timeout(20)
    void shouldNeverWaitWithoutALimit()
    {
        RateLimiter.NONE.acquire(Long.MAX_VALUE);
        RateLimiter.NONE.acquire(Long.MAX_VALUE);
    }

    @Test
    void shouldLimitCombinedRateOfTwoThreads() throws IOException
    {
        final long startNs = System.nanoTime();
        final RateLimiter rateLimiter = new RateLimiter(RATE);
        final CompletableFuture<Void> other =
            CompletableFuture.runAsync(() -> IntStream.range(0, 20).forEach((i) -> rateLimiter.acquire(STEP)));
        try (InputStream in = rateLimiter.throttle(Content.of(new byte[21 * STEP])).open(STEP))
        {
            for (int i = 0; i < 20; i++)
            {
                assertEquals(STEP, in.readNBytes(STEP).length);
            }

            assertEquals(-1, in.read());
        }

        other.join();
        final long tookMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
        assertTrue(tookMs >= 180, "200,000 bytes in " + tookMs + " ms");
    }
}
