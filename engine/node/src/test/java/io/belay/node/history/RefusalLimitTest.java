package io.belay.node.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;

class RefusalLimitTest
{
    private final RefusalLimit limit = new RefusalLimit(0);

    @Test
    void shouldSkipRefusalsAfterABurstAndCountThem()
    {
        assertEquals(RefusalLimit.BURST, admittedOf(RefusalLimit.BURST + 5, 0));
        assertNull(limit.admit("no", RefusalLimit.INTERVAL_NS - 1));

        assertEquals("no (6 events of refused commands were not logged)", limit.admit("no", RefusalLimit.INTERVAL_NS));
        assertEquals("no", limit.admit("no", 2 * RefusalLimit.INTERVAL_NS));
    }

    @Test
    void shouldSaveUpNoMoreThanOneBurst()
    {
        assertEquals(RefusalLimit.BURST, admittedOf(3 * RefusalLimit.BURST, 10L * RefusalLimit.BURST * RefusalLimit.INTERVAL_NS));
    }

    private long admittedOf(final int count, final long nowNs)
    {
        return IntStream.range(0, count).filter((i) -> null != limit.admit("no", nowNs)).count();
    }
}
