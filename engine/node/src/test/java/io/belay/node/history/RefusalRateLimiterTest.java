package io.belay.node.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;

class RefusalRateLimiterTest
{
    private final RefusalRateLimiter limit = new RefusalRateLimiter(0);

    @Test
    void shouldSkipRefusalsAfterABurstAndCountThem()
    {
        assertEquals(RefusalRateLimiter.BURST, admittedOf(RefusalRateLimiter.BURST + 5, 0));
        assertNull(limit.admit("no", RefusalRateLimiter.INTERVAL_NS - 1));

        assertEquals("no (6 events of refused commands were not logged)", limit.admit("no", RefusalRateLimiter.INTERVAL_NS));
        assertEquals("no", limit.admit("no", 2 * RefusalRateLimiter.INTERVAL_NS));
    }

    @Test
    void shouldAccumulateAtMostOneBurst()
    {
        assertEquals(RefusalRateLimiter.BURST,
            admittedOf(3 * RefusalRateLimiter.BURST, 10L * RefusalRateLimiter.BURST * RefusalRateLimiter.INTERVAL_NS));
    }

    private long admittedOf(final int count, final long nowNs)
    {
        return IntStream.range(0, count).filter((i) -> null != limit.admit("no", nowNs)).count();
    }
}
